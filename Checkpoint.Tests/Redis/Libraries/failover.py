"""Writes and subscribes through the client that the file in the first argument makes, as the manual prints it."""
import runpy
import sys
import threading
import time

import redis

example = runpy.run_path(sys.argv[1])
client = example["client"]


def heard(message):
    print(f"heard {int(message)}\n", end="", flush=True)


threading.Thread(target=example["listen"], args=("redis-py", heard), daemon=True).start()
print("host", client.info("server")["run_id"], flush=True)
while True:
    began = time.time()
    try:
        client.incr("redis-py")
        print(f"wrote {int(began * 1000)}\n", end="", flush=True)
        client.publish("redis-py", int(began * 1000))
    except redis.RedisError as error:
        print("error", repr(error), flush=True)
    time.sleep(0.1)
