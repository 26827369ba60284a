// Makes the README's picture from the built site: three brokers, one of them crashed, and Kafka's command-line tools.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { chromium, expect } from "@playwright/test";

import { findHeadlessChromium } from "../../tests/support/browsers.mjs";
import { root } from "../../tests/support/install.mjs";
import { serveSite } from "./static-server.js";

const SITE = join(root, "www/dist");
const PICTURE = join(root, "docs/playground.png");
/** Narrow enough for the text to be legible in a README's column. */
const VIEWPORT = { width: 1180, height: 600 };
const TIMEOUT_MS = 60_000;

/** Continued on a second line, so that the console does not wrap it inside a flag. */
const tool = (name: string, flags: string): string =>
  `console/0/${name} --bootstrap-server localhost:9092 \\\n    ${flags}`;

/** Broker 1 has left the ISR before the record is sent. crate/src/view/link/control.rs has the syntax. */
const ACTIONS: [second: number, control: string][] = [
  [3, "node/1/kill"],
  [18, tool("kafka-console-producer.sh", "--topic orders --reader-property parse.key=true")],
  [19, "console/0/carol\trice"],
  [21, "signal/0/end-of-input"],
  [22, tool("kafka-get-offsets.sh", "--topic orders")],
  [24, tool("kafka-console-consumer.sh", "--topic orders --partition 0 --from-beginning")],
];
const SHOWN_SECOND = 30;

/** A share link opens paused at its instant, so every run gives the same picture. */
function link(): string {
  const parameters = new URLSearchParams({
    lab: "playground",
    v: "3",
    mode: "playground",
    at: `${SHOWN_SECOND * 1e6}`,
  });
  for (const [second, control] of ACTIONS) parameters.append("act", `do.${second * 1e6}_0.${control}`);
  parameters.set("end", "1");
  return parameters.toString();
}

if (!existsSync(join(SITE, "embed.html"))) {
  console.error("www/dist has no site. Run `npm run build -- --quick` first.");
  process.exit(2);
}
const executablePath = findHeadlessChromium();
const browser = await chromium.launch(executablePath ? { executablePath } : {});
const server = await serveSite(SITE, 0);
try {
  const page = await browser.newPage({ viewport: VIEWPORT, deviceScaleFactor: 1.5, reducedMotion: "reduce" });
  await page.goto(`${server.resolvedUrls?.local[0]}embed.html?mode=playground&theme=light#${link()}`);
  await expect(page.locator(".brokers .card")).toHaveText([/Broker 1\s*crashed/, /Broker 2/, /Broker 3/], {
    timeout: TIMEOUT_MS,
  });
  await expect(page.getByRole("log")).toContainText(/orders:0:3.*tea.*rice/s);
  await expect(page.locator(".notice, .popover")).toHaveCount(0);
  await page.screenshot({ path: PICTURE });
  console.log(`Wrote ${PICTURE}`);
} finally {
  await Promise.all([browser.close(), server.close()]);
}
