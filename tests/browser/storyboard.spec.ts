// A lesson's steps as they play, and what works before the engine has loaded.
import { gunzipSync, gzipSync } from "node:zlib";
import type { Page } from "@playwright/test";

import { COLUMN, PHONE, expect, test, type Lab } from "./lab.js";

const LESSON = "acks-and-failover";
const ENGINE = /steplog_bg-[\w-]+\.wasm/;

test.use({ reducedMotion: "no-preference" });

/** Presses Next, and returns each picture that is drawn until the step's own. */
function play(lab: Lab, selectors: Record<string, string>): Promise<Record<string, string>[]> {
  return lab.element.evaluate(async (lab, selectors) => {
    const root = lab.shadowRoot as ShadowRoot;
    const textOf = (selector: string) =>
      [...root.querySelectorAll(selector)].map(({ textContent }) => textContent?.trim().replace(/\s+/g, " ")).join("|");
    const pictures = new Set<string>();
    await new Promise<void>((resolve) => {
      new MutationObserver(() => {
        pictures.add(
          JSON.stringify(
            Object.fromEntries(Object.entries(selectors).map(([name, selector]) => [name, textOf(selector)])),
          ),
        );
        if (!root.querySelector(".traffic")) resolve();
      }).observe(root, { subtree: true, childList: true, characterData: true });
      root.querySelector<HTMLElement>(".next")?.click();
    });
    return [...pictures].map((picture) => JSON.parse(picture) as Record<string, string>);
  }, selectors);
}

/** Holds the engine's download back until the returned function is called. */
async function holdEngine(page: Page): Promise<() => void> {
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route(ENGINE, (route) => released.then(() => route.fallback()));
  return release;
}

test("a follower gets its records before it is shown as in sync", async ({ lab }) => {
  await lab.open("in-sync-replicas", 'step="4"');
  const card = '[data-shape="card 2"]';
  const pictures = await play(lab, { message: ".message", cells: `${card} .cell`, role: `${card} .pill` });
  const fetched = pictures.findIndex(({ message }) => message?.startsWith("Broker 1 → Broker 2 Fetch response bcd"));
  const appended = pictures.findIndex(({ cells }) => cells === "a|b|c|d");
  const inSync = pictures.findIndex(({ role }) => role === "in sync");
  expect(pictures[0]).toMatchObject({ cells: "a", role: "out of sync|paused" });
  expect(0 < fetched && fetched < appended && appended < inSync, JSON.stringify(pictures)).toBe(true);
});

test("a wait is shown with its setting, before its result", async ({ lab }) => {
  await lab.open("in-sync-replicas", 'step="2"');
  const pictures = await play(lab, { wait: ".wait code", isr: '[data-shape="isr"]' });
  expect(pictures[0]).toEqual({ wait: "replica.lag.time.max.ms=2000", isr: "ISR [1, 2, 3]" });
  expect(pictures.at(-1)).toEqual({ wait: "", isr: "ISR [1]" });
});

test("Pause holds the picture, and a second Next skips to the end of the step", async ({ lab }) => {
  await lab.open(LESSON, 'step="2"');
  const traffic = lab.element.locator(".traffic");
  await lab.element.evaluate(async (lab) => {
    for (const control of [".next", ".square"]) {
      lab.shadowRoot?.querySelector<HTMLElement>(control)?.click();
      await new Promise((resolve) => setTimeout(resolve));
    }
  });
  await expect(lab.button("Play")).toBeVisible();
  await expect(traffic).toHaveCount(1);
  await expect(lab.counter("acknowledged")).toHaveText("3");
  await lab.next.click();
  await expect(traffic).toHaveCount(0);
  await expect(lab.counter("acknowledged")).toHaveText("6");
  await lab.expectStatus({ step: 3 });
});

