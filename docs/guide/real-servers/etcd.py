"""etcd, for the workload lin-kv. With the argument `serializable`, each member answers reads from its own state."""

import base64
import http.client
import json
import sys

from adapter import NO_KEY, NOT_DONE, OTHER_VALUE, UNKNOWN, Adapter, Refusal, require

serializable = sys.argv[1:] == ["serializable"]
node = Adapter()
node.start(
    require("etcd", "etcd-server"),
    f"--name={node.id}",
    f"--listen-peer-urls=http://{node.address}:2380",
    f"--initial-advertise-peer-urls=http://{node.address}:2380",
    "--initial-cluster=" + ",".join(f"{id}=http://{address}:2380" for id, address in node.addresses.items()),
)


def call(path, **request):
    connection = http.client.HTTPConnection("127.0.0.1", 2379, timeout=5)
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


node.run(is_ready=lambda: call("kv/range", key=encode("ready")), leads=leads)
