"""Celery with 20 threads. It reads a number, sends so many tasks, and prints "done" when they have their results."""

import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from celery import Celery, signals

app = Celery("bench", broker=os.environ["REDIS_URL"], backend=os.environ["REDIS_URL"])
app.conf.worker_redirect_stdouts = False
finished = threading.Semaphore(0)


@app.task
def report(number):
    return number


@signals.task_postrun.connect
def count(**_):
    finished.release()


def send(number):
    report.delay(number)


def produce():
    with ThreadPoolExecutor(20) as producers:
        for line in sys.stdin:
            for _ in producers.map(send, range(int(line))):
                finished.acquire()
            print("done", flush=True)


@signals.worker_ready.connect
def start(**_):
    threading.Thread(target=produce, daemon=True).start()


# With a limit on prefetching, the pool of threads idles for seconds between its tasks.
app.worker_main(["--quiet", "worker", "--pool=threads", "--concurrency=20", "--prefetch-multiplier=0", "--without-mingle"])
