"""A pytest plugin with the fixture `kafka`. docs/test/your-tests.md is its manual."""

import json
import os
import re
import socket
import subprocess
import zlib
from contextlib import ExitStack, suppress
from pathlib import Path

import pytest

__all__ = ["Cluster"]

_BIN = Path(__file__).resolve().parents[2] / "dist" / "bin.js"
_REPORTS = "steplog-reports"
# A file name has at most 255 bytes, and a character up to 4.
_NAME_LENGTH_MAX = 60


class Cluster:
    """Starts a cluster with options of `steplog broker`, such as `--topic=orders:1`. Under a sweep it uses the sweep's."""

    def __init__(self, *options, brokers=1):
        self._control = os.environ.get("STEPLOG_CONTROL")
        with ExitStack() as self._resources:
            if self._control:
                self._connect([f"--brokers={brokers}", *options])
            else:
                self._start(brokers, options)
            self.bootstrap_servers = self._read_line().removeprefix("ready ")
            self._resources = self._resources.pop_all()

    def command(self, line):
        """Runs a command such as `kill 2` or `inject cut-after api=Produce`, and returns its response."""
        if not line.strip():
            raise ValueError("steplog: expected a command, such as `kill 2`")
        self._write_line(line)
        return self._read_line()

    def requests(self, conditions=""):
        """The clients' requests with their results, e.g. for `api=Produce topic=orders`."""
        return json.loads(self.command(f"requests {conditions}"))

    def close(self):
        """Stops the cluster. A sweep's keeps running."""
        # Closing flushes the input, which fails if steplog has exited.
        with suppress(BrokenPipeError):
            self._resources.close()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def _start(self, brokers, options):
        if native := os.environ.get("STEPLOG"):
            command = [native, "cluster", str(brokers), "--intercept", "--fast-failover", "--log-level=warn"]
        else:
            # Without npx, so that terminate() reaches the broker on every system.
            command = ["node", str(_BIN), "broker", f"--brokers={brokers}", "--port=0", "--record"]
        # The system closes the pipe however this process ends, and the broker then exits.
        command += ["--until-eof", *options]
        try:
            process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8")
        except OSError as error:
            advice = "Put Node on PATH, or the path of the native binary in STEPLOG."
            raise RuntimeError(f"steplog: cannot run {command[0]}: {error.strerror}. {advice}") from None
        self._resources.enter_context(process)
        # A forked child of the test may hold the pipe open.
        self._resources.callback(process.terminate)
        self._input, self._output = process.stdin, process.stdout

    def _connect(self, options):
        port, _, token = self._control.partition(":")
        try:
            connection = socket.create_connection(("127.0.0.1", int(port)))
        except (OSError, OverflowError, ValueError) as error:
            raise RuntimeError(f"steplog: STEPLOG_CONTROL names no running sweep. Unset it. ({error})") from None
        self._resources.enter_context(connection)
        self._input = self._resources.enter_context(connection.makefile("w", encoding="utf-8", newline="\n"))
        self._output = self._resources.enter_context(connection.makefile("r", encoding="utf-8"))
        self._write_line("\t".join([token, *options]))

    def _write_line(self, line):
        if re.search("[\r\n]", line):
            raise ValueError("steplog: a command or an option cannot contain a line break")
        print(line, file=self._input, flush=True)

    def _read_line(self):
        line = self._output.readline().strip()
        if not line:
            raise RuntimeError("steplog has exited; see its stderr")
        if line.startswith("error: "):
            raise RuntimeError(f"steplog: {line.removeprefix('error: ')}")
        return line


def pytest_configure(config):
    config.addinivalue_line("markers", "steplog(*options, brokers=1): the cluster of the fixture `kafka`")


@pytest.fixture
def kafka(request):
    """A cluster for one test, with the arguments of the closest `steplog` marker."""
    marker = request.node.get_closest_marker("steplog", pytest.mark.steplog.mark)
    with Cluster(*marker.args, **marker.kwargs) as cluster:
        yield cluster


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    result = yield
    if result.failed and result.when != "teardown":
        fixtures = getattr(item, "funcargs", None) or {}
        # A sweep saves its own reports.
        clusters = {value: None for value in fixtures.values() if isinstance(value, Cluster) and not value._control}
        for index, cluster in enumerate(clusters):
            result.sections.append(("steplog", _save_report(cluster, item, index)))
    return result


def _save_report(cluster, item, index):
    name = re.sub(r"\W+", "-", item.name).strip("-")[:_NAME_LENGTH_MAX]
    # Tests in different files, or with similar parameters, have the same name.
    suffix = zlib.crc32(f"{item.nodeid} {index}".encode())
    file = item.config.rootpath / _REPORTS / f"{name}-{suffix:08x}.html"
    try:
        return cluster.command(f"save-report {file}")
    except (OSError, RuntimeError, ValueError) as error:
        return f"no report: {error}"
