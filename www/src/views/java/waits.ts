// Says what a blocked call waits for.

import { elapsed } from "../../basics/format.js";
import type { BlockedCall } from "../../engine/index.js";
import type { JavaMessages } from "../../messages/java.js";

const ANY = /^/;

/** What a call waits for. The first row whose class and method match applies, and any other call waits for a thread. */
const WAITS: [classes: RegExp, methods: RegExp, kind: keyof JavaMessages["waits"]][] = [
  [ANY, /^sleep$/, "sleep"],
  [/^Handler$/, ANY, "processing"],
  [/^Database$/, ANY, "database"],
  [/^FutureRecordMetadata$/, ANY, "acknowledgement"],
  [/^Kafka/, /^close$/, "close"],
  [/^Kafka.*Consumer$/, /^poll$/, "records"],
  [/^KafkaConsumer$/, /^commit/, "commit"],
  [/^KafkaProducer$/, /^send$/, "send"],
  [/^KafkaProducer$/, /^flush$/, "flush"],
  [/^KafkaProducer$/, /Transactions?$/, "transaction"],
  [/^Kafka/, ANY, "cluster"],
];

/** Describes a wait, with code between backticks. `clockUs` is the current time on the clock of `untilUs`. */
export function waitText({ class: name, method, untilUs }: BlockedCall, clockUs: number, text: JavaMessages): string {
  const [, , kind = "thread"] = WAITS.find(([classes, methods]) => classes.test(name) && methods.test(method)) ?? [];
  const remaining = untilUs === undefined ? "" : text.remaining(elapsed(Math.max(0, untilUs - clockUs)));
  return text.waitsIn(text.waits[kind], method) + remaining;
}
