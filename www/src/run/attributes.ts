// The values of the attributes of <step-lab>. Errors name the attribute and the fix.

import type { LessonInfo, Tab } from "../engine/index.js";
import type { LabMessages } from "../messages/lab.js";

export const LAB_ATTRIBUTES = [
  "experiment",
  "src",
  "storyboard",
  "seed",
  "knobs",
  "step",
  "view",
  "mode",
  "state",
  "theme",
  "autoplay",
];
export const DEFAULT_PLAYGROUND = "playground";
const SEED_MAX = 2n ** 64n - 1n;
const TABS: readonly Tab[] = ["cluster", "sequence", "files", "code", "output", "chart"];

/** The name by which links refer to an experiment's file. `a/b.toml` and `a/b/experiment.toml` both give `b`. */
export const fileName = (url: URL): string =>
  /([^/]+?)(\/experiment)?(\.toml)?$/.exec(url.pathname)?.[1] ?? "experiment";

export function tabsOf({ hasOutput, hasChart }: LessonInfo): Tab[] {
  const tabs: Tab[] = ["cluster"];
  if (hasOutput) tabs.push("output");
  if (hasChart) tabs.push("chart");
  return [...tabs, "sequence", "files", "code"];
}

/** The attributes of a lab that select its experiment. */
export interface WrittenLab {
  experiment: string;
  src: string;
  mode: string;
  getAttribute(name: string): string | null;
}

/** The name of a lab's built-in experiment, or else empty. Throws unless the lab has exactly one source. */
export function builtInName(lab: WrittenLab, inline: string, text: LabMessages): string {
  const { src, mode } = lab;
  if (!["", "lesson", "playground"].includes(mode)) throw new Error(text.errors.mode(mode));

  const needsDefault = mode === "playground" && !src && !inline;
  const experiment = lab.experiment || (needsDefault ? DEFAULT_PLAYGROUND : "");
  const sources = [experiment, src, inline].filter(Boolean).length;
  if (sources === 0 && lab.getAttribute("playground") !== null) throw new Error(text.errors.playgroundAttribute);
  if (sources !== 1) throw new Error(text.errors.source);
  if (/\.toml$/i.test(experiment)) throw new Error(text.errors.fileAsExperiment(experiment));
  return experiment;
}

export function parseSeed(seed: string, text: LabMessages): bigint | undefined {
  if (seed.trim() === "") return undefined;
  if (!/^\s*\d{1,20}\s*$/.test(seed) || BigInt(seed) > SEED_MAX) throw new Error(text.errors.seed(seed));
  return BigInt(seed);
}

/** Reads `acks=all, min.insync.replicas=2`. Commas, semicolons and spaces all separate. */
export function parseKnobs(knobs: string, text: LabMessages): Record<string, string> {
  const pairs = knobs
    .replace(/\s*=\s*/g, "=")
    .split(/[\s,;，；]+/)
    .filter(Boolean)
    .map((pair) => /^([^=]+)=(.+)$/.exec(pair)?.slice(1));
  if (!pairs.every((pair) => pair !== undefined)) throw new Error(text.errors.knobs(knobs));
  return Object.fromEntries(pairs) as Record<string, string>;
}

/** The attribute counts from 1, the result from 0. */
export function parseStep(step: string, text: LabMessages): number | "last" | undefined {
  if (step === "") return undefined;
  if (step === "last") return step;
  if (!/^[1-9]\d*$/.test(step)) throw new Error(text.errors.step(step));
  return Number(step) - 1;
}

export function tabNamed(view: string): Tab | undefined {
  return TABS.find((name) => name === view.toLowerCase());
}

export function parseView(view: string, text: LabMessages): Tab | undefined {
  const tab = tabNamed(view);
  if (view !== "" && !tab) throw new Error(text.errors.view(view, TABS.join(", ")));
  return tab;
}
