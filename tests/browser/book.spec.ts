// The book: pictures and facts that are rendered at build time, the lab's place on the page, the list of lessons, and search.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import type { Page } from "@playwright/test";

import type { Catalog } from "../../www/src/site/catalog.js";
import { SITE, button, expect, test } from "./host.js";

/** The static pictures are in closed shadow roots, which locators cannot enter. */
async function openPictures(page: Page): Promise<void> {
  await page.route(/\.html$/, async (route) => {
    const html = await (await route.fetch()).text();
    const body = html.replaceAll('shadowrootmode="closed"', 'shadowrootmode="open"');
    await route.fulfill({ contentType: "text/html", body });
  });
}

test.describe("without script", () => {
  test.use({ javaScriptEnabled: false });

  test("a lesson shows its opening picture, its steps and its last picture", async ({ page, host }) => {
    await openPictures(page);
    await page.goto(`${host.origin}${SITE}book/zh/experiments/acks-and-failover.html`);
    const [opening, end] = [page.locator(".wide-lab").first(), page.locator(".wide-lab").last()];
    await expect(opening.locator(".lab")).toHaveCSS("display", "flex");
    await expect(opening.locator(".brokers .card")).toHaveCount(3);
    await expect(opening.locator(".lost")).toHaveCount(0);
    await expect(end.locator(".record.lost").first()).toBeVisible();
    const steps = page.locator("noscript > ol > li");
    await expect(steps).toHaveCount(await opening.locator(".stepper li").count());
    await expect(steps.last()).toContainText(await end.locator(".narration b").first().innerText());
  });

  for (const language of ["en", "zh"])
    test(`the last chapter includes the four tested examples: ${language}`, async ({ page }) => {
      await page.goto(`/book/${language}/running.html`);
      for (const code of ["cluster.listen()", "use steplog::testing", "from confluent_kafka", "@RegisterExtension"])
        await expect(page.locator("main pre", { hasText: code })).toHaveCount(1);
    });

  test("the chapter has its figures", async ({ page }) => {
    await page.goto("/book/en/acks.html");
    await expect(page.locator("main")).toContainText("Of 400 records");
    await expect(page.locator('[data-fact="acks-all/lost"]')).toHaveText("0");
    await expect(page.locator("step-fact")).toHaveCount(0);
  });
});

for (const width of [1400, 390])
  test(`at ${width} px nothing shifts when the lab replaces its picture`, async ({ page }) => {
    await page.setViewportSize({ width, height: 1000 });
    await openPictures(page);
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => (release = resolve));
    await page.route(/\.wasm$/, (route) => released.then(() => route.continue()));
    await page.goto("/book/en/experiments/acks-and-failover.html");
    const boxes = (): Promise<unknown[]> =>
      Promise.all(
        ["main > pre", ".lab", ".brokers", ".narration"].map((part) =>
          page.locator(part).filter({ visible: true }).boundingBox(),
        ),
      );
    await expect(page.locator(".picture .lab").filter({ visible: true })).toBeVisible();
    const before = await boxes();
    release();
    await expect(page.locator(".picture")).toBeHidden();
    await expect.poll(boxes).toEqual(before);
  });

test("the lab is as wide as the text, and no page-turn area covers it", async ({ page }) => {
  await page.goto("/book/en/acks.html");
  const lab = page.locator("step-lab").first();
  await expect(button(lab, "Next")).toBeVisible();
  for (const width of [1100, 1381, 1400, 1920]) {
    await page.setViewportSize({ width, height: 900 });
    await expect(lab).toHaveCSS("width", "720px");
    const atEdges = await lab.evaluate((lab) => {
      const { left, right, top } = lab.getBoundingClientRect();
      return [left + 1, right - 1].map((x) => document.elementFromPoint(x, top + 100)?.localName);
    });
    expect(atEdges, `${width} px`).toEqual(["step-lab", "step-lab"]);
  }
});

test("on a phone, the tables and the lab's footer fit without scrolling sideways", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 800 });
  await page.goto("/book/en/idempotence.html");
  const lab = page.locator("step-lab").first();
  await lab.scrollIntoViewIfNeeded();
  await expect(button(lab, "Share")).toBeVisible();
  await expect(page.locator('td[data-label="What to use:"]').first()).toBeVisible();
  for (const part of [...(await page.locator(".table-wrapper").all()), lab.locator(".footer")])
    expect(await part.evaluate((part) => part.scrollWidth - part.clientWidth)).toBe(0);
});

test("the chapter fetches only the experiment that is in view", async ({ page }) => {
  const fetched: string[] = [];
  page.on("request", (request) => fetched.push(...(/[\w-]+\.bin$/.exec(request.url()) ?? [])));
  await page.goto("/book/en/acks.html");
  await button(page.locator("step-lab").first(), "Next").click();
  expect(fetched).toEqual(["acks-0.bin"]);
});

