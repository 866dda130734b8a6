"""A client of redis-py that finds a working host through Sentinel. It needs REDIS_PASSWORD, and the file authority.pem."""
# Debian's redis-py has no type annotations.
# mypy: disable-error-code="import, no-untyped-call"
import logging
import os
import time
from typing import Any, Callable

from redis import RedisError
from redis.sentinel import Sentinel

hosts = [("ckpt-a.example", 6379), ("ckpt-b.example", 6379), ("ckpt-c.example", 6379)]
login: dict[str, Any] = dict(username="shop", password=os.environ["REDIS_PASSWORD"], ssl=True, ssl_ca_certs="authority.pem",
                             ssl_check_hostname=True, socket_connect_timeout=2)
sentinel = Sentinel(hosts, sentinel_kwargs=dict(login, socket_timeout=2))
client = sentinel.master_for("checkpoint", socket_timeout=5, **login)


def listen(channel: str, handle: Callable[[bytes], None]) -> None:
    """No setting makes a subscriber notice a silent host, so this one pings."""
    while True:
        try:
            with client.pubsub() as subscriber:
                subscriber.subscribe(channel)
                silent_seconds = 0
                while silent_seconds < 6:
                    message = subscriber.get_message(timeout=1)
                    silent_seconds = 0 if message else silent_seconds + 1
                    if not message:
                        subscriber.ping()
                    elif message["type"] == "message":
                        handle(message["data"])
        except RedisError:
            logging.exception("subscribing again")
            time.sleep(1)
