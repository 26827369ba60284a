// Real clients on the npm package: throughput with and without a recording, the live view's delay and memory, and
// the time that a report takes to replay.
import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type { Browser, ElementHandle, Page } from "puppeteer-core";

import { root } from "../../www/scripts/root.mjs";
import type * as steplog from "../../www/src/cluster/node.ts";
import { shop } from "../package/kafkajs.ts";
import { cpuMicros, residentBytes } from "../support/processes.mjs";
import { launch, renderersOf } from "./chromium.ts";
import type { Row } from "./table.ts";

const RECORDS_PER_SECOND = 1000;
const SEND_INTERVAL_MS = 20;
const REPORT_REQUESTS = 50_000;
const LOADS = [
  { name: "100 records a request", records: 200_000, batch: 100 },
  { name: "1 record a request", records: 5000, batch: 1 },
];

interface Options {
  runs: number;
  timeScale: number;
  /** The directory of another build of the package. */
  baseline: string | undefined;
}

const percentile = (values: number[], share: number): number =>
  values.toSorted((a, b) => a - b)[Math.floor(share * (values.length - 1))] ?? NaN;

/** 100 bytes. */
const order = (): string => JSON.stringify({ id: randomUUID(), item: "tea", time: Date.now() }).padEnd(100);

async function startHost(
  directory: string,
  args: string,
): Promise<{ host: ChildProcess; url: string; brokers: string }> {
  const command = [join(directory, "dist/bin.js"), ...args.split(" "), "--port=0", "--topic=orders:3"];
  const host = spawn(process.execPath, command, { stdio: ["ignore", "pipe", "inherit"] });
  process.once("exit", () => host.kill());
  let url = "";
  for await (const line of createInterface({ input: host.stdout })) {
    if (line.startsWith("ready ")) return { host, url, brokers: line.slice("ready ".length) };
    url = line;
  }
  throw new Error(`steplog ${args} did not start`);
}

/** Records a second. */
async function produce(brokers: string, records: number, batch: number): Promise<number> {
  const lines = Array.from({ length: records }, order).join("\n");
  const start = performance.now();
  const args = ["-P", "-b", brokers, "-t", "orders", "-p", "0", "-X", `batch.num.messages=${batch}`];
  const kcat = spawn("kcat", args, { stdio: ["pipe", "inherit", "inherit"] });
  kcat.stdin.end(lines);
  if ((await once(kcat, "exit"))[0] !== 0) throw new Error("kcat failed");
  return (records * 1000) / (performance.now() - start);
}

export async function recordRows({ runs, baseline }: Options): Promise<Row[]> {
  const builds = [
    { name: "without record", directory: root, flags: "" },
    { name: "with record", directory: root, flags: " --record" },
    ...(baseline === undefined ? [] : [{ name: "baseline", directory: baseline, flags: "" }]),
  ];
  const rows: Row[] = [];
  for (const load of LOADS) {
    const rates = builds.map((): number[] => []);
    // New hosts for each run, so that the recording stays within its limits.
    for (let run = 0; run < runs; run++) {
      for (const [index, { directory, flags }] of builds.entries()) {
        const { host, brokers } = await startHost(directory, `broker --brokers=3${flags}`);
        await produce(brokers, load.records, load.batch);
        rates[index]?.push(await produce(brokers, load.records, load.batch));
        host.kill();
        await once(host, "exit");
      }
    }
    const medians = rates.map((values) => percentile(values, 0.5));
    rows.push(
      ...builds.map(({ name }, index) => ({ what: `${load.name}, ${name}`, ours: medians[index] ?? NaN, unit: "/s" })),
    );
    const [own = NaN, , other] = medians;
    if (other) rows.push({ what: `${load.name}, without record over baseline`, ours: own / other, unit: "×" });
  }
  return rows;
}

/** The milliseconds from each send to the animation frame in which the client's card counts it. */
async function delays(page: Page, brokers: string, isDone: (sent: number) => boolean): Promise<number[]> {
  const producer = shop(brokers.split(",")).producer();
  await producer.connect();
  const send = () => producer.send({ topic: "orders", messages: [{ value: order() }] });
  await send();
  const samples: number[] = [];
  while (!isDone(samples.length)) {
    await sleep(1000 + 100 * Math.random());
    const title = await page.locator(">>> .card.real h3::-p-text(shop)").waitHandle();
    const change = await title.evaluateHandle((title) => {
      const element = title.closest(".card")?.querySelector('[data-count="sent"] b');
      const before = element?.textContent;
      const at = (async () => {
        while (element?.textContent === before) await new Promise(requestAnimationFrame);
        return Date.now();
      })();
      return { at };
    });
    const start = Date.now();
    await send();
    samples.push((await change.evaluate(({ at }) => at)) - start);
  }
  await producer.disconnect();
  return samples;
}

