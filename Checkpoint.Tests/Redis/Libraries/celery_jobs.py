"""Celery, with Redis as its broker and as the store of its results."""
import os
import sys

from celery import Celery

app = Celery("jobs", broker=os.environ["REDIS_URL"], backend=os.environ["REDIS_URL"])
app.conf.worker_redirect_stdouts = False


@app.task
def report(number):
    print(f"done {number}", flush=True)


if sys.argv[1] == "work":
    # The default pool has child processes, which would outlive a killed test.
    app.worker_main(["worker", "--pool=solo"])
else:
    for line in sys.stdin:
        report.delay(int(line))
        print(f"enqueued {int(line)}", flush=True)
