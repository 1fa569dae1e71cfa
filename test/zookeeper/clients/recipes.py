"""The recipes of kazoo, with two clients. Prints one line for each."""

import os
import sys
import threading

from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError, RolledBackError

PATIENCE = 60


def connect():
    client = KazooClient(hosts=os.environ["ZOOKEEPER"], timeout=10)
    client.start(timeout=PATIENCE)
    return client


def together(*works):
    threads = [threading.Thread(target=work) for work in works]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(PATIENCE)
    return not any(thread.is_alive() for thread in threads)


def lock():
    held = []

    def work(client, name):
        with client.Lock("/locks/lock", name):
            held.append(name)
            held.append(name)

    together(*[lambda c=c, n=n: work(c, n) for c, n in ((a, "a"), (b, "b"), (a, "c"))])
    return all(held[at] == held[at + 1] for at in (0, 2, 4))


def election():
    won = []
    together(*[lambda c=c: c.Election("/election", "x").run(won.append, 1) for c in (a, b)])
    return len(won)


def counter():
    for _ in range(10):
        a.Counter("/counter").__add__(1)
        b.Counter("/counter").__add__(2)
    # The clients may use different boards, and a read may be older than the last write of another client.
    a.sync("/counter")
    return a.Counter("/counter").value


def barriers():
    barrier = a.Barrier("/barrier")
    barrier.create()
    passed = together(lambda: b.Barrier("/barrier").wait(PATIENCE), barrier.remove)

    def both(client):
        barrier = client.DoubleBarrier("/double", 2)
        barrier.enter()
        barrier.leave()

    return passed and together(lambda: both(a), lambda: both(b))


def queues():
    for item in (b"1", b"2", b"3"):
        a.Queue("/queue").put(item)
        a.LockingQueue("/locking-queue").put(item)
    b.sync("/queue")
    reader = b.Queue("/queue")
    locking = b.LockingQueue("/locking-queue")
    return [(reader.get(), locking.get(PATIENCE), locking.consume()) for _ in range(3)]


def semaphore():
    one, two, three = [client.Semaphore("/semaphore", max_leases=2) for client in (a, b, b)]
    one.acquire()
    two.acquire()
    refused = not three.acquire(blocking=False)
    one.release()
    return refused and three.acquire(timeout=PATIENCE)


def watches():
    seen = []
    enough = threading.Event()

    def note(data, _stat):
        seen.append(data)
        if len(seen) == 3:
            enough.set()

    a.create("/watched", b"0")
    b.sync("/watched")
    b.DataWatch("/watched", note)
    for data in (b"1", b"2"):
        before = len(seen)
        a.set("/watched", data)
        while len(seen) == before and enough.wait(0.01) is False:
            pass
    return seen


def transactions():
    failing = a.transaction()
    failing.create("/transaction", b"x")
    failing.check("/watched", version=99)
    errors = [type(result) for result in failing.commit()] == [RolledBackError, BadVersionError]
    working = a.transaction()
    working.create("/transaction", b"x")
    working.set_data("/transaction", b"y")
    return errors, working.commit()[0], a.exists("/transaction") is not None


a, b = connect(), connect()
for recipe in (lock, election, counter, barriers, queues, semaphore, watches, transactions):
    print(recipe.__name__, recipe(), flush=True)
a.stop()
b.stop()
sys.exit(0)
