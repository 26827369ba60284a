"""Applications with a common bug (see README.md). Arguments: the bug's name, and `bug` or `twin`."""

import os
import signal
import sys
import threading
import time
from collections import deque
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer

CLIENT = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}


def subscribe(settings):
    consumer = Consumer({**CLIENT, "group.id": "shop", "auto.offset.reset": "earliest", **settings})
    consumer.subscribe(["orders"])
    return closing(consumer)


def until_end(consumer):
    """The records of a topic with one partition. Needs enable.partition.eof."""
    while True:
        message = consumer.poll()
        if not message.error():
            yield message
        elif message.error().code() == KafkaError._PARTITION_EOF:
            return
        else:
            raise KafkaException(message.error())


def charge(message):
    """An idempotent call to a payment service."""
    time.sleep(0.05)
    Path("charges", message.value().decode()).touch()


def commit_before_processing(bug):
    with subscribe({"enable.auto.commit": False, "enable.partition.eof": True}) as consumer:
        for message in until_end(consumer):
            if bug:
                consumer.commit(message, asynchronous=False)
                charge(message)
            else:
                charge(message)
                consumer.commit(message, asynchronous=False)


def background_workers(bug):
    """A service that auto-commits records while they are still in its workers' queue. The interval is scaled down from 5 s."""
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    settings = {"auto.commit.interval.ms": 100, "enable.auto.offset.store": bug}
    with subscribe(settings) as consumer, ThreadPoolExecutor(2) as workers:
        pending = deque()
        while not stopping.is_set():
            message = consumer.poll(0.05)
            if message is not None:
                if message.error():
                    raise KafkaException(message.error())
                pending.append((message, workers.submit(charge, message)))
            while pending and pending[0][1].done():
                message, work = pending.popleft()
                work.result()
                if not bug:
                    consumer.store_offsets(message)


def ignored_send_error(bug):
    """Assumes that flush() raises if a record was not delivered."""

    def resend(error, message):
        if error:
            producer.produce("orders", key=message.key(), value=message.value(), on_delivery=resend)

    producer = Producer({**CLIENT, "enable.idempotence": True})
    for i in range(10):
        producer.produce("orders", key=f"order-{i}", value=f"order-{i}", on_delivery=None if bug else resend)
    producer.flush()


def never_commits(bug):
    """Turns auto-commit off, and assumes that close() still commits."""
    with subscribe({"enable.auto.commit": False, "enable.partition.eof": True}) as consumer:
        for message in until_end(consumer):
            print("shipped", message.value().decode())
            if not bug:
                consumer.commit(message, asynchronous=False)


def repeats_transaction(bug):
    """Takes a commit that has timed out for an aborted one."""
    while True:
        producer = Producer({**CLIENT, "transactional.id": "checkout"})
        producer.init_transactions()
        producer.begin_transaction()
        producer.produce("orders", key="order-0", value="order-0")
        producer.flush()
        with suppress(KafkaException):
            return producer.commit_transaction(1 if bug else -1)


def dead_thread(bug, protocol):
    """A service that polls on a thread, which a failed commit ends. The twin exits then, so that it is restarted."""

    def work(consumer):
        while True:
            message = consumer.poll(0.1)
            if message is None:
                continue
            if message.error():
                raise KafkaException(message.error())
            charge(message)
            consumer.commit(message, asynchronous=False)

    if not bug:
        threading.excepthook = lambda _: os._exit(1)
    with subscribe({"enable.auto.commit": False, "group.protocol": protocol}) as consumer:
        threading.Thread(target=work, args=[consumer]).start()
        # An HTTP server would run here.
        threading.Event().wait()


APPLICATIONS = {
    "dead-thread": lambda bug: dead_thread(bug, "classic"),
    "dead-thread-kip-848": lambda bug: dead_thread(bug, "consumer"),
    "repeats-transaction": repeats_transaction,
    "commit-before-processing": commit_before_processing,
    "background-workers": background_workers,
    "ignored-send-error": ignored_send_error,
    "never-commits": never_commits,
}
APPLICATIONS[sys.argv[1]](sys.argv[2] == "bug")
