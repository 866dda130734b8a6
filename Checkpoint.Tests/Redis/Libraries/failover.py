"""Writes without end through the client that the file in the first argument makes, as the manual prints it."""
import runpy
import sys
import time

import redis

client = runpy.run_path(sys.argv[1])["client"]
print("host", client.info("server")["run_id"], flush=True)
while True:
    began = time.time()
    try:
        client.incr("redis-py")
        print("wrote", int(began * 1000), flush=True)
    except redis.RedisError as error:
        print("error", repr(error), flush=True)
    time.sleep(0.1)
