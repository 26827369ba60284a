// `steplog sweep`.
import { once } from "node:events";
import { existsSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

import { isLinux, isWindows } from "../support/platform.mjs";
import { expect, test } from "./fixtures.ts";
import { bin, newDirectory, start, steplog } from "./project.ts";

const PRODUCER = join(import.meta.dirname, "sweep-producer.mjs");

async function sweep(options: string, ...nodeArgs: string[]) {
  const directory = newDirectory();
  const args = ["sweep", "--topic", "orders:1", ...options.split(" "), "--", process.execPath, ...nodeArgs];
  return { directory, ...(await steplog(directory, ...args)) };
}

const BILLING = join(import.meta.dirname, "sweep-billing.mjs");

async function sweepBilling(options: string[], ...nodeArgs: string[]) {
  const directory = newDirectory();
  const parts = ["setup", "check"].flatMap((part) => [`--${part}`, `"${process.execPath}" "${BILLING}" ${part}`]);
  const args = ["sweep", "--topic", "orders:1", ...parts, ...options, "--", process.execPath, BILLING, ...nodeArgs];
  return { directory, ...(await steplog(directory, ...args)) };
}

const ONE_STOPPED = { status: 1, stdout: expect.stringContaining("1 consumer of the service stopped polling") };

const failures = (json: string): unknown[] =>
  (JSON.parse(json) as { runs: Record<string, unknown>[] }).runs.flatMap(({ passed, fault, checkOutput }) =>
    passed ? [] : [[fault, checkOutput]],
  );

test("a crash after a commit convicts a consumer that commits first, and its report says so", async ({ page }) => {
  const options = ["--faults", "crash", "--runs", "2", "--json", "--junit", "out/junit.xml"];
  const { status, stdout, stderr, directory } = await sweepBilling(options, "commit-first");
  expect(failures(stdout)).toEqual([["crash-after api=OffsetCommit", "order-1 was billed 0 times <&>"]]);
  expect(stderr).toContain("The check exited with 1.\n  | order-1 was billed 0 times");
  expect(stderr).toMatch(
    /Repeat: npx steplog sweep --topic orders:1 --setup .* --only .crash-after api=OffsetCommit. -- /,
  );
  expect(status).toBe(1);
  const xml = readFileSync(join(directory, "out/junit.xml"), "utf8");
  expect(xml).toContain('tests="3" failures="1" errors="0" skipped="0"');
  expect(xml).toMatch(
    /name="crash-after api=OffsetCommit \(node.* commit-first, \w{8}\)"[^>]*><failure [^<]*0 times &lt;&amp;&gt;/,
  );

  const report = pathToFileURL(join(directory, "steplog-sweep/crash-after-offsetcommit.html")).href;
  await page.goto(report);
  const note = page.locator(".run-note");
  await expect(note).toContainText(/crash-after api=OffsetCommit.*billed 0 times <&>.*killed/s);
  await expect(note.locator("li")).toContainText([
    "fetched offsets 0–1",
    "committed offset 1",
    "not get offset 0 again",
  ]);
  await expect(note.locator("[aria-current=true]")).toContainText("The command crashed");
  await expect(note.getByRole("link")).toHaveAttribute("href", /experiment=at-most-once/);
  await expect(page.locator(".finding")).toHaveCount(0);
  // A finding can link to a lesson in Java.
  await page.goto(`${report}?experiment=at-least-once`);
  await expect(page.locator("step-lab .narration")).toBeVisible();
});

test("a crash before a commit convicts a service that is not idempotent, and --only tries just that fault", async () => {
  const options = ["--only", "crash-before api=OffsetCommit skip=1", "--service", "--idle", "1", "--json"];
  const { status, stdout } = await sweepBilling(options, "not-idempotent", "service");
  expect(failures(stdout)).toEqual([["crash-before api=OffsetCommit skip=1", "order-2 was billed 2 times <&>"]]);
  expect([status, JSON.parse(stdout).runs.length]).toEqual([1, 1]);
});

test("with a check, a sweep tries every kind of fault by default", async () => {
  const { status, stdout, stderr } = await sweepBilling(["--runs", "2", "--api", "OffsetCommit"], "commit-first");
  expect(stdout).toContain("crash-after api=OffsetCommit\n  The check exited with 1.");
  expect(stdout).not.toContain("Kinds of fault that were not tried");
  expect([status, stderr]).toEqual([1, expect.stringContaining("[1/2] cut-after api=OffsetCommit")]);
});

test("a program that does not start again after a crash fails, although its check passes", async () => {
  const { status, stdout } = await sweepBilling(["--only=crash-after api=OffsetCommit skip=1"], "correct", "locks");
  expect([status, stdout]).toEqual([1, expect.stringMatching(/skip=1\n {2}The command exited with 1\.\n {2}1\. /)]);
});

test("a check accepts what a restart repeats, unless the sweep is strict, but no other duplicate", async () => {
  const status = async (only: string, ...options: string[]) => {
    const args = ["--topic=orders:1", "--check=exit 0", `--only=${only} api=Produce`, ...options];
    return (await steplog(newDirectory(), "sweep", ...args, "--", process.execPath, PRODUCER)).status;
  };
  expect(await status("cut-after")).toBe(1);
  expect(await status("cut-after", "--allow=lost,duplicate")).toBe(0);
  expect(await status("crash-after")).toBe(0);
  expect(await status("crash-after", "--strict")).toBe(1);
});

test("with a check, a program that fails is started again, but a test is not", async () => {
  const args = ["sweep", "--topic=orders:1", "--check=exit 0", "--only=reject api=Produce", "--", process.execPath];
  expect(await steplog(newDirectory(), ...args, PRODUCER)).toMatchObject({
    status: 0,
    stderr: expect.stringMatching(/passed: 1 restart, .*; the command exited with an error before its last start/),
    stdout: expect.stringContaining("If that is a failed test, sweep it without --check"),
  });
  expect(await steplog(newDirectory(), ...args, PRODUCER, "test")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("failed: 0 restarts"),
  });
});

