// A host may remove or move a lab at any moment, as a framework does on navigation. A test fails if the page throws.
import { expect, test } from "./lab.js";

interface Sweep {
  attributes: Record<string, string>;
  /** Each is the insertion, an event of the lab, or the buttons to click once it is ready. */
  triggers: ("inserted" | "step-ready" | string[])[];
}

/** Runs in the page: removes and moves one lab at several moments after each trigger, and puts it back. */
async function sweep({ attributes, triggers }: Sweep): Promise<void> {
  const frame = (): Promise<unknown> => new Promise(requestAnimationFrame);
  const afterMicrotasks = (count: number, then: () => void): void =>
    count === 0 ? then() : queueMicrotask(() => afterMicrotasks(count - 1, then));
  const lab = document.createElement("step-lab");
  for (const [name, value] of Object.entries(attributes)) lab.setAttribute(name, value);
  const remove = (): void => lab.remove();
  const move = (): void => document.body.prepend(lab);
  // Lit renders each level of elements one microtask after the level above it.
  const cases: [wait: (then: () => void) => void, detach: () => void][] = [
    [(then) => then(), remove],
    [(then) => afterMicrotasks(1, then), move],
    [(then) => afterMicrotasks(2, then), remove],
    [(then) => afterMicrotasks(4, then), move],
    [(then) => void frame().then(() => setTimeout(then)), remove],
  ];
  const buttons = (root: ParentNode): HTMLElement[] =>
    [...root.querySelectorAll<HTMLElement>("*")].flatMap((element) =>
      element.shadowRoot ? buttons(element.shadowRoot) : element.matches("button") ? element : [],
    );
  const button = async (name: string): Promise<HTMLElement> => {
    await frame();
    return buttons(document).find((each) => (each.ariaLabel ?? each.textContent).trim() === name) ?? button(name);
  };
  const onReady = (then: () => void): void => lab.addEventListener("step-ready", then, { once: true });

  for (const trigger of triggers)
    for (const [wait, detach] of cases) {
      document.body.append(lab);
      await new Promise<void>((resolve) => {
        const start = (): void => wait(() => resolve(detach()));
        const clickAll = async (names: string[]): Promise<void> => {
          for (const name of names) (await button(name)).click();
          start();
        };
        if (trigger === "inserted") void frame().then(() => setTimeout(start));
        else onReady(trigger === "step-ready" ? start : () => void clickAll(trigger));
      });
      await frame();
      lab.remove();
      // Saved work would reopen a lesson in the playground.
      localStorage.clear();
    }
  document.body.append(lab);
}

test("a lesson can be removed, moved and added again at any moment", async ({ page, host, lab, events }) => {
  test.slow();
  await host.open("");
  const clicks = [["Next"], ["Play"], ["Sequence"], ["Files"], ["Code"], ["How this is checked"], ["Playground"]];
  await page.evaluate(sweep, {
    attributes: { experiment: "hello" },
    triggers: ["inserted", "step-ready", ...clicks],
  } satisfies Sweep);
  await lab.press("End");
  await lab.expectStatus({ mode: "lesson", atEnd: true });
  await expect(lab.popover).toHaveCount(0);
  expect(events.filter(({ type }) => type === "step-error")).toEqual([]);
});

test("a playground can be removed, moved and added again at any moment", async ({ page, host, lab, events }) => {
  test.slow();
  await host.open("");
  const attributes = { mode: "playground", experiment: "playground-single" };
  const clicks = [
    ["Sequence", "+ Broker"],
    ["Files", "+60 s"],
    ["Edit as file"],
    ["Share"],
    ["Scenarios", "Start over"],
  ];
  await page.evaluate(sweep, { attributes, triggers: ["inserted", "step-ready", ...clicks] } satisfies Sweep);
  await lab.button("+ Broker").click();
  await expect(lab.element.getByRole("heading", { name: "Broker 2" })).toBeVisible();
  expect(events.filter(({ type }) => type === "step-error")).toEqual([]);
});

test("a moved playground keeps the reader's work, also if the host moves it at step-change", async ({ page, lab }) => {
  await lab.open("playground-single", 'mode="playground"');
  await lab.element.evaluate((element) =>
    element.addEventListener("step-change", () => document.body.prepend(element), { once: true }),
  );
  const reloaded = page.evaluate(() => new Promise((resolve) => addEventListener("step-ready", () => resolve(true))));
  await lab.button("+ Broker").click();
  await reloaded;
  await expect(lab.element.getByRole("heading", { name: "Broker 2" })).toBeVisible();
});

test("a lab that is removed while its files load never starts", async ({ page, host, events }) => {
  await page.route("**/*.wasm", async (route) => {
    await page.evaluate(() => document.querySelector("#removed")?.remove());
    await route.continue();
  });
  await page.addInitScript(`
    addEventListener("DOMContentLoaded", () => {
      for (const lab of document.querySelectorAll("#removed step-lab"))
        lab.addEventListener("step-ready", () => console.error("a removed lab has started"));
    });`);
  await page.setViewportSize({ width: 1000, height: 2000 });
  await host.open(
    '<div id="removed"><step-lab experiment="hello"></step-lab><step-lab mode="playground"></step-lab></div>',
  );
  await expect(page.locator("step-lab")).toHaveCount(0);
  await page.evaluate(() => document.body.insertAdjacentHTML("beforeend", '<step-lab mode="playground"></step-lab>'));
  await expect.poll(() => events.map(({ type }) => type)).toEqual(["step-ready"]);
});