test("with reduced motion a step jumps to its end", async ({ lab, page }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await lab.open("in-sync-replicas", 'step="4"');
  expect(await play(lab, { cells: '[data-shape="card 2"] .cell' })).toEqual([{ cells: "a|b|c|d" }]);
  expect(await lab.element.evaluate((lab) => lab.shadowRoot?.getAnimations().length)).toBe(0);
});

for (const lang of ["en", "zh"])
  test(`a name in a caption has the colour of its shape and highlights it, in ${lang}`, async ({ lab }) => {
    await lab.open("in-sync-replicas", `step="5" lang="${lang}"`);
    const colour = (element: Element) => getComputedStyle(element).color;
    for (const id of [2, 3]) {
      const name = lab.narration.locator(".name", { hasText: `broker ${id}` });
      await name.hover();
      const highlighted = lab.element.locator(".highlighted");
      await expect(highlighted.locator("h3")).toHaveText(`Broker ${id}`);
      expect(await name.evaluate(colour)).toBe(await highlighted.locator(".pill").first().evaluate(colour));
    }
  });

test("the article “a” is not taken for the record a", async ({ lab }) => {
  await lab.open("in-sync-replicas", 'step="1"');
  await expect(lab.narration.locator(".name.good", { hasText: /^a$/ })).toHaveCount(1);
  await lab.open("in-sync-replicas", 'step="2"');
  await expect(lab.narration).toContainText("A follower in the ISR");
  await expect(lab.narration.locator(".name", { hasText: /^a$/i })).toHaveCount(0);
});

test("steps, the question and the knobs work where the engine never loads", async ({ lab, page, errors }) => {
  await page.route(ENGINE, (route) => route.fulfill({ body: "<!doctype html>" }));
  await lab.open(LESSON, 'step="2"');
  await lab.button("No").click();
  await lab.press("End");
  await expect(lab.narration).toContainText("Your prediction was right");
  await lab.button("Why was d lost?").click();
  await expect(lab.element.getByRole("alert")).toContainText("the server sent an HTML page");
  await lab.knob("all").click();
  await lab.expectStatus({ knobs: { acks: "all" } });
  await lab.press("End");
  await expect(lab.comparison).toContainText("lost 3 → 0");
  await lab.button("Back").click();
  await lab.expectStatus({ step: 4, knobs: { acks: "all" } });

  await lab.button("Share").click();
  await expect(lab.popover.getByRole("textbox", { name: "Share" })).toHaveValue(/knobs=acks%3Dall&step=4/);
  await lab.tab("Sequence").click();
  await expect(lab.element.getByRole("alert")).toBeVisible();
  await page.unrouteAll();
  await lab.button("Try again").click();
  await expect(lab.element.locator("step-sequence")).toContainText("Produce");
  await expect(lab.element.getByRole("alert")).toHaveCount(0);
  expect(errors).toEqual([]);
});

test("the engine is fetched when the reader points at something that needs it", async ({ lab, page }) => {
  const fetched: string[] = [];
  page.on("request", (request) => fetched.push(request.url()));
  await lab.open(LESSON);
  await lab.next.hover();
  expect(fetched.filter((url) => ENGINE.test(url) || url.includes("/experiments/"))).toEqual([]);
  await lab.tab("Sequence").hover();
  await expect.poll(() => fetched.some((url) => ENGINE.test(url))).toBe(true);
});

test("the engine takes over where the reader has got to meanwhile", async ({ lab, page }) => {
  const release = await holdEngine(page);
  await lab.open(LESSON);
  await lab.tab("Sequence").click();
  await expect(lab.element.getByRole("progressbar")).toBeVisible();
  await lab.knob("0").click();
  await lab.knob("all").click();
  await lab.press("End");
  const comparison = await lab.comparison.innerText();
  release();
  await expect(lab.element.locator("step-sequence")).toContainText("Produce");
  await expect(lab.comparison).toHaveText(comparison, { useInnerText: true });
  await lab.switchToRun(0);
  await lab.expectStatus({ step: 5, knobs: { acks: "1" } });
});

