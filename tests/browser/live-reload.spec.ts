// The server of `npm run dev`.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@playwright/test";

import { LiveReload } from "../../www/scripts/live-reload.js";
import { serveSite } from "../../www/scripts/static-server.js";

test("an open page reloads after a build, also after one has failed", async ({ page }, { outputDir }) => {
  mkdirSync(outputDir, { recursive: true });
  const pages = new LiveReload(outputDir);
  const build = async (text: string) => writeFileSync(join(outputDir, "index.html"), `<h1>${text}</h1>`);
  const server = await serveSite(outputDir, 0, pages.middleware);
  try {
    await pages.reloadAfter(build("first"));
    await page.goto(`${server.resolvedUrls?.local[0]}?experiment=hello`);
    await expect(pages.reloadAfter(Promise.reject(new Error("a syntax error")))).rejects.toThrow("a syntax error");
    await expect(page.getByRole("heading")).toHaveText("first");
    await pages.reloadAfter(build("second"));
    await expect(page.getByRole("heading")).toHaveText("second");
  } finally {
    await server.close();
  }
});
