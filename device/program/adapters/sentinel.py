"""Redis with Sentinel, for the workload g-set. Each node runs both, and sends requests to the master that its Sentinel names."""

import sys

from adapter import NOT_DONE, Adapter, Refusal, require

try:
    import redis
except ImportError:
    sys.exit("Redis's client is missing. Install it with: apt install python3-redis")

server = require("redis-server", "redis-server")
node = Adapter()
first = node.addresses[node.ids[0]]
if node.is_new:  # from then on, both programs rewrite their files
    files = {
        # Each write is on the master's disk before it is acknowledged.
        "redis.conf": ["appendonly yes", "appendfsync always", "repl-diskless-sync-delay 0"]
        + ([] if node.address == first else [f"replicaof {first} 6379"]),
        "sentinel.conf": [
            f"sentinel monitor main {first} 6379 {len(node.ids) // 2 + 1}",
            "sentinel down-after-milliseconds main 1000",
            "sentinel failover-timeout main 2000",
        ],
    }
    for name, lines in files.items():
        with open(f"{node.folder}/{name}", "w") as file:
            file.write("\n".join(["protected-mode no", *lines, ""]))
node.start(server, "redis.conf")
node.start(server, "sentinel.conf", "--sentinel")
own, sentinel = (redis.Redis(port=port, socket_timeout=2, decode_responses=True) for port in (6379, 26379))


def call(*command):
    """Uses a plain connection: `redis.Redis` may send a command again after an error, which would hide the first outcome."""
    try:
        host, port = sentinel.sentinel_get_master_addr_by_name("main")
        master = redis.Connection(host, port, socket_timeout=2)
        master.connect()
    except redis.RedisError as error:
        raise Refusal(NOT_DONE, error)  # nothing was sent
    try:
        master.send_command(*command)
        return master.read_response()
    except (redis.ReadOnlyError, redis.BusyLoadingError) as error:
        raise Refusal(NOT_DONE, error)  # the server has refused it
    finally:
        master.disconnect()


@node.on("add")
def add(body):
    call("SADD", "set", body["element"])


@node.on("read")
def read(body):
    return {"value": sorted(int(element) for element in call("SMEMBERS", "set"))}


def is_ready():
    """A Sentinel can replace the master only when it has found the replicas and the other Sentinels."""
    seen = sentinel.sentinel_master("main")
    others = len(node.ids) - 1
    is_linked = node.address == first or own.info()["master_link_status"] == "up"
    return is_linked and seen["num-slaves"] == others and seen["num-other-sentinels"] == others


node.run(is_ready, leads=lambda: own.info()["role"] == "master")