test("a storyboard of another version is ignored", async ({ lab, page }) => {
  await page.route(/storyboards\//, async (route) => {
    const text = gunzipSync(await (await route.fetch()).body()).toString();
    await route.fulfill({
      body: gzipSync(text.replace('"version":"', '"version":"0').replaceAll("Broker 1", "Outdated")),
    });
  });
  await lab.open(LESSON, 'step="1"');
  await expect(lab.narration).toContainText("Broker 1, the leader");
});

test("an author's lesson plays too", async ({ lab, host }) => {
  host.files.set(
    "/blog/mine.toml",
    `topic = [{ name = "t" }]
     client = [{ name = "P", kind = "producer", program = "await send(t, x)" }]
     step = [{ when = "start", text = "Nothing yet." }, { when = "count(ok) == 1", text = "Done." }, { when = "end", text = "The end." }]`,
  );
  await host.open('<step-lab src="mine.toml"></step-lab>');
  await lab.ready();
  const messages = (await play(lab, { message: ".message" })).map(({ message }) => message).filter(Boolean);
  expect(messages).toEqual(["P → Broker 1 Produce x", "Broker 1 → P Produce response x"]);
});

test("on paper a lab has its picture and all steps, and no controls", async ({ lab, page }) => {
  await lab.open(LESSON);
  await page.emulateMedia({ media: "print" });
  await expect(lab.element.getByRole("listitem")).toHaveCount(5);
  await expect(lab.element.locator(".card.broker").last()).toBeVisible();
  await expect(lab.next).toBeHidden();
});

test("the Files tab plays a step too", async ({ lab }) => {
  await lab.open("flush-and-power-cut", 'step="1"');
  await expect(lab.element.locator("step-files .picture")).toBeVisible();
  const counts = await lab.element.evaluate(async (lab) => {
    const root = lab.shadowRoot as ShadowRoot;
    const counts = new Set<number | undefined>();
    root.querySelector<HTMLElement>(".next")?.click();
    do {
      await new Promise(requestAnimationFrame);
      counts.add(root.querySelector("step-files")?.shadowRoot?.textContent?.match(/val-\d/g)?.length);
    } while (root.querySelector(".traffic"));
    return [...counts] as number[];
  });
  expect(counts).toEqual(counts.toSorted((a, b) => a - b));
  expect(counts.filter((count) => count > 1 && count < 10)).not.toEqual([]);
  await expect(lab.element.locator("step-files")).toContainText("val-9");
});

for (const viewport of [COLUMN, PHONE])
  for (const [name, step] of [
    [LESSON, 1],
    ["keys-and-partitions", 2],
    ["partition-assignment", 3],
    ["consumer-groups", 3],
  ] as const)
    test(`at ${viewport.width} px, what moves in ${name} is whole and covers no text, and no card shrinks`, async ({
      lab,
      page,
    }) => {
      await page.setViewportSize(viewport);
      await lab.open(name, step > 1 ? `step="${step - 1}"` : "");
      const seen = await lab.element.evaluate(async (lab) => {
        const root = lab.shadowRoot as ShadowRoot;
        const covered = new Set<string>();
        const shrunk = new Set<string>();
        const heights = new Map<Element, number>();
        let moved = 0;
        root.querySelector<HTMLElement>(".next")?.click();
        do {
          await new Promise(requestAnimationFrame);
          const texts = [...root.querySelectorAll(".cluster :is(h3, .note, .pill, .chip, .cell, .log-name)")];
          for (const label of root.querySelectorAll(".moving")) {
            const one = label.getBoundingClientRect();
            moved++;
            if (one.left < lab.getBoundingClientRect().left) covered.add("the edge of the lab");
            for (const chip of label.children) if (chip.scrollWidth > chip.clientWidth) covered.add("its own label");
            for (const text of texts) {
              const { left, right, top, bottom } = text.getBoundingClientRect();
              const overlap = [
                Math.min(one.right, right) - Math.max(one.left, left),
                Math.min(one.bottom, bottom) - Math.max(one.top, top),
              ];
              // The box of a text is larger than its letters.
              if (Math.min(...overlap) > 3) covered.add(text.textContent.trim());
            }
          }
          for (const card of root.querySelectorAll<HTMLElement>(".side .card")) {
            if (card.offsetHeight < (heights.get(card) ?? 0)) shrunk.add(card.dataset["shape"] ?? "");
            heights.set(card, card.offsetHeight);
          }
        } while (root.querySelector(".traffic"));
        return { covered: [...covered], shrunk: [...shrunk], hasMoved: moved > 0 };
      });
      expect(seen).toEqual({ covered: [], shrunk: [], hasMoved: true });
    });

