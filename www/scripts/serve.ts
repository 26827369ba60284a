// What `npm start` does. The port opens at once and shows progress. The lessons and the playground are built next, and
// their engine also serves the brokers. The book and the manual come last.
import { EventEmitter, once } from "node:events";
import { mkdirSync } from "node:fs";
import { createServer } from "node:net";
import { resolve } from "node:path";

import { experimentName, readTextFile } from "../src/bin/experiment-file.js";
import { LIVE_BROKERS, LIVE_NOTICE, type Live, liveView } from "../src/bin/live.js";
import { requestHandler } from "../src/bin/site-server.js";
import { firstPort } from "../src/cluster/arguments.js";
import { messageOf } from "../src/messages/error-message.js";
import { run } from "./command.js";
import { type Progress, progressPage } from "./progress.js";
import { siteDirectory } from "./site.js";
import { serveSite } from "./static-server.js";

const BROKER_PORT_ADVICE = "BROKER_PORT=… npm start picks other ports, and BROKER_PORT=0 free ones.";

export function portFrom(variable: string, fallback: number, count = 1): number {
  const text = process.env[variable] ?? String(fallback);
  if (!/^\d+$/.test(text) || Number(text) > 65535) throw new Error(`${variable}=${text}: expected a port, 0 to 65535`);
  return firstPort(variable, Number(text), count);
}

interface Built {
  steps: Progress["steps"];
  /** The brokers, which start once the page is built. */
  live?: Live;
  hasBook?: true;
}

/**
 * Serves www/dist on the first free port from `port`, or the progress page for what is not built yet. Returns the URL.
 */
async function serve(port: number, state: Built): Promise<string> {
  mkdirSync(siteDirectory, { recursive: true });
  const server = await serveSite(siteDirectory, port, (request, response, next) => {
    if (state.live && request.url?.startsWith("/api/"))
      return requestHandler(siteDirectory, state.live.routes)(request, response);

    const isForBook = /^\/(book|manual)\b/.test(request.url ?? "");
    const isBuilt = isForBook ? state.hasBook : state.live;
    if (isBuilt) return next();

    response.writeHead(503, { "Content-Type": "text/html", "Cache-Control": "no-store", "Retry-After": "2" });
    response.end(progressPage(state.steps));
  });

  const url = server.resolvedUrls?.local[0] ?? `http://127.0.0.1:${port}/`;
  if (port !== 0 && Number(new URL(url).port || 80) !== port)
    console.log(`Port ${port} is in use, so the page gets another.`);
  return url;
}

async function checkBrokerPorts(first: number): Promise<void> {
  for (let port = first; port < first + LIVE_BROKERS; port++) {
    const server = createServer((socket) => socket.destroy()).listen(port, "127.0.0.1");
    await once(server, "listening").catch((cause: unknown) => {
      throw new Error(`The broker cannot start: ${messageOf(cause)}\n${BROKER_PORT_ADVICE}`, { cause });
    });
    await once(server.close(), "close");
  }
}

async function startBrokers(port: number): Promise<Live> {
  // This imports the wasm's bindings, which do not exist when this module is loaded.
  const { listeningCluster } = await import("../src/bin/cluster-options.js");
  return liveView(await listeningCluster({ brokers: LIVE_BROKERS }, { port, advice: BROKER_PORT_ADVICE, live: true }));
}

/**
 * Builds in a separate process, since some steps would keep the page and the brokers from responding for many seconds.
 */
function build(files: string[], state: Built): { page: Promise<void>; site: Promise<void> } {
  const reports = new EventEmitter();
  const site = run(process.execPath, ["www/build.mjs", "--quick", ...files.map((file) => resolve(file))], {
    onMessage({ steps, hasPage }: Progress) {
      state.steps = steps;
      if (hasPage) reports.emit("page");
    },
  });
  // If the site is up to date, the build skips every step, and ends without reporting the page.
  return { page: Promise.race([site, once(reports, "page").then(() => undefined)]), site };
}

export async function start(files: string[]): Promise<void> {
  const port = portFrom("PORT", 8080);
  const brokerPort = portFrom("BROKER_PORT", 9092, LIVE_BROKERS);
  // An unreadable file is reported before the long build.
  files.forEach(readTextFile);
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => process.exit(0));

  const state: Built = { steps: [] };
  const url = await serve(port, state);
  if (brokerPort !== 0) await checkBrokerPorts(brokerPort);
  console.log(`Building, which first takes a few minutes. ${url} shows the progress, and then the page.`);

  const { page, site } = build(files, state);
  await page;
  state.live = await startBrokers(brokerPort);

  console.log(`page    ${url} (lessons and playground)`);
  for (const file of files) console.log(`${file}  ${url}?experiment=${encodeURIComponent(experimentName(file))}`);
  console.log(`live    ${url}${state.live.page} (these brokers and their clients)`);
  console.log(`broker  ${state.live.cluster.addresses.join(",")} (in memory)`);
  console.log(LIVE_NOTICE);
  console.log("Ctrl-C stops the page and the brokers.");

  await site;
  state.hasBook = true;
  console.log(`The book and the manual are ready too: ${url}`);
}
