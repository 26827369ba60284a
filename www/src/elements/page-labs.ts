// Opens the clusters on which a page's code blocks run, for the runner in chapter/runner.ts. There are four kinds:
// - "hidden", also called "unseen": a cluster that no element shows, either empty or from a hidden playground;
// - "shown": the run of a playground that is on the screen;
// - "copy": a copy of a lesson at its current position;
// - "scenario": a lab's scenario, with the page's listings as its clients.

import type { Listing, TextFile } from "../chapter/listing-files.js";
import { emptyCluster } from "../chapter/plan/cluster-file.js";
import type { Host, Opened } from "../chapter/runner.js";
import { loadCodecs, loadEngine, loadJava, type Session } from "../engine/index.js";
import { workUntil } from "../engine/scheduler.js";
import { linkTo, playgroundParameters } from "../lab/link.js";
import { openScenario, type Opening } from "../lab/scenario.js";
import { labMessages } from "../messages/lab.js";
import { languageOf } from "../messages/language.js";
import { linkedUs, parseLink } from "../run/parse-link.js";
import { labOf } from "./block-lab.js";
import { labsAround } from "./find-lab.js";
import { sourceOf } from "./lab-source.js";
import type { StepLab } from "./step-lab.js";

/** What the page offers with a lab's scenario. */
export interface ScenarioOffers {
  /** The knobs that change a program which a listing has replaced. They keep the author's values. */
  fixedKnobs: string[];
  /** The files for a real run. */
  files(): Promise<TextFile[]>;
}

async function openSession(lab: StepLab, opening: Pick<Opening, "source"> & Partial<Opening>): Promise<Session> {
  const defaults = { seed: lab.seed, knobs: lab.knobs, link: undefined };
  const { session } = await openScenario({ ...defaults, ...opening }, languageOf(lab));
  await loadCodecs();
  return session;
}

/** Whether a lab's blocks have a cluster of their own, which no element shows. */
export const isUnseen = (lab: StepLab | undefined): boolean =>
  !lab || (Boolean(lab.hidden) && lab.mode === "playground");

type Hidden = Extract<Opened, { kind: "hidden" }>;

/** Opens a hidden cluster: that of a hidden playground, or without a lab an empty one with these brokers. */
export async function openUnseen(lab: StepLab | undefined, brokers: number[]): Promise<Hidden> {
  if (lab) {
    const source = sourceOf(lab, labMessages[languageOf(lab)]);
    const link = linkTo(source.name) ?? (lab.state ? parseLink(lab.state) : undefined);
    return { kind: "hidden", session: await openSession(lab, { source, link }), us: linkedUs(link) };
  }

  const [engine] = await Promise.all([loadEngine(), loadCodecs()]);
  const session = new engine.Session(emptyCluster(engine, brokers), undefined, {});
  session.runUntil(0);
  return { kind: "hidden", session };
}

/** All that an unseen cluster depends on, as one string. */
const keyOf = (lab: StepLab | undefined, brokers: number[]): string =>
  JSON.stringify(
    lab ? [location.href, lab.outerHTML, lab.experiment, lab.src, lab.seed, lab.knobs, lab.state] : brokers,
  );

/** Warns the author of a hidden lab that no code block can use. */
function warnOfUnreachableLab(): void {
  const isUnreachable = ({ hidden, mode, id }: StepLab): boolean => Boolean(hidden) && mode !== "playground" && !id;
  if (labsAround(document.body).some(isUnreachable))
    console.warn('steplog: code blocks use a hidden <step-lab> only if it has mode="playground", or if they name it.');
}

export class PageLabs implements Host<StepLab> {
  readonly loadEngine = loadEngine;
  readonly loadCompiler = loadJava;
  readonly labOf = labOf;
  readonly offers = new WeakMap<Session, ScenarioOffers>();
  /** A hidden cluster that `openAhead` has started, and that no block has used yet. */
  #spare: { key: string; opened: Promise<Hidden | undefined> } | undefined;

  /** Starts a hidden cluster ahead of time, for `open` to return. If this fails, `open` tries again and reports it. */
  async openAhead(lab: StepLab | undefined, brokers: number[]): Promise<void> {
    const key = keyOf(lab, brokers);
    if (!isUnseen(lab) || key === this.#spare?.key) return;

    void this.#spare?.opened.then((opened) => opened?.session.free());
    const start = async (): Promise<Hidden> => {
      const opened = await openUnseen(lab, brokers);
      await workUntil(opened.session, () => true);
      return opened;
    };
    this.#spare = { key, opened: start().catch(() => undefined) };
    await this.#spare.opened;
  }

  /** Takes the cluster that `openAhead` has started, if it was started for this key. */
  #takeSpare(key: string): Promise<Hidden | undefined> | undefined {
    const spare = this.#spare;
    if (spare?.key !== key) return undefined;

    this.#spare = undefined;
    return spare.opened;
  }

  async open(lab: StepLab | undefined, brokers: number[]): Promise<Opened> {
    if (!lab) warnOfUnreachableLab();
    if (!lab || isUnseen(lab)) return (await this.#takeSpare(keyOf(lab, brokers))) ?? openUnseen(lab, brokers);

    const source = sourceOf(lab, labMessages[languageOf(lab)]);
    const shown = await lab.playgroundOrLessonRun();
    // A lab gives its <step-playground> element if it shows one, and otherwise its lesson's run.
    if (shown instanceof HTMLElement) return { kind: "shown", run: await shown.whenOpen() };

    const { us, event } = shown.state.position;
    const link = parseLink(playgroundParameters(source.name, shown, {}));
    return { kind: "copy", session: await openSession(lab, { source, link }), us, event };
  }

  /** Opens a lab's experiment with `listings` as its clients. `chosen` are the knob values that the reader has set. */
  async openScenario(lab: StepLab, listings: Listing[], chosen = lab.chosenKnobs): Promise<Opened> {
    const source = sourceOf(lab, labMessages[languageOf(lab)]);
    const clients = listings.map(({ client }) => client);
    const fixedKnobs =
      "experiment" in source.written ? (await loadEngine()).programKnobs(await source.load(), clients) : [];
    const freeKnobs = Object.entries(chosen ?? {}).filter(([name]) => !fixedKnobs.includes(name));

    const session = await openSession(lab, {
      source: { ...source, load: () => source.load(listings) },
      knobs: [lab.knobs, ...freeKnobs.map((pair) => pair.join("="))].join(),
    });
    this.offers.set(session, { fixedKnobs, files: async () => source.files?.(listings) ?? [] });
    return { kind: "scenario", session };
  }
}
