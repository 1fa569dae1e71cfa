"""Increments one key of django-redis 50 times in each of two threads for each port in the arguments. Prints the count."""

import sys
from concurrent.futures import ThreadPoolExecutor

from django.conf import settings
from django.core.cache import caches

ports = sys.argv[1:]
backend = "django_redis.cache.RedisCache"
settings.configure(CACHES={port: {"BACKEND": backend, "LOCATION": f"redis://127.0.0.1:{port}/2"} for port in ports})


def increment(port):
    return [caches[port].incr("visits") for _ in range(50)]


caches[ports[0]].set("visits", 0, timeout=None)
with ThreadPoolExecutor(2 * len(ports)) as pool:
    replies = {reply for replies in pool.map(increment, 2 * ports) for reply in replies}
print(f"count {caches[ports[0]].get('visits')}, distinct replies {len(replies)}")
