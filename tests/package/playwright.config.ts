// Started by run.ts, which installs the package first.
import { defineConfig } from "@playwright/test";

import { findHeadlessChromium } from "../support/browsers.mjs";

const chromium = findHeadlessChromium();

export default defineConfig({
  testDir: ".",
  testMatch: "*.spec.ts",
  // Only a failing test reaches these, however busy the machine is.
  timeout: 300_000,
  expect: { timeout: 60_000 },
  fullyParallel: true,
  workers: 2,
  reporter: "list",
  use: { viewport: { width: 1280, height: 900 }, launchOptions: chromium ? { executablePath: chromium } : {} },
});
