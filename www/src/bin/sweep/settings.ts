// What the command line of a sweep asks for.

import type { ListenOptions } from "../../cluster/types.js";
import type { clusterOptions } from "../cluster-options.js";
import type { Fault, Kind } from "./fault.js";
import type { HarmKind } from "./verdict.js";

export interface Sweep {
  command: string[];
  /** The value of `--setup`, a command line for the shell. */
  setup: string | undefined;
  /** The value of `--check`, a command line for the shell. */
  check: string | undefined;
  /** The command never exits by itself. */
  isService: boolean;
  /** The command must not write a record again after a restart, whatever the check says. */
  isStrict: boolean;
  /** The harm that the application accepts. */
  allowed: HarmKind[];
  idleMs: number;
  timeoutMs: number;
  /** How long a `slow` fault lasts. */
  delayMs: number;
  cluster: ReturnType<typeof clusterOptions>;
  addresses: ListenOptions;
  kinds: Kind[];
  /** The kinds that this system or cluster cannot have, each with the reason. */
  unavailable: Map<Kind, string>;
  /** The APIs that get faults. Empty for all. */
  apis: string[];
  runsMax: number;
  /** The one fault to try, which replaces the baseline and the plan. */
  only: Fault | undefined;
  /** Where reports and logs are saved. */
  directory: string;
  /** The command line that repeats one run. */
  repeat(fault: Fault): string;
  signal: AbortSignal;
}
