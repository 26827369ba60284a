// `npm run dev -- [experiment.toml…]`: serves a draft of the site, and rebuilds and reloads it after each edit.
import { mkdirSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { messageOf } from "../src/messages/error-message.js";
import { run } from "./command.js";
import { LiveReload } from "./live-reload.js";
import { portFrom } from "./serve.js";
import { SITE_SOURCES, siteDirectory } from "./site.js";
import { serveSite } from "./static-server.js";
import { fingerprint } from "./up-to-date.js";

/** Polling sees the files that an editor replaces, and a change of branch, on every system. */
const POLL_MS = 500;

async function develop(files: string[]): Promise<never> {
  const sources = [...SITE_SOURCES, "crate", "Cargo.toml", ...files];
  const pages = new LiveReload(siteDirectory);
  mkdirSync(siteDirectory, { recursive: true });
  const server = await serveSite(siteDirectory, portFrom("PORT", 8080), pages.middleware);

  for (;;) {
    const built = fingerprint(sources);
    // The build runs in a new process, so that it loads the new wasm and the edited scripts.
    await pages.reloadAfter(run(process.execPath, ["www/build.mjs", "--draft", ...files])).then(
      () => console.log(`${server.resolvedUrls?.local[0]} is up to date. Ctrl-C stops the server.`),
      () => console.log("The build failed. The next edit starts another."),
    );
    while (fingerprint(sources) === built) await sleep(POLL_MS);
  }
}

for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => process.exit(0));
await develop(process.argv.slice(2).map((file) => resolve(file))).catch((error: unknown) => {
  console.error(messageOf(error));
  process.exit(1);
});
