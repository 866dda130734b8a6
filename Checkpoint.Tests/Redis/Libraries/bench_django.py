"""Django's sessions with 20 threads. It reads a number, loads and saves so many sessions, and prints "done"."""

import os
import sys
from concurrent.futures import ThreadPoolExecutor

from django.conf import settings
from django.contrib.sessions.backends.cache import SessionStore

CLIENTS = 20
settings.configure(SECRET_KEY="test", CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": os.environ["REDIS_URL"]}})


def visit(requests):
    session = SessionStore()
    session.create()
    for number in range(requests):
        session = SessionStore(session.session_key)
        assert session.get("pages", 0) == number
        session["pages"] = number + 1
        session.save()


with ThreadPoolExecutor(CLIENTS) as clients:
    for line in sys.stdin:
        list(clients.map(visit, [int(line) // CLIENTS] * CLIENTS))
        print("done", flush=True)
