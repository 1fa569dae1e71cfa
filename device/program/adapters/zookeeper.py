"""ZooKeeper, for the workload lin-kv. With the argument `local`, reads are ZooKeeper's usual ones, which no leader confirms."""

import glob
import json
import os
import socket
import struct
import sys
import zlib

from adapter import NO_KEY, NOT_DONE, OTHER_VALUE, Adapter, Refusal

try:
    from kazoo.client import KazooClient
    from kazoo.exceptions import BadVersionError, NodeExistsError, NoNodeError

    os.stat("/usr/share/java/zookeeper.jar")
except (ImportError, FileNotFoundError):
    sys.exit("ZooKeeper or its client is missing. Install them with: apt install zookeeper python3-kazoo")


def repair(log):
    """Cuts off a record that a power cut has torn. It was never acknowledged, but ZooKeeper would refuse to start."""
    with open(log, "r+b") as file:
        end = header = file.seek(16)
        while len(head := file.read(12)) == 12:  # a record has a checksum, a length, a body and the letter B
            checksum, length = struct.unpack(">QI", head)
            if zlib.adler32(file.read(length)) != checksum or file.read(1) != b"B":
                break
            end = file.tell()
        file.seek(end)
        if not any(file.read(512 - end % 512)):  # an unwritten sector has zeros, whereas other damage must stay visible
            file.truncate(end)
            if end == header:
                os.remove(log)


local = "local" in sys.argv
node = Adapter()
settings = [f"dataDir={node.folder}", "clientPort=2181", "admin.enableServer=false", "tickTime=500", "initLimit=10", "syncLimit=4"]
settings += [f"server.{at + 1}={node.addresses[id]}:2888:3888" for at, id in enumerate(node.ids)]
for name, text in {"myid": str(node.ids.index(node.id) + 1), "zoo.cfg": "\n".join(settings)}.items():
    with open(f"{node.folder}/{name}", "w") as file:
        file.write(text)
java = ["java", "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]
jars = "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar"
# After a failed write, ZooKeeper 3.8 rejoins with a gap in its log (ZOOKEEPER-4882). So end the node, which Adrift starts again.
supervisor = ["bash", "-c", 'sed -u "/No space left on device/q" <("$@" 2>&1)', "zookeeper"]
if "unsupervised" not in sys.argv:
    # Send each follower a whole snapshot: a leader's log may have gaps, and a follower may fail to drop uncommitted entries.
    java = supervisor + java + ["-Dzookeeper.forceSnapshotSync=true"]
    for log in glob.glob(f"{node.folder}/version-2/log.*"):
        repair(log)
    # After a kill, ZooKeeper builds on its files without flushing them. A later power cut would leave a gap there.
    for path in glob.glob(f"{node.folder}/version-2/*"):
        with open(path) as file:
            os.fsync(file)
node.start(*java, "-cp", jars, "org.apache.zookeeper.server.quorum.QuorumPeerMain", "zoo.cfg")
# Reads have a session of their own: within one, they would wait behind the writes of other clients.
client, reader = (KazooClient("127.0.0.1:2181", connection_retry={"max_tries": -1, "max_delay": 0.3}) for _ in range(2))
client.start_async()
reader.start_async()


def get(key):
    """This server's value and version of a key. A node without data stands for a missing key."""
    if not (client.connected and reader.connected):
        raise Refusal(NOT_DONE, "the server has no quorum")  # no change was sent yet
    while True:
        try:
            data, stat = reader.get(f"/{key}")
            return json.loads(data or "null"), stat.version
        except NoNodeError:
            try:
                client.create(f"/{key}")
            except NodeExistsError:
                pass


def confirmed(key):
    """The current value and version. A check passes through the log, whereas `sync` does not need a quorum."""
    while True:
        value, version = get(key)
        transaction = client.transaction()
        transaction.check(f"/{key}", version)
        if transaction.commit() == [True]:
            return value, version


@node.on("read")
def read(body):
    value, _ = get(body["key"]) if local else confirmed(body["key"])
    if value is None:
        raise Refusal(NO_KEY)
    return {"value": value}


@node.on("write")
def write(body):
    get(body["key"])
    client.set(f"/{body['key']}", json.dumps(body["value"]).encode())  # after a lost connection, the outcome is unknown


@node.on("cas")
def cas(body):
    while True:
        value, version = confirmed(body["key"])  # a refusal by a stale value would be a stale read
        if value != body["from"]:
            raise Refusal(NO_KEY if value is None else OTHER_VALUE)
        try:
            client.set(f"/{body['key']}", json.dumps(body["to"]).encode(), version)
            return
        except BadVersionError:
            pass


def leads():
    with socket.create_connection(("127.0.0.1", 2181), timeout=2) as server:
        server.sendall(b"srvr")
        return "Mode: leader" in server.makefile().read()


node.run(is_ready=lambda: client.connected and reader.connected, leads=leads)
