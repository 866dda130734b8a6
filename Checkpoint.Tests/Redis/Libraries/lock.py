"""redis-py through Sentinel, with its Lock and its transactions."""
import sys

from redis.backoff import ConstantBackoff
from redis.exceptions import ConnectionError
from redis.retry import Retry
from redis.sentinel import Sentinel

password, *ports = sys.argv[1:]
sentinel = Sentinel([("127.0.0.1", int(port)) for port in ports], sentinel_kwargs={"password": password})
client = sentinel.master_for("checkpoint", password=password, retry=Retry(ConstantBackoff(0.1), 600), retry_on_error=[ConnectionError])


def double(pipeline):
    number = int(pipeline.get("py:number") or 1)
    pipeline.multi()
    pipeline.set("py:number", 2 * number)


lock, rival = client.lock("py:lock", timeout=900), client.lock("py:lock", timeout=900)
assert lock.acquire(blocking=False)
fencing = client.execute_command("CHECKPOINT.FENCE", "py:lock", lock.local.token)
client.transaction(double, "py:number")
input("ready\n")

assert lock.owned() and not rival.acquire(blocking=False)
assert lock.extend(100) and lock.reacquire()
lock.release()
assert rival.acquire(blocking=False)
assert client.execute_command("CHECKPOINT.FENCE", "py:lock", rival.local.token) > fencing
client.transaction(double, "py:number")
assert client.get("py:number") == b"4"
print("done")
