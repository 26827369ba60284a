"""A transactional pipeline (see README.md). Arguments: library, bootstrap, input, output, group, transactional id, protocol."""

import asyncio
import sys
from contextlib import closing

library, bootstrap, source, output, group, transactional_id, protocol = sys.argv[1:]
CONSUMER = {
    "bootstrap_servers": bootstrap,
    "group_id": group,
    "auto_offset_reset": "earliest",
    "enable_auto_commit": False,
    "isolation_level": "read_committed",
}


def handlers(copy, producer):
    return {"copy": copy, "commit": producer.commit_transaction, "abort": producer.abort_transaction}


def serve(copy, producer):
    producer.init_transactions()
    for command in sys.stdin:
        handlers(copy, producer)[command.strip()]()
        print("ok")


def confluent_kafka():
    from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

    def copy():
        message = consumer.poll()
        if message.error():
            raise KafkaException(message.error())
        producer.begin_transaction()
        producer.produce(output, message.value())
        producer.flush()
        offsets = [TopicPartition(source, 0, message.offset() + 1)]
        producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())

    config = {key.replace("_", "."): value for key, value in CONSUMER.items()}
    # librdkafka caches the group's coordinator for three such intervals. If that broker has left the metadata since,
    # send_offsets_to_transaction hangs without sending a request (confluentinc/librdkafka#5511).
    refresh = {"topic.metadata.refresh.interval.ms": 500}
    producer = Producer({"bootstrap.servers": bootstrap, "transactional.id": transactional_id, **refresh})
    with closing(Consumer({**config, "group.protocol": protocol})) as consumer:
        consumer.subscribe([source])
        serve(copy, producer)


def kafka_python():
    from kafka import KafkaConsumer, KafkaProducer, OffsetAndMetadata, TopicPartition

    def copy():
        record = next(consumer)
        producer.begin_transaction()
        producer.send(output, record.value).get()
        offsets = {TopicPartition(source, 0): OffsetAndMetadata(record.offset + 1, "", -1)}
        producer.send_offsets_to_transaction(offsets, consumer.group_metadata())

    producer = KafkaProducer(bootstrap_servers=bootstrap, transactional_id=transactional_id)
    with KafkaConsumer(source, **CONSUMER) as consumer:
        consumer.partitions_for_topic(source)  # See README.md.
        serve(copy, producer)


async def aiokafka():
    from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition

    async def copy():
        record = await consumer.getone()
        await producer.begin_transaction()
        await producer.send_and_wait(output, record.value)
        await producer.send_offsets_to_transaction({TopicPartition(source, 0): record.offset + 1}, group)

    producer = AIOKafkaProducer(bootstrap_servers=bootstrap, transactional_id=transactional_id)
    async with producer, AIOKafkaConsumer(source, **CONSUMER) as consumer:
        while command := await asyncio.to_thread(sys.stdin.readline):
            await handlers(copy, producer)[command.strip()]()
            print("ok")


{"confluent-kafka": confluent_kafka, "kafka-python": kafka_python, "aiokafka": lambda: asyncio.run(aiokafka())}[library]()