for (const [change, name, attribute, value] of [
  ["another lesson opens", LESSON, "experiment", "poison-record"],
  ["a knob changes", "poison-record", "", ""],
] as const)
  test(`when ${change}, the cards appear in their places`, async ({ lab }) => {
    await lab.open(name, 'step="last"');
    await expect(lab.element.locator(".cluster[aria-busy]")).toHaveCount(0);
    const layouts = await lab.element.evaluate(
      async (lab, [attribute, value]) => {
        const root = lab.shadowRoot as ShadowRoot;
        await new Promise((resolve) => {
          for (const type of ["step-ready", "step-change"]) lab.addEventListener(type, resolve);
          if (attribute) lab.setAttribute(attribute, value);
          else root.querySelector<HTMLElement>(".onward")?.click();
        });
        const layouts = new Set<string>();
        for (let frames = 0; frames < 10; frames += root.querySelector(".cluster[aria-busy]") ? 0 : 1) {
          await new Promise(requestAnimationFrame);
          if (!root.querySelector(".cluster")?.checkVisibility({ opacityProperty: true })) continue;
          layouts.add([...root.querySelectorAll(".card")].map((card) => card.getBoundingClientRect().bottom).join());
        }
        return [...layouts];
      },
      [attribute, value] as const,
    );
    expect(layouts).toHaveLength(1);
  });

test("a caption appears only with its result, and until then the lab says what is being done", async ({ lab }) => {
  await lab.open(LESSON, 'step="2"');
  const pictures = await play(lab, {
    caption: ".narration > :not(.pending) > p",
    doing: ".doing .action",
    acknowledged: ".counters p:first-child b",
  });
  expect(pictures[0]).toEqual({ caption: "", doing: "Sending d, e, f…", acknowledged: "3" });
  expect(pictures.filter(({ caption }) => caption)).toEqual([pictures.at(-1)]);
  expect(pictures.at(-1)).toMatchObject({ doing: "", acknowledged: "6" });
});

test("a knob replays from the first step that differs, and compares at the end", async ({ lab, events }) => {
  await lab.open("consumer-groups", 'step="last"');
  const earlier = events.length;
  await lab.element.getByRole("radio", { checked: false }).click();
  await expect(lab.element.locator(".doing")).toBeVisible();
  await expect(lab.comparison).not.toContainText("At the end");
  await expect(lab.comparison).toContainText("At the end", { timeout: 30_000 });
  const steps = events.slice(earlier).map(({ detail }) => detail["step"] as number);
  expect(Math.min(...steps)).toBe(2);
  await lab.expectStatus({ step: 4, knobs: { group: "audit" } });
});

test("the timer of a lock shows the time that the lock has left", async ({ lab }) => {
  await lab.open("share-lock-timeout", 'step="3"');
  const pictures = await play(lab, { timer: ".wait time", lock: ".strip.share" });
  const { timer = "", lock } = pictures.find(({ timer }) => timer) ?? {};
  expect(lock).toContain(`${Math.ceil(parseFloat(timer))} s`);
});
