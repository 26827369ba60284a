// What `npm start` does. The port opens at once and shows progress; the site is built next, and the broker last.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync } from "node:fs";
import { basename, dirname, join, parse, resolve } from "node:path";
import { createInterface } from "node:readline";

import { run, targetDirectory } from "./command.js";
import { progressPage, step } from "./progress.js";
import { buildSite, siteDirectory } from "./site.js";
import { serveSite } from "./static-server.js";

function portFrom(variable: string, fallback: number): number {
  const text = process.env[variable] ?? String(fallback);
  if (!/^\d+$/.test(text) || Number(text) > 65535) throw new Error(`${variable}=${text}: expected a port, 0 to 65535`);
  return Number(text);
}

/** Serves the progress page until `isBuilt`, then www/dist. Returns the URL. */
async function serve(port: number, isBuilt: () => boolean): Promise<string> {
  mkdirSync(siteDirectory, { recursive: true });
  const server = await serveSite(siteDirectory, port, (_request, response, next) => {
    if (isBuilt()) return next();
    response.writeHead(503, { "Content-Type": "text/html", "Cache-Control": "no-store", "Retry-After": "2" });
    response.end(progressPage());
  });
  return server.resolvedUrls?.local[0] ?? `http://127.0.0.1:${port}/`;
}

async function runBroker(port: number): Promise<never> {
  const args = ["broker", "--memory", "--set", `listeners=PLAINTEXT://127.0.0.1:${port}`];
  const broker = spawn(join(targetDirectory, "release/steplog"), args, { stdio: ["ignore", "pipe", "inherit"] });
  process.once("exit", () => broker.kill());
  createInterface(broker.stdout).once("line", (line) => {
    console.log(`broker        ${line.replace(/^ready /, "")}`);
    console.log("Ctrl-C ends both.");
  });
  const [code, signal] = await once(broker, "exit");
  throw new Error(`the broker ended with code ${code ?? signal}; BROKER_PORT=… npm start picks another port`);
}

/** The rule of `native::experiment::find`: an experiment.toml is named after its directory. */
const experimentName = (file: string): string =>
  parse(basename(file) === "experiment.toml" ? dirname(resolve(file)) : file).name;

export async function start(files: string[]): Promise<void> {
  const [port, brokerPort] = [portFrom("PORT", 8080), portFrom("BROKER_PORT", 9092)];
  const missing = files.find((file) => !existsSync(file));
  if (missing) throw new Error(`${missing}: no such file; expected the path of an experiment.toml`);
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => process.exit(0));

  let built = false;
  const url = await serve(port, () => built);
  console.log(`Building. ${url} shows the progress and opens the page when it is ready.`);
  await buildSite({ purpose: "quick", files });
  built = true;
  console.log(`book and lab  ${url}`);
  for (const file of files) console.log(`${file}  ${url}?experiment=${encodeURIComponent(experimentName(file))}`);

  await step("Compile the broker", () => run("cargo", ["build", "--quiet", "--release", "--bin", "steplog"]));
  await runBroker(brokerPort);
}