test("a sweep refuses a test whose own fault never happens", async () => {
  const { status, stderr } = await sweep("--runs 1", PRODUCER, "idempotent", "test", "misspells-topic");
  expect([status, stderr]).toEqual([2, expect.stringMatching(/The injected fault `.*topic=ordres.*` never happened/)]);
});

test("a restart does not excuse the duplicate that made a command fail", async () => {
  const options = ["--topic=orders:1", "--check=exit 0", "--only=cut-after api=Produce"];
  expect(await steplog(newDirectory(), "sweep", ...options, "--", process.execPath, PRODUCER, "asserts")).toMatchObject(
    {
      status: 1,
      stderr: expect.stringContaining("failed: 1 restart"),
      stdout: expect.stringContaining("Harm: duplicate."),
    },
  );
});

test("a correct consumer survives crashes, a refused commit and a second instance", async () => {
  const options = ["--faults", "crash,reject,rebalance,failover", "--runs", "4", "--idle", "1"];
  const { status, stdout, stderr, directory } = await sweepBilling(options, "correct");
  // Only the rebalance has a second instance.
  expect(readFileSync(join(directory, "instances"), "utf8")).toMatch(/^0+10+$/);
  expect(stderr).toContain("crash-after api=OffsetCommit\n  passed: 1 restart, 0 records written, 3 fetched");
  for (const fault of ["crash-after", "crash-before", "reject", "rebalance"])
    expect(stderr).toContain(`] ${fault} api=`);
  expect(stdout).toMatch(/^`failover` applies to none of .*\n0 of 4 faults made a run fail\.\nTried 4 of 11 /);
  expect(status).toBe(0);
});

test("a service that loses one of its two consumers fails, although its check passes", async () => {
  const options = ["--service", "--idle", "1", "--only", "reject api=OffsetCommit skip=1"];
  const [wrong, correct] = await Promise.all(
    ["throws", "retries"].map((flag) => sweepBilling(options, "two-members", flag)),
  );
  expect(wrong).toMatchObject(ONE_STOPPED);
  expect(correct?.status).toBe(0);
});

test("a stopped consumer is found although its client id still fetches", async () => {
  const options = ["--service", "--idle", "1", "--only", "reject api=OffsetCommit skip=1"];
  const [blocked, paused, correct] = await Promise.all(
    ["blocks", "pauses", "retries"].map((flag) => sweepBilling(options, "shares-client-id", flag)),
  );
  expect([blocked, paused, correct]).toMatchObject([ONE_STOPPED, ONE_STOPPED, { status: 0 }]);
});

test("a consumer that pauses one of its partitions for good has stopped", async () => {
  const options = ["--service", "--idle", "1", "--topic", "refunds:1", "--only", "reject api=OffsetCommit"];
  const results = await Promise.all(
    ["stays", "resumes"].map((flag) => sweepBilling(options, "pauses-partition", flag)),
  );
  expect(results).toMatchObject([ONE_STOPPED, { status: 0 }]);
});

