"""The clients of haproxy.sh. Arguments: "idle" and seconds, or the name of a fault and the shell command that causes it."""

import subprocess
import sys
import threading
import time
from pathlib import Path
from typing import Any

import redis  # type: ignore[import]
from django.conf import settings  # type: ignore[import]
from django.core.cache import cache  # type: ignore[import]

LIMIT_SECONDS = 15
WATCH_SECONDS = 20

Errors = list[tuple[float, Exception]]


class Worker(threading.Thread):
    """It has no timeout of its own, so only the proxy can free it from a host that hangs."""

    def __init__(self, key: str) -> None:
        super().__init__(daemon=True)
        self.key = key
        self.errors: Errors = []
        self.finished = threading.Event()

    def run(self) -> None:
        while True:
            try:
                connect().blpop(self.key, 0)
            except redis.RedisError as error:
                self.errors.append((time.monotonic(), error))
                time.sleep(0.1)
            else:
                self.finished.set()
                return

    def give_job(self) -> None:
        connect().rpush(self.key, "job")
        require(self.finished.wait(5), "the worker did not get its job")


def connect() -> Any:
    return redis.from_url(settings.CACHES["default"]["LOCATION"])


def configure_from_manual() -> None:
    page = Path("docs/REDIS-SETUP.md").read_text(encoding="utf-8")
    example = page.split("```python\n")[1].split("```")[0]
    names: dict[str, object] = {}
    exec(example, names)
    settings.configure(CACHES=names["CACHES"])


def require(condition: object, complaint: str) -> None:
    if not condition:
        sys.exit(f"WRONG: {complaint}")


def await_blocked(count: int) -> None:
    deadline = time.monotonic() + LIMIT_SECONDS
    while connect().info("clients")["blocked_clients"] != count:
        require(time.monotonic() < deadline, f"the host does not have {count} blocked clients")
        time.sleep(0.1)


def start_worker(key: str) -> Worker:
    worker = Worker(key)
    worker.start()
    await_blocked(1)
    return worker


def try_idle(seconds: int) -> None:
    worker = start_worker("idle")
    time.sleep(seconds)
    worker.give_job()
    require(not worker.errors, f"the worker was cut off: {worker.errors}")
    print(f"idle: the worker got its job after {seconds} s, on its first connection")


def try_departure() -> None:
    """If the proxy kept the connection of a worker that has left, the host would give it the next job."""
    connection = connect().connection_pool.make_connection()
    connection.send_command("BLPOP", "departure", 0)
    await_blocked(1)
    connection.disconnect()
    await_blocked(0)


def write_until(end: float, prefix: str) -> tuple[dict[str, float], Errors]:
    """Returns the time at which each key was acknowledged, and the errors."""
    written: dict[str, float] = {}
    errors: Errors = []
    while time.monotonic() < end:
        key = f"{prefix}-{len(written)}"
        try:
            cache.set(key, key)
            written[key] = time.monotonic()
        except redis.RedisError as error:
            errors.append((time.monotonic(), error))
        time.sleep(0.05)
    return written, errors


def try_fault(name: str, command: str) -> None:
    worker = start_worker(name)
    before, errors = write_until(time.monotonic() + 2, f"before-{name}")
    require(not errors, f"writes failed before the {name}: {errors}")

    began = time.monotonic()
    subprocess.run(["bash", "-c", command], check=True)
    after, errors = write_until(began + WATCH_SECONDS, f"after-{name}")
    last_error = errors[-1][0] if errors else began
    times = [when - began for when in after.values() if when > last_error]
    require(times, f"Django does not write after the {name}: {errors[-3:]}")
    require(worker.errors, f"the worker stayed at its host after the {name}")
    moved = worker.errors[-1][0] - began
    worker.give_job()

    keys = [*before, *after]
    lost = [key for key in keys if cache.get(key) != key]
    print(f"{name}: Django wrote again after {times[0]:.1f} s and {len(errors)} errors, ", end="")
    print(f"the worker moved after {moved:.1f} s, {len(lost)} of {len(keys)} writes lost")
    require(max(times[0], moved) <= LIMIT_SECONDS, f"that is more than {LIMIT_SECONDS} s")
    require(not lost, f"lost: {lost}")


configure_from_manual()
if sys.argv[1] == "idle":
    try_idle(int(sys.argv[2]))
    try_departure()
else:
    try_fault(sys.argv[1], sys.argv[2])
