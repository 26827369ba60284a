import pytest
from confluent_kafka import Producer


@pytest.mark.steplog("--topic=payments:1")
def test_a_lost_response_does_not_duplicate_a_payment(kafka):
    kafka.command("inject cut-after api=Produce topic=payments")
    # Without idempotence this test fails, and its report shows the duplicate.
    producer = Producer({"bootstrap.servers": kafka.bootstrap_servers, "enable.idempotence": True})
    offsets = []
    for payment in [b"first", b"second"]:
        producer.produce("payments", payment, on_delivery=lambda error, record: offsets.append(error or record.offset()))
        assert producer.flush(30) == 0

    assert "disconnected" in [request["outcome"] for request in kafka.requests("api=Produce topic=payments")]
    assert offsets == [0, 1]
