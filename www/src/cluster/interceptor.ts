// `Cluster.inject` and `Cluster.requests`. The engine checks the keys and their values.

import type { FaultStatus } from "../../pkg/steplog.js";
import { messageOf } from "../messages/error-message.js";
import { entries, wrongType } from "./arguments.js";
import type { EventLoop } from "./event-loop.js";
import type { InjectedFault, LoggedRequest, RequestFault, RequestFilter } from "./types.js";

export const describeUnusedFaults = (texts: string[]): string =>
  texts.map((text) => `The injected fault \`${text}\` never happened. Correct it, or cancel it.`).join("\n");

export class Interceptor {
  readonly #loop: EventLoop;
  /** The last known status of each fault, by id. It keeps a handle readable after the cluster is closed. */
  readonly #statuses = new Map<number, FaultStatus>();
  /** The ids of the faults that `inject` has added. A test helper answers for those that it adds by commands. */
  readonly #injected: number[] = [];

  constructor(loop: EventLoop) {
    this.#loop = loop;
  }

  inject(fault: RequestFault | string): InjectedFault {
    const loop = this.#loop;
    const pairs = toPairs("the fault", fault);
    const id = loop.input((engine) => withTypeError(() => engine.inject(pairs)));
    this.#injected.push(id);

    const status = (): FaultStatus => {
      this.#refresh();
      return this.#statuses.get(id) as FaultStatus;
    };
    const isActive = (): boolean => !loop.isClosed && status().active;

    return {
      text: status().text,
      get hits() {
        return status().hits;
      },
      get active() {
        return isActive();
      },
      async cancel() {
        if (isActive()) loop.input((engine) => engine.cancelFault(id));
      },
    };
  }

  requests(filter: RequestFilter): LoggedRequest[] {
    const { engine } = this.#loop;
    const pairs = toPairs("the filter", filter);
    return withTypeError(() => engine.requests(pairs)).map((json) => JSON.parse(json) as LoggedRequest);
  }

  /**
   * Returns the texts of the faults that never happened and were not cancelled, each only once.
   * Call this before the loop is closed.
   */
  close(): string[] {
    this.#refresh();
    const statuses = this.#injected.splice(0).map((id) => this.#statuses.get(id) as FaultStatus);
    return statuses.filter(({ active, hits }) => active && hits === 0).map(({ text }) => text);
  }

  #refresh(): void {
    if (!this.#loop.isClosed) for (const status of this.#loop.engine.faults()) this.#statuses.set(status.id, status);
  }
}

/** Converts a fault or a filter to keys and values. A string is the text form, which the engine parses itself. */
function toPairs(name: string, given: unknown): Record<string, string> | string {
  if (typeof given === "string") return given;
  const pairs = entries(name, given).flatMap(([key, value]) => {
    if (value === undefined) return [];
    if (typeof value === "string" || typeof value === "number") return [[key, String(value)] as const];
    throw wrongType(key, "a string or a number", value);
  });
  return Object.fromEntries(pairs);
}

/** Runs a call of the engine, and turns its rejection of an argument into a `TypeError`. A trap is passed on. */
function withTypeError<T>(call: () => T): T {
  try {
    return call();
  } catch (error) {
    throw error instanceof WebAssembly.RuntimeError ? error : new TypeError(messageOf(error));
  }
}
