// Seeded random walks over a reader's controls. WALKS is the number of seeds; a failure lists the moves that led to it.
import type { Locator, Page } from "@playwright/test";

import { Random } from "../java/random-program.js";
import { button, replaceText } from "./host.js";
import { expect, test, type Lab } from "./lab.js";

const WALKS = Number(process.env["WALKS"] ?? 1);
const MOVES = 30;

const LESSONS = ["acks-and-failover", "at-least-once", "consumer-groups", "topics-and-offsets"];
const POLL = "var records = consumer.poll(Duration.ofSeconds(1));";
const LOSES = `while (running) { ${POLL} consumer.commitSync(); for (var r : records) handle(r); }`;
const SOLVES = `while (running) { ${POLL} for (var r : records) handle(r); consumer.commitSync(); }`;
const SENDS = 'producer.send(new ProducerRecord<>("orders", "tea")).get();';

class Walk extends Random {
  readonly #page: Page;
  readonly #moves: string[] = [];
  /** In the text that was typed last. */
  marker = "";

  constructor(page: Page, seed: number) {
    super(seed);
    this.#page = page;
  }

  /** A running program replaces its buttons, so the choice and the click are one task of the page. */
  async clickAny(controls: Locator): Promise<void> {
    const label = await controls.evaluateAll((all: HTMLElement[], number) => {
      const usable = all.filter((control) => control.checkVisibility() && control.ariaDisabled !== "true");
      const control = usable[number % usable.length];
      control?.click();
      return control?.ariaLabel ?? control?.textContent.trim();
    }, this.below(840));
    this.#moves.push(`(${label})`);
  }

  async type(editor: Locator, code: string): Promise<void> {
    this.marker = `/* typed ${this.#moves.length} */`;
    await replaceText(editor, `${this.marker} ${code}`);
  }

