"""The operations of `clients.fixture.ts` in two libraries. Arguments: the library, the operation, and its input as JSON."""

import json
import select
import sys

library, operation, given = sys.argv[1], sys.argv[2], json.loads(sys.argv[3])
servers, keys, topic = given["servers"], given["keys"], given["topic"]


def encoded(text):
    return None if text is None else text.encode()


def decoded(data):
    return None if data is None else data.decode()


def records():
    for record in map(json.loads, sys.stdin):
        headers = [(name, value.encode()) for name, value in record["headers"].items()]
        yield encoded(record["key"]), encoded(record["value"]), headers, record["timestamp"]


def report(partition, offset, key, value, headers, timestamp):
    record = {"partition": partition, "offset": offset, "key": decoded(key), "value": decoded(value)}
    headers = {name: decoded(value) for name, value in headers or []}
    print(json.dumps({**record, "headers": headers, "timestamp": timestamp}), flush=True)


def must_stop():
    return bool(select.select([sys.stdin], [], [], 0)[0])


class Confluent:
    def __init__(self):
        import confluent_kafka

        self.kafka = confluent_kafka
        self.common = {"bootstrap.servers": ",".join(servers), **given.get("settings", {})}
        if keys:
            self.common["security.protocol"] = "ssl"
            self.common["ssl.ca.location"] = keys["authority"]
            self.common["ssl.certificate.location"] = keys["certificate"]
            self.common["ssl.key.location"] = keys["privateKey"]

    def write(self):
        settings = {"compression.type": given["compression"], "enable.idempotence": given["idempotent"]}
        # The records wait for the flush, so that they share a batch.
        producer = self.kafka.Producer({**self.common, **settings, "linger.ms": 60_000})
        results = []
        for key, value, headers, timestamp in records():
            on_delivery = lambda error, _: results.append(error)
            producer.produce(topic, value, key, on_delivery=on_delivery, timestamp=timestamp, headers=headers)
        producer.flush()
        assert results and not any(results), results

    def join(self):
        consumer = self.kafka.Consumer({**self.common, "group.id": given["group"], "auto.offset.reset": "earliest"})
        consumer.subscribe([topic])
        while not must_stop():
            each = consumer.poll(0.2)
            if each is not None:
                assert each.error() is None, each.error()
                report(each.partition(), each.offset(), each.key(), each.value(), each.headers(), each.timestamp()[1])
        consumer.close()

    def find(self):
        consumer = self.kafka.Consumer({**self.common, "group.id": "unused"})
        print(consumer.offsets_for_times([self.kafka.TopicPartition(topic, 0, given["timestamp"])])[0].offset)

    def transact(self):
        self.kafka.Producer({**self.common, "transactional.id": "t"}).init_transactions()


class KafkaPython:
    def __init__(self):
        import kafka

        self.kafka = kafka
        # By default it gives up if connecting and asking for the versions take 2 s, as on a busy machine.
        self.common = {"bootstrap_servers": servers, "api_version_auto_timeout_ms": 60_000}
        if keys:
            self.common.update(security_protocol="SSL", ssl_cafile=keys["authority"])
            self.common.update(ssl_certfile=keys["certificate"], ssl_keyfile=keys["privateKey"])

    def write(self):
        compression = None if given["compression"] == "none" else given["compression"]
        producer = self.kafka.KafkaProducer(**self.common, compression_type=compression, linger_ms=60_000)
        sent = [producer.send(topic, value, key, headers, timestamp_ms=at) for key, value, headers, at in records()]
        producer.flush()
        for each in sent:
            each.get()
        producer.close()

    def join(self):
        consumer = self.kafka.KafkaConsumer(topic, **self.common, group_id=given["group"], auto_offset_reset="earliest")
        while not must_stop():
            for each in sum(consumer.poll(200).values(), []):
                report(each.partition, each.offset, each.key, each.value, each.headers, each.timestamp)
        consumer.close()

    def find(self):
        partition = self.kafka.TopicPartition(topic, 0)
        print(self.kafka.KafkaConsumer(**self.common).offsets_for_times({partition: given["timestamp"]})[partition].offset)


getattr({"confluent-kafka": Confluent, "kafka-python": KafkaPython}[library](), operation)()
