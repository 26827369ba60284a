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
# The clusters that fixtures have returned, by fixture name.
_CLUSTERS = pytest.StashKey()
# Of one test: the cluster of `kafka`, and the responses to `save-report`.
_OWN_CLUSTER = pytest.StashKey()
_SAVED = pytest.StashKey()
# Whether a test has failed or was skipped, which explains a fault that never happened.
_HAS_ENDED_EARLY = pytest.StashKey()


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
        """Stops the cluster, and raises AssertionError if an injected fault never happened. A sweep's keeps running."""
        advice = "Correct it, or cancel it."
        if unused := [f"steplog: The injected fault `{text}` never happened. {advice}" for text in self._stop()]:
            raise AssertionError("\n".join(unused))

    def _stop(self):
        """Stops the cluster, and returns the texts of the faults that never happened and were not cancelled."""
        faults = []
        # A command and closing both flush the input, which fails if steplog has exited.
        with suppress(OSError, RuntimeError, json.JSONDecodeError), self._resources:
            if self._is_own():
                faults = json.loads(self.command("faults"))
        return [fault["text"] for fault in faults if fault["active"] and not fault["hits"]]

    def _is_own(self):
        """Whether it is open, and not that of a sweep, which has its own faults and reports."""
        return not self._control and not self._input.closed

    def __enter__(self):
        return self

    def __exit__(self, exception_type, *_):
        # An exception explains a fault that never happened.
        if exception_type:
            self._stop()
        else:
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
    config.stash[_CLUSTERS] = {}


@pytest.fixture
def kafka(request):
    """A cluster for one test, with the arguments of the closest `steplog` marker."""
    marker = request.node.get_closest_marker("steplog", pytest.mark.steplog.mark)
    # It is closed after the teardown of all fixtures, whose failure needs a report too.
    request.node.stash[_OWN_CLUSTER] = cluster = Cluster(*marker.args, **marker.kwargs)
    return cluster


@pytest.hookimpl(wrapper=True)
def pytest_fixture_setup(fixturedef, request):
    value = yield
    if isinstance(value, Cluster):
        request.config.stash[_CLUSTERS][fixturedef.argname] = value
    return value


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown(item):
    with ExitStack() as cleanup:
        if cluster := item.stash.get(_OWN_CLUSTER, None):
            cleanup.enter_context(cluster)
            if item.stash.get(_HAS_ENDED_EARLY, False):
                cleanup.callback(cluster._stop)
        try:
            return (yield)
        except (Exception, pytest.fail.Exception):
            item.stash[_SAVED] = _save_reports(item)
            raise


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    result = yield
    if not result.passed:
        item.stash[_HAS_ENDED_EARLY] = True
    if result.failed:
        saved = item.stash.get(_SAVED, []) if result.when == "teardown" else _save_reports(item)
        result.sections += [("steplog", response) for response in saved]
    return result


def _save_reports(item):
    by_name = item.config.stash[_CLUSTERS]
    used = [item.stash.get(_OWN_CLUSTER, None), *map(by_name.get, getattr(item, "fixturenames", ()))]
    clusters = dict.fromkeys(cluster for cluster in used if cluster and cluster._is_own())
    return [_save_report(cluster, item, index) for index, cluster in enumerate(clusters)]


def _save_report(cluster, item, index):
    name = re.sub(r"\W+", "-", item.name).strip("-")[:_NAME_LENGTH_MAX]
    # Tests in different files, or with similar parameters, have the same name.
    suffix = zlib.crc32(f"{item.nodeid} {index}".encode())
    file = item.config.rootpath / _REPORTS / f"{name}-{suffix:08x}.html"
    try:
        return cluster.command(f"save-report {file}")
    except (OSError, RuntimeError, ValueError) as error:
        return f"no report: {error}"
