// `npm test -- browser/smoke`. Playwright is only the test runner here: it cannot drive the distribution's browsers.
import { defineConfig } from "@playwright/test";

import chromium from "../playwright.config.js";

export default defineConfig({
  ...chromium,
  projects: [{ testMatch: "*.smoke.ts" }],
  timeout: 180_000,
  expect: { timeout: 30_000 },
  outputDir: "../../../target/playwright-smoke",
});
