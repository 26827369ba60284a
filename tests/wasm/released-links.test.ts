// The links and saved work of earlier releases give the released results.
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";
import { gunzipSync, inflateRawSync } from "node:zlib";
// Unlike `assert.partialDeepStrictEqual`, `toMatchObject` notices an extra element of an array.
import { expect } from "@playwright/test";

import * as engine from "../../www/pkg/steplog.js";
import { readJavaLibrary } from "../../www/scripts/java-library.js";
import { loadEngine } from "../../www/src/engine/node.js";
import { RELEASES, type Released, knobsOf } from "../support/released-links.js";

const inRepository = (path: string): URL => new URL(`../../${path}`, import.meta.url);
const read = (path: string): Buffer => readFileSync(inRepository(path));
const builtIn = (name: string): Buffer => read(`www/dist/experiments/${name}.bin`);

const TERMINALS = [0, 1, 2, 3];
const SLICE_MS = 10;

loadEngine();
engine.setJavaLibrary(readJavaLibrary());

function outcomeOf(link: URLSearchParams): Released["outcome"] {
  const name = link.get("preset") ?? link.get("lab") ?? "";
  const file = link.get("file");
  const compiled = file
    ? engine.compile(name, "experiment.toml", inflateRawSync(Buffer.from(file, "base64url")).toString())
    : builtIn(name);
  const session = new engine.Session(compiled, BigInt(link.get("seed") ?? ""), knobsOf(link));
  const isLive = link.get("mode") === "playground";
  const us = Number(link.get("at"));
  if (isLive) session.runUntil(0);
  session.openLink(link.getAll("act"));
  if (isLive) session.runUntil(us);
  let progress = session.work(SLICE_MS);
  while (!progress.ready || !progress.done) progress = session.work(SLICE_MS);
  expect(progress.unapplied, String(link)).toEqual([]);
  if (isLive) session.seek(us);
  else session.seekEnd();
  const { totals, nodes } = session.scene({ columns: 1, chips: 1 });
  const outcome = { totals, nodes: Object.fromEntries(nodes.map(({ id, status }) => [id, status])) };
  if (!isLive) return outcome;
  const lines = TERMINALS.flatMap((id) => session.terminal(id).lines);
  const programs = session.lesson().clients.filter(({ isJava }) => isJava);
  return {
    ...outcome,
    java: Object.fromEntries(programs.map(({ name }) => [name, session.javaProcess(name)?.files[0]?.text])),
    topics: Object.fromEntries(session.controls().topics.map(({ name, partitions }) => [name, partitions])),
    errors: session.journal().flatMap(({ error }) => error?.en.split(":")[0] ?? []),
    printed: lines.filter(({ kind }) => kind === "stdout").map(({ text }) => text),
  };
}

for (const { release, links, saved } of RELEASES)
  test(`the links and saved work of release ${release} give the released results`, () => {
    for (const { about, link, outcome } of [...links, ...saved.pages])
      expect(outcomeOf(new URLSearchParams(link)), about).toMatchObject(outcome);
  });

test("a fault finds a Java program's request that has moved, unless it is far away or one of several", () => {
  const { link = "" } = RELEASES.flatMap(({ links }) => links).find(({ link }) => link.includes("at203161")) ?? {};
  const open = (us: string, send = "producer.send"): Released["outcome"] =>
    outcomeOf(new URLSearchParams(link.replaceAll("203161", us).replace("producer.send", send)));
  for (const us of ["202500", "204000"]) expect(open(us)).toMatchObject({ totals: { failed: 1 } });
  expect(() => open("210000")).toThrow("Produce.at210000");
  const several = 'props.put("batch.size", 0); for (int i : new int[9]) producer.send';
  expect(() => open("202500", several)).toThrow("Produce.at202500");
  const loop = "for (int i = 40; i > 0; i--, Thread.sleep(7)) producer.send";
  for (const us of ["280000", "283000", "286000"]) expect(() => open(us, loop)).toThrow(`Produce.at${us}`);
});

test("a fault finds a Fetch that the validation of a position has delayed", () => {
  const open = (us: number, frame: string): Released["outcome"] => {
    const act = `cut-before.0.${us}_0.${frame}`;
    return outcomeOf(new URLSearchParams(`lab=acks-and-failover&seed=1&mode=playground&at=9000000&act=${act}`));
  };

  // The names and the totals are those of release 0.5.0, whose consumer sent these frames 20 ms earlier.
  const released = { totals: { acknowledged: 7, lost: 3, received: 4 } };
  expect(open(5_590_000, "Consumer.2.Fetch.at5586283.1")).toMatchObject(released);
  expect(open(5_600_000, "2.Consumer.Fetch.at5596289.1")).toMatchObject(released);
  expect(open(7_680_000, "2.Consumer.Fetch.at7676482.1")).toMatchObject(released);
  expect(() => open(7_680_000, "2.Consumer.Fetch.at7670000.1")).toThrow("Fetch.at7670000");
});

// Otherwise the engine could place only the first action of a version 1 link: see crate/src/presentation/session/link/version_1.rs.
test("every experiment of release 0.1.0 still has the event numbers that its links use", () => {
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

test("`docker kill` loses records with acks=0, but keeps its timing in a released link", () => {
  const program =
    'props.put("acks", "0"); props.put("linger.ms", 0); for (;; Thread.sleep(20)) producer.send(new ProducerRecord<>("t", "v"));';
  const open = (kind: string) => {
    const session = new engine.Session(builtIn("playground-single"), undefined, {});
    const actions = [
      `do.0_0.run-java/A/A.java/${program}/`,
      `do.3000000_0.${kind}/0/docker kill kafka`,
      `do.6500000_0.${kind}/0/docker start kafka`,
    ];
    session.runUntil(0);
    session.openLink(actions);
    session.runUntil(25e6);
    session.work(Infinity);
    session.seek(25e6);
    expect(session.linkActions().slice(1)).toEqual(actions.slice(1));
    return [
      session.scene({ columns: 1, chips: 1 }).totals.lost,
      /dying_ms = 100\n.*boot_ms = 14_?300/s.test(session.exportToml()),
    ];
  };
  // One record every 20 ms, for the 100 ms in which the broker hangs.
  expect([open("shell"), open("console")]).toEqual([
    [5, true],
    [0, false],
  ]);
});
