// What has happened to a block, as data. verdict.ts judges it.

import type { Checks, JavaCheck, LineOutcome, Message, PrintedLine, ProgramOutcome } from "../engine/index.js";
import type { LeftOut } from "./departures.js";
import type { Supply } from "./supply.js";

export interface CommandOutcome extends LineOutcome {
  /** Where the command begins in its block, from 1. */
  line: number;
  /** The command as it was entered. */
  text: string;
  /** It names one of Kafka's tools. */
  isForKafka: boolean;
  /** If the command is a producer, the lines of the block that are its input. */
  records: string[];
  /** The console's remarks on it. */
  hints: Message[];
  /** The end of what it has printed. */
  lastLines: string[];
}

/** Why a block has got Ctrl-C. */
export type Stop =
  /** The reader has pressed Stop, the text says to, the block's next command is waiting, or the chapter has ended. */
  | { reason: "reader" | "text" | "nextCommand" | "end" }
  /** It is no consumer, and was still at work at the chapter's end. */
  | { reason: "endless" }
  /** A later block needed its terminal, or its place among the running programs. */
  | { reason: "room" }
  /** A later block needed this consumer group to be empty. */
  | { reason: "group"; group: string }
  /** A later block needed this topic to be deleted, and the block's clients would have created it again. */
  | { reason: "topic"; topic: string }
  /** It had sent more records than `limit`. */
  | { reason: "sends"; limit: number };

/** How a block's cluster differs from the one that the text describes, when the block starts. */
export interface Departures {
  /** The first earlier step that could have changed the cluster, and was left out. */
  missedStep?: Message | undefined;
  /** Whether steplog has supplied brokers, topics, records or anything else to the cluster. */
  isSupplied?: boolean | undefined;
}

export interface Outcome extends Departures {
  /** The result of compiling the block, if it is a listing. */
  check?: JavaCheck | undefined;
  commands?: CommandOutcome[];
  /** The commands that its plan has left out, and the placeholders that it has replaced with the cluster's address. */
  leftOut?: LeftOut[] | undefined;
  addresses?: string[] | undefined;
  /** Its plan has found a command that fails on any cluster. */
  hasMistake?: boolean | undefined;
  /** Its plan has added a wait for the effect of its last command. */
  hasAddedWait?: boolean | undefined;
  /** Its producer has got sample lines. */
  hasSamples?: boolean;
  /** Its producer has got the lines of the next code block. */
  hasGivenLines?: boolean | undefined;
  /** The sample records that its consumers have got while they ran. */
  supplies?: Supply[];
  /** Its consumers read sample records, whether those were sent before or while they ran. */
  readsSamples?: boolean;
  /** The topics that its plan has deleted, so that it can create them. */
  deletedTopics?: string[] | undefined;
  /** It reads with `read_committed`, but its records are samples, which no transaction has written. */
  lacksTransactions?: boolean;
  program?: ProgramOutcome | undefined;
  /** The checks of its lab, when a scenario with the listing has ended. */
  checks?: Checks | undefined;
  /** How many records its consumers have got, if it has any. */
  received?: number | undefined;
  /** What it had printed when each later block started, and at its end. Marked output is compared with these. */
  outputs?: PrintedLine[][];
  stop?: Stop | undefined;
  /** Why it could not go on. */
  stall?: "needsInput" | "stuck" | "starved" | "labStuck" | "noBroker" | undefined;
  /** An error of its lab, its set-up or the simulator. It never satisfies a block that is marked to fail. */
  obstacle?: Message | undefined;
  /** Why steplog cannot run it. That is no failure of its author. */
  unsupported?: Message | undefined;
}
