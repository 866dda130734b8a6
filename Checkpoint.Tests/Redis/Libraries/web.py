"""Django's cache and sessions. Debian 12's Django has no Redis backend of its own, so this is django-redis."""
import sys

from django.conf import settings
from django.contrib.sessions.backends.cache import SessionStore
from django.core.cache import cache

password, port = sys.argv[1:3]
settings.configure(
    SECRET_KEY="test",
    CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": f"redis://:{password}@127.0.0.1:{port}/1"}},
)

session = SessionStore()
session["cart"] = [1]
session.create()
cache.set_many({"a": {"nested": True}, "count": 1}, timeout=900)
assert not cache.add("a", 0) and cache.incr("count") == 2 and cache.touch("a", 1000)
input("ready\n")

session = SessionStore(session.session_key)
session["cart"] += [2]
session.cycle_key()
session.save()
assert SessionStore(session.session_key)["cart"] == [1, 2]
assert cache.get_many(["a", "count", "absent"]) == {"a": {"nested": True}, "count": 2}
assert cache.keys("cou*") == ["count"]
assert cache.delete_pattern("cou*") == 1
cache.clear()
assert cache.get("a") is None
print("done")
