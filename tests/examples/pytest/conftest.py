"""The `kafka` fixture: three brokers on free ports. A test that fails saves a report in reports/.

Needs `npm install PATH/steplog-0.3.0.tgz` in this directory. To use the native binary instead, which saves no
reports, put its path in $STEPLOG.
"""

import json
import os
import re
import subprocess
from pathlib import Path

import pytest

HERE = Path(__file__).parent
NATIVE = os.environ.get("STEPLOG")


class Cluster:
    def __init__(self, process):
        self._process = process
        self.bootstrap_servers = self._read_line().removeprefix("ready ")

    def command(self, line):
        """Runs a command such as `kill 2` or `inject cut-after api=Produce`, and returns its response."""
        print(line, file=self._process.stdin, flush=True)
        return self._read_line()

    def requests(self, conditions=""):
        """The clients' requests with their results, e.g. for `api=Produce topic=orders`."""
        return json.loads(self.command(f"requests {conditions}"))

    def _read_line(self):
        line = self._process.stdout.readline().strip()
        if not line or line.startswith("error:"):
            raise RuntimeError(line or "steplog exited; see its stderr")
        return line


@pytest.fixture
def kafka():
    if NATIVE:
        command = [NATIVE, "cluster", "3", "--intercept", "--fast-failover", "--log-level=warn"]
    else:
        # `npx steplog broker` without npx, so that terminate() reaches the broker on every system.
        command = ["node", HERE / "node_modules/steplog/dist/bin.js", "broker", "--brokers=3", "--port=0", "--record"]
    command.append("--topic=orders:1")
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8") as process:
        try:
            yield Cluster(process)
        finally:
            process.terminate()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    result = yield
    cluster = getattr(item, "funcargs", {}).get("kafka")
    if result.when == "call" and result.failed and cluster and not NATIVE:
        file = HERE / "reports" / (re.sub(r"\W+", "-", item.nodeid) + ".html")
        try:
            file.parent.mkdir(exist_ok=True)
            response = cluster.command(f"save-report {file}")
        except (OSError, RuntimeError) as error:
            response = f"no report: {error}"
        result.sections.append(("steplog", response))
    return result
