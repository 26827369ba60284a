// The example sites with several pages, in development and built. A reader moves through them by their own links.
// The `page` fixture fails a test on a violation of a Content Security Policy, which the browser logs as an error.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Locator, Page } from "@playwright/test";

import { button } from "../support/button.ts";
import { freePort } from "../support/free-port.ts";
import { SUB_PATH, expect, expectLessonRuns, expectOutput, expectThreeRecords, printedUrl, test } from "./fixtures.ts";
import { filesBelow } from "./links.ts";
import { installExample, npm } from "./project.ts";

interface Site {
  name: string;
  /** The development server's command line, without its port. */
  server: string;
  output: string;
  /** The title of the page that has the author's own file. */
  ownFile: string;
  /** The built site's policy, with HASH for each hash. */
  policy?: string;
  /** Whether its links load pages without reloading the document. */
  hasRouter?: boolean;
}

const COMMANDS = "Topics and offsets";
const LESSON = "Acknowledgements";
const POLICY = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'";
const SHARE_LINK = "#lab=acks-and-failover&v=3&seed=1&step=3&end=1";
/** An inlined file that is no image or font. */
const DATA_URL = /["'`]data:(?!image\/|font\/)[\w/+.-]*(;base64)?,[^"'`]{40}/g;

const SITES: Site[] = [
  {
    name: "VitePress",
    server: "node_modules/vitepress/bin/vitepress.js dev --host 127.0.0.1",
    output: ".vitepress/dist",
    ownFile: "Keys and partitions",
    policy: `${POLICY} HASH HASH HASH; style-src-attr 'unsafe-inline'; img-src 'self' data:`,
    hasRouter: true,
  },
  {
    name: "Hexo",
    server: "node_modules/hexo/bin/hexo server --ip 127.0.0.1",
    output: "public",
    ownFile: LESSON,
    policy: POLICY,
  },
  {
    name: "Starlight",
    server: "node_modules/astro/bin/astro.mjs dev --host 127.0.0.1",
    output: "dist",
    ownFile: LESSON,
  },
];

process.env["ASTRO_TELEMETRY_DISABLED"] = "1";
process.env["ASTRO_DISABLE_UPDATE_CHECK"] = "true";

for (const site of SITES)
  test(`${site.name}, built and in development @long`, async ({ page, servers }) => {
    test.slow();
    page.setDefaultTimeout(60_000);
    const directory = await installExample(site.name.toLowerCase());

    await test.step("built", async () => {
      await npm(directory, "run", "build");
      const output = join(directory, site.output);
      expect.soft(inlinedFiles(output)).toEqual([]);
      await readSite(page, site, await servers.serve(output));
      if (site.policy) expect(await policyOf(page)).toBe(site.policy);
    });

    await test.step("in development", async () => {
      // Hexo and Astro take port 0 to mean their default port.
      const server = await servers.start(directory, ...site.server.split(" "), "--port", String(await freePort()));
      await readSite(page, site, printedUrl(server));
      // The page would log an error when the server stops.
      await page.goto("about:blank");
    });
  });

async function readSite(page: Page, site: Site, url: string): Promise<void> {
  expect(new URL(url).pathname).toBe(SUB_PATH);
  await page.goto(url);
  // Vue sets a custom element's properties in place of its attributes, so only `id` can be used in a selector.
  const lesson = page.locator("#failover");
  const loadedAt = (): Promise<number> => page.evaluate(() => performance.timeOrigin);
  // A link that is clicked before the router has started reloads the document.
  if (site.hasRouter) await page.waitForFunction(() => "__vue_app__" in (document.querySelector("#app") ?? {}));
  const firstLoadedAt = await loadedAt();

  await test.step("shell blocks get Run, also after going back", async () => {
    const blocks = page.locator("[data-step-commands] step-command");
    await follow(page, COMMANDS);
    await expect(button(blocks, "Run")).toHaveCount(2);
    await follow(page, LESSON);
    await page.goBack();
    await expect(button(blocks, "Run")).toHaveCount(2);
    await expectOutput(blocks.first(), "Created topic orders.");
    await expectOutput(blocks.last(), /Offset:0\s+tea.*Offset:1\s+milk/s);
  });

  await test.step("an inline file and the author's own file run", async () => {
    await expectThreeRecords(page.locator("#three-records"));
    await follow(page, site.ownFile);
    await expectLessonRuns(page.locator("#orders"), "order2");
  });

  if (site.hasRouter)
    await test.step("a share link on another page scrolls to its lab", async () => {
      await page.locator(`a[href$="${SHARE_LINK}"]`).click();
      await expectSharedStep(lesson);
      await follow(page, COMMANDS);
    });

  await test.step("a link far below its lab leaves the knobs uncovered", async () => {
    await follow(page, LESSON);
    const link = page.getByRole("link", { name: "retries them on the new leader" });
    await link.evaluate((element) => element.scrollIntoView({ block: "center", behavior: "instant" }));
    await expect(lesson).not.toBeInViewport();
    await link.click();
    await expect(lesson.locator("section.lab")).toContainText("Nothing is lost.");
    await expectUncovered(lesson);
  });

  await test.step("a block queries the lesson at its current step", async () => {
    const block = page.locator("step-command").first();
    await expectOutput(block, /Leader: 2/);
    await lesson.locator("section.lab").press("Home");
    await expectOutput(block, /Leader: 1/);
  });

  await test.step("a listing is a client of a lab", () =>
    expectOutput(page.locator("step-command").last(), /v2\s*— crashed/));

  if (site.hasRouter) expect(await loadedAt(), "the router has loaded every page").toBe(firstLoadedAt);

  await test.step("a share link opens the page at its lab", async () => {
    const shared = new URL(SHARE_LINK, page.url()).href;
    await page.goto("about:blank");
    await page.goto(shared);
    await expectSharedStep(lesson);
  });
}

async function follow(page: Page, title: string): Promise<void> {
  await page.getByRole("navigation").getByRole("link", { name: title, exact: true }).first().click();
  await expect(page.getByRole("heading", { level: 1 })).toContainText(title);
}

async function expectSharedStep(lab: Locator): Promise<void> {
  await expect(lab.locator("section.lab")).toContainText("Only broker 1 has d, e and f");
  await expectUncovered(lab);
  expect(await lab.evaluate(() => scrollY), "the page has scrolled").toBeGreaterThan(500);
}

/** Once the page has stopped scrolling, a click on the lab's top edge, its title or a knob would reach the lab. */
async function expectUncovered(lab: Locator): Promise<void> {
  await expect(lab.getByRole("radio")).toHaveCount(3);
  const obstacles = (): Promise<string[]> =>
    lab.evaluate(async (element) => {
      const before = scrollY;
      await new Promise((resolve) => setTimeout(resolve, 500));
      if (scrollY !== before) return ["still scrolling"];
      return [...(element.shadowRoot?.querySelectorAll("section.lab, #title, [role=radio]") ?? [])].flatMap((part) => {
        const { left, width, top } = part.getBoundingClientRect();
        const found = document.elementFromPoint(left + width / 2, top + 1);
        return found === element ? [] : `${part.localName} at ${top}: ${found?.className ?? "outside the window"}`;
      });
    });
  await expect.poll(obstacles).toEqual([]);
}

async function policyOf(page: Page): Promise<string | undefined> {
  const policy = await page.locator('meta[http-equiv="Content-Security-Policy"]').getAttribute("content");
  return policy?.replaceAll(/'sha256-.*?'/g, "HASH");
}

function inlinedFiles(directory: string): string[] {
  const scripts = filesBelow(directory).filter((file) => file.endsWith(".js"));
  expect(scripts).not.toEqual([]);
  return scripts.flatMap((file) =>
    (readFileSync(join(directory, file), "utf8").match(DATA_URL) ?? []).map((url) => `${file}: ${url}`),
  );
}
