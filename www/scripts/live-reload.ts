// Reloads the open pages of a site after each build of it.
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Connect } from "vite";

const VERSION_PATH = "/build-version";
const PAGE = /^((?:\/\w[\w-]*)*\/)(\w[\w-]*\.html)?(?:\?|$)/;

/** It polls, because a browser has only six connections for all tabs. */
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

  /** Rejects as the build does, and then reloads nothing. */
  reloadAfter(build: Promise<void>): Promise<void> {
    const done = build.then(() => void (this.#version = crypto.randomUUID()));
    this.#building = done.catch(() => undefined);
    return done;
  }

  /** A page waits for a build in progress, which empties the directory. */
  readonly middleware: Connect.NextHandleFunction = (request, response, next) => {
    const send = (type: string, body: string): void =>
      void response.writeHead(200, { "Content-Type": `${type}; charset=utf-8`, "Cache-Control": "no-store" }).end(body);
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
