"""Stock clients of all services on a rack, each of which writes and reads the numbers 0, 1, 2, ...

    clients.py KEYS work HOST...    runs until its input ends, and prints "STORE acknowledged|read|missed NUMBER"
    clients.py KEYS dump HOST...    prints "STORE kept NUMBER" for all that is stored
"""

import itertools
import sys
import threading

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition
from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from redis import Redis, RedisError

keys, mode, *hosts = sys.argv[1:]
authority, certificate, key = (f"{keys}/{name}.pem" for name in ("authority", "client", "client.key"))
topics = ["single", "triple"]
partitions = 3
kafka = {
    "bootstrap.servers": ",".join(f"{host}:9092" for host in hosts),
    "security.protocol": "ssl",
    "ssl.ca.location": authority,
    "ssl.certificate.location": certificate,
    "ssl.key.location": key,
    "log_level": 2,
}
ended = threading.Event()
output = threading.Lock()


def report(store, event, number):
    with output:
        print(store, event, int(number), flush=True)


def numbers():
    return itertools.takewhile(lambda _: not ended.wait(0.1), itertools.count())


def connect_tree():
    addresses = ",".join(f"{host}:2181" for host in hosts)
    retry = {"max_tries": -1, "max_delay": 1}
    tree = KazooClient(addresses, connection_retry=retry, use_ssl=True, ca=authority, certfile=certificate, keyfile=key)
    tree.start(timeout=120)
    return tree


def connect_cache(host):
    return Redis(host, socket_timeout=10, ssl=True, ssl_ca_certs=authority, ssl_certfile=certificate, ssl_keyfile=key)


def use_tree():
    tree = connect_tree()
    for number in numbers():
        try:
            path = tree.create(f"/numbers/{number}", makepath=True)
            report("tree", "acknowledged", number)
            report("tree", "read" if tree.exists(path) else "missed", number)
        except KazooException:
            continue


def use_cache():
    """Stays with a board until a request fails."""
    caches = itertools.cycle(map(connect_cache, hosts))
    cache = next(caches)
    for number in numbers():
        try:
            cache.sadd("numbers", number)
            report("cache", "acknowledged", number)
            report("cache", "read" if cache.sismember("numbers", number) else "missed", number)
        except RedisError:
            cache = next(caches)


def produce():
    def on_delivery(error, record):
        if error is None:
            report(store_of(record), "acknowledged", record.value())

    producer = Producer({**kafka, "acks": "all"})
    for number in numbers():
        for topic in topics:
            producer.produce(topic, str(number), partition=number % partitions, on_delivery=on_delivery)
        producer.poll(0)
    producer.flush()


def consume():
    consumer = Consumer({**kafka, "group.id": "readers", "auto.offset.reset": "earliest"})
    consumer.subscribe(topics)
    while not ended.is_set():
        record = consumer.poll(1)
        if record is not None and record.error() is None:
            report(store_of(record), "read", record.value())
    consumer.close()


def store_of(record):
    return f"{record.topic()}-{record.partition()}"


def work():
    for client in (use_tree, use_cache, produce, consume):
        threading.Thread(target=client).start()
    sys.stdin.read()
    ended.set()


def dump():
    tree = connect_tree()
    tree.sync("/numbers")
    for number in tree.get_children("/numbers"):
        report("tree", "kept", number)
    for number in connect_cache(hosts[0]).smembers("numbers"):
        report("cache", "kept", number)
    consumer = Consumer({**kafka, "group.id": "dump", "enable.partition.eof": True})
    unread = set(itertools.product(topics, range(partitions)))
    consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for topic, partition in unread])
    while unread:
        record = consumer.poll()
        if record.error() is None:
            report(store_of(record), "kept", record.value())
        elif record.error().code() == KafkaError._PARTITION_EOF:
            unread.discard((record.topic(), record.partition()))


{"work": work, "dump": dump}[mode]()
