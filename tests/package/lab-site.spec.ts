// How `steplog lab` serves an author's site.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";

import { isWindows } from "../support/platform.mjs";
import { expect, printedUrl, test } from "./fixtures.ts";
import { bin, newDirectory, start } from "./project.ts";

interface Reply {
  status: number | undefined;
  type: string | undefined;
  body: string;
  location?: string | undefined;
}

const HTML = "text/html; charset=utf-8";
const TEXT = "text/plain; charset=utf-8";
const BYTES = "application/octet-stream";

/** Each file's text is its name. */
const FILES = {
  "index.html": HTML,
  "first steps.html": HTML,
  "分区.html": HTML,
  "a+b.html": HTML,
  "100%.html": HTML,
  "%zz.html": HTML,
  "%41.html": HTML,
  "第 1 章/index.html": HTML,
  "book/index.html": HTML,
  "images/cover.jpg": "image/jpeg",
  "images/PHOTO.JPG": "image/jpeg",
  "images/figure.svg": "image/svg+xml",
  "notes.txt": TEXT,
  "main.js": "text/javascript",
  "main.mjs": "text/javascript",
  "main.css": "text/css",
  "search.json": "application/json",
  "engine.wasm": "application/wasm",
  "font.woff2": "font/woff2",
  "data.json.gz": BYTES,
  html: BYTES,
};
const OTHER_FILES = [".hidden", ".git/config", "../private.txt", "../assets/logo.txt"];

const file = (name: keyof typeof FILES): Reply => ({ status: 200, type: FILES[name], body: name });
const redirect = (location: string): Reply => ({ status: 302, type: TEXT, body: "", location });
const NOT_FOUND: Reply = { status: 404, type: TEXT, body: "The site has no such file." };
const NOT_ALLOWED: Reply = { status: 405, type: TEXT, body: "This path only serves GET." };

/** DIRECTORY stands for the absolute path of the directory that has the site. */
const REQUESTS: Record<string, Reply> = {
  ...Object.fromEntries(
    Object.entries(FILES).map(([name, type]) => [`GET /${encodeURI(name)}`, { status: 200, type, body: name }]),
  ),
  "GET /%e5%88%86%e5%8c%ba.html": file("分区.html"),
  "GET /images%2Fcover.jpg": file("images/cover.jpg"),
  "GET /first+steps.html": NOT_FOUND,

  "GET /": file("index.html"),
  "GET /book/": file("book/index.html"),
  "GET /book//index.html": file("book/index.html"),
  "GET /book": redirect("/book/"),
  "GET //book": redirect("/book/"),
  "GET /%E7%AC%AC%201%20%E7%AB%A0": redirect("/%E7%AC%AC%201%20%E7%AB%A0/"),
  "GET /images": NOT_FOUND,
  "GET /images/": NOT_FOUND,
  "GET /notes.txt/": NOT_FOUND,
  "GET /notes.txt%2F": NOT_FOUND,
  "GET /absent.html": NOT_FOUND,
  [`GET /${"long".repeat(100)}`]: NOT_FOUND,

  "GET /?a=b": file("index.html"),
  "GET /notes.txt?from=../a.html?%": file("notes.txt"),
  "GET /book?a=%20/": redirect("/book/?a=%20/"),

  "HEAD /notes.txt": { ...file("notes.txt"), body: "" },
  "HEAD /book": redirect("/book/"),
  "HEAD /absent.html": { ...NOT_FOUND, body: "" },
  "POST /index.html": NOT_ALLOWED,
  "PUT /absent.html": NOT_ALLOWED,
  "DELETE /notes.txt": NOT_ALLOWED,
  "OPTIONS /": NOT_ALLOWED,

  // A browser sends a percent sign that begins no escape as it is.
  "GET /100%.html": file("100%.html"),
  "GET /%zz.html": file("%zz.html"),
  "GET /%": NOT_FOUND,
  "GET /%E5%88.html": NOT_FOUND,
  "GET /notes.txt%00": NOT_FOUND,

  "GET /.hidden": NOT_FOUND,
  "GET /%2Egit/config": NOT_FOUND,
  "GET /../private.txt": NOT_FOUND,
  "GET /%2e%2e/private.txt": NOT_FOUND,
  "GET /book%2F..%2F..%2Fprivate.txt": NOT_FOUND,
  "GET /book%5C..%5C..%5Cprivate.txt": NOT_FOUND,
  "GET /DIRECTORY/private.txt": NOT_FOUND,
  "GET /%2FDIRECTORY/private.txt": NOT_FOUND,
};

/** Windows has no such pipes, and lets only some users create a link. */
const UNIX_REQUESTS: Record<string, Reply> = {
  "GET /linked/logo.txt": NOT_FOUND,
  "GET /outside.txt": NOT_FOUND,
  "GET /sibling/": NOT_FOUND,
  "GET /sibling": NOT_FOUND,
  "GET /inside.txt": { status: 200, type: TEXT, body: "target.txt" },
  "GET /linked/../private.txt": NOT_FOUND,
  "GET /dangling.html": NOT_FOUND,
  "GET /loop": NOT_FOUND,
  "GET /pipe": NOT_FOUND,
};

function createSite(site: string): void {
  for (const name of [...Object.keys(FILES), ...OTHER_FILES]) {
    mkdirSync(dirname(join(site, name)), { recursive: true });
    writeFileSync(join(site, name), name);
  }
  if (isWindows) return;

  symlinkSync("../assets", join(site, "linked"));
  symlinkSync("../private.txt", join(site, "outside.txt"));
  mkdirSync(`${site}-2`);
  writeFileSync(`${site}-2/index.html`, "");
  symlinkSync("../site-2", join(site, "sibling"));
  writeFileSync(join(site, "target.txt"), "target.txt");
  symlinkSync("target.txt", join(site, "inside.txt"));
  symlinkSync("absent.html", join(site, "dangling.html"));
  symlinkSync("loop", join(site, "loop"));
  execFileSync("mkfifo", [join(site, "pipe")]);
}

async function replyTo(url: string, line: string): Promise<Reply> {
  const [method, path] = line.split(" ");
  const [response] = (await once(request(url, { method, path }).end(), "response")) as [IncomingMessage];
  const { statusCode, headers } = response;
  return { status: statusCode, type: headers["content-type"], location: headers.location, body: await text(response) };
}

test(`lab serves an author's site`, async () => {
  const directory = newDirectory();
  createSite(join(directory, "site"));
  const server = start(directory, "node", bin, "lab", "--port=0", "--site=site");
  try {
    await expect.poll(() => printedUrl(server)).not.toBe("");
    for (const [line, expected] of Object.entries({ ...REQUESTS, ...(!isWindows && UNIX_REQUESTS) })) {
      const reply = await replyTo(printedUrl(server), line.replace("DIRECTORY", encodeURI(directory)));
      expect.soft(reply, line).toEqual(expected);
    }
  } finally {
    await server.stop();
  }
});
