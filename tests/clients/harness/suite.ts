// What a suite gets from the runner.
import type { Settings, Target } from "./target.ts";

export interface Context {
  /** The native steplog. */
  binary: string;
  /** Runs `action` on new brokers, then ends them and every program that is left. */
  withTarget(action: (target: Target) => Promise<unknown>, settings?: Settings): Promise<void>;
  /** Whether the command line selects this client or program. */
  selects(name: string): boolean;
  /** Runs one check and records its result. Once a check of `subject` has failed, its later checks are skipped. */
  check(subject: string, name: string, action: () => Promise<unknown>): Promise<void>;
}

/** Returns a function that runs one check on all scenarios concurrently. */
export function inParallel<T extends { name: string }>(context: Context, scenarios: T[]) {
  return (name: string, action: (scenario: T) => Promise<unknown>) =>
    Promise.all(scenarios.map((scenario) => context.check(scenario.name, name, () => action(scenario))));
}
