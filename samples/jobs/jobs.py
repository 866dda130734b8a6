#!/usr/bin/env python3
"""A queue of 10,000 jobs survives the death of its primary. See samples/README.md.

usage: jobs.py [COMMAND...]    the command that starts the hosts, if it is not "checkpoint serve"
"""
# Debian's redis-py has no type annotations.
# mypy: disable-error-code="import, no-untyped-call"
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import urllib.parse

from redis import Redis, RedisError
from redis.sentinel import Sentinel

HOSTS = 3
WORKERS = 8
JOBS = 10_000
KILL_AFTER_JOBS = 3_000
PATIENCE_SECONDS = 180
POLL_SECONDS = 0.05


def work(client: "Redis[bytes]", own_list: str) -> None:
    """A job stays in the worker's own list until its result is stored, so a lost reply cannot lose it."""
    while True:
        try:
            job = client.lindex(own_list, 0) or client.blmove("jobs", own_list, timeout=1)
            if job is None:
                continue
            transaction = client.pipeline()
            transaction.hset("squares", job, int(job) ** 2)
            transaction.lrem(own_list, 1, job)
            transaction.execute()
        except RedisError:
            time.sleep(POLL_SECONDS)  # The next command asks the other hosts where to go.


def wait_for_results(client: "Redis[bytes]", count: int) -> None:
    deadline = time.monotonic() + PATIENCE_SECONDS
    state = ""
    while time.monotonic() < deadline:
        try:
            done = client.hlen("squares")
            if done >= count:
                return
            state = f"{done:,} are done"
        except RedisError as error:
            state = str(error)
        time.sleep(POLL_SECONDS)
    raise RuntimeError(f"{count:,} jobs were not done in {PATIENCE_SECONDS} s: {state}")


def demonstrate(url: urllib.parse.SplitResult, data: pathlib.Path) -> None:
    assert url.port is not None
    addresses = [("127.0.0.1", url.port + index) for index in range(HOSTS)]
    sentinel = Sentinel(addresses, sentinel_kwargs={"password": url.password})
    client = sentinel.master_for("checkpoint", password=url.password)

    client.rpush("jobs", *range(JOBS))
    print(f"{JOBS:,} jobs are queued")
    for number in range(WORKERS):
        threading.Thread(target=work, args=(client, f"worker:{number}"), daemon=True).start()
    wait_for_results(client, KILL_AFTER_JOBS)

    primary = addresses.index(sentinel.discover_master("checkpoint")) + 1
    os.kill(int((data / f"node{primary}" / "checkpointd.pid").read_text()), signal.SIGKILL)
    print(f"the primary is killed after {KILL_AFTER_JOBS:,} jobs")
    wait_for_results(client, JOBS)

    squares = {int(job): int(square) for job, square in client.hgetall("squares").items()}
    if squares != {job: job ** 2 for job in range(JOBS)}:
        raise RuntimeError("a result is wrong")
    print(f"all {JOBS:,} jobs are done")


def main() -> None:
    serve = sys.argv[1:] or ["checkpoint", "serve"]
    if shutil.which(serve[0]) is None:
        sys.exit(f"{serve[0]} is not installed; see samples/README.md")
    folder = pathlib.Path(tempfile.mkdtemp(prefix="jobs-"))
    command = [*serve, "--hosts", str(HOSTS), "--redis", "--json", "--data", str(folder / "data")]
    with (folder / "serve.log").open("w") as log, subprocess.Popen(command, stdout=subprocess.PIPE, stderr=log) as hosts:
        try:
            assert hosts.stdout is not None
            document = hosts.stdout.readline()
            if not document:
                raise RuntimeError("the hosts did not start")
            print(f"{HOSTS} hosts are running")
            demonstrate(urllib.parse.urlsplit(json.loads(document)["redis"]), folder / "data")
        except (RedisError, RuntimeError) as failure:
            sys.exit(f"{failure}; the logs are in {folder}")
        finally:
            hosts.terminate()
    shutil.rmtree(folder)


if __name__ == "__main__":
    main()
