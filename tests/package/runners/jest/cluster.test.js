const { inRealTime, inVirtualTime } = require("../scenario.cjs");

jest.setTimeout(60_000);
afterEach(() => jest.useRealTimers());

test.each(["none", "before", "after"])("a cluster works with fake timers: %s", async (when) => {
  jest.resetModules();
  if (when === "before") jest.useFakeTimers();
  const steplog = require("steplog");
  if (when === "after") jest.useFakeTimers();
  await inVirtualTime(steplog);
  await inRealTime(steplog);
});

test("a component can import the element", () => {
  expect(() => require("steplog/step-lab")).not.toThrow();
});
