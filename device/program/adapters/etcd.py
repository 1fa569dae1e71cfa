"""etcd, for the workload lin-kv. With the argument `serializable`, each member answers reads from its own state."""

import base64
import http.client
import json
import os
import shutil
import sys

from adapter import NO_KEY, NOT_DONE, OTHER_VALUE, UNKNOWN, Adapter, Refusal, require

serializable = sys.argv[1:] == ["serializable"]
node = Adapter()
peer_url = f"http://{node.address}:2380"
away = f"{node.folder}/away"  # this file exists from before the node leaves the cluster until it votes again


def start(cluster_state):
    return node.start(
        require("etcd", "etcd-server"),
        f"--name={node.id}",
        f"--listen-peer-urls={peer_url}",
        f"--initial-advertise-peer-urls={peer_url}",
        f"--listen-client-urls=http://127.0.0.1:2379,http://{node.address}:2379",
        f"--advertise-client-urls=http://{node.address}:2379",
        "--initial-cluster=" + ",".join(f"{id}=http://{address}:2380" for id, address in node.addresses.items()),
        f"--initial-cluster-state={cluster_state}",
        "--strict-reconfig-check=false",  # otherwise members can change only after five seconds without a fault
        may_end=lambda: os.path.exists(away),
    )


server = None if os.path.exists(away) else start("new")


def call(path, host="127.0.0.1", timeout=5, **request):
    connection = http.client.HTTPConnection(host, 2379, timeout=timeout)
    try:
        connection.connect()
    except OSError as error:
        raise Refusal(NOT_DONE, error)  # nothing was sent
    try:
        connection.request("POST", f"/v3/{path}", json.dumps(request))
        response = connection.getresponse()
        answer = json.load(response)
    finally:
        connection.close()
    if response.status != 200:
        raise Refusal(UNKNOWN, answer.get("error"))  # after "timed out" or "leader changed", the entry may still be committed
    return answer


def encode(value):
    return base64.b64encode(json.dumps(value).encode()).decode()


def value_in(found):
    if "kvs" not in found:
        raise Refusal(NO_KEY)
    return json.loads(base64.b64decode(found["kvs"][0]["value"]))


@node.on("read")
def read(body):
    return {"value": value_in(call("kv/range", key=encode(body["key"]), serializable=serializable))}


@node.on("write")
def write(body):
    call("kv/put", key=encode(body["key"]), value=encode(body["value"]))


@node.on("cas")
def cas(body):
    key = encode(body["key"])
    answer = call(
        "kv/txn",
        compare=[{"key": key, "target": "VALUE", "value": encode(body["from"])}],
        success=[{"request_put": {"key": key, "value": encode(body["to"])}}],
        failure=[{"request_range": {"key": key}}],
    )
    if not answer.get("succeeded"):
        raise Refusal(OTHER_VALUE, f"the value is {value_in(answer['responses'][0]['response_range'])}")


def leads():
    status = call("maintenance/status")
    return status.get("leader") == status["header"]["member_id"]


# The rest, except for the last line, is optional: two faults that only etcd has.


@node.fault("compact")
def compact():
    """Discards all old versions of all keys."""
    revision = call("kv/range", key=encode("ready"))["header"]["revision"]
    call("kv/compaction", revision=revision, physical=True)


turn = encode("away")  # this key names the one node that may be away, so the others always have a quorum
has_new_server = False  # whether `server` was started by the current attempt to rejoin


def set_away(is_away):
    if is_away:
        open(away, "w").close()
    elif os.path.exists(away):
        os.remove(away)
    folder = os.open(node.folder, os.O_RDONLY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)


def find_own_member():
    """Returns another node that has a quorum, and this node's entry in its list of members, if there is one."""
    for host in set(node.addresses.values()) - {node.address}:
        try:
            call("kv/range", host, timeout=1, key=turn)  # the list alone may be stale
        except (Refusal, OSError):
            continue
        members = call("cluster/member/list", host)["members"]
        return host, next((member for member in members if peer_url in member["peerURLs"]), None)
    raise Refusal(UNKNOWN, "no other member has a quorum")


def join_as_learner(host, old_member):
    """A member must never forget its votes. So its data is deleted only after its removal, and it returns under a new id."""
    global server, has_new_server
    if old_member:
        call("cluster/member/remove", host, timeout=2, ID=old_member["ID"])
    if server:
        server.kill()
        server.wait()
    if os.path.exists(data := f"{node.folder}/{node.id}.etcd"):
        shutil.rmtree(data)
    member = call("cluster/member/add", host, timeout=2, peerURLs=[peer_url], isLearner=True)["member"]
    server, has_new_server = start("existing"), True
    return member


def rejoin():
    """Any step may fail, or be cut short by a crash. Adrift then calls this again."""
    if os.path.exists(away):
        host, member = find_own_member()
        if not has_new_server or server.poll() is not None:
            member = join_as_learner(host, member)
        if member.get("isLearner"):
            call("cluster/member/promote", host, timeout=2, ID=member["ID"])  # fails until it has caught up
        call("kv/range", key=turn)  # only a voter answers
    set_away(False)
    if server.poll() is not None:
        os._exit(1)  # it has ended just before the file was removed
    is_own = {"key": turn, "target": "VALUE", "value": encode(node.id)}
    call("kv/txn", timeout=2, compare=[is_own], success=[{"request_delete_range": {"key": turn}}])


@node.fault("members", end=rejoin)
def leave():
    """Removes this node from the cluster. Its server then exits."""
    global has_new_server
    if len(node.ids) < 3:
        raise Refusal(NOT_DONE, "a member can leave only a cluster of at least three")
    answer = call(
        "kv/txn",
        compare=[{"key": turn, "target": "VERSION", "version": 0}],
        success=[{"request_put": {"key": turn, "value": encode(node.id)}}],
        failure=[{"request_range": {"key": turn}}],
    )
    if not answer.get("succeeded") and value_in(answer["responses"][0]["response_range"]) != node.id:
        raise Refusal(NOT_DONE, "another member is away")
    has_new_server = False
    try:
        host, member = find_own_member()
        set_away(True)
        call("cluster/member/remove", host, ID=member["ID"])
    except Refusal as refusal:
        raise Refusal(UNKNOWN, refusal)  # after NOT_DONE, Adrift would not call `rejoin`


node.run(is_ready=lambda: call("kv/range", key=encode("ready")), leads=leads)
