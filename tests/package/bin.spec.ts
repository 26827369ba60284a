// The package's `steplog` command.
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { get, type IncomingMessage } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { pathToFileURL } from "node:url";
import { Kafka, logLevel } from "kafkajs";

import { root } from "../../www/scripts/root.mjs";
import { serveSite } from "../../www/scripts/static-server.ts";
import { steplog as nativeBinary } from "../support/binary.mjs";
import { isWindows } from "../support/platform.mjs";
import { expect, expectLessonRuns, printedUrl, test } from "./fixtures.ts";
import { bin, newDirectory, project, start, steplog } from "./project.ts";

const ORDERS = readFileSync(join(root, "tests/examples/html/orders.toml"), "utf8");

/** A new directory with the file mine.toml. */
function withFile(text: string | Buffer): string {
  const directory = newDirectory();
  writeFileSync(join(directory, "mine.toml"), text);
  return directory;
}

test("run applies knobs and a seed to a built-in experiment", async () => {
  const seed = "18446744073709551615";
  const { status, stdout } = await steplog(root, "run", "acks-1-loss", "--knob", "acks=all", "--seed", seed, "--json");
  expect(status).toBe(0);
  expect(stdout).toContain(`"seed":${seed},`);
  const facts = expect.arrayContaining([expect.objectContaining({ name: "lost", value: 0 })]);
  expect(JSON.parse(stdout)).toMatchObject({ ok: true, knobs: { acks: "all" }, facts });
});

test("new --from writes the native command's copy, whose twin and narration run in the package", async () => {
  const directory = newDirectory();
  const native = newDirectory();
  const args = ["new", "mine", "--from", "hanging-transaction"];
  await Promise.all([steplog(directory, ...args), start(native, nativeBinary, ...args).ended]);
  for (const file of ["mine.toml", "experiment.schema.json"])
    expect(readFileSync(join(directory, file), "utf8")).toBe(readFileSync(join(native, file), "utf8"));
  expect(readFileSync(join(directory, "mine.toml"), "utf8")).toContain("[twin.");
  expect(await steplog(directory, "explain", "mine.toml", "--all")).toMatchObject({ status: 0, stderr: "" });
});

test("Java gives the same output and the same trace as in the native command", async () => {
  const inTests = (path: string): string => fileURLToPath(new URL(`../java/${path}`, import.meta.url));
  for (const args of [
    [
      inTests("orders/OrderProducer.java"),
      inTests("orders/OrderConsumer.java"),
      "--topic",
      "orders:3",
      "--until",
      "9s",
    ],
    [inTests("java-clients.toml"), "--knob", "acks=1", "--json"],
  ]) {
    const directory = newDirectory();
    const [own, native] = await Promise.all([
      steplog(directory, "run", ...args),
      start(directory, nativeBinary, "run", ...args).ended,
    ]);
    expect(own).toEqual(native);
    expect(own).toMatchObject({ status: 0, stdout: expect.stringMatching(/order|"ok":true/) });
  }
});

test("run --json keeps the text fields of release 0.2.0", async () => {
  const { facts } = JSON.parse((await steplog(root, "run", "hello", "--json")).stdout) as { facts: { name: string }[] };
  const fact = (name: string): unknown => facts.find((other) => other.name === name);
  expect(fact("offsets")).toMatchObject({ value_text: "[0, 1, 2]", expected_text: "[0, 1, 2]" });
  expect(fact("batch_bytes")).toMatchObject({ value: 72, expected_text: "72" });
  expect(fact("batch_bytes")).not.toHaveProperty("value_text");
});

test("run takes a time limit as the native binary does", async () => {
  const limits = { "1.5 min": 0, "0.001ms": 1, "0.0005ms": 2, "99999999999999999999s": 2 };
  for (const [limit, status] of Object.entries(limits))
    expect(await steplog(root, "run", "hello", "--time-limit", limit), limit).toMatchObject({ status });
});

const killWhen = (condition: string): string => `[[fault]]\nkind = "kill"\nnode = 1\nwhen = "${condition}"\n`;

const FILES = {
  "orders.toml": ORDERS,
  "utf-16.toml": Buffer.from(`\ufeff${ORDERS}`, "utf16le"),
  "appended.toml": Buffer.concat([Buffer.from("seed = 1\n"), Buffer.from(ORDERS, "utf16le")]),
  "wrong-fact.toml": ORDERS.replace("expected = 3", "expected = 4"),
  "failing.toml": ORDERS.replace("close", "close\nawait send(orders, late)"),
  "slow.toml": ORDERS.replace("close", "wait 61 s"),
  "unused-fault.toml": `${ORDERS}${killWhen("count(ok) == 3")}${killWhen("count(ok) == 40")}`,
  "unreached-step.toml":
    ORDERS + ["start", "count(ok) == 4", "end"].map((when) => `[[step]]\nwhen = "${when}"\ntext = "a"\n`).join(""),
  "real-only.toml": `places = ["real"]\n${ORDERS}`,
};

