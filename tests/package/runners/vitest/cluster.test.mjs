import { test, vi } from "vitest";

import { inRealTime, inVirtualTime } from "../scenario.cjs";

// Vitest imports a package only once, so each order needs its own run.
const when = process.env.FAKE_TIMERS;

test(`a cluster works with fake timers: ${when}`, { timeout: 60_000 }, async () => {
  if (when === "before") vi.useFakeTimers();
  const steplog = await import("steplog");
  if (when === "after") vi.useFakeTimers();
  await inVirtualTime(steplog);
  await inRealTime(steplog);
});
