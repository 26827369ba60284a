// Serves a built site on the loopback interface as a web host would: gzipped, and readable from other origins.
import { existsSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { type Connect, type PreviewServer, preview } from "vite";

import { LOOPBACK, listenOnIpv6Too } from "../src/cluster/loopback.js";

/** The files that this server compresses itself, because Vite compresses only text. */
const BINARY_FILE = /^\/experiments\/[\w-]+\.bin$/;

function gzipBinaries(directory: string): Connect.NextHandleFunction {
  const cache = new Map<string, { etag: string; body: Promise<Buffer> }>();
  return (request, response, next) => {
    const path = request.url ?? "";
    if (!BINARY_FILE.test(path) || !request.headers["accept-encoding"]?.includes("gzip")) return next();

    const send = async (file: string): Promise<void> => {
      const { size, mtimeMs } = await stat(file);
      const etag = `W/"${size}-${mtimeMs}"`;
      const headers = {
        "Content-Type": "application/octet-stream",
        "Content-Encoding": "gzip",
        "Cache-Control": "no-cache",
        ETag: etag,
        Vary: "Accept-Encoding",
      };

      if (request.headers["if-none-match"] === etag) {
        response.writeHead(304, headers).end();
        return;
      }

      if (cache.get(path)?.etag !== etag) cache.set(path, { etag, body: readFile(file).then(promisify(gzip)) });
      const body = await cache.get(path)?.body;
      response.writeHead(200, headers).end(body);
    };

    // Vite reports a missing file.
    send(join(directory, path)).catch(() => next());
  };
}

/** Adds the trailing slash to the URL of a directory, because the page's relative links need it. */
function redirectDirectories(directory: string): Connect.NextHandleFunction {
  return (request, response, next) => {
    const [, path, query = ""] = /^((?:\/\w[\w.-]*)+)(\?.*)?$/.exec(request.url ?? "") ?? [];
    if (path === undefined || !existsSync(join(directory, path, "index.html"))) return next();
    response.writeHead(302, { Location: `${path}/${query}` }).end();
  };
}

/** `first` sees each request before Vite does, so its responses are not readable from other origins. */
export async function serveSite(
  directory: string,
  port: number,
  first?: Connect.NextHandleFunction,
): Promise<PreviewServer> {
  const server = await preview({
    // vite.config.ts reads files that the build may not have written yet.
    configFile: false,
    appType: "mpa",
    logLevel: "warn",
    build: { outDir: directory },
    preview: { host: LOOPBACK, port, cors: true },
    plugins: [
      {
        name: "static-server",
        configurePreviewServer({ middlewares }) {
          if (first) middlewares.stack.unshift({ route: "", handle: first });
          middlewares.use(redirectDirectories(directory));
          middlewares.use(gzipBinaries(directory));
        },
      },
    ],
  });

  const ipv6 = listenOnIpv6Too(server.httpServer);
  server.httpServer.once("close", ipv6.close);
  await ipv6.settled;
  return server;
}
