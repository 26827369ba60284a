"""The `kafka` fixture: three brokers on free ports. Needs `steplog` on PATH, or its path in $STEPLOG."""

import os
import subprocess

import pytest


class Cluster:
    def __init__(self, process):
        self._process = process
        self.bootstrap_servers = self._read_line().removeprefix("ready ")

    def command(self, line):
        """Runs `kill N`, `shutdown N`, `restart N`, `pause N` or `resume N`, and waits until it is done."""
        print(line, file=self._process.stdin, flush=True)
        return self._read_line()

    def _read_line(self):
        line = self._process.stdout.readline().strip()
        if not line or line.startswith("error:"):
            raise RuntimeError(line or "steplog exited; see its stderr")
        return line


@pytest.fixture
def kafka():
    command = [
        os.environ.get("STEPLOG", "steplog"),
        "cluster",
        "3",
        "--topic=orders:1",
        "--log-level=warn",
        # A failover takes about 3 s instead of 10 s.
        "--fast-failover",
    ]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield Cluster(process)
        finally:
            process.terminate()
