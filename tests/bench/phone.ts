// What a reader waits for, as CPU time on a phone: that of the page's main thread, scaled by this machine's speed.
import { EventEmitter, once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type { Browser, Page } from "puppeteer-core";

import { root } from "../../www/scripts/root.mjs";
import { serveSite } from "../../www/scripts/static-server.ts";
import { launch, renderersOf } from "./chromium.ts";
import { recordReport } from "./live.ts";
import { PROBE_SCRIPT } from "./page-probe.ts";
import type { Row } from "./table.ts";
import { median } from "./workload.ts";

/** The BenchmarkIndex that Chrome's DevTools assume for each. */
const PHONES = { "mid-tier": 1000, "low-tier": 264 };
const REPORT_REQUESTS = 10_000;
/** The request is synchronous, so the page's thread does nothing more until its time has been read. */
const PAINTED = "/painted";
const PLAYGROUND = ["step-index", "step-lab", "step-playground", ".cluster"];
const TIMEOUT_MS = 120_000;

interface Wait {
  what: string;
  /** On the mid-tier phone, in ms. */
  most: number;
  prerenders?: boolean;
  before?(page: Page): Promise<unknown>;
  /** The page then requests `PAINTED`. */
  act(page: Page): Promise<unknown>;
}

/** Lighthouse's measure: the mean rate, in tens a second, of building a string and of copying an array. It runs in the page. */
function benchmarkIndex(): number {
  const rateOf = (work: () => unknown): number => {
    const start = performance.now();
    let tens = 0;
    for (; performance.now() - start < 500; tens++) for (let round = 0; round < 10; round++) work();
    return (1000 * tens) / (performance.now() - start);
  };
  const source = Array.from({ length: 100_000 }, (_, index) => index);
  const copy = source.slice();
  const building = rateOf(() => {
    let text = "";
    while (text.length < 10_000) text += "a";
    return text;
  });
  const copying = rateOf(() => {
    for (let index = 0; index < source.length; index++) copy[index] = source[index] ?? 0;
  });
  return (building + copying) / 2;
}

/** In ms, by process. */
async function mainThreadTimes(page: Page): Promise<Map<number, number>> {
  const times = new Map<number, number>();
  for (const pid of await renderersOf(page.browser()))
    try {
      times.set(pid, parseInt(readFileSync(`/proc/${pid}/schedstat`, "utf8")) / 1e6);
    } catch {
      // The process of the page before has exited.
    }
  return times;
}

/** With an empty cache. Only a browser's default profile prerenders, so such a visit needs a new browser. */
async function visit(browser: Browser, use: (page: Page) => Promise<number>, prerenders = false): Promise<number> {
  const profile = await (prerenders ? launch() : browser.createBrowserContext());
  try {
    const page = await profile.newPage();
    page.setDefaultTimeout(TIMEOUT_MS);
    await page.setViewport({ width: 1280, height: 900 });
    await page.evaluateOnNewDocument(PROBE_SCRIPT);
    await page.reload();
    await sleep(1000);
    return await use(page);
  } finally {
    await profile.close();
  }
}

async function cpuMs(wait: Wait, page: Page, requests: EventEmitter): Promise<number> {
  await wait.before?.(page);
  const before = await mainThreadTimes(page);
  const painted = once(requests, PAINTED, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  const [[response]] = await Promise.all([painted as Promise<[ServerResponse]>, wait.act(page)]);
  const after = await mainThreadTimes(page);
  response.end();
  return Math.max(...Array.from(after, ([pid, ms]) => ms - (before.get(pid) ?? 0)));
}

/** A script that reports the end of the wait once `promise`, an expression, has resolved. */
const reporting = (promise: string, site = ""): string => `void ${promise}.then(() => {
  const request = new XMLHttpRequest();
  request.open("GET", "${site}${PAINTED}", false);
  request.send();
})`;

const shown = (selectors: string[]): string => `probe.shown(...${JSON.stringify(selectors)})`;

function waits(site: string, report: string): Wait[] {
  const open = (page: Page, path: string) => page.goto(new URL(path, site).href, { waitUntil: "domcontentloaded" });
  const opening = (url: string, ...selectors: string[]): Pick<Wait, "before" | "act"> => ({
    before: (page) => page.evaluateOnNewDocument(reporting(shown(selectors), site)),
    // `goto` would wait for the end of the document.
    act: async (page) => (await page.createCDPSession()).send("Page.navigate", { url }),
  });
  const firstRun = (kind: string, chapter: string, most: number): Wait => ({
    what: `a block's first Run, ${kind}`,
    most,
    before: (page) => open(page, `book/en/${chapter}.html`).then(() => page.evaluate(() => probe.readFirstBlock())),
    act: (page) => page.evaluate(reporting("probe.runFirstBlock()")),
  });
  // A query by role would turn on the accessibility tree, which costs the page time.
  const click = (page: Page, name: string) =>
    page.$$eval(
      "pierce/button",
      (all, name) =>
        all
          .find((one) => one.textContent.trim() === name)
          ?.dispatchEvent(new MouseEvent("click", { bubbles: true, composed: true })),
      name,
    );
  return [
    {
      what: "a chapter's first lab drawn",
      most: 300,
      ...opening(`${site}/book/en/acks.html`, "step-lab", '[data-part][style*="height"]'),
    },
    firstRun("shell", "acks", 120),
    firstRun("Java", "consumer-groups", 300),
    {
      what: "the playground from our own link",
      most: 200,
      prerenders: true,
      before: (page) => open(page, "book/en/acks.html").then(() => page.evaluate(() => probe.read())),
      act: (page) => page.$eval('header a[href*="experiment=playground"]', (link) => link.click()),
    },
    {
      what: `the findings and picture of a report of ${REPORT_REQUESTS} requests`,
      most: 400,
      ...opening(pathToFileURL(report).href, "step-live", "step-still-picture, .cluster"),
    },
    {
      what: "the slowest passing Check",
      most: 10_000,
      async before(page) {
        await open(page, "?experiment=slow-work");
        await page.evaluate(shown(PLAYGROUND));
        await click(page, "Solution");
        await click(page, "Put it in the editor");
        const passed = `new Promise((resolve) => addEventListener("step-verdict", ({ detail }) => detail.passed && resolve()))`;
        await page.evaluate(reporting(passed));
        await sleep(2000);
      },
      act: (page) => click(page, "Check"),
    },
  ];
}

/** `checkout` has a built site and package. */
export async function phoneRows({ runs }: { runs: number }, checkout = root): Promise<Row[]> {
  const browser = await launch();
  const medianOf = async (use: (page: Page) => Promise<number>, prerenders?: boolean): Promise<number> => {
    const values = [];
    for (let run = 0; run < runs; run++) values.push(await visit(browser, use, prerenders));
    return median(values);
  };
  const directory = mkdtempSync(join(tmpdir(), "steplog-report-"));
  const requests = new EventEmitter();
  const server = await serveSite(join(checkout, "www/dist"), 0, ({ url = "" }, response, next) => {
    if (url === PAINTED) {
      requests.emit(PAINTED, response);
      return;
    }
    if (!url.includes("experiment=playground")) return next();
    // Puppeteer cannot reach a prerendered page. Such a page paints nothing before the click.
    const script = `<script>${PROBE_SCRIPT}; ${reporting(shown(PLAYGROUND))}</script>`;
    response
      .setHeader("Content-Type", "text/html")
      .end(readFileSync(join(checkout, "www/dist/index.html"), "utf8") + script);
  });
  try {
    const report = join(directory, "report.html");
    await recordReport(report, REPORT_REQUESTS, checkout);
    const index = await medianOf((page) => page.evaluate(benchmarkIndex));
    const rows: Row[] = [{ what: "this machine's BenchmarkIndex", ours: index, unit: "" }];
    for (const wait of waits(new URL(server.resolvedUrls?.local[0] ?? "").origin, report)) {
      const ms = await medianOf((page) => cpuMs(wait, page, requests), wait.prerenders);
      for (const [phone, speed] of Object.entries(PHONES))
        rows.push({
          what: `${wait.what}, ${phone}`,
          ours: (ms * index) / speed,
          unit: "ms",
          ...(phone === "mid-tier" && { most: wait.most }),
        });
    }
    return rows;
  } finally {
    await browser.close();
    await server.close();
    rmSync(directory, { recursive: true });
  }
}
