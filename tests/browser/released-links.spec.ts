// The links and saved work of earlier releases open whole. The page must read them, and the engine, which runs under
// Node here, must give the released results. tests/fixtures/release-*/README.md describes the files.
import { readFileSync, readdirSync } from "node:fs";
import { gunzipSync, inflateRawSync } from "node:zlib";

import * as engine from "../../www/pkg/steplog.js";
import { readJavaLibrary } from "../../www/scripts/java-library.js";
import { loadEngine } from "../../www/src/engine/node.js";
import { expect, test, type Lab } from "./lab.js";

interface Released {
  about: string;
  link: string;
  /** Of a lesson at its end, and of a playground at the link's position. */
  outcome: Record<string, unknown>;
}

interface SavedWork {
  localStorage: Record<string, string>;
  /** `draft` is in the editor of the file, and `java` in that of a program. */
  pages: (Released & { url: string; draft?: string; java?: string })[];
  /** How many lessons and exercises the reader has finished. */
  finished?: number;
}

const inRepository = (path: string): URL => new URL(`../../${path}`, import.meta.url);
const read = (path: string): Buffer => readFileSync(inRepository(path));
const fixture = (release: string, name: string): string =>
  read(`tests/fixtures/release-${release}/page/${name}`).toString();
const builtIn = (name: string): Buffer => read(`www/dist/experiments/${name}.bin`);

const RELEASES = ["0.2.0", "0.2.0-be55118", "0.3.0"];
const TERMINALS = [0, 1, 2, 3];
const SLICE_MS = 10;

function knobsOf(link: URLSearchParams): Record<string, string> {
  return Object.fromEntries((link.get("knobs")?.split(",") ?? []).map((pair) => pair.split("=") as [string, string]));
}

function outcomeOf(link: URLSearchParams): Released["outcome"] {
  const [name, file] = [link.get("preset") ?? link.get("lab") ?? "", link.get("file")];
  const compiled = file
    ? engine.compile(name, "experiment.toml", inflateRawSync(Buffer.from(file, "base64url")).toString())
    : builtIn(name);
  const session = new engine.Session(compiled, BigInt(link.get("seed") ?? ""), knobsOf(link));
  const [isLive, us] = [link.get("mode") === "playground", Number(link.get("at"))];
  if (isLive) session.runUntil(0);
  session.openLink(link.getAll("act"));
  if (isLive) session.runUntil(us);
  let progress = session.work(SLICE_MS);
  while (!progress.ready || !progress.done) progress = session.work(SLICE_MS);
  expect(progress.unapplied).toEqual([]);
  if (isLive) session.seek(us);
  else session.seekEnd();
  const { totals, nodes } = session.scene({ columns: 1, chips: 1 });
  const outcome = { totals, nodes: Object.fromEntries(nodes.map(({ id, status }) => [id, status])) };
  if (!isLive) return outcome;
  const lines = TERMINALS.flatMap((id) => session.terminal(id).lines);
  const programs = session.lesson().clients.filter(({ isJava }) => isJava);
  return {
    ...outcome,
    java: Object.fromEntries(programs.map(({ name }) => [name, session.javaProcess(name, false)?.files[0]?.text])),
    topics: Object.fromEntries(session.controls().topics.map(({ name, partitions }) => [name, partitions])),
    errors: session.journal().flatMap(({ error }) => error?.en.split(":")[0] ?? []),
    printed: lines.filter(({ kind }) => kind === "stdout").map(({ text }) => text),
  };
}

/** Positions may move by microseconds between versions. A knob's action is also in `knobs`, and is not shared again. */
function actionsOf(link: URLSearchParams): string[] {
  const actions = link.getAll("act").filter((action) => !action.startsWith("knob."));
  return actions.map((action) => action.replace(/\.\d+_\d+\./, "."));
}

async function expectOpened(lab: Lab, text: string): Promise<void> {
  const link = new URLSearchParams(text);
  await lab.element.locator("section.lab").waitFor();
  const status = await lab.status();
  expect(status).toMatchObject({ experiment: link.get("lab"), knobs: knobsOf(link) });
  const shared = new URLSearchParams(status.link);
  for (const key of ["seed", "step", "at", "view", "mode", "preset", "file"])
    expect(shared.get(key), key).toBe(link.get(key));
  expect(actionsOf(shared)).toEqual(actionsOf(link));
  await expect(lab.element.locator(".notice")).toHaveCount(0);
}

for (const release of RELEASES) {
  const links = fixture(release, "links.jsonl")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as Released);
  const saved = JSON.parse(fixture(release, "saved-work.json")) as SavedWork;

  test(`the links and saved work of release ${release} give the released results`, async () => {
    test.slow();
    loadEngine();
    engine.setJavaLibrary(readJavaLibrary());
    for (const { about, link, outcome } of [...links, ...saved.pages])
      await test.step(about, () => expect(outcomeOf(new URLSearchParams(link))).toMatchObject(outcome));
  });

  test(`the page opens the links of release ${release} whole`, async ({ page, lab, host, events }) => {
    test.slow();
    // One page serves all, so that it compiles the wasm once.
    await host.open("");
    for (const { about, link } of links)
      await test.step(about, async () => {
        events.length = 0;
        await page.evaluate((link) => {
          const experiment = new URLSearchParams(link).get("lab") ?? "";
          history.replaceState(null, "", `#${link}`);
          document.body.replaceChildren(Object.assign(document.createElement("step-lab"), { experiment }));
        }, link);
        await expectOpened(lab, link);
      });
  });

  test(`the page reopens the saved work of release ${release}`, async ({ page, lab }) => {
    test.slow();
    await page.goto("/embed.html?experiment=hello");
    await page.evaluate((items) => void Object.assign(localStorage, items), saved.localStorage);
    for (const { about, url, link, draft, java } of saved.pages)
      await test.step(about, async () => {
        await page.goto("about:blank");
        await page.goto(url);
        await expectOpened(lab, link);
        if (java) {
          // An exercise has no tabs.
          for (const tab of await page.getByRole("tab", { name: "Java" }).all()) await tab.click();
          await expect(lab.element.locator(".cm-content")).toHaveText(java);
        }
        if (!draft) return;
        await lab.button("Edit as file").click();
        await expect(lab.element.getByRole("textbox", { name: "experiment.toml" })).toHaveText(draft);
      });
    if (!saved.finished) return;
    await page.goto("/");
    await expect(page.locator(":is(.topic, .tasks) a:has(.finished)")).toHaveCount(saved.finished);
  });
}

// Otherwise the engine could place only the first action of a version 1 link: see crate/src/session/link/version_1.rs.
test("every experiment of release 0.1.0 still has the event numbers that its links use", () => {
  test.slow();
  loadEngine();
  const files = readdirSync(inRepository("www/public/links-v1"));
  expect(files).toHaveLength(58);
  const renumbered = files.filter((file) => {
    const table = gunzipSync(read(`www/public/links-v1/${file}`)).toString();
    const [hash = "", seed = "", firstEvent] = table.split(/\s/, 3);
    const session = new engine.Session(builtIn(file.replace(/\.bin$/, "")), BigInt(seed), {});
    const client = session.lesson().clients[0]?.name;
    const actions = [1, 2].map((n) => `set.${Number(firstEvent) + n}.${client}.metadata.max.age.ms=${300_000 + n}`);
    session.openVersion1Link(table, hash, actions);
    let progress = session.work(SLICE_MS);
    while (!progress.ready) progress = session.work(SLICE_MS);
    session.free();
    return progress.unapplied.length > 0;
  });
  expect(renumbered).toEqual([]);
});
