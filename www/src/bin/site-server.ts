// Serves a built site on loopback.

import { once } from "node:events";
import { readFile, realpath, stat } from "node:fs/promises";
import { createServer, type IncomingMessage, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join, sep } from "node:path";
import { unescape } from "node:querystring";

import MEDIA_TYPES from "./media-types.json";
import { LOOPBACK, listenOnIpv6Too } from "../cluster/loopback.js";
import { messageOf } from "../messages/error-message.js";

export const TEXT = "text/plain; charset=utf-8";

export const CONTENT_TYPES: Record<string, string> = MEDIA_TYPES;

const NOT_FOUND: Reply = { status: 404, body: "The site has no such file." };

export interface Reply {
  status: number;
  body: string | Uint8Array;
  type?: string;
  location?: string;
}

/** Replies to the requests that are not for a file of the site. `path` has no leading slash and no query. */
export type Routes = (path: string, request: IncomingMessage) => Promise<Reply> | Reply | undefined;

export async function serve(site: string, port: number, routes: Routes): Promise<{ url: string; close(): void }> {
  const server = createServer(requestHandler(site, routes));
  await once(server.listen(port, LOOPBACK), "listening");
  const ipv6 = listenOnIpv6Too(server);
  await ipv6.settled;
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    close() {
      ipv6.close();
      server.close().closeAllConnections();
    },
  };
}

export function requestHandler(site: string, routes: Routes): RequestListener {
  return (request, response) => {
    void respond(request, site, routes)
      .catch((error: unknown): Reply => ({ status: 500, body: messageOf(error) }))
      .then(({ status, body, type = TEXT, location }) => {
        const headers = { "Content-Type": type, "Cache-Control": "no-cache", "X-Content-Type-Options": "nosniff" };
        response.writeHead(status, { ...headers, ...(location && { Location: location }) }).end(body);
      });
  };
}

async function respond(request: IncomingMessage, site: string, routes: Routes): Promise<Reply> {
  const { method, url = "", headers, socket } = request;
  // Stops DNS rebinding: a page of another site could otherwise read the watched file. A forwarded port has any number.
  if (!/^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/i.test(headers.host ?? ""))
    return { status: 403, body: `Open this server as http://127.0.0.1:${socket.localPort}/.` };

  const path = url.replace(/^\/+|\?.*/g, "");
  const routed = routes(path, request);
  if (routed) return routed;
  if (method !== "GET" && method !== "HEAD") return { status: 405, body: "This path only serves GET." };

  const name = unescape(path);
  // No path may leave the site, on Windows either, or name a hidden file.
  if (/(^|\/)\.|[\\:\0]/.test(name)) return NOT_FOUND;
  const isDirectoryUrl = path === "" || path.endsWith("/");
  // The page's relative links need the slash.
  if (!isDirectoryUrl && (await isFileOf(site, join(site, name, "index.html"))))
    return { status: 302, body: "", location: `/${path}/${url.replace(/^[^?]*/, "")}` };

  const file = join(site, name, isDirectoryUrl ? "index.html" : "");
  // Reading a pipe could block. On Windows, names such as CON open a device in every directory.
  if (!(await isFileOf(site, file))) return NOT_FOUND;
  return read(file, CONTENT_TYPES[extname(file).toLowerCase()] ?? "application/octet-stream");
}

/** Whether `path` is a regular file that is still in the site when its symbolic links are followed. */
async function isFileOf(site: string, path: string): Promise<boolean> {
  try {
    const [directory, file] = await Promise.all([realpath(site), realpath(path)]);
    return file.startsWith(join(directory, sep)) && (await stat(file)).isFile();
  } catch {
    return false;
  }
}

export function read(file: string, type: string): Promise<Reply> {
  return readFile(file).then(
    (body) => ({ status: 200, body, type }),
    (error: NodeJS.ErrnoException) => ({ status: 404, body: `Cannot read this file: ${error.code}.` }),
  );
}
