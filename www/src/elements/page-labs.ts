// Opens the clusters on which a page's code blocks run, for the runner in chapter/runner.ts. A block's lab decides
// which `kind` of cluster it gets:
//
// - "hidden": a cluster that no element shows. It is empty if the block has no lab, and otherwise that of a hidden
//   playground. Functions call such a cluster "unseen", to tell it from a lab's HTML attribute `hidden`.
// - "shown": the run of a playground that is on the screen.
// - "copy": a copy of a lesson at its current position. A lesson with the attribute `hidden` gives a copy too.
// - "scenario": a lab's experiment from its start, with the page's listings as its clients.
//
// Starting a cluster takes time, so one unseen cluster, the "spare", can be started before the reader presses Run.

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

/** Opens a session with the lab's seed and knobs, unless `opening` has others. */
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

/** Opens an unseen cluster: that of a hidden playground, or without a lab an empty one with these brokers. */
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

/** Opens an unseen cluster, and waits until its session is ready to be read. */
async function startUnseen(lab: StepLab | undefined, brokers: number[]): Promise<Hidden> {
  const opened = await openUnseen(lab, brokers);
  // Even with a condition that always holds, `workUntil` waits until the session is ready.
  await workUntil(opened.session, () => true);
  return opened;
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
  /** What the page offers with each session that `openScenario` has opened. */
  readonly offers = new WeakMap<Session, ScenarioOffers>();
  /** The spare cluster, until a block takes it. `opened` resolves to undefined if it has failed to start. */
  #spare: { key: string; opened: Promise<Hidden | undefined> } | undefined;

  /** Starts a spare cluster, in place of any other. If this fails, `open` tries again and reports the error. */
  async openAhead(lab: StepLab | undefined, brokers: number[]): Promise<void> {
    const key = keyOf(lab, brokers);
    if (!isUnseen(lab) || key === this.#spare?.key) return;

    void this.#spare?.opened.then((opened) => opened?.session.free());
    this.#spare = { key, opened: startUnseen(lab, brokers).catch(() => undefined) };
    await this.#spare.opened;
  }

  /** Takes the cluster that `openAhead` has started, if it was started for this key. */
  #takeSpare(key: string): Promise<Hidden | undefined> | undefined {
    const spare = this.#spare;
    if (spare?.key !== key) return undefined;

    this.#spare = undefined;
    return spare.opened;
  }

  /** Opens a cluster of any kind but "scenario". `brokers` apply only if there is no lab. */
  async open(lab: StepLab | undefined, brokers: number[]): Promise<Opened> {
    if (!lab) warnOfUnreachableLab();
    if (!lab || isUnseen(lab)) {
      const spare = await this.#takeSpare(keyOf(lab, brokers));
      return spare ?? openUnseen(lab, brokers);
    }

    const source = sourceOf(lab, labMessages[languageOf(lab)]);
    const content = await lab.playgroundOrLessonRun();
    // A lab gives its <step-playground> element if it shows one, and otherwise its lesson's run.
    if (content instanceof HTMLElement) return { kind: "shown", run: await content.whenOpen() };

    // The lesson is copied by opening a link to its run in a new session.
    const { us, event } = content.state.position;
    const link = parseLink(playgroundParameters(source.name, content, {}));
    return { kind: "copy", session: await openSession(lab, { source, link }), us, event };
  }

  /** Opens a lab's experiment with `listings` as its clients. `chosen` are the knob values that the reader has set. */
  async openScenario(lab: StepLab, listings: Listing[], chosen = lab.chosenKnobs): Promise<Opened> {
    const source = sourceOf(lab, labMessages[languageOf(lab)]);
    const clients = listings.map(({ client }) => client);
    const isBuiltIn = "experiment" in source.written;
    const fixedKnobs = isBuiltIn ? (await loadEngine()).programKnobs(await source.load(), clients) : [];
    const freeKnobs = Object.entries(chosen ?? {}).filter(([name]) => !fixedKnobs.includes(name));

    // The reader's values are appended to the attribute `knobs`, which is a list such as `acks=1,retries=0`.
    const knobs = [lab.knobs, ...freeKnobs.map(([name, value]) => `${name}=${value}`)].join();
    const sourceWithListings = { ...source, load: () => source.load(listings) };
    const session = await openSession(lab, { source: sourceWithListings, knobs });
    this.offers.set(session, { fixedKnobs, files: async () => source.files?.(listings) ?? [] });
    return { kind: "scenario", session };
  }
}
