// Turns the arguments of `Cluster.produce` into a producer's settings and requests.

import * as check from "./arguments.js";
import type { SendRequest } from "./send-guard.js";
import type { Data, ProduceOptions, ProducerRecord } from "./types.js";

const RECORD_OPTIONS = ["key", "headers", "partition", "timestamp"];

export function producerConfig(options: ProduceOptions): Record<string, string> {
  check.checkOptions("the options of produce", options, [...RECORD_OPTIONS, "acks", "config"]);
  const config = check.properties(options.config);
  if (options.acks !== undefined) config.acks = String(check.oneOf("acks", options.acks, [0, 1, -1, "all"]));
  return config;
}

/** Builds a request for each record. `defaults` apply to every record that does not override them. */
export function sendRequests(topic: string, records: readonly unknown[], defaults: ProduceOptions): SendRequest[] {
  return Array.from(records, (record, index) => {
    const name = `records[${index}]`;
    if (!check.isA("Object", record)) return sendRequest(topic, { ...defaults, value: record as Data }, ` of ${name}`);
    check.checkOptions(name, record, ["value", ...RECORD_OPTIONS]);
    return sendRequest(topic, { ...defaults, ...(record as ProducerRecord) }, ` of ${name}`);
  });
}

/** Builds the request for one record. In an error message, `suffix` follows the name of the invalid field. */
export function sendRequest(topic: string, record: ProducerRecord, suffix = ""): SendRequest {
  return {
    type: "send",
    topic,
    partition: check.optionalInteger(`partition${suffix}`, record.partition, 0, check.INT32_MAX),
    timestamp: check.optionalInteger(`timestamp${suffix}`, record.timestamp, 0, check.TIME_MAX),
    key: check.bytes(`key${suffix}`, record.key ?? null),
    value: check.bytes(`the value${suffix}`, record.value),
    headers: check
      .entries(`headers${suffix}`, record.headers)
      .map(([name, value]) => ({ name, value: check.bytes(`headers["${name}"]${suffix}`, value) })),
  };
}
