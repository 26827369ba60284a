// `steplog lab`: serves the site on loopback. It has the routes of the native server (crate/src/native/lab), but no real runs.

import { once } from "node:events";
import { existsSync, statSync, watchFile } from "node:fs";
import { readFile } from "node:fs/promises";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { basename, extname, join } from "node:path";

import { messageOf } from "../error-message.js";
import { type Command, UsageError, needsNative, parse, portOf } from "./command.js";
import { compileFile, loadEngine, packagedSite } from "./experiment.js";
import { interrupted } from "./interrupted.js";

const WATCHED = "watched/experiment.toml";
const WATCH_INTERVAL_MS = 500;
const TEXT = "text/plain; charset=utf-8";

const CONTENT_TYPES: Record<string, string> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript",
  ".css": "text/css",
  ".json": "application/json",
  ".wasm": "application/wasm",
  ".svg": "image/svg+xml",
  ".png": "image/png",
  ".txt": TEXT,
};

interface Reply {
  status: number;
  body: string | Buffer;
  type?: string;
  location?: string;
}

export const lab: Command = {
  help: `Serve the lessons and the playground on loopback

Usage: steplog lab [OPTIONS]

Options:
      --port <PORT>   The port; 0 picks a free one [default: 8080]
      --watch <FILE>  Show this experiment file, and reload it whenever it changes
      --site <DIR>    Another built site, such as a checkout's www/dist, which also has the book

It prints the URL to open. Ctrl-C stops it.`,

  async execute(args) {
    const options = { port: { type: "string" }, watch: { type: "string" }, site: { type: "string" } } as const;
    const { values, positionals } = parse(args, { options, positionals: 1 });
    const { port = "8080", watch, site = packagedSite } = values;
    const [stray] = positionals;
    if (stray !== undefined)
      throw new UsageError(`unexpected argument \`${stray}\`. To show an experiment file, use --watch ${stray}`);
    if (!existsSync(join(site, "index.html"))) throw new UsageError(`--site ${site}: it has no index.html`);
    if (watch !== undefined && !(existsSync(watch) && statSync(watch).isFile()))
      throw new UsageError(`--watch ${watch}: no such file. Give the path of an experiment file.`);

    const server = createServer((request, response) => {
      void respond(request, site, watch).then(({ status, body, type = TEXT, location }) => {
        const headers = { "Content-Type": type, "Cache-Control": "no-cache", "X-Content-Type-Options": "nosniff" };
        response.writeHead(status, { ...headers, ...(location && { Location: location }) }).end(body);
      });
    });
    await once(server.listen(portOf(port), "127.0.0.1"), "listening").catch((error: unknown) => {
      throw new Error(`cannot listen on port ${port}: ${messageOf(error)}. Choose another with --port.`);
    });
    const stopped = interrupted();
    const page =
      watch === undefined
        ? "?experiment=playground"
        : `embed.html?src=${WATCHED}&watch=${encodeURIComponent(basename(watch))}`;
    console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}/${page}`);
    if (watch !== undefined) printErrorsOf(watch);
    await stopped;
    server.close();
    server.closeAllConnections();
    return 0;
  },
};

/** Now and at each save. */
function printErrorsOf(file: string): void {
  loadEngine();
  let failed = false;
  const check = (): void => {
    // An editor may remove the file for a moment while it saves.
    if (!existsSync(file)) return;
    try {
      compileFile(file);
      if (failed) console.error(`${file}: no errors`);
      failed = false;
    } catch (error) {
      console.error(`steplog: ${messageOf(error)}`);
      failed = true;
    }
  };
  watchFile(file, { interval: WATCH_INTERVAL_MS, persistent: false }, check);
  check();
}

async function respond(request: IncomingMessage, site: string, watched: string | undefined): Promise<Reply> {
  const { method, url = "", headers, socket } = request;
  // Stops DNS rebinding: a page of another site could otherwise read the watched file. A forwarded port has any number.
  if (!/^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/i.test(headers.host ?? ""))
    return { status: 403, body: `Open this server as http://127.0.0.1:${socket.localPort}/.` };
  const path = url.replace(/^\/+|\?.*/g, "");
  if (method === "POST" && path === "api/run") return { status: 501, body: needsNative("A real run").message };
  if (method !== "GET" && method !== "HEAD") return { status: 405, body: "This path only serves GET." };
  if (path === WATCHED && watched !== undefined) return read(watched, TEXT);
  // The site's file names are plain ASCII, so a path with an escape, a dot directory or a backslash names none of them.
  if (!path.split("/").every((part) => /^(?!\.)[\w.-]*$/.test(part)))
    return { status: 404, body: "The site has no such file." };
  const isDirectoryUrl = path === "" || path.endsWith("/");
  // The page's relative links need the slash.
  if (!isDirectoryUrl && existsSync(join(site, path, "index.html")))
    return { status: 302, body: "", location: `/${path}/${url.replace(/^[^?]*/, "")}` };
  const file = join(site, path, isDirectoryUrl ? "index.html" : "");
  return read(file, CONTENT_TYPES[extname(file)] ?? "application/octet-stream");
}

function read(file: string, type: string): Promise<Reply> {
  return readFile(file).then(
    (body) => ({ status: 200, body, type }),
    (error: NodeJS.ErrnoException) => ({ status: 404, body: `Cannot read this file: ${error.code}.` }),
  );
}
