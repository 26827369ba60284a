// Somebody else's web site: a server on its own origin, with a strict CSP and a copy of our site under a sub-path.
import { once } from "node:events";
import { createServer, request as forward } from "node:http";
import type { AddressInfo } from "node:net";
import { extname } from "node:path";
import { test as base, expect, type Locator, type Page } from "@playwright/test";
import { escape } from "../../www/src/basics/escape-html.js";

export { expect };
export { button } from "../support/button.js";

export const CSP = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'";
/** Where the host keeps its copy of the site. */
export const SITE = "/static/steplog/";

const TYPES: Record<string, string> = { ".html": "text/html", ".css": "text/css", ".toml": "text/plain" };

interface Host {
  origin: string;
  /** The policy of every response. */
  policy: string;
  files: Map<string, string>;
  /** Serves and opens a page that includes the script and has this body. */
  open(body: string, options?: { script?: string; suffix?: string }): Promise<void>;
}

export interface LabEvent {
  type: string;
  detail: Record<string, unknown>;
}

/** A test fails if its page logs an error, which includes every CSP violation. It may remove those that it expects. */
export const test = base.extend<{ errors: string[]; events: LabEvent[]; host: Host }>({
  errors: [
    async ({ page }, use) => {
      const errors: string[] = [];
      page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
      page.on("pageerror", (error) => errors.push(error.message));
      await use(errors);
      expect(errors).toEqual([]);
    },
    { auto: true },
  ],

  events: async ({ page }, use) => {
    const events: LabEvent[] = [];
    await page.exposeFunction("record", (event: LabEvent) => events.push(event));
    await page.addInitScript(`
      for (const type of ["step-ready", "step-change", "step-answer", "step-error"])
        addEventListener(type, ({ detail }) => record({ type, detail }));`);
    await use(events);
  },

  host: async ({ page, baseURL }, use) => {
    const server = createServer((request, response) => {
      const path = new URL(request.url ?? "", host.origin).pathname;
      response.setHeader("Content-Security-Policy", host.policy);
      // Without an agent no connection is reused, which would fail if the site's server closed it just then.
      if (path.startsWith(SITE)) {
        forward(`${baseURL}/${path.slice(SITE.length)}`, { agent: false }, (file) =>
          file.pipe(response.writeHead(file.statusCode ?? 502, file.headers)),
        ).end();
        return;
      }

      const body = host.files.get(path);
      const type = `${TYPES[extname(path)] ?? "text/plain"}; charset=utf-8`;
      response.writeHead(body === undefined ? 404 : 200, { "Content-Type": type }).end(body);
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const host: Host = {
      origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      policy: CSP,
      files: new Map([["/favicon.ico", ""]]),
      async open(body, { script = `${SITE}step-lab.js`, suffix = "" } = {}) {
        const head = `<!doctype html><html lang="en"><title>Host</title><script type="module" src="${script}"></script>`;
        host.files.set("/blog/post.html", head + body);
        await page.goto(`${host.origin}/blog/post.html${suffix}`);
      },
    };
    await use(host);
    await page.close();
    server.closeAllConnections();
    server.close();
  },
});

/** For CodeMirror. `fill` selects by script, and an update of the editor may put its cursor back before the text comes. */
export async function replaceText(editor: Locator, text: string): Promise<void> {
  await editor.press("ControlOrMeta+a");
  await editor.page().keyboard.insertText(text);
}

/** Reruns the lab with a setting of its first client. */
export async function changeSetting(page: Page, key: string, value: string): Promise<void> {
  await page.locator(".knobs > button").click();
  await page.locator("step-settings #key").fill(key);
  await page.locator("step-settings #value").fill(value);
  await page.keyboard.press("Enter");
  await expect(page.locator(".comparison")).toContainText(`${key}=${value}`);
}

/** A lab's main button, whose words name the next step. */
export const nextButton = (scope: Page | Locator): Locator => scope.locator(".transport .next");

export const pre = (code: string, language: string): string =>
  `<pre><code class="language-${language}">${escape(code)}</code></pre>`;
