// What a page shows and fetches while it loads, also on hosts that serve the wrong thing for one of the lab's files, or
// include its script more than once.
import { gunzipSync } from "node:zlib";
import type { Page } from "@playwright/test";

import { SAVE_DATA } from "../support/save-data.js";
import { CSP, SITE, button, expect, test, nextButton } from "./host.js";

const FALLBACK_PAGE = "\n<!DOCTYPE html>\n<html><title>My site</title>";
const SENT_HTML = "the server sent an HTML page instead of this file";

const LESSON = '<step-lab experiment="hello"></step-lab>';
const PLAYGROUND = '<step-lab mode="playground"></step-lab>';

async function respondWith(page: Page, file: RegExp, body: string, contentType = "text/html"): Promise<void> {
  await page.route(file, (route) => route.fulfill({ body, contentType }));
}

/** The browser logs a script that it refuses, at any time until the page is closed. */
async function expectRefusedScripts(page: Page, errors: string[]): Promise<void> {
  await page.close();
  expect(errors.splice(0).filter((error) => !error.includes("Failed to load module script"))).toEqual([]);
}

const FILES: { file: RegExp; body: string; suffix?: string; click?: string }[] = [
  { file: /steplog_bg-[\w-]+\.wasm/, body: LESSON },
  { file: /codecs_bg-[\w-]+\.wasm/, body: PLAYGROUND, click: "+ Broker" },
  { file: /experiments\/hello\.bin/, body: LESSON },
  { file: /links-v1\/hello\.bin/, body: LESSON, suffix: "#lab=hello&hash=1&seed=1&at=0" },
  { file: /mine\.toml/, body: '<step-lab src="mine.toml"></step-lab>' },
  { file: /experiments\/index\.json/, body: PLAYGROUND, click: "Scenarios" },
  { file: /lesson-[\w-]+\.js/, body: LESSON },
  { file: /sequence-view-[\w-]+\.js/, body: '<step-lab experiment="hello" view="sequence"></step-lab>' },
  { file: /details-[\w-]+\.js/, body: LESSON, click: "Share" },
  { file: /playground-[\w-]+\.js/, body: PLAYGROUND },
  { file: /\/editor-[\w-]+\.js/, body: PLAYGROUND, click: "Edit as file" },
];

for (const { file, body, suffix = "", click } of FILES)
  test(`HTML in place of ${file.source} is reported with the URL`, async ({ page, host, errors }) => {
    await respondWith(page, file, FALLBACK_PAGE);
    await host.open(body, { suffix });
    if (click) await button(page, click).click();
    await expect(page.getByRole("alert")).toContainText(new RegExp(`${host.origin}/\\S*${file.source}: ${SENT_HTML}`));
    await expectRefusedScripts(page, errors);
  });

test("HTML is recognized whatever its type, in Chinese too, and the lab can try again", async ({
  page,
  host,
  events,
}) => {
  await respondWith(page, /\.wasm/, FALLBACK_PAGE, "application/wasm");
  await host.open('<step-lab experiment="hello" lang="zh"></step-lab><step-fact experiment="acks-0" name="sent">');
  const message = /steplog_bg-[\w-]+\.wasm：服务器返回的是 HTML 页面/;
  await expect(page.getByRole("alert")).toContainText(message);
  await expect
    .poll(() => events)
    .toEqual([{ type: "step-error", detail: { message: expect.stringMatching(message) } }]);
  await expect(page.locator("step-fact span")).toHaveAttribute("title", new RegExp(`\\.wasm: ${SENT_HTML}`));
  await page.unrouteAll();
  await button(page, "重试").click();
  await expect(button(page, "下一步")).toBeVisible();
});

test("the right file works although the host calls it HTML", async ({ page, host }) => {
  await page.route(/\.(wasm|bin)$/, async (route) =>
    route.fulfill({ response: await route.fetch(), contentType: "text/html" }),
  );
  await host.open(LESSON);
  await expect(nextButton(page)).toBeVisible();
});

test("a damaged wasm file, and a script of the wrong type, are reported with the URL", async ({
  page,
  host,
  errors,
}) => {
  await respondWith(page, /steplog_bg/, "version https://git-lfs.github.com/spec/v1", "application/wasm");
  await respondWith(page, /playground-[\w-]+\.js/, "export {};", "text/plain");
  await host.open(LESSON + PLAYGROUND);
  await expect(page.getByRole("alert")).toContainText([
    /steplog_bg-[\w-]+\.wasm cannot be loaded as WebAssembly/,
    /sent as text\/javascript.*playground-[\w-]+\.js/,
  ]);
  await expectRefusedScripts(page, errors);
});

test("the Files tab says why it cannot open the reader's files", async ({ page, host }) => {
  await respondWith(page, /codecs_bg/, FALLBACK_PAGE);
  await host.open('<step-lab experiment="hello" view="files"></step-lab>');
  await page.locator("input[type=file]").setInputFiles({ name: "0.log", mimeType: "", buffer: Buffer.alloc(1) });
  await expect(page.getByRole("alert")).toContainText(SENT_HTML);
});

