// Runs the book's blocks with `steplog check`. tests/java/book.test.ts compiles its Java with javac.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";

import { root } from "../../www/scripts/root.mjs";
import type { BlockReport, ElementReport } from "../../www/src/bin/chapter/report.js";
import { type Sample, samples } from "../java/book/samples.ts";

/** By the id of a listing's lab: what it prints, or how many records it sends if it prints nothing. */
const RESULTS: Record<string, RegExp | number> = {
  "first-send": 1,
  callback: /^1 failed$/,
  "explicit-partition":
    /^orders-0@0\n.*TimeoutException: Partition 7 of topic orders with partition count 1 is not present/,
  partitioner: /^vip: partition 0\nbob: partition 1\nkim: partition 2$/,
  interceptor: /^written to orders-0@0$/,
  "first-poll": /^0@0 tea$/,
  rewind: /^orders-0@0 tea\norders-0@1 milk$/,
  "commit-first": /^orders-0@0 v0\norders-0@1 v1\norders-0@2 v2$/,
  "process-first": /^((payments-0@[0-3] v\d\n){4}payments-0@4 v4\n?){2}$/,
  "finished-offsets": /^(payments-0@\d .*\n?){3}$/,
  "processed-ids": /^p1: balance 10\np2: balance 20\np1: balance 20$/,
  reconciliation: /^p2: not booked\np3: booked too often$/,
  transfer: /^committed$/,
  transform: /^paying for tea\npaying for milk$/,
  "stored-offsets": /^tea \{orders-0=0:1\}\nmilk \{orders-0=0:2\}$/,
  "outbox-table": /^outbox: \[order-1, order-2\]\ntopic: \[order-1, order-1, order-2\]$/,
  lag: /^orders-0: lag 3\norders-1: lag 5$/,
  keys: /^orders by partition: \{0=2, 1=3, 2=25\}$/,
  "more-partitions": /^.*\{ann=0, bob=0, kim=1\}\n.*\{ann=2, bob=0, kim=2\}$/,
  workers: /^.*b packed\n.*b sent\n.*a packed\n.*a sent$/,
  "dead-letters": /^booked 30\ndead letter from payments-0@1\nbooked 12$/,
  unreadable: /^processed 30\nError deserializing .*\nprocessed 12$/,
  retries: /^parcel-1 is due in \d+ ms\nparcels-retry-0@0 parcel-1$/,
  outage: /^the database is down\nsaved tea\nsaved milk$/,
  photos: /^written to photos-0@0$/,
  packers: /^(?=.*-1 packs)(?=.*-2 packs)(?=.*-3 packs)(\S+ packs \w\n?){6}$/s,
  renewal: /^(a: renew\n)+a: accept$/,
  acknowledgements: /^30: accept\nthirty: reject\n12: release\n12: accept$/,
  "unique-key": /^e1 saved\ne2 saved\ne1 ignored$/,
};

/** `check` runs these, but has nothing to compare them with. */
const NOT_CHECKED: Record<string, string[]> = {
  "process-first": ["None of the lab's facts applies to these knob values."],
};

const listingsIn = (language: "en" | "zh"): Sample[] => samples(language).filter(({ kind }) => kind === "java");
const listings = listingsIn("en");

const args = ["dist/bin.js", "check", "book/en/src", "--marked", "--json"];
const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: "utf8" });
const { blocks, elements } = JSON.parse(stdout || assert.fail(stderr)) as {
  blocks: BlockReport[];
  elements: ElementReport[];
};

test("both languages have the same listings, and each has a cluster of its own", () => {
  assert.deepEqual(listingsIn("zh"), listings);
  assert.deepEqual(
    listings.map(({ lab }) => lab),
    Object.keys(RESULTS),
  );
});

test("no block, lab, link or figure fails", () =>
  assert.deepEqual(
    [...blocks, ...elements].filter(({ status }) => status === "failed"),
    [],
  ));

for (const listing of listings)
  test(`${listing.page}: ${listing.lab}`, () => {
    const index = listings.filter(({ page }) => page === listing.page).indexOf(listing);
    const ofPage = blocks.filter(({ file, language }) => language === "java" && file.endsWith(`${listing.page}.md`));
    const { status, reasons, notes, output, sent } = ofPage[index] ?? assert.fail();
    const ownReasons = NOT_CHECKED[listing.lab ?? ""];
    assert.deepEqual([status, reasons], ownReasons ? ["skipped", ownReasons] : ["passed", []]);
    assert.deepEqual(
      notes.filter((note) => !note.startsWith("It failed, as marked")),
      [],
    );
    const printed = output.join("\n");
    const expected = RESULTS[listing.lab ?? ""];
    if (expected instanceof RegExp) assert.match(printed, expected);
    else assert.deepEqual([sent, printed], [expected, ""]);
  });
