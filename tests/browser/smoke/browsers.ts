// Starts the system's Firefox and WebKitGTK behind one small interface.
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { expect } from "@playwright/test";
import puppeteer from "puppeteer-core";
import { Builder } from "selenium-webdriver";

import { freePort } from "../../support/free-port.js";
import { findFirefox, findWebKitDriver } from "../../support/browsers.mjs";

const WINDOW = { width: 1100, height: 1000 };
const START_MS_MAX = 120_000;

export interface Browser {
  open(url: string): Promise<unknown>;
  /** Evaluates an expression in the page, and awaits it if it is a promise. */
  evaluate(expression: string): Promise<unknown>;
  /** Clicks at a point of the viewport, as a mouse does. */
  click(x: number, y: number): Promise<void>;
  /** A PNG. */
  screenshot(): Promise<Buffer>;
  close(): Promise<void>;
}

/** `home` is an empty directory for the browser's caches and settings. */
function environment(home: string): Record<string, string> {
  return { PATH: process.env["PATH"] ?? "", HOME: home, LANG: "C.UTF-8" };
}

export async function firefox(home: string): Promise<Browser> {
  const browser = await puppeteer.launch({
    browser: "firefox",
    executablePath: findFirefox() ?? "firefox",
    defaultViewport: WINDOW,
    timeout: START_MS_MAX,
    // Puppeteer's profile turns off updates, telemetry and Safe Browsing. These turn off the remaining background
    // traffic, and make Firefox refuse any connection that is not local.
    env: { ...environment(home), MOZ_DISABLE_NONLOCAL_CONNECTIONS: "1", MOZ_REMOTE_SETTINGS_DEVTOOLS: "1" },
    extraPrefsFirefox: {
      "services.settings.server": "data:,#remote-settings-dummy/v1",
      "network.captive-portal-service.enabled": false,
      "network.connectivity-service.enabled": false,
      "network.dns.disabled": true,
      "network.trr.mode": 5,
      "dom.push.connection.enabled": false,
      "media.gmp-manager.updateEnabled": false,
      "browser.region.network.url": "",
    },
  });
  const page = await browser.newPage();
  return {
    open: (url) => page.goto(url),
    evaluate: (expression) => page.evaluate(expression),
    click: (x, y) => page.mouse.click(x, y),
    screenshot: async () => Buffer.from(await page.screenshot()),
    close: () => browser.close(),
  };
}

/** WebKitGTK has no headless mode. Xvfb picks a free display and writes its number when it is ready. */
async function startDisplay(): Promise<{ server: ChildProcess; name: string }> {
  const options = ["-displayfd", "3", "-nolisten", "tcp", "-screen", "0", `${WINDOW.width}x${WINDOW.height}x24`];
  const server = spawn("Xvfb", options, { stdio: ["ignore", "ignore", "inherit", "pipe"] });
  process.once("exit", () => server.kill());
  await once(server, "spawn");
  for await (const number of createInterface(server.stdio[3] as Readable)) return { server, name: `:${number}` };
  throw new Error("Xvfb ended before it opened a display");
}

export async function webKit(home: string): Promise<Browser> {
  const display = await startDisplay();
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const server = spawn(findWebKitDriver() ?? "WebKitWebDriver", [`--port=${port}`, "--host=127.0.0.1"], {
    env: { ...environment(home), DISPLAY: display.name, NO_AT_BRIDGE: "1" },
    stdio: "ignore",
  });
  const stop = (): void => [server, display.server].forEach((child) => child.kill());
  process.once("exit", stop);
  try {
    await once(server, "spawn");
    await expect(() => fetch(`${url}/status`)).toPass({ timeout: START_MS_MAX });
    // With a server of our own, Selenium Manager never runs: nothing is downloaded and no statistics are sent.
    const driver = await new Builder()
      .disableEnvironmentOverrides()
      .usingServer(url)
      .withCapabilities({ browserName: "MiniBrowser" })
      .build();
    await driver.manage().window().setRect(WINDOW);
    return {
      open: (url) => driver.get(url),
      evaluate: (expression) => driver.executeScript(`return ${expression}`),
      click: (x, y) => driver.actions().move({ x, y, duration: 0 }).click().perform(),
      screenshot: async () => Buffer.from(await driver.takeScreenshot(), "base64"),
      close: () => driver.quit().finally(stop),
    };
  } catch (error) {
    stop();
    throw error;
  }
}