test("the script can be included twice, and from two copies of the site", async ({ page, host, baseURL }) => {
  host.policy = CSP.replaceAll("'self'", `'self' ${baseURL}`);
  const scripts = [`${SITE}step-lab.js?v=2`, `${baseURL}/step-lab.js`].map(
    (src) => `<script type="module" src="${src}"></script>`,
  );
  await host.open(`${scripts.join("")}<step-fact experiment="acks-0" name="sent"></step-fact>
    <step-lab experiment="hello" view="code"></step-lab>`);
  await expect(page.locator("step-code")).toContainText("send(");
  await expect(page.locator("step-fact span")).toHaveText("400");
  await button(page, "Playground").click();
  await expect(button(page, "+ Broker")).toBeVisible();
});

test("a bundled copy that loads later does not redirect the first copy to its files", async ({ page, host }) => {
  await host.open("");
  await page.evaluate((lesson) => {
    globalThis.steplogFiles = { locate: () => Promise.reject(new Error("a file of another version")) };
    document.body.innerHTML = lesson;
  }, LESSON);
  await expect(nextButton(page)).toBeVisible();
});

test("a lesson works where the browser blocks storage", async ({ page, host }) => {
  await page.addInitScript(`Object.defineProperty(window, "localStorage", {
    enumerable: true,
    get() { throw new DOMException("Access is denied", "SecurityError"); },
  })`);
  await host.open('<step-lab experiment="acks-and-failover"></step-lab>');
  await expect(nextButton(page)).toBeVisible();
});

/** Until the returned function is called. */
async function holdBack(page: Page, file: RegExp): Promise<() => void> {
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route(file, (route) => released.then(() => route.continue()));
  return release;
}

/** Locators cannot enter the closed shadow root of a picture. */
async function openShadowRoots(page: Page): Promise<void> {
  await page.addInitScript(`{
    const attach = Element.prototype.attachShadow;
    Element.prototype.attachShadow = function (options) { return attach.call(this, { ...options, mode: "open" }); };
  }`);
}

test("the playground shows its opening picture without the engine, where the live one then is", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await openShadowRoots(page);
  const release = await holdBack(page, /steplog_bg-/);
  await page.goto("/?experiment=playground", { waitUntil: "commit" });
  const brokers = page.locator("step-lab .brokers");
  await expect(brokers).toContainText(/Broker 1.*orders-0.*Broker 3/s);
  await expect(page.getByRole("progressbar", { name: "Loading the simulator" })).toBeVisible();
  const before = await brokers.boundingBox();
  release();
  await expect(button(page, "Play")).toBeVisible();
  await expect.poll(() => brokers.boundingBox()).toEqual(before);
});

test("the lists below a playground appear although its download hangs", async ({ page }) => {
  await holdBack(page, /steplog_bg-/);
  await page.goto("/?experiment=playground", { waitUntil: "commit" });
  await expect(page.locator("step-catalog")).toBeVisible({ timeout: 20_000 });
});

test("the playground's picture is in its HTML, and clicks before the engine take effect", async ({ page }) => {
  await openShadowRoots(page);
  const releaseScript = await holdBack(page, /core-/);
  const releaseEngine = await holdBack(page, /steplog_bg-/);
  await page.goto("/?experiment=playground", { waitUntil: "commit" });
  await expect(page.locator(".brokers:visible")).toContainText(/Broker 1.*orders-0.*Broker 3/s);
  const before = await page.locator(".lab:visible").boundingBox();
  await expect(page.locator(".quick-send:visible")).toHaveAttribute("inert");
  await button(page, "+ Broker").click();
  releaseScript();
  await button(page.locator("step-opening-picture"), "+ Broker").click();
  await button(page, "Share").click();
  releaseEngine();
  await expect(page.locator(".card.broker")).toHaveCount(5);
  await expect(page.getByRole("dialog")).toBeVisible();
  expect(await page.locator(".lab").boundingBox()).toEqual(before);

  // The saved work has another picture.
  await holdBack(page, /core-/);
  await page.reload({ waitUntil: "commit" });
  await page.waitForFunction(() => document.readyState !== "loading" && document.querySelector("[as=fetch]"));
  await expect(page.locator(".brokers")).toHaveCount(0);
});

test("a click before the engine says so if its button is gone by then", async ({ page }) => {
  await openShadowRoots(page);
  const release = await holdBack(page, /steplog_bg-/);
  await page.goto("/?experiment=playground", { waitUntil: "commit" });
  await button(page.locator("step-opening-picture"), "Share").evaluate((share: HTMLElement) => {
    share.click();
    share.ariaLabel = "Gone";
  });
  release();
  await expect(page.getByRole("alert")).toContainText("A click during loading had no effect");
});