test("the list has the lessons in learning order, then every other experiment", async ({ page, request }) => {
  const { groups, experiments } = (await (await request.get("/experiments/index.json")).json()) as Catalog;
  const lessons = groups.flatMap((group) => group.lessons);
  await page.goto("/book/zh/experiments.html");
  await expect(page.locator("main h2")).toHaveText([...groups.map(({ title }) => title.zh), "更多实验"]);
  await expect(page.locator("main ol li > code")).toHaveText(lessons);
  const others = await page.locator("main ul li > code").allInnerTexts();
  expect([...lessons, ...others]).toEqual(expect.arrayContaining(experiments.map(({ name }) => name)));
});

test("both languages have the same pages, with the same labs and facts", () => {
  const experiments = new URL("../experiments/", import.meta.url);
  const embedded = (language: string): Record<string, { labs: string[]; facts: string[] }> => {
    const source = new URL(`../../book/${language}/src/`, import.meta.url);
    const pages = readdirSync(source).map((page) => {
      const text = readFileSync(new URL(page, source), "utf8").replaceAll(/```.*?```|`.*?`/gs, "");
      // The build does not run playgrounds, so it would not notice a wrong name.
      for (const [, name = ""] of text.matchAll(/<step-lab [^>]*experiment="([^"]+)"/g))
        expect(existsSync(new URL(name, experiments)), `${page}: ${name}`).toBe(true);
      const [labs, facts] = [text.match(/<step-lab [^>]*>/g) ?? [], text.match(/<step-fact [^>]*>/g) ?? []];
      return [page, { labs, facts: facts.toSorted() }] as const;
    });
    return Object.fromEntries(pages);
  };
  const english = embedded("en");
  expect(english["acks.md"]?.labs).toContain('<step-lab experiment="acks-0">');
  expect(embedded("zh")).toEqual(english);
});

test("the defaults in the chapters' tables are those that were recorded from Apache Kafka", () => {
  const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
  const { defaults } = JSON.parse(read("tests/oracle/facts/chapters.json")) as {
    defaults: Record<string, Record<string, string | null>>;
  };
  for (const language of ["en", "zh"]) {
    const pages = readdirSync(new URL(`../../book/${language}/src/`, import.meta.url));
    const tables = pages.map((page) =>
      /^## (?:Settings|配置建议)$.*?^## /ms.exec(read(`book/${language}/src/${page}`)),
    );
    let checked = 0;
    for (const row of tables.flatMap((table) => table?.[0].split("\n") ?? [])) {
      const [keys = "", stated = ""] = row.split("|").slice(-4);
      const values = [...stated.replace("−", "-").matchAll(/(?:^ |, |、)`?(-?\d+(?! days| 天)|(?<=`)\w+)/g)];
      for (const [index, [, key = ""]] of [...keys.matchAll(/`([a-z.]+)`/g)].entries()) {
        const recorded = Object.values(defaults).flatMap((section) => section[key] ?? []);
        const value = values[index]?.[1];
        // Features are not settings, and some defaults are given in words.
        if (recorded.length === 0 || value === undefined) continue;
        expect(recorded, `${language}: ${row}`).toContain(value);
        checked += 1;
      }
    }
    expect(checked, language).toBeGreaterThan(50);
  }
});

test("the example of leader epochs has the offsets that were recorded for its lab", () => {
  const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
  const { observed } = JSON.parse(read("tests/oracle/facts/leader-epoch-truncation.json")) as {
    observed: { sends: { value: string; offset: number }[] }[];
  };
  const sends = observed[0]?.sends ?? [];
  const truncated = sends.filter(({ value }) => value.startsWith("alone-")).map(({ offset }) => offset);
  const [first = 0] = truncated;
  for (const [language, sentence] of [
    ["en", `epoch 0 ends at offset ${first}.`],
    ["zh", `纪元 0 结束于位移 ${first}。`],
  ] as const) {
    const text = read(`book/${language}/src/replication.md`);
    expect(text).toContain(`| 0–${first - 1} | ${truncated.join(" | ")} |`);
    expect(text).toContain(sentence);
  }
});

for (const [language, label, query, section] of [
  ["en", "Search", "sparse index", "Finding a record"],
  ["zh", "搜索", "稀疏索引", "查找记录"],
] as const)
  test(`search loads on demand and finds a section under a sub-path: ${language}`, async ({ page, host }) => {
    const fetched: string[] = [];
    page.on("request", (request) => fetched.push(request.url()));
    await page.goto(`${host.origin}${SITE}book/${language}/index.html`);
    expect(fetched.filter((url) => url.includes("pagefind"))).toEqual([]);
    await page.getByRole("button", { name: label }).click();
    const dialog = page.getByRole("dialog", { name: label });
    await dialog.locator("input").fill(query);
    await dialog.getByRole("link", { name: section }).click();
    await expect(page).toHaveURL(new RegExp(`${SITE}book/${language}/log.html#.`));
  });
