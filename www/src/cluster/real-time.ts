// Clocks and a timer for Node that keep working under a test's fake timers, whether those are installed before or after
// this import. Jest, Vitest, sinon and node:test replace the globals. sinon and node:test also replace node:timers.
/// <reference lib="es2024.sharedmemory" />

import { performance } from "node:perf_hooks";
import { runInNewContext } from "node:vm";
import { MessageChannel } from "node:worker_threads";

import type { Alarm, RealTime } from "./event-loop.js";

/** Milliseconds since the Unix epoch. A new context has its own `Date`, which fake timers have not replaced. */
export const systemTime = runInNewContext("Date.now") as () => number;

const monotonic = performance.now.bind(performance);

export const realTime: RealTime = { monotonic, createAlarm };

function createAlarm(ring: () => void): Alarm {
  // The timer is a wait on this cell. The cell's value never changes, so each wait ends at its timeout.
  const cell = new Int32Array(new SharedArrayBuffer(4));
  // Unlike a timer, a wait does not keep the process alive. An open port does.
  const { port1 } = new MessageChannel();
  port1.ref();
  let dueAt = Infinity;

  return {
    async ringWithin(ms) {
      const at = monotonic() + ms;
      if (at >= dueAt) return;

      dueAt = at;
      await Atomics.waitAsync(cell, 0, 0, Math.ceil(ms)).value;
      // The alarm may have been set again, or closed, during the wait.
      if (dueAt !== at) return;

      dueAt = Infinity;
      ring();
    },
    close() {
      dueAt = Infinity;
      Atomics.notify(cell, 0);
      port1.close();
    },
  };
}
