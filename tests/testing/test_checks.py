import os
from pathlib import Path

import pytest
from confluent_kafka import Producer
from steplog_pytest import Cluster


def test_fails(kafka):
    assert kafka.command("nodes") == ""


@pytest.fixture
def application(kafka, request):
    assert request.param != "setup"
    yield
    assert request.param != "teardown"


@pytest.mark.parametrize("application", ["setup", "teardown"], indirect=True)
def test_fixture_fails(application):
    """Only its fixture uses the cluster."""


def test_unused_fault(kafka):
    for line in ['inject cut-after api=Produce clientId="a b"', "inject cut-after api=Fetch", "cancel 2"]:
        kafka.command(line)


def test_skipped(kafka):
    kafka.command("inject cut-after api=Produce")
    pytest.skip("Its fault does not count.")


def test_dies(kafka):
    Path("address").write_text(kafka.bootstrap_servers)
    os._exit(1)


def test_bad_input(kafka, monkeypatch):
    for line, message in [("kill 9", "unknown node 9"), (" ", "expected a command"), ("nodes\nnodes", "line break")]:
        with pytest.raises((RuntimeError, ValueError), match=message):
            kafka.command(line)
    assert kafka.command("faults") == "[]"
    with pytest.raises(RuntimeError, match="see its stderr"):
        Cluster("--topic=no-partitions")
    monkeypatch.setenv("STEPLOG", "./absent")
    with pytest.raises(RuntimeError, match="cannot run ./absent"):
        Cluster()
    monkeypatch.setenv("STEPLOG_CONTROL", "not a port")
    with pytest.raises(RuntimeError, match="names no running sweep"):
        Cluster()


@pytest.mark.steplog("--topic=orders:1")
def test_duplicates(kafka):
    """Passes, but a sweep finds its duplicate."""
    producer = Producer({"bootstrap.servers": kafka.bootstrap_servers, "enable.idempotence": False})
    producer.produce("orders", b"order")
    assert producer.flush(30) == 0