test("a shutdown after a fetch convicts a consumer that commits the batch that it leaves", async () => {
  const options = ["--only", "shutdown api=Fetch", "--json"];
  const wrong = await sweepBilling(options, "leaves-batch", "stops");
  if (isWindows) return expect(wrong).toMatchObject({ status: 2, stderr: expect.stringContaining("needs SIGTERM") });
  expect(failures(wrong.stdout)).toEqual([["shutdown api=Fetch", "order-2 was billed 0 times <&>"]]);
  expect(wrong.stderr).toMatch(/fetched offsets 0–1.*SIGTERM.*committed offset 2.*started the command again/s);
  const correct = await sweepBilling(options, "correct", "stops");
  expect(correct).toMatchObject({ status: 0, stderr: expect.stringContaining("passed: 1 restart") });
});

test("a slow response convicts a producer that sends again after its own timeout", async () => {
  const options = [
    "sweep",
    "--topic=orders:1",
    "--delay=2",
    "--only=slow api=Produce",
    "--",
    process.execPath,
    PRODUCER,
  ];
  const [wrong, correct] = await Promise.all(
    ["impatient", "patient"].map((flag) => steplog(newDirectory(), ...options, "idempotent", flag)),
  );
  expect(wrong).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/extra record.* by 2 s.*Repeat: .*--delay 2/s),
  });
  expect(correct?.status).toBe(0);
});

test("a failover loses a record with acks=1, and none with acks=all", async () => {
  const one = await sweep("--faults failover --runs 1", PRODUCER, "acks-1");
  const all = await sweep("--faults failover --runs 1", PRODUCER, "idempotent");
  expect(one).toMatchObject({ status: 1, stdout: expect.stringMatching(/^failover api=Produce\n {2}lost: /) });
  expect(all).toMatchObject({ status: 0, stdout: expect.stringMatching(/^0 of 1 fault/) });
});

test("a producer that exits with a rejected record is not restarted", async () => {
  const exiting = await sweep("--faults reject --runs 1 --reports out", PRODUCER);
  expect(readFileSync(join(exiting.directory, "out/reject-produce.log"), "utf8")).toContain("KafkaJS");
  expect(exiting).toMatchObject({
    status: 1,
    stdout: expect.stringContaining("The command exited with 1."),
    stderr: expect.stringContaining("failed: 0 restarts, 0 records written, 0 fetched"),
  });
});

const SETUP = ["--topic=orders:1", "--setup", `"${process.execPath}" "${BILLING}" setup`];

test("a consumer that stops after a refused commit fails without a check", async () => {
  const args = [...SETUP, "--only=reject api=OffsetCommit", "--", process.execPath, BILLING, "stalls"];
  expect(await steplog(newDirectory(), "sweep", ...args)).toMatchObject({
    status: 1,
    stdout: expect.stringContaining("Group billing stopped with a lag of 1 record."),
  });
});

test("a crash kills a child in another process group, and a daemon makes the sweep incomplete", async () => {
  test.skip(process.platform !== "linux", "It needs /proc, timeout and setsid");
  const options = [...SETUP, "--check=true", "--only=crash-after api=OffsetCommit", "--", "sh", "-c"];
  const crash = (script: string) => steplog(newDirectory(), "sweep", ...options, script, process.execPath, BILLING);
  expect(await crash('timeout 60 "$0" "$1" correct; exit')).toMatchObject({ status: 0 });
  expect(await crash('setsid -f timeout 60 "$0" "$1" correct 2>/dev/null | cat')).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/is incomplete: .* A process survived its crash/),
  });
});

test("a sweep that cannot start leaves no earlier XML, and deletes no other file", async () => {
  const file = join(newDirectory(), "junit.xml");
  for (const option of ["--runs=1", "--unknown"]) {
    writeFileSync(file, "<testsuites/>");
    const { status } = await steplog(newDirectory(), "sweep", option, "--junit", file, "--", "absent");
    expect([status, existsSync(file)]).toEqual([2, false]);
  }
  writeFileSync(file, "// Not a result.");
  const { status } = await steplog(newDirectory(), "sweep", "--junit", file);
  expect([status, readFileSync(file, "utf8")]).toEqual([2, "// Not a result."]);
});

test("a sweep finds the duplicates of kafkajs without idempotence", async () => {
  const { status, stdout, directory } = await sweep("--runs 4", PRODUCER);
  expect(stdout.match(/^.*(?=\n {2}duplicate: )/gm)).toEqual(["cut-after api=Produce", "cut-after api=Produce skip=1"]);
  expect(stdout).toMatch(/^2 of 4 faults made a run fail\.\nTried 4 of \d+ possible faults/m);
  expect(status).toBe(1);
  expect(stdout).toContain("Harm: duplicate. If the application accepts a kind, name it with --allow.");
  expect(readFileSync(join(directory, "steplog-sweep/.gitignore"), "utf8")).toContain("/*.html\n/*.log\n");
  const reports = readdirSync(join(directory, "steplog-sweep")).filter((file) => file.endsWith(".html"));
  expect(reports.sort()).toEqual(["cut-after-produce-skip-1.html", "cut-after-produce.html"]);
});

