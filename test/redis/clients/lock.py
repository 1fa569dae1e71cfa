"""Acquires, extends and releases redis-py's Lock, with a rival at the second port in the arguments."""

import sys

import redis
from redis.exceptions import LockNotOwnedError

client, other = (redis.Redis("127.0.0.1", int(port), db=1) for port in sys.argv[1:])
lock, rival = client.lock("printer", timeout=1000), other.lock("printer", timeout=1000)

assert lock.acquire(blocking=False) and not rival.acquire(blocking=False)
assert lock.extend(5000) and other.ttl("printer") > 5000
assert lock.reacquire() and 0 < other.ttl("printer") <= 1000
lock.release()
assert rival.acquire(blocking=False)

# A client that has lost the lock must not release that of the next holder.
other.delete("printer")
assert lock.acquire(blocking=False)
try:
    rival.release()
except LockNotOwnedError:
    print("not owned")
assert lock.owned()
lock.release()
print("locked" if rival.locked() else "free")
