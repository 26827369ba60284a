from contextlib import closing

import pytest
from confluent_kafka import Consumer, Producer


@pytest.mark.steplog("--topic=orders:1", brokers=3)
def test_orders_survive_the_loss_of_their_leader(kafka):
    config = {"bootstrap.servers": kafka.bootstrap_servers}
    producer = Producer({**config, "enable.idempotence": True})
    producer.produce("orders", b"before")
    assert producer.flush(30) == 0

    leader = producer.list_topics("orders", timeout=30).topics["orders"].partitions[0].leader
    kafka.command(f"kill {leader}")
    producer.produce("orders", b"after")
    assert producer.flush(30) == 0

    kafka.command(f"restart {leader}")
    with closing(Consumer({**config, "group.id": "billing", "auto.offset.reset": "earliest"})) as consumer:
        consumer.subscribe(["orders"])
        assert [record.value() for record in consumer.consume(2, timeout=30)] == [b"before", b"after"]
