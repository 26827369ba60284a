// `steplog lab --listen` with its page open in a browser.
import assert from "node:assert/strict";
import type { Browser, Page } from "@playwright/test";
import { type Command, Program, eventually } from "./program.ts";

/** The fields of the page's form. */
export interface Fault {
  kind: "cut-before" | "cut-after" | "error";
  api: string;
  error?: string;
  skip?: string;
}

export class LiveLab {
  readonly #errors: Error[] = [];

  private constructor(
    readonly page: Page,
    readonly address: string,
  ) {
    page.on("pageerror", (error) => this.#errors.push(error));
  }

  /** Each topic has one partition. */
  static async open(browser: Browser, steplog: Command, topics: string[]) {
    const args = topics.flatMap((topic) => ["--topic", `${topic}:1`]);
    const host = new Program([...steplog, "lab", "--listen", "0", "--port", "0", ...args]);
    const address = (await host.line(1)).replace("ready ", "");
    const lab = new LiveLab(await browser.newPage({ reducedMotion: "reduce" }), address);
    await lab.page.goto(await host.line(0));
    await lab.shows('.host-status[data-status="live"]', /./);
    // With many clients, the page would change to the flow.
    await lab.page.getByRole("tab", { name: "Brokers" }).click();
    return lab;
  }

  /** Waits until an element that matches has this text. */
  shows(selector: string, text: RegExp) {
    return eventually(async () => {
      const found = await this.#texts(selector);
      assert(
        found.some((one) => text.test(one)),
        `no ${selector} matches ${text}: ${JSON.stringify(found)}`,
      );
    });
  }

  /** Waits until one real client's card has all these texts. */
  showsCard(...texts: string[]) {
    return this.shows(".card.client.real", new RegExp(texts.map((text) => `(?=.*\\b${text}\\b)`).join(""), "i"));
  }

  showsMemberOf(group: RegExp) {
    return this.shows(".subscribers:has(.group .card.client.real) > .group > header h3", group);
  }

  /** Waits until the picture has a symbol with this accessible name. */
  showsImage(name: string) {
    return eventually(async () => assert(await this.page.getByRole("img", { name }).count(), `no image "${name}"`));
  }

  /** Injects the faults in the page, runs `action`, and checks that each has affected a request. */
  async withFaults(faults: Fault[], action: () => Promise<unknown>) {
    const { page } = this;
    await page.getByRole("tab", { name: /^Faults/ }).click();
    for (const { kind, ...fields } of faults) {
      const before = await page.locator("li.fault").count();
      await page.getByRole("button", { name: "Fail a request…" }).click();
      await page.locator("select[name=kind]").selectOption(kind);
      if (fields.skip) await page.locator("form.fields summary").click();
      for (const [name, value] of Object.entries(fields)) await page.locator(`input[name=${name}]`).fill(value);
      await page.locator("form.fields button.primary").click();
      await page.locator("li.fault").nth(before).waitFor();
    }
    await action();
    await eventually(async () => assert.deepEqual(await this.#texts("li.fault:has(button)"), []));
  }

  /** The text of each finding, except those of one kind. */
  async findings(exceptKind = "") {
    await this.page.getByRole("tab", { name: /^Findings/ }).click();
    await this.shows(".findings .none, li.finding", /./);
    assert.deepEqual([...this.#errors, ...(await this.#texts("step-live .failure"))], []);
    return this.#texts(`li.finding:not([data-kind="${exceptKind}"])`);
  }

  async #texts(selector: string) {
    return (await this.page.locator(selector).allInnerTexts()).map((text) => text.replace(/\s+/g, " ").trim());
  }
}
