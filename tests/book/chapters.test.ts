// The chapters agree with each other, with the recordings, and with the published book.
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

import type { BookSections } from "../../www/src/site/book-files.js";
import type { Catalog } from "../../www/src/catalog/catalog.js";

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");

test("both languages have the same pages, with the same labs and facts", () => {
  const experiments = new URL("../../book/experiments/", import.meta.url);
  const embedded = (language: string): Record<string, { labs: string[]; facts: string[] }> => {
    const source = new URL(`../../book/${language}/src/`, import.meta.url);
    const pages = readdirSync(source).map((page) => {
      const text = readFileSync(new URL(page, source), "utf8").replaceAll(/```.*?```|`.*?`/gs, "");
      // The build does not run playgrounds, so it would not notice a wrong name.
      for (const [, name = ""] of text.matchAll(/<step-lab [^>]*experiment="([^"]+)"/g))
        assert.ok(existsSync(new URL(name, experiments)), `${page}: ${name}`);
      const labs = text.match(/<step-lab [^>]*>/g) ?? [];
      const facts = text.match(/<step-fact [^>]*>/g) ?? [];
      return [page, { labs, facts: facts.toSorted() }] as const;
    });
    return Object.fromEntries(pages);
  };
  const english = embedded("en");
  assert.ok(english["acks.md"]?.labs.includes('<step-lab experiment="acks-0">'));
  assert.deepEqual(embedded("zh"), english);
});

test("the defaults in the chapters' tables are those that were recorded from Apache Kafka", () => {
  const { defaults } = JSON.parse(read("tests/oracle/facts/chapters.json")) as {
    defaults: Record<string, Record<string, string | null>>;
  };
  for (const language of ["en", "zh"]) {
    const pages = readdirSync(new URL(`../../book/${language}/src/`, import.meta.url));
    const tables = pages.map((page) =>
      /^## (?:Settings|配置建议)$.*?^## /ms.exec(read(`book/${language}/src/${page}`)),
    );
    let checked = 0;
    for (const row of tables.flatMap((table) => table?.[0].split("\n") ?? [])) {
      const [keys = "", stated = ""] = row.split("|").slice(-4);
      const values = [...stated.replace("−", "-").matchAll(/(?:^ |, |、)`?(-?\d+(?! days| 天)|(?<=`)\w+)/g)];
      for (const [index, [, key = ""]] of [...keys.matchAll(/`([a-z.]+)`/g)].entries()) {
        const recorded = Object.values(defaults).flatMap((section) => section[key] ?? []);
        const value = values[index]?.[1];
        // Features are not settings, and some defaults are given in words.
        if (recorded.length === 0 || value === undefined) continue;
        assert.ok(recorded.includes(value), `${language}: ${row}\nrecorded: ${recorded}`);
        checked += 1;
      }
    }
    assert.ok(checked > 50, `${language}: ${checked} defaults`);
  }
});

test("the example of leader epochs has the offsets that were recorded for its lab", () => {
  const { observed } = JSON.parse(read("tests/oracle/facts/leader-epoch-truncation.json")) as {
    observed: { sends: { value: string; offset: number }[] }[];
  };
  const sends = observed[0]?.sends ?? [];
  const truncated = sends.filter(({ value }) => value.startsWith("alone-")).map(({ offset }) => offset);
  const [first = 0] = truncated;
  for (const [language, sentence] of [
    ["en", `epoch 0 ends at offset ${first}.`],
    ["zh", `纪元 0 结束于位移 ${first}。`],
  ] as const) {
    const text = read(`book/${language}/src/replication.md`);
    for (const part of [`| 0–${first - 1} | ${truncated.join(" | ")} |`, sentence])
      assert.ok(text.includes(part), part);
  }
});

test("every lesson, exercise and challenge has a section", () => {
  const { groups, experiments } = JSON.parse(read("www/dist/experiments/index.json")) as Catalog;
  const sections = JSON.parse(read("www/dist/book/sections.json")) as BookSections;
  const tasks = experiments.filter(({ name, isExercise }) => isExercise || name.startsWith("challenge-"));
  for (const language of ["en", "zh"] as const) {
    const names = [...groups.flatMap(({ lessons }) => lessons), ...tasks.map(({ name }) => name)];
    assert.deepEqual(
      names.filter((name) => !sections[language][name]),
      [],
    );
  }
  assert.equal(sections.en["acks-and-failover"]?.url, "acks.html#when-the-leader-fails");
});