/** A librdkafka producer and group member. Returns the function that stops them. */
function startLoad(brokers: string): () => void {
  const kcat = (args: string) =>
    spawn("kcat", ["-qb", brokers, ...args.split(" ")], { stdio: ["pipe", "ignore", "inherit"] });
  const producer = kcat("-P -t orders -X client.id=load");
  const consumer = kcat("-X client.id=billing -G billing orders");
  const start = performance.now();
  let sent = 0;
  const timer = setInterval(() => {
    const due = Math.floor(((performance.now() - start) * RECORDS_PER_SECOND) / 1000) - sent;
    producer.stdin.write(Array.from({ length: due }, () => `${order()}\n`).join(""));
    sent += due;
  }, SEND_INTERVAL_MS);
  return () => {
    clearInterval(timer);
    for (const client of [producer, consumer]) client.kill("SIGKILL");
  };
}

async function liveViewRows(browser: Browser, seconds: number): Promise<Row[]> {
  const { host, url, brokers } = await startHost(root, "lab --listen=0");
  const page = await browser.newPage();
  await page.goto(url);
  const idle = await delays(page, brokers, (sent) => sent === 20);
  const renderers = await renderersOf(browser);
  const peak = { host: 0, page: 0 };
  const end = Date.now() + seconds * 1000;
  const cpuBefore = cpuMicros(host.pid);
  const stopLoad = startLoad(brokers);
  const loaded = await delays(page, brokers, () => {
    peak.host = Math.max(peak.host, residentBytes(host.pid));
    peak.page = Math.max(peak.page, ...renderers.map(residentBytes));
    return Date.now() > end;
  }).finally(stopLoad);
  const cpu = (cpuMicros(host.pid) - cpuBefore) / seconds / 1e4;
  host.kill();
  const name = `${RECORDS_PER_SECOND} records/s for ${seconds} s`;
  return [
    ...Object.entries({ "no other load": idle, [name]: loaded }).flatMap(([load, samples]) => [
      { what: `${load}: request to picture, median`, ours: percentile(samples, 0.5), unit: "ms" },
      { what: `${load}: request to picture, p95`, ours: percentile(samples, 0.95), unit: "ms" },
    ]),
    { what: `${name}: host's memory`, ours: peak.host / 1e6, unit: "MB" },
    { what: `${name}: page's memory`, ours: peak.page / 1e6, unit: "MB", most: 500 },
    { what: `${name}: host's CPU`, ours: cpu, unit: "% of a core" },
  ];
}

export async function liveRows({ timeScale }: Options): Promise<Row[]> {
  const browser = await launch();
  return liveViewRows(browser, 600 * timeScale).finally(() => browser.close());
}

/** Returns the CPU seconds that the cluster needed for the requests. */
export async function recordReport(file: string, requests = REPORT_REQUESTS, checkout = root): Promise<number> {
  const { createCluster } = (await import(pathToFileURL(join(checkout, "dist/node.js")).href)) as typeof steplog;
  const cluster = await createCluster({ brokers: 3, topics: ["orders"], record: true });
  const brokers = await cluster.listen();
  const before = cpuMicros(process.pid);
  await produce(brokers.join(), requests, 1);
  const seconds = (cpuMicros(process.pid) - before) / 1e6;
  await cluster.saveReport(file);
  await cluster.close();
  return seconds;
}

export async function reportRows(): Promise<Row[]> {
  const directory = mkdtempSync(join(tmpdir(), "steplog-report-"));
  const browser = await launch();
  try {
    const file = join(directory, "report.html");
    const recording = await recordReport(file);
    const page = await browser.newPage();
    page.setDefaultTimeout(0);
    await page.goto(pathToFileURL(file).href);
    // Puppeteer's selectors do not notice changes in a shadow root.
    const buttonToEnd = (state: string) =>
      page.waitForFunction(
        (selector) => document.querySelector("step-live")?.shadowRoot?.querySelector<HTMLElement>(selector),
        { polling: 200 },
        `.clock .skip${state}`,
      ) as Promise<ElementHandle<HTMLElement>>;
    await (await buttonToEnd("")).evaluate((button) => button.click());
    await buttonToEnd('[aria-disabled="true"]');
    const replay = Math.max(...(await renderersOf(browser)).map(cpuMicros)) / 1e6;
    const name = `${REPORT_REQUESTS} requests`;
    return [
      { what: `${name}: CPU to serve and record them`, ours: recording, unit: "s" },
      { what: `${name}: CPU to open their report and go to its end`, ours: replay, unit: "s" },
    ];
  } finally {
    await browser.close();
    rmSync(directory, { recursive: true });
  }
}
