// A sweep's faults, and their text form.

import { UsageError } from "../command.js";

export const KINDS = ["request", "crash", "shutdown", "slow", "reject", "rebalance", "failover"] as const;
export type Kind = (typeof KINDS)[number];

export interface Fault {
  kind: Kind;
  api: string;
  /** For `--only`. It names no topic, group or client, because tests often choose random names. */
  text: string;
  /** The request fault that selects its request, given `--delay`, or else a response. */
  trigger: ((delayMs: number) => string) | Delivery;
}

/** A time after a response with records. */
export interface Delivery {
  /** How many such responses come before it. */
  skip: number;
  ms: number;
}

export const JOINS = ["JoinGroup", "ConsumerGroupHeartbeat", "ShareGroupHeartbeat"];
export const FETCHES = ["Fetch", "ShareFetch"];

/** Errors that no client retries by itself. */
export const REJECTIONS = new Map([
  ["Produce", "INVALID_RECORD"],
  ["OffsetCommit", "REBALANCE_IN_PROGRESS"],
]);

/** Longer than a follower's Fetch waits for records, and shorter than a broker's session. */
export const FAILOVER_HOLD_MS = 700;
/** A signal handler starts while the write is still in flight. */
export const SHUTDOWN_HOLD_MS = 200;
/** Most clients have passed the first record of a response to the application by then. */
const AFTER_DELIVERY_MS = 50;
/** The connection stays silent until the process is killed. */
const SILENCE = "ms=60000";

/** By the first word of the text. */
const ACTIONS = new Map<string, [kind: Kind, trigger: (api: string, delayMs: number) => string]>([
  ...["cut-before", "cut-after", "hold", "error"].map((word): [string, [Kind, () => string]] => [
    word,
    ["request", () => word],
  ]),
  ["crash-before", ["crash", () => `cut-before ${SILENCE}`]],
  ["crash-after", ["crash", () => `cut-after ${SILENCE}`]],
  ["shutdown", ["shutdown", () => `hold ms=${SHUTDOWN_HOLD_MS}`]],
  ["slow", ["slow", (_, delayMs) => `hold ms=${delayMs}`]],
  ["reject", ["reject", (api) => `error error=${REJECTIONS.get(api)}`]],
  ["rebalance", ["rebalance", () => "hold ms=10"]],
  ["failover", ["failover", () => `hold ms=${FAILOVER_HOLD_MS}`]],
]);

/** `keys` are further keys of a request fault. */
export function createFault(action: string, api: string, keys: string[]): Fault {
  const [kind, trigger] = ACTIONS.get(action) ?? [];
  if (!kind || !trigger) throw new UsageError(`--only ${action}: expected one of ${[...ACTIONS.keys()].join(", ")}`);
  if (kind === "reject" && !REJECTIONS.has(api))
    throw new UsageError(`--only reject: expected api=${[...REJECTIONS.keys()].join(" or api=")}`);
  const rest = [`api=${api}`, ...keys].join(" ");
  const text = `${action} ${rest}`;
  if (kind === "slow" && /\sms=/.test(rest)) throw new UsageError(`--only ${text}: use --delay instead of ms`);
  if (kind === "shutdown" && FETCHES.includes(api)) return { kind, api, text, trigger: parseDelivery(text, keys) };
  return { kind, api, text, trigger: (delayMs) => `${trigger(api, delayMs)} ${rest}` };
}

function parseDelivery(text: string, keys: string[]): Delivery {
  const delivery = { skip: 0, ms: AFTER_DELIVERY_MS };
  for (const pair of keys.flatMap((key) => key.split(/\s+/))) {
    const [, key, value] = /^(\w+)=(\d{1,9})$/.exec(pair) ?? [];
    if (key !== "skip" && key !== "ms") throw new UsageError(`--only ${text}: expected skip=N or ms=N, not ${pair}`);
    delivery[key] = Number(value);
  }
  return delivery;
}

export function parseFault(text: string): Fault {
  const [, action, api, keys] = /^\s*(\S+)\s+api=(\w+)(?:\s+(.*\S))?\s*$/s.exec(text) ?? [];
  if (!action || !api)
    throw new UsageError(
      `--only ${text}: expected a fault that a sweep has printed, e.g. "crash-after api=OffsetCommit"`,
    );
  return createFault(action, api, keys ? [keys] : []);
}
