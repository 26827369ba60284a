// What `npm start` does. The port opens at once and shows progress. The site is built next, and its engine then also
// serves the broker.
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { createServer } from "node:net";

import { experimentName, readExperiment } from "../src/bin/experiment-file.js";
import { messageOf } from "../src/error-message.js";
import { progressPage } from "./progress.js";
import { buildSite, siteDirectory } from "./site.js";
import { serveSite } from "./static-server.js";

function portFrom(variable: string, fallback: number): number {
  const text = process.env[variable] ?? String(fallback);
  if (!/^\d+$/.test(text) || Number(text) > 65535) throw new Error(`${variable}=${text}: expected a port, 0 to 65535`);
  return Number(text);
}

/** Serves the progress page until `isBuilt`, then www/dist, on the first free port from `port`. Returns the URL. */
async function serve(port: number, isBuilt: () => boolean): Promise<string> {
  mkdirSync(siteDirectory, { recursive: true });
  const server = await serveSite(siteDirectory, port, (_request, response, next) => {
    if (isBuilt()) return next();
    response.writeHead(503, { "Content-Type": "text/html", "Cache-Control": "no-store", "Retry-After": "2" });
    response.end(progressPage());
  });
  const url = server.resolvedUrls?.local[0] ?? `http://127.0.0.1:${port}/`;
  if (port !== 0 && Number(new URL(url).port || 80) !== port)
    console.log(`Port ${port} is in use, so the page gets another.`);
  return url;
}

function brokerPortFailed(error: unknown): never {
  throw new Error(`The broker cannot start: ${messageOf(error)}\nBROKER_PORT=… npm start picks another port.`, {
    cause: error,
  });
}

async function checkBrokerPort(port: number): Promise<void> {
  const server = createServer((socket) => socket.destroy()).listen(port, "127.0.0.1");
  await once(server, "listening").catch(brokerPortFailed);
  await once(server.close(), "close");
}

/** Returns its address. */
async function startBroker(port: number): Promise<string> {
  // This imports the wasm's bindings, which do not exist when this module is loaded.
  const { createCluster } = await import("../src/cluster/node.js");
  const cluster = await createCluster();
  const addresses = await cluster.listen(port === 0 ? {} : { port }).catch(brokerPortFailed);
  return addresses.join(",");
}

export async function start(files: string[]): Promise<void> {
  const [port, brokerPort] = [portFrom("PORT", 8080), portFrom("BROKER_PORT", 9092)];
  // Fails before the build, not after it.
  files.forEach(readExperiment);
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => process.exit(0));

  let built = false;
  const url = await serve(port, () => built);
  await checkBrokerPort(brokerPort);
  console.log(`Building, which first takes a few minutes. ${url} shows the progress, and then the page.`);
  await buildSite({ quick: true, files });
  built = true;
  const broker = await startBroker(brokerPort);
  console.log(`page    ${url} (lessons, playground and book)`);
  for (const file of files) console.log(`${file}  ${url}?experiment=${encodeURIComponent(experimentName(file))}`);
  console.log(`broker  ${broker} (in memory)`);
  console.log("Ctrl-C stops both.");
}
