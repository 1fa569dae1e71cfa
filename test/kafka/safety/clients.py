"""An idempotent producer and a group of two consumers. Prints what they observe, and produces until its input ends."""

import sys
import threading

from confluent_kafka import Consumer, Producer

servers, topic = sys.argv[1:]
common = {"bootstrap.servers": servers, "socket.timeout.ms": 3000, "reconnect.backoff.max.ms": 500, "log_level": 2}
# A client that waits on a cut cable learns of new leaders only from its periodic request.
common["topic.metadata.refresh.interval.ms"] = 1000
assigned = threading.Semaphore(0)


def report(*words):
    sys.stdout.write(" ".join(map(str, words)) + "\n")
    sys.stdout.flush()


def consume():
    settings = {"group.id": "readers", "auto.offset.reset": "earliest", "session.timeout.ms": 200000}
    consumer = Consumer({**common, **settings, "auto.commit.interval.ms": 200, "check.crcs": True})
    consumer.subscribe([topic], on_assign=lambda _, partitions: len(partitions) < 3 and assigned.release())
    while True:
        record = consumer.poll(1)
        if record is not None and record.error() is None:
            report("read", record.partition(), record.offset(), record.value().decode())


def delivered(error, record):
    report("failed" if error else "acknowledged", record.partition(), record.offset(), record.value().decode())


for _ in range(2):
    threading.Thread(target=consume, daemon=True).start()
# A rebalance may repeat records, so producing begins when the members share the three partitions.
for _ in range(2):
    assigned.acquire()
stdin = threading.Thread(target=sys.stdin.read)
stdin.start()
producer = Producer({**common, "enable.idempotence": True, "max.in.flight": 5, "request.timeout.ms": 2000})
count = 0
while stdin.is_alive():
    producer.produce(topic, str(count), partition=count % 3, on_delivery=delivered)
    count += 1
    producer.poll(0)
    stdin.join(0.01)
producer.flush()
report("sent", count)
threading.Event().wait()