  /** A move that is listed twice is twice as likely. */
  async run(moves: (() => Promise<unknown>)[], check?: () => Promise<void>): Promise<void> {
    try {
      for (let count = 0; count < MOVES; count++) {
        const move = this.pick(moves);
        this.#moves.push(move.name);
        await move();
        await this.#page.evaluate(() => new Promise(requestAnimationFrame));
        await check?.();
      }
    } finally {
      await test.info().attach("moves", { body: this.#moves.join(" ") });
    }
  }
}

/** Only a button that replaces the text may have put it behind `restore`. */
async function expectTyped(
  { marker }: Walk,
  editor: Locator,
  restore: Locator,
  settle?: () => Promise<void>,
): Promise<void> {
  const typed = editor.filter({ hasText: marker });
  await expect(typed.or(restore).first()).toBeVisible();
  for (let clicks = 0; clicks < 10 && !(await typed.isVisible()); clicks++) await restore.click().then(settle);
  await expect(typed).toBeVisible();
}

/** Leaves whatever covers the Java panel's editor. */
async function showEditor(lab: Lab): Promise<Locator> {
  const editor = lab.element.locator("step-java-panel .cm-content");
  const leave = lab.element.getByRole("button", { name: /^(Edit|Stop stepping)$/ });
  const solution = lab.element.getByRole("button", { name: "Solution", expanded: true });
  await lab.tab("Java").click();
  await expect(async () => {
    await leave.or(solution).evaluateAll((all: HTMLElement[]) => all.forEach((control) => control.click()));
    expect(await editor.isVisible()).toBe(true);
  }).toPass({ timeout: 60_000 });
  return editor;
}

/** Without those that open a dialog or cover the editor with a file. */
const javaButtons = (within: Locator): Locator =>
  within.locator("button").filter({ hasNotText: /Share|Complete file/ });

for (let seed = 1; seed <= WALKS; seed++) {
  test(`walk ${seed} in a lesson: Next moves one step`, async ({ lab, page }) => {
    const walk = new Walk(page, seed);
    await lab.open(LESSONS[(seed - 1) % LESSONS.length] ?? "", 'step="last"');
    const reached = lab.element.locator(".stepper .reached");
    const anything = () => walk.clickAny(lab.element.locator(":is(.transport, .tabs, .question) button"));
    const cure = async () => {
      await lab.press("End");
      await expect(lab.button("Restart")).toBeVisible();
      const { knobs } = await lab.status();
      await walk.clickAny(lab.element.locator(".onward, .knob [aria-checked=false]"));
      await expect.poll(async () => (await lab.status()).knobs).not.toEqual(knobs);
    };
    const next = async () => {
      const expected = await lab.element.evaluate(({ shadowRoot: root }) => {
        const step = root?.querySelectorAll(".stepper .reached").length ?? 0;
        const main = root?.querySelector<HTMLElement>(".transport .next.primary:not(.onward)");
        // While a step plays, Next shows its result.
        const advances = main && !root?.querySelector(".narration .pending");
        main?.click();
        return advances ? step + 1 : step;
      });
      await page.evaluate(() => new Promise(requestAnimationFrame));
      await expect(reached).toHaveCount(expected);
    };
    await walk.run([anything, cure, next, next]);
  });

  test(`walk ${seed} in an exercise: typed code survives, and the verdict is of the shown run`, async ({
    lab,
    page,
  }) => {
    const walk = new Walk(page, seed);
    await lab.open("lose-no-order");
    const panel = lab.element.locator("step-java-panel");
    const look = async () => expectTyped(walk, await showEditor(lab), lab.button("Restore my edits"));
    const check = async (code = walk.pick([LOSES, LOSES, SOLVES])) => {
      await look();
      await walk.type(panel.getByRole("textbox"), code);
      await panel.getByRole("textbox").press("ControlOrMeta+Enter");
      await expect(panel.locator(code === LOSES ? ".verdict.failed" : ".verdict.passed")).not.toContainText("edited");
    };
    const code = () => walk.clickAny(javaButtons(panel).filter({ hasNotText: "Check" }));
    const around = () => walk.clickAny(lab.element.locator(":is(.clock, .tabs, .challenge, .journal) button"));
    const reload = () => page.reload().then(() => lab.ready());
    // A crash loses an order exactly if the commit comes first.
    const isTrue = async (): Promise<boolean> => {
      const actions = new URLSearchParams((await lab.status()).link).getAll("act").join("\n");
      const crashes = actions.includes("crash");
      return (await panel.locator(crashes ? ".verdict.passed" : ".verdict.failed").count()) === 0;
    };
    await check(LOSES);
    await walk.run([code, code, code, code, around, around, look, check, reload], () => expect.poll(isTrue).toBe(true));
    await look();
  });

  test(`walk ${seed} in the playground: typed code survives`, async ({ lab, page }) => {
    const walk = new Walk(page, seed);
    await lab.open("playground-single", 'mode="playground"');
    const panel = lab.element.locator("step-java-panel");
    const look = async () => expectTyped(walk, await showEditor(lab), lab.button("Restore my edits"));
    const run = async () => {
      await look();
      await walk.type(panel.getByRole("textbox"), SENDS);
      await panel.getByRole("textbox").press("ControlOrMeta+Enter");
      await expect(panel).not.toContainText("once it has run");
    };
    const code = () => walk.clickAny(javaButtons(panel));
    const around = () => walk.clickAny(lab.element.locator(":is(.clock, .pane-heading .tabs, .journal) button"));
    const undo = () => walk.clickAny(lab.element.locator(".undo"));
    const startOver = async () => {
      await lab.button("Scenarios").click();
      const started = page.evaluate(() => new Promise((done) => addEventListener("step-change", () => done(true))));
      await lab.button("Start over").click();
      await started;
    };
    const reload = () => page.reload().then(() => lab.ready());
    await lab.button("+ Java program").click();
    await run();
    await walk.run([code, code, around, around, undo, undo, look, run, startOver, reload]);
    await look();
  });

  test(`walk ${seed} in a block: typed code survives`, async ({ host, page }) => {
    const walk = new Walk(page, seed);
    host.files.set("/other.html", "<!doctype html><title>Other</title>");
    await host.open(`<main data-step-commands><pre><code class="language-java">producer.flush();</code></pre></main>`);
    const controls = page.locator("step-command");
    const editor = page.locator("main > pre code, .cm-content").filter({ visible: true });
    const settle = () => expect(controls.locator(".buttons .primary")).toHaveAttribute("aria-disabled", "false");
    const look = async () => {
      await expect(async () => {
        await walk.clickAny(button(controls, "Stop stepping"));
        expect(await editor.isVisible()).toBe(true);
      }).toPass({ timeout: 60_000 });
      await expectTyped(walk, editor, controls.getByRole("button", { name: /^Restore/ }), settle);
    };
    const type = async () => {
      await look();
      await walk.clickAny(button(controls, "Edit"));
      await walk.type(page.getByRole("textbox"), SENDS);
    };
    const code = () => walk.clickAny(controls.locator(".buttons button"));
    const reload = () => page.reload();
    const leaveAndReturn = () => page.goto(`${host.origin}/other.html`).then(() => page.goBack());
    await settle();
    await type();
    await walk.run([code, code, code, code, code, look, type, reload, leaveAndReturn], settle);
    await look();
  });
}
