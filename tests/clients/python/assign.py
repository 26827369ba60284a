"""Produces the lines of stdin with confluent-kafka, then reads them back after a plain assign(). Arguments: bootstrap, topic, codec."""

import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

bootstrap, topic, codec = sys.argv[1:]
lines = sys.stdin.read().splitlines()


def check(error, _message=None):
    if error:
        raise KafkaException(error)


producer = Producer({"bootstrap.servers": bootstrap, "compression.type": codec})
for line in lines:
    producer.produce(topic, line, on_delivery=check)
producer.flush()

consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": topic, "auto.offset.reset": "earliest"})
# No offset is given, so the client sends OffsetFetch without joining the group.
consumer.assign([TopicPartition(topic, 0)])
for message in consumer.consume(len(lines)):
    check(message.error())
    print(message.value().decode())
consumer.close()
