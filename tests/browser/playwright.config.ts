// Runs the built site (www/dist, made by `npm run build`) in system Chromium, or in Playwright's own where there is none.
import { join } from "node:path";
import { defineConfig } from "@playwright/test";

import { findHeadlessChromium } from "../support/browsers.mjs";

const chromium = findHeadlessChromium();
const port = Number(process.env["PORT"] ?? 4791);

export default defineConfig({
  testDir: ".",
  // Only a failing test reaches these, however busy the machine is.
  timeout: 300_000,
  expect: { timeout: 60_000 },
  fullyParallel: true,
  workers: 2,
  reporter: "list",
  outputDir: `../../target/playwright/${port}`,
  use: {
    baseURL: `http://127.0.0.1:${port}`,
    viewport: { width: 1280, height: 900 },
    launchOptions: chromium ? { executablePath: chromium } : {},
  },
  webServer: {
    // Several checks serve the site at once, each on its own port.
    command: `npx vite preview www --host 127.0.0.1 --port ${port} --strictPort --bypass-lock`,
    cwd: join(import.meta.dirname, "../.."),
    url: `http://127.0.0.1:${port}/`,
    reuseExistingServer: false,
  },
});
