"""The --setup and --check commands (see README.md). Argument: the name of one. A charge is a file ORDER[.KEY] in charges/."""

import os
import shutil
import sys
from collections import Counter

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

CLIENT = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
ORDERS = [f"order-{i}" for i in range(10)]


def send(producer, orders):
    for order in orders:
        producer.produce("orders", key=order, value=order)
    producer.flush()


def seed(orders=ORDERS):
    shutil.rmtree("charges", ignore_errors=True)
    os.mkdir("charges")
    send(Producer(CLIENT), orders)


def seed_with_abort():
    producer = Producer({**CLIENT, "transactional.id": "checkout"})
    producer.init_transactions()
    producer.begin_transaction()
    send(producer, ["cancelled-order"])
    producer.abort_transaction()
    producer.begin_transaction()
    send(producer, ORDERS)
    producer.commit_transaction()


def require_once(verb, orders):
    counts = Counter(orders)
    wrong = [f"{order} was {verb} {counts[order]} times" for order in ORDERS if counts[order] != 1]
    if wrong:
        sys.exit("\n".join(wrong))


def require_written(topics):
    written = {order for topic in topics for order in read(topic)}
    missing = [f"{order} is in no topic" for order in ORDERS if order not in written]
    if missing:
        sys.exit("\n".join(missing))


def read(topic):
    settings = {"group.id": "check", "enable.auto.commit": False, "enable.partition.eof": True, "fetch.wait.max.ms": 10}
    consumer = Consumer({**CLIENT, **settings, "isolation.level": "read_committed"})
    consumer.assign([TopicPartition(topic, 0, 0)])
    while not (message := consumer.poll()).error():
        yield message.value().decode()
    consumer.close()
    if message.error().code() != KafkaError._PARTITION_EOF:
        raise KafkaException(message.error())


COMMANDS = {
    "seed": seed,
    "seed-twice": lambda: seed(ORDERS * 2),
    "seed-with-abort": seed_with_abort,
    "charged-once": lambda: require_once("charged", (name.split(".")[0] for name in os.listdir("charges"))),
    "invoiced-once": lambda: require_once("invoiced", read("invoices")),
    "invoiced-or-dead": lambda: require_written(["invoices", "dead"]),
}
COMMANDS[sys.argv[1]]()