test("the playground's page requests the engine once, before its own script has arrived", async ({ page }) => {
  const requests: string[] = [];
  page.on("request", (request) => /steplog_bg-/.test(request.url()) && requests.push(request.url()));
  const release = await holdBack(page, /core-/);
  await page.goto("/?experiment=playground", { waitUntil: "commit" });
  await expect.poll(() => requests).toHaveLength(1);
  release();
  await expect(button(page, "Pause")).toBeVisible();
  expect(requests).toHaveLength(1);
});

test("the wasm is stored gzipped, and also works where the host decompresses it", async ({ page, host }) => {
  await page.route(/\.wasm$|storyboards\/.*\.bin$/, async (route) =>
    route.fulfill({ body: gunzipSync(await (await route.fetch()).body()) }),
  );
  await host.open(LESSON);
  await expect(nextButton(page)).toBeVisible();
});

test("the playground opens without the codecs, and an action waits for them", async ({ page }) => {
  const release = await holdBack(page, /codecs_bg-/);
  await page.goto("/?experiment=playground");
  await button(page, "+ Broker").click();
  await expect(page.locator(".card.broker")).toHaveCount(3);
  release();
  await expect(page.locator(".card.broker")).toHaveCount(4);
});

const BLOCK = '<step-command><pre><code class="language-java">System.out.println(42);</code></pre></step-command>';

test("a Run button in view fetches the engine and the scripts before its click", async ({ page, host }) => {
  const fetched = [/steplog_bg/, /codecs_bg/, /library\.bin/, /page-runner/].map((file) => page.waitForResponse(file));
  await host.open(BLOCK);
  await Promise.all(fetched);
  await expect.poll(() => page.evaluate(() => customElements.get("step-stage") !== undefined)).toBe(true);
  const requests: string[] = [];
  page.on("request", (request) => requests.push(request.url()));
  await button(page, "Run").click();
  await expect(page.locator(".stdout")).toHaveText("42");
  expect(requests).toEqual([]);
});

for (const [reason, body, script] of [
  ["the author has turned it off", `<div data-step-prefetch="off">${BLOCK}</div>`, ""],
  ["Save-Data is set", BLOCK, SAVE_DATA],
  ["the button is out of view", "<br>".repeat(200) + BLOCK, ""],
] as const)
  test(`nothing is fetched early if ${reason}`, async ({ page, host }) => {
    const requests: string[] = [];
    page.on("request", (request) => requests.push(request.url()));
    await page.addInitScript(`{ ${script} }`);
    await page.clock.install();
    await host.open(body);
    // This waits for the page's own observers too.
    await button(page, "Run").evaluate(
      (run) => new Promise<void>((done) => new IntersectionObserver(() => done()).observe(run)),
    );
    await page.clock.runFor(5000);
    await page.evaluate(() => fetch(location.href));
    expect(requests.filter((url) => url.endsWith(".wasm"))).toEqual([]);
  });

for (const url of ["/?experiment=hot-key", "/manual/en/index.html"])
  test(`${url} fetches the files of the playground that it links to`, async ({ page }) => {
    const fetched = [/steplog_bg/, /playground-[\w-]+\.js$/].map((file) => page.waitForResponse(file));
    await page.goto(url);
    for (const response of await Promise.all(fetched)) expect(response.ok()).toBe(true);
  });

test("the playground is prerendered until another page saves work", async ({ page, context }) => {
  const rules = page.locator("script[type=speculationrules]");
  await page.goto("/manual/en/index.html");
  await expect(rules).toHaveCount(1);
  const other = await context.newPage();
  await other.goto("/?experiment=playground");
  await button(other, "+ Broker").click();
  await expect(rules).toHaveCount(0);
});

test("a rehearsal leaves nothing in the page or in the reader's cluster", async ({ page, host }) => {
  const create = "kafka-topics.sh --bootstrap-server localhost:9092 --create --topic t";
  // It ends by drawing the cluster off the page.
  await page.addInitScript(`
    const { importNode } = Document.prototype;
    Document.prototype.importNode = function (node, deep) {
      globalThis.hasDrawn ||= Boolean(node.querySelector(".brokers"));
      return importNode.call(this, node, deep);
    };`);
  await host.open(`<step-command><pre><code class="language-sh">${create}</code></pre></step-command>`);
  await expect.poll(() => page.evaluate(() => Reflect.get(globalThis, "hasDrawn") === true)).toBe(true);
  await expect(page.locator(".brokers, .stdout")).toHaveCount(0);
  await button(page, "Run").click();
  await expect(page.locator(".stdout")).toHaveText("Created topic t.");
});

test("a chapter's later lab gets its static picture when it comes near", async ({ page }) => {
  await openShadowRoots(page);
  await holdBack(page, /storyboards\//);
  await page.goto("/book/en/acks.html", { waitUntil: "domcontentloaded" });
  const last = page.locator("step-lab:not([mode])").last();
  await expect(last.locator(".brokers")).toHaveCount(0);
  await last.evaluate((lab) => lab.scrollIntoView());
  await expect(last.locator(".wide-lab .brokers")).toBeVisible();
});
