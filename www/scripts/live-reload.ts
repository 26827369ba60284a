// Reloads the open pages of a site after each build of it.
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Connect } from "vite";

const VERSION_PATH = "/build-version";
/** Matches the URL of a page, and captures its directory and its file name, if it has one. */
const PAGE = /^((?:\/\w[\w-]*)*\/)(\w[\w-]*\.html)?(?:\?|$)/;

/** The script that each page gets. It polls, because a browser has only six connections for all tabs. */
const script = (version: string): string => `<script>
setInterval(async () => {
  const version = await fetch("${VERSION_PATH}").then((response) => response.text(), () => "${version}");
  if (version !== "${version}") location.reload();
}, 500);
</script>`;

export class LiveReload {
  readonly #directory: string;
  #version = "";
  #building: Promise<unknown> = Promise.resolve();

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Reloads the pages when `build` succeeds. If it fails, this rejects too, and nothing is reloaded. */
  reloadAfter(build: Promise<void>): Promise<void> {
    const done = build.then(() => {
      this.#version = crypto.randomUUID();
    });
    this.#building = done.catch(() => undefined);
    return done;
  }

  /** Serves the pages with the script. A request waits for a build in progress, because that empties the directory. */
  readonly middleware: Connect.NextHandleFunction = (request, response, next) => {
    const send = (type: string, body: string): void => {
      response.writeHead(200, { "Content-Type": `${type}; charset=utf-8`, "Cache-Control": "no-store" }).end(body);
    };
    if (request.url === VERSION_PATH) return send("text/plain", this.#version);

    const [, directory, file = "index.html"] = PAGE.exec(request.url ?? "") ?? [];
    if (directory === undefined) return next();
    this.#building
      .then(() => readFile(join(this.#directory, directory, file), "utf8"))
      .then(
        (page) => send("text/html", page + script(this.#version)),
        () => next(),
      );
  };
}
