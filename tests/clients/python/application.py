"""As java-errors/Application.java, on librdkafka."""

import sys
import time
from contextlib import contextmanager

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, ShareConsumer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

# After a fatal error, closing a consumer blocks.
abandoned = []


def config(**more):
    return {"bootstrap.servers": sys.argv[1], "client.id": name} | {key.replace("_", "."): value for key, value in more.items()}


@contextmanager
def new_consumer(**more):
    consumer = Consumer(config(group_id=name, auto_offset_reset="earliest", enable_auto_commit=False, **more))
    try:
        yield consumer
    except KafkaException as error:
        if error.args[0].code() == KafkaError._FATAL:
            abandoned.append(consumer)
        raise
    finally:
        if consumer not in abandoned:
            consumer.close()


def check(error, *_):
    if error:
        raise KafkaException(error)


def receive(consumer):
    while (message := consumer.poll(0.1)) is None:
        pass
    check(message.error())
    return message


def produce():
    producer = Producer(config())
    producer.produce(name, "a", on_delivery=check)
    producer.flush()


def transact():
    producer = Producer(config(transactional_id=name))
    producer.init_transactions()
    producer.begin_transaction()
    producer.produce(name, "a")
    # If the send fails during the next call, that call reports only _STATE.
    producer.flush()
    with new_consumer() as consumer:
        producer.send_offsets_to_transaction([TopicPartition(name, 0, 1)], consumer.consumer_group_metadata())
    producer.commit_transaction()


def consume(**more):
    with new_consumer(**more) as consumer:
        consumer.subscribe([name])
        check(consumer.commit(receive(consumer), asynchronous=False)[0].error)


def consume_848():
    consume(group_protocol="consumer")


def stay():
    with new_consumer(heartbeat_interval_ms=100) as consumer:
        consumer.subscribe([name])
        while True:
            receive(consumer)


def validate():
    """librdkafka validates a seek to an offset above 0 that has a leader epoch."""
    with new_consumer() as consumer:
        consumer.assign([TopicPartition(name, 0)])
        receive(consumer)
        consumer.seek(TopicPartition(name, 0, 1, leader_epoch=0))
        receive(consumer)


def share():
    with ShareConsumer(config(group_id=name, max_poll_records=1)) as consumer:
        consumer.subscribe([name])
        results = []
        while len(results) < 2:
            for message in consumer.poll(0.1):
                check(message.error())
            results += [str(error or "ok") for error in consumer.commit_sync().values()]
        return ", then ".join(results)


def administer():
    admin = AdminClient(config())
    admin.create_topics([NewTopic(f"{name}-new", 1, 1)])[f"{name}-new"].result()
    admin.delete_topics([name])[name].result()


def commit_late():
    """Exceeds max.poll.interval.ms before its commit, and then reads the record again."""
    with new_consumer(session_timeout_ms=6000, max_poll_interval_ms=6000) as consumer:
        consumer.subscribe([name])
        message = receive(consumer)
        time.sleep(8)
        try:
            consumer.commit(message, asynchronous=False)
        finally:
            while (message := consumer.poll(0.1)) is None or message.error():
                pass


for line in sys.stdin:
    action, name = line.split()
    try:
        print(globals()[action.replace("-", "_")]() or "ok")
    except KafkaException as error:
        print(error)
