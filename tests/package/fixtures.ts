// Servers that end with their test, and what a reader does with a lab.
import type { AddressInfo } from "node:net";
import { test as base, expect, type Locator } from "@playwright/test";
import { preview } from "vite";

import type { StepLabElement } from "../../www/src/lab/element.js";
import { button } from "../support/button.ts";
import { type Running, start, untilPrinted } from "./project.ts";

export { expect };

export const SUB_PATH = "/course/";

export interface Servers {
  /** Serves a directory under `base`, by default `SUB_PATH`, and returns its URL. */
  serve(directory: string, base?: string): Promise<string>;
  /** Starts a Node program, and resolves once it has printed a loopback address. */
  start(cwd: string, ...args: string[]): Promise<Running>;
}

/** A test that uses the page fails if the page logs an error or a request fails. */
export const test = base.extend<{ servers: Servers }>({
  page: async ({ page, servers }, use) => {
    // An idle page prefetches, so its servers must outlive the check below.
    void servers;
    const errors: string[] = [];
    page.on("console", (message) => {
      const { url } = message.location();
      // The full browser, unlike the headless shell, asks every site for an icon.
      if (message.type() === "error" && !url.endsWith("/favicon.ico")) errors.push(`${message.text()} ${url}`);
    });
    page.on("pageerror", (error) => errors.push(error.message));
    await use(page);
    expect(errors).toEqual([]);
  },

  // eslint-disable-next-line no-empty-pattern -- Playwright requires the pattern
  servers: async ({}, use) => {
    const stops: (() => Promise<unknown>)[] = [];
    await use({
      async serve(outDir, base = SUB_PATH) {
        const options = { host: "127.0.0.1", port: 0 };
        const server = await preview({
          configFile: false,
          appType: "mpa",
          base,
          build: { outDir },
          preview: options,
        });
        stops.push(() => server.close());
        return `http://127.0.0.1:${(server.httpServer.address() as AddressInfo).port}${base}`;
      },
      async start(cwd, ...args) {
        const server = start(cwd, "node", ...args);
        stops.push(server.stop);
        await untilPrinted(server, /127\.0\.0\.1:\d+.*\n/);
        return server;
      },
    });
    await Promise.all(stops.map((stop) => stop()));
  },
});

export const printedUrl = ({ output }: Running): string => /http:\S+/.exec(output.stdout)?.[0] ?? "";

/** Types a line on standard input. */
export async function responseTo({ input, output }: Running, line: string): Promise<string> {
  const from = output.stdout.length;
  input.write(`${line}\n`);
  await expect.poll(() => output.stdout.slice(from), { intervals: [10] }).toMatch(/\n$/);
  return output.stdout.slice(from, -1);
}

/** Presses the block's Run. */
export async function expectOutput(block: Locator, output: string | RegExp): Promise<void> {
  const run = button(block, "Run");
  await run.click();
  await expect(block.getByRole("log")).toContainText(output);
  await expect(run).toBeEnabled();
}

/** Runs the lab to its end, and opens a view that loads on demand. `text` must then be in its picture. */
export async function expectLessonRuns(lab: Locator, text = "Broker 2"): Promise<void> {
  await lab.scrollIntoViewIfNeeded();
  await expect(lab.locator("section.lab, div.failure")).toContainText("Cluster");
  await lab.evaluate((element: StepLabElement) =>
    element.addEventListener("step-change", ({ detail }) => (element.dataset["us"] = String(detail.us))),
  );
  // A lab may open at its end.
  for (const key of ["ArrowLeft", "End"]) await lab.locator("section.lab").press(key);
  await expect(lab).toHaveAttribute("data-us", /^[1-9]/);
  await lab.getByRole("tab", { name: "Cluster", exact: true }).click();
  await expect(lab.locator("section.lab")).toContainText(text);
  await lab.getByRole("tab", { name: "Sequence", exact: true }).click();
  await expect(lab.locator("step-sequence svg").first()).toBeVisible();
}

/** The lab has the manual's inline experiment. */
export async function expectThreeRecords(lab: Locator): Promise<void> {
  await lab.scrollIntoViewIfNeeded();
  await lab.locator("section.lab").press("End");
  await expect(lab.locator(".brokers .cell")).toHaveText(["v0", "v1", "v2"]);
}

/** The output is that of Apache Kafka's kafka-topics.sh. */
export async function expectPlaygroundRuns(lab: Locator): Promise<void> {
  await lab.scrollIntoViewIfNeeded();
  await lab.getByRole("tab", { name: /^(Console|终端)$/ }).click();
  const entry = lab.locator("step-console textarea");
  await entry.fill("kafka-topics.sh --create --topic embedded --bootstrap-server localhost:9092");
  await entry.press("Enter");
  await expect(lab.getByRole("log")).toContainText("Created topic embedded.");
}
