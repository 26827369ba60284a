// export.html: does one job for `steplog export`, in a headless browser.

import { compile } from "../engine/index.js";
import type { Job, JobResult } from "../export/job.js";
import { shareUrl } from "../lab/link.js";
import { builtIn } from "../lab/source.js";
import { messageOf } from "../messages/error-message.js";
import { labMessages } from "../messages/lab.js";
import { parseLink } from "../run/parse-link.js";

const base64Of = async (file: File): Promise<string> => (await file.bytes()).toBase64();

async function run({ toml, link, page, theme, ...options }: Job): Promise<JobResult> {
  const name = new URLSearchParams(link).get("lab") ?? "";
  const source =
    toml === undefined
      ? builtIn(name, labMessages.en)
      : { name, key: name, written: { inline: toml }, load: () => compile(name, name, toml) };

  document.body.style.colorScheme = theme;
  const url = page ? shareUrl(link, page) : "";
  const { exportFiles } = await import("../export/index.js");
  const files = await exportFiles({ source, link: parseLink(link), url }, { ...options, theme: document.body });
  return { files: await Promise.all(files.map(async (file) => ({ name: file.name, base64: await base64Of(file) }))) };
}

async function fetchAndRun(token: string): Promise<void> {
  const job = (await (await fetch(`jobs/${token}`)).json()) as Job;
  const result = await run(job).catch((error: unknown) => ({ error: messageOf(error) }));
  await fetch(`jobs/${token}`, { method: "POST", body: JSON.stringify(result) });
}

const token = location.hash.slice(1);
// This is not awaited: a top-level await anywhere in the site makes the bundler add a request to most dynamic imports.
if (/^[\w-]+$/.test(token)) void fetchAndRun(token);
