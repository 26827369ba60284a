// What a reader's program gets outside steplog.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

const { defaults } = JSON.parse(readFileSync(new URL("../oracle/facts/chapters.json", import.meta.url), "utf8")) as {
  defaults: { consumer: Record<string, string> };
};

/** Kafka's defaults for the keys that steplog otherwise sets in a fragment's supplied consumer. */
export const CONSUMER_DEFAULTS = Object.fromEntries(
  ["enable.auto.commit", "auto.offset.reset"].map((key) => [key, defaults.consumer[key] ?? assert.fail(key)]),
);