test("the same faults cause nothing with idempotence", async () => {
  const { status, stdout, directory } = await sweep("--runs 4", PRODUCER, "idempotent", "--help");
  expect(stdout).toMatch(/^0 of 4 faults made a run fail\.\nTried 4 of.*\nNo findings.*cannot see/);
  expect(stdout).toMatch(/not tried: crash, shutdown, slow, reject, rebalance, failover\. --faults all .*\n$/);
  expect(status).toBe(0);
  expect(readdirSync(directory)).toEqual([]);
});

test("harm that needs no fault is shown once, and fails the sweep unless it is allowed", async () => {
  const { status, stdout, directory } = await sweep("--runs 1 --junit junit.xml", PRODUCER, "idempotent", "fenced");
  expect(stdout).toMatch(/^Without a fault\n {2}producer-fenced: .*\n {2}Report.*\n {2}Output.*\n0 of 1 fault/);
  expect(stdout).toContain("\nThe run without a fault has harm, which fails the sweep.\nHarm: producer-fenced.");
  expect(status).toBe(1);

  const allowed = await sweep("--runs 1 --junit junit.xml --allow producer-fenced", PRODUCER, "idempotent", "fenced");
  expect(allowed).toMatchObject({ status: 0, stderr: expect.stringContaining("; accepted harm: producer-fenced") });
  expect(readdirSync(allowed.directory)).toEqual(["junit.xml"]);
  const xml = [directory, allowed.directory].map((one) => readFileSync(join(one, "junit.xml"), "utf8")).join("");
  expect(xml.match(/failures="\d+"/g)).toEqual(['failures="1"', 'failures="0"']);
  expect(new Set(xml.match(/(?<=<testcase .*) name=".*?"/g)).size).toBe(4);
});

test("a sweep that could not look is incomplete, and fails", async () => {
  for (const [runs, flag, reason] of [
    [1, "cached", "no fault matched"],
    [10, "cached", "no fault on Produce matched"],
    [1, "many-clients", "it tried no fault"],
  ] as const)
    expect(await sweep(`--runs ${runs}`, PRODUCER, flag)).toMatchObject({
      status: 1,
      stdout: expect.stringContaining(`The sweep is incomplete: ${reason}`),
    });
});

test("a sweep counts the requests that the request log has discarded", async () => {
  const { stderr } = await sweep("--runs 1 --api Produce", PRODUCER, "idempotent", "large");
  expect(stderr).toContain("Trying 1 of 45 faults on 15 requests");
});

test("a command that cannot be swept gives exit code 2", async () => {
  const cases: [options: string, nodeArgs: string[], message: string][] = [
    ["--runs 1", ["-e", "console.log('why'); process.exitCode = 7"], "but it exited with 7\nwhy"],
    ["--timeout 1", ["-e", "setInterval(() => {}, 1000)"], "did not end within 1 s"],
    ["--runs 1", ["-e", "0"], "sent no request"],
    ["--faults crash,crush", [PRODUCER], "--faults crush: expected request, crash"],
    ["--allow duplicates", [PRODUCER], "--allow duplicates: expected lost, duplicate"],
    ["--faults failover --brokers 1", [PRODUCER], "needs a follower"],
    ["--only crash", [PRODUCER], "expected a fault that a sweep has printed"],
    ["--setup absent", [PRODUCER], "--setup exited with"],
    ["--check absent", [PRODUCER], "--check must succeed without a fault"],
    ["--api produce", [PRODUCER], "(did you mean `Produce`?)"],
    ["--api Fetch", [PRODUCER], "the command sent only ApiVersions, Metadata, Produce"],
  ];
  for (const [options, nodeArgs, message] of cases)
    expect(await sweep(options, ...nodeArgs)).toMatchObject({ status: 2, stderr: expect.stringContaining(message) });
  for (const program of ["absent", PRODUCER, join(PRODUCER, "below-a-file"), "x".repeat(5_000)])
    expect(await steplog(newDirectory(), "sweep", "--", program)).toMatchObject({
      status: 2,
      stderr: expect.stringContaining("could not start"),
    });
});

