// Runs each Java listing of the book as its Run button does: in the interpreter, on an empty broker.
// tests/java/book.test.ts compiles them with javac.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { root } from "../../www/scripts/root.mjs";
import { type Sample, samples } from "../java/book/samples.ts";
import { CLUSTER, checkLast, runListing } from "../support/java-listing.ts";

const EXIT_ON_STOP = 130;

/** By the id of a listing's lab: what it prints, or how many records it sends if it prints nothing. */
const RESULTS: Record<string, RegExp | number> = {
  "first-send": 1,
  callback: /^1 failed$/,
  partitioner: /^vip: partition 0\nbob: partition [12]\nkim: partition [12]$/,
  interceptor: /^written to orders-0@0$/,
  "first-poll": /^0@0 tea$/,
  rewind: /^orders-0@0 tea\norders-0@1 milk$/,
  "commit-first": /^processed tea\nprocessed milk\nprocessed jam$/,
  "process-first": /^(processed .*\n?){3}$/,
  "finished-offsets": /^(payments-0@\d .*\n?){3}$/,
  "processed-ids": /^p1: balance 10\np2: balance 20\np1: balance 20$/,
  transfer: 2,
  transform: /^paying for tea\npaying for milk$/,
  "stored-offsets": /^tea \{orders-0=1\}\nmilk \{orders-0=2\}$/,
  "outbox-table": /^to be sent: \{order-1=tea\}$/,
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

const listingsIn = (language: "en" | "zh"): Sample[] => samples(language).filter(({ kind }) => kind === "java");
const listings = listingsIn("en");

test("both languages have the same listings, and each has a cluster of its own", () => {
  assert.deepEqual(listingsIn("zh"), listings);
  for (const language of ["en", "zh"])
    for (const { page, lab } of listings) {
      const text = readFileSync(join(root, `book/${language}/src/${page}.md`), "utf8");
      assert.ok(text.includes(`<step-lab hidden id="${lab}" mode="playground" experiment="${CLUSTER}">`), lab);
    }
  assert.deepEqual(
    listings.map(({ lab }) => lab),
    Object.keys(RESULTS),
  );
});

for (const listing of listings)
  test(`${listing.page}: ${listing.lab}`, () => {
    const { sources, errors, supplied, notes } = checkLast({ text: listing.code, setup: listing.setup });
    assert.deepEqual([errors, supplied, notes], [[], [], []]);
    const { state, sent, output } = runListing(sources);
    const [printed, expected] = [output.map(({ text }) => text).join("\n"), RESULTS[listing.lab ?? ""]];
    assert.ok(state.kind === "exited" && [0, EXIT_ON_STOP].includes(state.code), `${JSON.stringify(state)} ${printed}`);
    if (expected instanceof RegExp) assert.match(printed, expected);
    else assert.deepEqual([sent, printed], [expected, ""]);
  });
