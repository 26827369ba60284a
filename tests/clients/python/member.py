"""A group member (see README.md). Arguments: library, bootstrap, topic, group, protocol."""

import asyncio
import signal
import sys
import threading
from contextlib import closing

library, bootstrap, topic, group, protocol = sys.argv[1:]
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def print_values(batches):
    for records in batches.values():
        for record in records:
            print(record.value.decode())


def confluent_kafka():
    from confluent_kafka import Consumer

    config = {"bootstrap.servers": bootstrap, "group.id": group, "group.protocol": protocol, "auto.offset.reset": "earliest"}
    with closing(Consumer(config)) as consumer:
        consumer.subscribe([topic])
        while not stopping.is_set():
            message = consumer.poll(0.5)
            if message is None:
                continue
            if message.error():
                print(message.error(), file=sys.stderr)
            else:
                print(message.value().decode())


def kafka_python():
    from kafka import KafkaConsumer
    from kafka.errors import KafkaConnectionError

    with KafkaConsumer(topic, bootstrap_servers=bootstrap, group_id=group, auto_offset_reset="earliest") as consumer:
        consumer.partitions_for_topic(topic)  # See README.md.
        while not stopping.is_set():
            try:
                print_values(consumer.poll(timeout_ms=500))
            except KafkaConnectionError as error:  # poll() can raise while a broker refuses connections.
                print(error, file=sys.stderr)


async def aiokafka():
    from aiokafka import AIOKafkaConsumer

    async with AIOKafkaConsumer(topic, bootstrap_servers=bootstrap, group_id=group, auto_offset_reset="earliest") as consumer:
        while not stopping.is_set():
            print_values(await consumer.getmany(timeout_ms=500))


{"confluent-kafka": confluent_kafka, "kafka-python": kafka_python, "aiokafka": lambda: asyncio.run(aiokafka())}[library]()
