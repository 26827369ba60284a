from confluent_kafka import Producer


def test_a_lost_response_does_not_duplicate_an_order(kafka):
    kafka.command("inject cut-after api=Produce topic=orders")
    # Without idempotence this test fails, and its report shows the duplicate.
    producer = Producer({"bootstrap.servers": kafka.bootstrap_servers, "enable.idempotence": True})
    offsets = []
    for order in [b"first", b"second"]:
        producer.produce("orders", order, on_delivery=lambda error, record: offsets.append(error or record.offset()))
        assert producer.flush(30) == 0

    assert [request["outcome"] for request in kafka.requests("api=Produce")] == ["disconnected", "responded", "responded"]
    assert offsets == [0, 1]