const COMMAND_LINES: [line: string, status: number, output: RegExp][] = [
  ["run acks-and-failover --knob acks=all", 0, /\ncounters\n.* {2}lost: 0\n.*\nlast step\n/s],
  ["run acks-1-loss --knob acks=all --seed 2 --json", 0, /"knobs":\{[^}]*"acks":"all"/],
  ["run hello --full", 0, /\nfetched batches\n/],
  ["run utf-16.toml", 0, /acknowledged +structural +3 +3 +yes.*1 of 1 structural facts hold/s],
  ["run appended.toml", 2, /line 2 is not UTF-8 text: .*UTF-16LE/],
  ["run wrong-fact.toml", 1, /3 +4 +NO/],
  ["run failing.toml", 1, /FAILED: a program failed.*client Shop failed at line 4 of its program/s],
  ["run failing.toml --json", 1, /"errors":\["client Shop failed/],
  ["run slow.toml --time-limit 1min", 1, /time limit of 60\.000 s.*Shop did not finish: it is still at line 3 /s],
  ["run slow.toml --until 3.2s", 1, /INCOMPLETE: stopped by --until.*warning: client Shop did not finish/s],
  ["run unused-fault.toml", 1, /INCOMPLETE.*1 of 2 faults never began.*steplog: fault 2 never began: its `when`/s],
  ["run real-only.toml", 3, /does not support the run mode/],
  ["run acks-1-loss --knob acks=2", 2, /knob `acks` has no value `2`/],
  ["explain acks-and-failover --knob acks=all --lang zh", 0, /--knob acks=all.*Step 1 of.*\p{Script=Han}/su],
  ["explain acks-and-failover --all", 0, /--knob acks=1.*--knob acks=all|--knob acks=all.*--knob acks=1/s],
  ["explain orders.toml", 0, /At the end of the run/],
  ["explain unreached-step.toml", 1, /step 2: never reached/],
  ["explain failing.toml", 1, /the program of Shop failed/],
];

for (const [line, status, output] of COMMAND_LINES)
  test(`${line} prints what the native command prints, and exits with ${status}`, async () => {
    const directory = newDirectory();
    const args = line.split(" ");
    for (const [name, content] of Object.entries(FILES)) writeFileSync(join(directory, name), content);
    const result = await steplog(directory, ...args);
    expect(result).toEqual(await start(directory, nativeBinary, ...args).ended);
    expect(result.stdout + result.stderr).toMatch(output);
    expect(result.status).toBe(status);
  });

test("run names the line of a mistake in a file", async () => {
  const result = await steplog(withFile(ORDERS.replace("kind =", "knid =")), "run", "mine.toml");
  expect(result).toMatchObject({ status: 2, stderr: expect.stringMatching(/mine\.toml:9:1: .*kind/) });
});

test("a bad command line gets an explanation and the native exit code", async () => {
  const cases: [string, number, string][] = [
    ["rn", 2, "did you mean `run`?"],
    ["run helo", 2, "did you mean `hello`?"],
    ["run hello --sed 1", 2, "did you mean `--seed`?"],
    ["run hello --time-limit 5", 2, "expected a duration"],
    ["run hello --until 1s --time-limit 2s", 2, "--until cannot be used with --time-limit"],
    ["explain acks-1-loss --all --knob acks=all", 2, "--all cannot be used with --knob"],
    ["run hello --real", 3, "cargo install"],
    ["dump-log", 3, "needs the native steplog binary"],
    ["broker --port 0 --topic orders", 2, "NAME:PARTITIONS"],
    ["broker --port 0 --set num.partition=3", 2, "num.partition"],
    ["broker --brokers 3 --port 65534", 2, "3 brokers need the ports 65534 to 65536, but ports end at 65535"],
    ["broker --port 0 --memory-limit 1.5G", 2, "e.g. 512M"],
    ["lab --port 80800", 2, "--port 80800: ports end at 65535"],
    ["lab --port 0 --watch missing.toml", 2, "no such file"],
    ["lab mine.toml", 2, "use --watch mine.toml"],
    ["lab --port 0 --listen 65535", 2, "--listen 65535: 3 brokers need the ports"],
    ["lab --listen --topic orders", 2, "NAME:PARTITIONS"],
    ["lab --port 0 --topic orders:1", 2, "--topic needs --listen"],
    ["sweep node app.js", 2, "expected -- and then a command"],
    ["sweep -- ./absent", 2, "there is no such program"],
    ["html hello -o mine.toml", 2, "must end in .html"],
  ];
  for (const [line, status, message] of cases)
    expect(await steplog(newDirectory(), ...line.split(" ")), line).toMatchObject({
      status,
      stderr: expect.stringContaining(message),
    });
});

test("broker serves kafkajs until Ctrl-C", async ({ servers }) => {
  const args = "broker --brokers 3 --port 0 --topic orders:2:3 --set min.insync.replicas=2".split(" ");
  const broker = await servers.start(root, bin, ...args);
  const brokers = broker.output.stdout.trim().replace("ready ", "").split(",");
  expect(brokers).toHaveLength(3);
  const admin = new Kafka({ brokers, logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  const { topics } = await admin.fetchTopicMetadata({ topics: ["orders"] }).finally(() => admin.disconnect());
  expect(topics[0]?.partitions.map(({ isr }) => isr.length)).toEqual([3, 3]);

  const second = await steplog(root, "broker", "--port", brokers[0]?.split(":")[1] ?? "0");
  expect(second).toMatchObject({ status: 1, stderr: expect.stringContaining("--port") });
  // Windows has no way to send Ctrl-C to a child.
  expect(await broker.stop()).toMatchObject({
    status: isWindows ? null : 0,
    stderr: expect.stringContaining("in memory"),
  });
});

test("broker --memory-limit sets the limit of the brokers", async ({ servers }) => {
  const broker = await servers.start(root, bin, ..."broker --port 0 --topic t:1 --memory-limit 1k".split(" "));
  const brokers = [broker.output.stdout.trim().replace("ready ", "")];
  const producer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).producer();
  await producer.connect();
  const sent = producer.send({ topic: "t", messages: [{ value: "x" }] }).finally(() => producer.disconnect());
  await expect(sent).rejects.toMatchObject({ type: "POLICY_VIOLATION" });
  await expect.poll(() => broker.output.stderr).toContain("steplog.memory.max.bytes=1024");
});

for (const command of ["lab", "broker"])
  test(`SIGTERM to npx also ends ${command}`, async () => {
    test.skip(isWindows, "Windows has no SIGTERM");
    const npx = start(project, "npx", "--offline", "steplog", command, "--port", "0");
    await expect.poll(() => npx.output.stdout).toMatch(/127\.0\.0\.1:\d+/);
    const port = Number(/127\.0\.0\.1:(\d+)/.exec(npx.output.stdout)?.[1]);
    // It resolves when no process holds the output open.
    await npx.stop("SIGTERM");
    await expect(once(connect(port, "127.0.0.1"), "connect")).rejects.toMatchObject({ code: "ECONNREFUSED" });
  });

function responseTo(url: string, path: string, headers = {}): Promise<IncomingMessage> {
  return new Promise((resolve) => get(url, { path, headers }, (response) => resolve(response.resume())));
}

test("lab accepts a forwarded loopback port, and no other host", async ({ servers }) => {
  const url = printedUrl(await servers.start(root, bin, "lab", "--port", "0"));
  for (const Host of ["127.0.0.1:1234", "localhost:1234", "[::1]:1234", "localhost"])
    expect((await responseTo(url, "/", { Host })).statusCode, Host).toBe(200);
  for (const Host of ["localhost.other.test:1234", "127.0.0.1:1234.other.test", "[::2]:1234"])
    expect((await responseTo(url, "/", { Host })).statusCode, Host).toBe(403);
});

test("lab and npm start redirect a directory's URL to the one with a slash", async ({ servers }) => {
  const site = join(root, "www/dist");
  const lab = await servers.start(root, bin, "lab", "--port", "0", "--site", site);
  const started = await serveSite(site, 0);
  try {
    for (const url of [printedUrl(lab), started.resolvedUrls?.local[0] ?? ""]) {
      const redirect = { statusCode: 302, headers: { location: "/book/en/?a=b" } };
      const { statusCode, headers } = await responseTo(url, "/book/en?a=b");
      expect({ statusCode, headers }, url).toMatchObject(redirect);
      expect((await responseTo(url, "/book/en/?a=b")).statusCode).toBe(200);
      expect((await responseTo(url, "/book/absent")).statusCode).toBe(404);
    }
  } finally {
    await started.close();
  }
});

test("lab --watch shows each save, and recovers from a mistake", async ({ page, servers }) => {
  const directory = withFile(ORDERS);
  const server = await servers.start(directory, bin, "lab", "--port", "0", "--watch", "mine.toml");
  const url = printedUrl(server);
  await page.goto(url);
  const lab = page.locator("step-lab");
  await expect(lab.getByRole("heading", { name: "Shop" })).toBeVisible();
  writeFileSync(join(directory, "mine.toml"), ORDERS.replace("kind =", "knid ="));
  await expect(lab.getByRole("alert")).toContainText("knid");
  await expect(lab.getByRole("alert")).toContainText("mine.toml:9:1: ");
  await expect.poll(() => server.output.stderr).toContain("mine.toml:9:1: ");
  writeFileSync(join(directory, "mine.toml"), ORDERS.replace("Shop", "Kiosk"));
  await expect(lab.getByRole("heading", { name: "Kiosk" })).toBeVisible();

  expect((await responseTo(url, "/../bin.js")).statusCode).toBe(404);
  expect((await responseTo(url, "/watched/experiment.toml", { Host: "other.test" })).statusCode).toBe(403);
  // The page keeps asking for the file, which would fail once the server has stopped.
  await page.close();
});

test("lab --watch keeps a turned knob, until the file no longer has it", async ({ page, servers }) => {
  const file = (title: string, knobs: string): string => `${ORDERS.replace("Three orders", title)}\n${knobs}`;
  const knob = (name: string, values: string[], usual: string): string =>
    `[[knob]]\nname = "${name}"\nvalues = ${JSON.stringify(values)}\ndefault = "${usual}"\n` +
    `[[topic]]\nname = { knob = "${name}" }\n`;
  const size = knob("size", ["small", "large"], "small");
  const speed = (usual: string): string => knob("speed", ["slow", "fast"], usual);
  const directory = withFile(file("First", size + speed("slow")));
  await page.goto(printedUrl(await servers.start(directory, bin, "lab", "--port", "0", "--watch", "mine.toml")));
  await page.getByRole("radio", { name: "large" }).click();
  await expect(page.getByRole("radio", { checked: true })).toHaveText(["large", "slow"]);
  writeFileSync(join(directory, "mine.toml"), "knob = ");
  await expect(page.getByRole("alert")).toContainText("mine.toml:1:");
  for (const [title, knobs, checked] of [
    ["Second", size + speed("fast"), ["large", "fast"]],
    ["Third", speed("slow"), ["slow"]],
  ] as const) {
    writeFileSync(join(directory, "mine.toml"), file(title, knobs));
    await expect(page.getByRole("heading", { name: title })).toBeVisible();
    await expect(page.getByRole("radio", { checked: true })).toHaveText([...checked]);
  }
  await page.close();
});

test("html writes an author's experiment as a page that works offline", async ({ page, context }) => {
  const title = "</title></script><b>$& 订单";
  const directory = withFile(ORDERS.replace("Three orders", () => title));
  expect(await steplog(directory, "html", "mine.toml", "-o", "out.html")).toMatchObject({ status: 0 });
  await context.setOffline(true);
  await page.goto(pathToFileURL(join(directory, "out.html")).href);
  await expect(page).toHaveTitle(title);
  await expectLessonRuns(page.locator("step-lab"), "order2");
});

test("an author's facts are not attributed to Kafka, and a failed one is shown", async ({ page }) => {
  const directory = withFile(ORDERS.replace("expected = 3", "expected = 4"));
  expect(await steplog(directory, "html", "mine.toml", "-o", "new/out.html")).toMatchObject({ status: 0 });
  await page.goto(pathToFileURL(join(directory, "new/out.html")).href);
  await page.locator("section.lab").press("End");
  await page.getByRole("button", { name: "1 fact does not hold" }).click();
  await expect(page.locator("step-checks")).toContainText("Expected values come from the experiment file.");
  await expect(page.locator("step-checks")).not.toContainText("recorded from Apache Kafka");
});

test("lab serves an author's own site, whose files may have any name, and nothing beside it", async ({
  servers,
  request,
}) => {
  const directory = withFile("secret");
  mkdirSync(join(directory, "public"));
  for (const file of ["index.html", "分区 1.toml"]) writeFileSync(join(directory, "public", file), file);
  const url = printedUrl(await servers.start(directory, bin, "lab", "--site", "public", "--port", "0"));
  expect(url).toMatch(/:\d+\/$/);
  expect(await (await request.get(url + encodeURIComponent("分区 1.toml"))).text()).toBe("分区 1.toml");
  for (const path of ["..%2Fmine.toml", "a%2F..%2F..%2Fmine.toml", "..%5Cmine.toml", "%00", "%"])
    expect((await request.get(url + path)).status(), path).toBe(404);
});
