// What the command line of a sweep asks for.

import type { ListenOptions } from "../../cluster/types.js";
import type { clusterOptions } from "../cluster-options.js";
import type { Fault, Kind } from "./fault.js";

export interface Sweep {
  command: string[];
  /** `setup` and `check` are lines for the shell. */
  setup: string | undefined;
  check: string | undefined;
  /** The command never exits by itself. */
  isService: boolean;
  /** Harm fails the first run too, and a stopped consumer or a commit that moved back fails a run despite its check. */
  isStrict: boolean;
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
  /** The one fault to try, which replaces the first run and the plan. */
  only: Fault | undefined;
  directory: string;
  /** The command line that repeats one run. */
  repeat(fault: Fault): string;
  signal: AbortSignal;
}
