// A sweep's faults, and their text form, such as `crash-after api=OffsetCommit skip=2`.
//
// The first word is the action. Each action belongs to a kind, which is what `--faults` selects. The sweep finds the
// moment for most faults with a request fault of the cluster, which cuts, holds or fails one matching request.

import { areFaultSynonyms } from "../../../pkg/steplog.js";
import { loadEngine } from "../../engine/node.js";
import { UsageError, oneOf } from "../command.js";

export const KINDS = ["request", "crash", "shutdown", "slow", "reject", "rebalance", "failover"] as const;
export type Kind = (typeof KINDS)[number];

export interface Fault {
  kind: Kind;
  action: Action;
  api: string;
  /**
   * Its text for `--only`.
   * It names no group or client, and only a topic of `--topic`, because tests often choose random names.
   */
  text: string;
  /**
   * When the fault happens. A function takes `--delay`, and returns the text of the request fault that selects the
   * request. A `Delivery` is a time after a fetch.
   */
  trigger: ((delayMs: number) => string) | Delivery;
}

/** A time after a response with records. */
export interface Delivery {
  /** How many responses with records are skipped first. */
  skip: number;
  /** The delay after the response. */
  ms: number;
}

export const JOINS = ["JoinGroup", "ConsumerGroupHeartbeat", "ShareGroupHeartbeat"];
export const FETCHES = ["Fetch", "ShareFetch"];

/** Errors that no client retries by itself. */
export const REJECTIONS = new Map([
  ["Produce", "INVALID_RECORD"],
  ["OffsetCommit", "REBALANCE_IN_PROGRESS"],
]);

/** How long a failover holds its request: longer than a follower's Fetch waits, and shorter than a broker's session. */
export const FAILOVER_HOLD_MS = 700;
/** How long a shutdown holds its request, so that the signal handler starts while the write is still in flight. */
export const SHUTDOWN_HOLD_MS = 200;
/** The default delay after a fetch. By then, most clients have passed the first record to the application. */
const AFTER_DELIVERY_MS = 50;
/** The connection stays silent until the process is killed. */
const SILENCE = "ms=60000";

interface Definition {
  kind: Kind;
  /** The request fault that triggers this action, without the keys that select the request. */
  atRequest?: (api: string, delayMs: number) => string;
  /** Whether, on a fetch, it happens some time after a response with records. */
  followsDelivery?: true;
}

const ACTIONS = {
  "cut-before": { kind: "request", atRequest: () => "cut-before" },
  "cut-after": { kind: "request", atRequest: () => "cut-after" },
  hold: { kind: "request", atRequest: () => "hold" },
  error: { kind: "request", atRequest: () => "error" },
  "crash-before": { kind: "crash", atRequest: () => `cut-before ${SILENCE}` },
  "crash-after": { kind: "crash", atRequest: () => `cut-after ${SILENCE}` },
  crash: { kind: "crash", followsDelivery: true },
  shutdown: { kind: "shutdown", atRequest: () => `hold ms=${SHUTDOWN_HOLD_MS}`, followsDelivery: true },
  slow: { kind: "slow", atRequest: (_, delayMs) => `hold ms=${delayMs}` },
  "late-response": { kind: "slow", atRequest: (_, delayMs) => `cut-after ms=${delayMs}` },
  outage: { kind: "slow", atRequest: (_, delayMs) => `cut-before ms=${delayMs}` },
  reject: { kind: "reject", atRequest: (api) => `error error=${REJECTIONS.get(api)}` },
  rebalance: { kind: "rebalance", atRequest: () => "hold ms=10" },
  failover: { kind: "failover", atRequest: () => `hold ms=${FAILOVER_HOLD_MS}` },
} satisfies Record<string, Definition>;

/** The first word of a fault's text. */
export type Action = keyof typeof ACTIONS;

const ACTION_NAMES = Object.keys(ACTIONS) as Action[];

/** `keys` are what follows the API in the fault's text, such as `skip=2`. */
export function createFault(action: Action, api: string, keys: string[]): Fault {
  const { kind, atRequest, followsDelivery }: Definition = ACTIONS[action];
  if (kind === "reject" && !REJECTIONS.has(api))
    throw new UsageError(`--only reject: expected api=${[...REJECTIONS.keys()].join(" or api=")}`);
  const rest = [`api=${api}`, ...keys].join(" ");

  const text = `${action} ${rest}`;
  if (kind === "slow" && /\sms=/.test(rest)) throw new UsageError(`--only ${text}: use --delay instead of ms`);
  const fault = { kind, action, api, text };

  if (followsDelivery && FETCHES.includes(api)) return { ...fault, trigger: parseDelivery(text, keys) };
  if (!atRequest)
    throw new UsageError(
      `--only ${text}: expected api=${FETCHES.join(" or api=")}. At another request, use crash-before or crash-after`,
    );
  return { ...fault, trigger: (delayMs) => `${atRequest(api, delayMs)} ${rest}` };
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

/** The one of `names` that stands for the same fault as `word`, such as `crash` for `kill`. */
function synonymOf<T extends string>(word: string, names: readonly T[]): T | undefined {
  loadEngine();
  return names.find((name) => areFaultSynonyms(name, word));
}

/** Parses one name of `--faults`. */
export function parseKind(word: string): Kind | "all" {
  const kind = synonymOf(word, KINDS);
  if (kind) return kind;

  const action = synonymOf(word, ACTION_NAMES);
  if (action)
    throw new UsageError(
      `--faults ${word}: this is one fault of a kind. Use --faults ${ACTIONS[action].kind}, or --only "${word} api=Produce"`,
    );
  return oneOf("--faults", word, [...KINDS, "all"]);
}

export function parseFault(text: string): Fault {
  const [, word, api, keys] = /^\s*(\S+)\s+api=(\w+)(?:\s+(.*\S))?\s*$/s.exec(text) ?? [];
  if (!word || !api)
    throw new UsageError(
      `--only ${text}: expected a fault that a sweep has printed, e.g. "crash-after api=OffsetCommit"`,
    );

  const action = synonymOf(word, ACTION_NAMES) ?? oneOf("--only", word, ACTION_NAMES);
  return createFault(action, api, keys ? [keys] : []);
}
