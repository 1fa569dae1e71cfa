"""Uses redis-py as an application does: through each address in the arguments, and through Sentinel."""

import sys

import redis
from redis.sentinel import Sentinel

addresses = [("127.0.0.1", int(port)) for port in sys.argv[1:]]


def use(client):
    client.flushdb()
    assert client.set(b"\xff\r\n", b"\x00\xfe", ex=1000) and client.get(b"\xff\r\n") == b"\x00\xfe"
    assert client.hset("h", mapping={"a": 1, "b": 2}) == 2 and client.hgetall("h") == {b"a": b"1", b"b": b"2"}
    assert client.pipeline().incr("n").incrbyfloat("n", 0.5).get("missing").execute() == [1, 1.5, None]
    assert sorted(client.scan_iter()) == [b"h", b"n", b"\xff\r\n"]

    with client.pipeline() as transaction:
        transaction.watch("n")
        client.set("n", 7)
        transaction.multi()
        transaction.set("n", 8)
        try:
            transaction.execute()
        except redis.WatchError:
            pass
    assert client.get("n") == b"7"

    with client.pubsub() as subscriber:
        subscriber.psubscribe("py-*")
        assert subscriber.get_message(timeout=60)["type"] == "psubscribe"
        client.publish("py-news", "hello")
        assert subscriber.get_message(timeout=60)["data"] == b"hello"

    assert client.info()["db2"]["keys"] == 3 and client.client_info()["db"] == 2 and client.command()["get"]["arity"] == 2
    print("ok")


for host, port in addresses:
    use(redis.Redis(host, port, db=2, client_name="python"))
use(Sentinel(addresses).master_for("mymaster", db=2))
