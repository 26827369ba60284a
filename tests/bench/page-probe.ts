// The part of the page benchmark that runs in the browser, before the page's own scripts. Times are in ms.
import type { LabStatus } from "../../www/src/lab/element.js";

type Lab = HTMLElement & { experiment: string };

type Status = Pick<LabStatus, "us" | "atEnd">;

declare global {
  var probe: ReturnType<typeof createProbe>;
}

/** Sent to the page as text, so it can use nothing from this module. */
function createProbe() {
  const TIMEOUT_MS = 60_000;
  const POLL_MS = 20;
  const READING_MS = 5000;
  const controls = ["step-command", "step-block-controls, step-java-controls"];
  const read = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, READING_MS));
  const nextFrame = (): Promise<number> => new Promise(requestAnimationFrame);
  const nextTask = (): Promise<unknown> =>
    new Promise((resolve) => {
      const { port1, port2 } = new MessageChannel();
      port1.onmessage = resolve;
      port2.postMessage(undefined);
    });
  const eventOn = (target: EventTarget, type: string): Promise<Status> =>
    new Promise((resolve, reject) => {
      const detailOf = (event: Event) => (event as CustomEvent<Status & { message: string }>).detail;
      setTimeout(() => reject(new Error(`no ${type} event in ${TIMEOUT_MS} ms`)), TIMEOUT_MS);
      target.addEventListener(type, (event) => resolve(detailOf(event)), { once: true });
      target.addEventListener("step-error", (event) => reject(new Error(detailOf(event).message)), { once: true });
    });
  const send = (lab: Lab, detail: object): boolean => lab.dispatchEvent(new CustomEvent("step-command", { detail }));
  const change = (lab: Lab, command: object): Promise<Status> => {
    const changed = eventOn(lab, "step-change");
    send(lab, command);
    return changed;
  };

  let tasks: number[] = [];
  new PerformanceObserver((list) => tasks.push(...list.getEntries().map(({ duration }) => duration))).observe({
    type: "longtask",
  });
  const firstPaint = new Promise<number>((resolve) =>
    new PerformanceObserver((list) => {
      for (const { startTime } of list.getEntriesByName("first-contentful-paint")) resolve(startTime);
    }).observe({ type: "paint" }),
  );

  const memories: WebAssembly.Memory[] = [];
  const instantiate = WebAssembly.instantiateStreaming;
  WebAssembly.instantiateStreaming = async (...parameters) => {
    const result = await instantiate(...parameters);
    memories.push(result.instance.exports["memory"] as WebAssembly.Memory);
    return result;
  };

  /** The static picture is visible from the first frame in which its stylesheet has made it a container. */
  const pictureShown = async (): Promise<number> => {
    while (document.readyState !== "complete" || document.querySelector(".picture, #opening")) {
      await nextFrame();
      const picture = document.querySelector(".picture, #opening");
      if (picture && getComputedStyle(picture).containerType === "inline-size") {
        await nextTask();
        return Math.max(performance.now(), await firstPaint);
      }
    }
    return NaN;
  };

  /** Each selector is within the shadow root of the element before. Resolves once the last has been painted. */
  const shown = async (...selectors: string[]): Promise<HTMLElement> => {
    for (const start = performance.now(); performance.now() - start < TIMEOUT_MS;) {
      // Waiting for frames would make the browser render them.
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      let root: ParentNode | null | undefined = document;
      let element: HTMLElement | null | undefined;
      for (const selector of selectors) {
        element = root?.querySelector<HTMLElement>(selector);
        root = element?.shadowRoot;
      }
      if (element)
        return nextFrame()
          .then(nextTask)
          .then(() => element);
    }
    throw new Error(`no ${selectors.join(" ")} in ${TIMEOUT_MS} ms`);
  };

  /** The longest task since the previous call. Chromium reports none under 50 ms, so 50 is an upper bound. */
  const longestTask = async (): Promise<number> => {
    await new Promise((resolve) => setTimeout(resolve, 500));
    const longest = Math.max(50, ...tasks);
    tasks = [];
    return longest;
  };

  return {
    firstPicture: pictureShown(),
    firstInteractive: eventOn(globalThis, "step-ready")
      .then(nextFrame)
      .then(nextTask)
      .then(() => performance.now()),
    change,
    labs(): [Lab, ...Lab[]] {
      const [first, ...others] = document.querySelectorAll<Lab>("step-lab:not([mode=playground])");
      if (!first) throw new Error("the page has no lab");
      return [first, ...others];
    },
    wasmBytes: (): number => memories.reduce((sum, { buffer }) => sum + buffer.byteLength, 0),

    ready(lab: Lab, trigger: () => unknown): Promise<Status> {
      const ready = eventOn(lab, "step-ready");
      trigger();
      return ready;
    },

    async playStep(lab: Lab): Promise<void> {
      await change(lab, { do: "move", direction: 1 });
      while (lab.shadowRoot?.querySelector(".traffic")) await nextFrame();
    },

    /** Resolves to the run's length in µs. */
    runToEnd: async (lab: Lab): Promise<number> => (await change(lab, { do: "seek", us: Infinity })).us,

    longestTask,

    /** Of the requests that began until then. */
    transferredKb(until: number): number {
      const entries = performance.getEntries().filter((entry) => entry instanceof PerformanceResourceTiming);
      return entries.reduce((sum, entry) => sum + (entry.startTime <= until ? entry.transferSize : 0), 0) / 1024;
    },

    read,

    shown,

    /** Stays at the first block for as long as a reader would. It forgets the tasks until then. */
    async readFirstBlock(): Promise<void> {
      (await shown(...controls, ".primary")).scrollIntoView({ block: "center" });
      // The labs around the block load meanwhile.
      await read();
      await longestTask();
    },

    /** From the click to the first line of output. */
    async runFirstBlock(): Promise<number> {
      const run = await shown(...controls, ".primary");
      const start = performance.now();
      run.click();
      await shown(...controls, ".stdout");
      return performance.now() - start;
    },

    /** From the command to the new picture's layout. */
    async seek(lab: Lab, us: number): Promise<number> {
      await nextFrame().then(nextTask);
      const start = performance.now();
      send(lab, { do: "seek", us });
      await nextTask();
      lab.getBoundingClientRect();
      return performance.now() - start;
    },

    /** From the click until the results before and after are shown. Undefined without a knob. */
    async changeKnob(lab: Lab): Promise<number | undefined> {
      const choice = lab.shadowRoot?.querySelector<HTMLElement>('.knob [aria-checked="false"]');
      if (!choice) return undefined;
      send(lab, { do: "first" });
      await nextFrame().then(nextTask);
      const start = performance.now();
      choice.click();
      while (!lab.shadowRoot?.querySelector(".comparison > span:not(.change)")) {
        if (performance.now() - start > TIMEOUT_MS) throw new Error(`${lab.experiment} shows no comparison`);
        await nextTask();
      }
      return performance.now() - start;
    },
  };
}

/** tsx wraps named functions in a call of __name, which the page lacks. */
export const PROBE_SCRIPT = `globalThis.__name = (named) => named; globalThis.probe = (${createProbe.toString()})()`;