test("a script that exists is not called missing", async () => {
  test.skip(isWindows, "Windows has no interpreter lines");
  const directory = newDirectory();
  writeFileSync(join(directory, "app.sh"), "#!/bin/sh\r\n", { mode: 0o755 });
  expect((await steplog(directory, "sweep", "--", "app.sh")).stderr).toContain("write ./app.sh");
  expect((await steplog(directory, "sweep", "--", "./app.sh")).stderr).toContain("its interpreter is missing");
});

for (const [signal, status] of [
  ["SIGINT", 130],
  ["SIGQUIT", 130],
  ["SIGKILL", null],
] as const)
  test(`${signal} also ends a child of the command that ignores SIGTERM`, async () => {
    test.skip(isWindows, "Windows has no way to send Ctrl-C to a child");
    const server = createServer();
    await once(server.listen(0, "127.0.0.1"), "listening");
    const script = `process.on("SIGTERM", () => {}); net.connect(${(server.address() as AddressInfo).port}, "127.0.0.1")`;
    const running = start(
      newDirectory(),
      "node",
      bin,
      "sweep",
      "--",
      "sh",
      "-c",
      // `timeout` begins another process group, which the sweep can find only on Linux.
      `${isLinux ? "timeout 600" : ""} "$0" -e "$1" & wait`,
      process.execPath,
      script,
    );
    const [socket] = (await once(server, "connection")) as [Socket];
    server.close();
    const [result] = await Promise.all([running.stop(signal), once(socket.resume(), "close")]);
    expect(result).toMatchObject({ status, stdout: "" });
  });

test("a rare topic gets its own rejection, and the summary says what share of the faults was tried", async () => {
  const { status, stdout, stderr } = await sweep(
    "--topic dead:1 --faults reject --runs 2 --json",
    PRODUCER,
    "dead-letter",
  );
  const { runs, coverage, leftOut } = JSON.parse(stdout);
  expect(runs.slice(1)).toMatchObject([
    { fault: "reject api=Produce topic=orders", findings: [] },
    { fault: "reject api=Produce topic=dead", findings: [{ kind: "rejected", topic: "dead" }] },
  ]);
  expect([status, coverage, leftOut]).toEqual([1, { tried: 2, possible: 4 }, 2]);
  expect(stderr).toContain("Tried 2 of 4 possible faults (50%). --runs 4 tries all.");
});

test("a refused commit that is repeated after a later one fails, although its check passes", async () => {
  const options = ["--only=reject api=OffsetCommit"];
  const { status, stdout } = await sweepBilling(options, "stale-commit");
  expect(stdout).toContain("commit-moved-back: A committed offset moved back (orders-0).");
  expect(stdout).toMatch(/\d\. Group billing committed offset 1 for orders-0, which moved it back from offset 2\./);
  expect(stdout).toContain("1 of 1 fault made a run fail.\nHarm: commit-moved-back.");
  expect(status).toBe(1);
});

test("a consumer that never repeats a failed OffsetFetch is not told to raise --idle", async () => {
  // kafkajs would repeat the OffsetFetch with which its consumer starts.
  const only = "--only=error api=OffsetFetch error=NOT_COORDINATOR skip=1";
  const args = [...SETUP, "--service", "--idle=1", only, "--", process.execPath, BILLING, "gives-up"];
  const { status, stdout } = await steplog(newDirectory(), "sweep", ...args);
  expect(stdout).toContain("did not repeat the OffsetFetch request that failed with NOT_COORDINATOR. librdkafka");
  expect(stdout).not.toContain("raise --idle");
  expect(status).toBe(1);
});

test("--faults all names the kinds that do not apply, and fails a producer that ignores a rejected record", async () => {
  const { stdout } = await sweep("--faults reject,all --brokers 1 --runs 1", PRODUCER, "ignores-errors");
  expect(stdout).toMatch(
    /`failover` is not tried, because .*\n`rebalance` applies to none .*\nreject api=Produce\n {2}rejected: /,
  );
  expect(stdout).toMatch(/incomplete: it tried no request fault. Raise --runs.\n$/);
});

test("a kind of fault that --runs leaves out makes the sweep incomplete", async () => {
  const { status, stdout } = await sweep("--faults request,crash --runs 1", PRODUCER, "idempotent");
  expect([status, stdout]).toEqual([1, expect.stringContaining("incomplete: it tried no crash fault")]);
});

test("--only without a check does not pass a run that writes fewer records than one without a fault", async () => {
  const options = ["sweep", "--topic=orders:1", "--only=crash-after api=Produce", "--", process.execPath, PRODUCER];
  const { status, stdout } = await steplog(newDirectory(), ...options, "skips-after-restart");
  expect([status, stdout]).toEqual([1, expect.stringContaining("fewer than without a fault")]);
});
