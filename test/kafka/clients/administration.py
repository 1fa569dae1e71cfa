"""Makes the administration calls of a library. Arguments: the library, the boards' addresses."""

import sys
import time

library, servers = sys.argv[1:]
topic = f"admin-{library}-{time.time_ns()}"


def fails(call, words):
    try:
        call()
    except Exception as error:
        assert words in repr(error), repr(error)
    else:
        raise AssertionError(f"no error with {words}")


def until(condition):
    """As in Kafka, another broker learns of a change a little later."""
    while not condition():
        time.sleep(0.1)


def use_confluent():
    from confluent_kafka.admin import AdminClient, ConfigResource, NewPartitions, NewTopic

    admin = AdminClient({"bootstrap.servers": servers})
    one = lambda futures: next(iter(futures.values())).result()
    described = lambda kind, name: one(admin.describe_configs([ConfigResource(kind, name)]))
    partitions = lambda: getattr(admin.list_topics().topics.get(topic), "partitions", {})

    new = NewTopic(topic, 2, 3, config={"retention.ms": "60000", "compression.type": "lz4"})
    one(admin.create_topics([new], validate_only=True))
    one(admin.create_topics([new]))
    fails(lambda: one(admin.create_topics([new])), "already exists")
    fails(lambda: one(admin.create_topics([NewTopic("wide", 1, 4)])), "from 1 to 3")
    one(admin.create_partitions([NewPartitions(topic, 3)]))
    until(lambda: len(partitions()) == 3)
    one(admin.alter_configs([ConfigResource("topic", topic, {"segment.ms": "5000"})]))
    until(lambda: described("topic", topic)["segment.ms"].value == "5000")
    assert described("topic", topic)["retention.ms"].value == "604800000"
    assert described("broker", "2")["num.partitions"].value == "1"
    fails(lambda: one(admin.alter_configs([ConfigResource("broker", "2", {"num.partitions": "2"})])), "board.yaml")
    assert admin.list_groups("none") == []
    one(admin.delete_topics([topic]))
    until(lambda: not partitions())


def use_kafka_python():
    from kafka import KafkaAdminClient, KafkaConsumer
    from kafka.structs import OffsetAndMetadata, TopicPartition
    from kafka.admin import ACLFilter, ConfigResource, NewPartitions, NewTopic, ResourcePatternFilter
    from kafka.admin import ACLOperation, ACLPermissionType, ACLResourcePatternType, ResourceType

    admin = KafkaAdminClient(bootstrap_servers=servers)
    described = lambda kind, name: dict(
        entry[:2] for entry in admin.describe_configs([ConfigResource(kind, name)])[0].resources[0][4]
    )

    new = NewTopic(topic, -1, -1, replica_assignments={0: [3, 1]}, topic_configs={"retention.ms": "60000"})
    admin.create_topics([new])
    fails(lambda: admin.create_topics([new]), "already exists")
    admin.create_partitions({topic: NewPartitions(2)})
    until(lambda: topic in admin.list_topics() and len(admin.describe_topics([topic])[0]["partitions"]) == 2)
    assert admin.describe_topics([topic])[0]["partitions"][0]["replicas"] == [3, 1]
    assert admin.describe_cluster()["cluster_id"]
    admin.alter_configs([ConfigResource("topic", topic, {"segment.ms": "5000"})])
    until(lambda: described("topic", topic)["segment.ms"] == "5000")
    assert described("broker", "2")["num.partitions"] == "1"

    offsets = {TopicPartition(topic, 1): OffsetAndMetadata(7, "née")}
    KafkaConsumer(bootstrap_servers=servers, group_id=topic).commit(offsets)
    assert admin.list_consumer_group_offsets(topic) == offsets
    assert topic in dict(admin.list_consumer_groups())
    assert admin.describe_consumer_groups([topic])[0].state == "Empty"
    assert [error.errno for _, error in admin.delete_consumer_groups([topic])] == [0]
    assert admin.list_consumer_group_offsets(topic) == {}

    pattern = ResourcePatternFilter(ResourceType.ANY, None, ACLResourcePatternType.ANY)
    fails(lambda: admin.describe_acls(ACLFilter(None, "*", ACLOperation.ANY, ACLPermissionType.ANY, pattern)), "Incompatible")
    admin.delete_topics([topic])
    until(lambda: topic not in admin.list_topics())


{"confluent-kafka": use_confluent, "kafka-python": use_kafka_python}[library]()
print("ok")
