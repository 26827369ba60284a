// The part of `steplog check` that checks the elements `<step-lab>`, `<step-link>` and `<step-fact>`.
//
// - A lab's own experiment must run without a failure or a false fact. If it is an exercise, its starter must fail,
//   and its solution must pass.
// - A link must name knobs, a step, a view and things in the picture that its lab has.
// - A `<step-fact>` must name a fact of its experiment.
//
// `engine.Checks` are the facts and failures of one run of an experiment.

import * as engine from "../../../pkg/steplog.js";
import type { Block } from "../../chapter/blocks.js";
import { type LinkTarget, checkKnobs, checkStepAndView, linkTarget } from "../../chapter/links.js";
import { labProblems } from "../../chapter/verdict.js";
import { shapesNamed } from "../../lab/name-finder.js";
import { messageOf } from "../../messages/error-message.js";
import { proseMessages } from "../../messages/prose.js";
import { siteMessages } from "../../messages/site.js";
import { loadBuiltIn } from "../experiment.js";
import { type FileLabs, seekStep } from "./file-labs.js";
import type { MarkdownTag } from "./markdown.js";
import { chapterMessages } from "./messages.js";
import type { ElementReport } from "./report.js";

/** How many records a log (`columns`) and a client's list (`chips`) show in a wide window. */
const SCENE = { columns: 24, chips: 24 };

/** Thrown if an element cannot be checked for a reason that is not its own mistake. */
class Skipped extends Error {}

/** Calls `use`, and then frees the session's wasm memory. */
function withSession<Result>(session: engine.Session, use: (session: engine.Session) => Result): Result {
  try {
    return use(session);
  } finally {
    session.free();
  }
}

/** Whether a lab's experiment is the author's. Our own tests check the built-in ones. */
const isCustomExperiment = (lab: MarkdownTag): boolean => !lab.experiment;

export class Elements {
  readonly #labs: FileLabs;
  readonly #failed: Block[];
  /** The problems of each run so far, by lab and knob values. */
  readonly #runs = new Map<string, string[]>();
  /** The checks of each experiment that a `<step-fact>` has named. */
  readonly #checks = new Map<string | MarkdownTag, engine.Checks>();

  /** `failed` are the chapter's blocks that have failed. */
  constructor(labs: FileLabs, failed: Block[]) {
    this.#labs = labs;
    this.#failed = failed;
  }

  check(): ElementReport[] {
    const { file, language } = this.#labs;
    const reports: ElementReport[] = [];
    for (const tag of file.tags) {
      const place = { file: file.path, line: tag.line, element: tag.localName };
      try {
        const reasons = this.#problemsOf(tag);
        if (reasons) reports.push({ ...place, status: reasons.length > 0 ? "failed" : "passed", reasons });
      } catch (error) {
        const status = error instanceof Skipped ? "skipped" : "failed";
        reports.push({ ...place, status, reasons: [messageOf(error, language)] });
      }
    }
    return reports;
  }

  /** Returns undefined for an element that is not one of steplog's. */
  #problemsOf(tag: MarkdownTag): string[] | undefined {
    if (tag.localName === "step-lab") return this.#labProblems(tag);
    if (tag.localName === "step-link") return this.#linkProblems(tag);
    return tag.localName === "step-fact" ? this.#factProblems(tag) : undefined;
  }

  /** Returns the lab, or throws `Skipped` if it cannot be checked. */
  #checkable(lab: MarkdownTag): MarkdownTag {
    const { file, language } = this.#labs;
    const say = chapterMessages[language];
    if (lab.src && !file.project.find(lab.src)) throw new Skipped(say.notLocal(lab.src));

    // A failed listing counts for this lab unless it clearly belongs to another one. Its `for` may be misspelt.
    const ofOtherLabs = file.labs.filter((other) => other !== lab).flatMap((other) => this.#labs.listingsOf(other));
    const hasFailedListing = this.#failed.some((block) => block.client && !ofOtherLabs.includes(block));
    if (isCustomExperiment(lab) && hasFailedListing) throw new Skipped(say.listingFailed);
    return lab;
  }

  #labOf(tag: MarkdownTag): MarkdownTag {
    return this.#checkable(this.#labs.nearest(tag.getAttribute("for") ?? "", tag.line));
  }

  #labProblems(lab: MarkdownTag): string[] {
    return withSession(this.#labs.openLesson(this.#checkable(lab)), (session) => {
      if (!isCustomExperiment(lab)) return [];
      const exercise = session.exercise();
      return exercise ? this.#exerciseProblems(exercise, session) : this.#runProblems(lab, session);
    });
  }

  #exerciseProblems({ starter, solution }: engine.ExerciseView, session: engine.Session): string[] {
    const { language } = this.#labs;
    const ofStarter = grade(session, starter);
    if (!ofStarter.failure) return [chapterMessages[language].starterPasses, ofStarter.summary[language]];
    if (!solution) throw new Skipped(chapterMessages[language].noSolution);

    const { failure } = grade(session, solution);
    if (!failure) return [];
    const details = [failure.problem, ...failure.causes].map((text) => text[language]);
    return [chapterMessages[language].solutionFails, ...details];
  }

  /** The problems of a lab with the session's knob values. The lab runs only once for each choice of values. */
  #runProblems(lab: MarkdownTag, session: engine.Session): string[] {
    const { file } = this.#labs;
    const key = JSON.stringify([file.labs.indexOf(lab), session.lesson().knobs.map(({ value }) => value)]);
    const problems = this.#runs.get(key) ?? this.#runLab(lab, session);
    this.#runs.set(key, problems);
    return problems;
  }

  #runLab(lab: MarkdownTag, session: engine.Session): string[] {
    const { language } = this.#labs;
    // A playground's programs need not end, so it is run only if it has facts to check.
    const isOpenEnded = lab.mode === "playground" && startChecks(session).facts.length === 0;
    if (isOpenEnded) return [];
    // The verdict on a listing that is marked to fail covers its lab.
    if (this.#labs.listingsOf(lab)[0]?.mustFail) return [];

    session.work(Infinity);
    return [...labProblems(session.checks(), language), ...session.timeline().problems.map((text) => text[language])];
  }

  #linkProblems(link: MarkdownTag): string[] {
    const { language } = this.#labs;
    const lab = this.#labOf(link);
    const target = linkTarget((name) => link.getAttribute(name), lab, language);

    if (!target) return [];

    // The knobs are checked first, because the lesson cannot open with an unknown one.
    withSession(this.#labs.openLesson(lab), (session) => checkKnobs(target, session.lesson(), language));
    return withSession(this.#labs.openLesson(lab, target.knobs), (session) => {
      checkStepAndView(target, session.lesson(), language);
      const missing = missingNames(target, session);
      if (missing.length > 0) return [proseMessages[language].notInPicture(missing)];

      // A link that sets knobs leads to another run of the lab, which must have no problems either. As in
      // `#labProblems`, only the author's experiments are run, and an exercise is judged by its solution instead.
      if (!target.knobs || !isCustomExperiment(lab) || session.exercise()) return [];
      const problems = this.#runProblems(lab, session);
      return problems.map((problem) => chapterMessages[language].withKnobs(link.getAttribute("knobs") ?? "", problem));
    });
  }

  #factProblems(fact: MarkdownTag): string[] {
    const { language } = this.#labs;
    // The owner is the element that names the experiment: the fact itself, or else its lab.
    const hasOwnExperiment = Boolean(fact.experiment || fact.src);
    const owner = hasOwnExperiment ? this.#checkable(fact) : this.#labOf(fact);

    const key = fact.experiment || fact.src || owner;
    const checks = this.#checks.get(key) ?? this.#computeChecks(owner);
    this.#checks.set(key, checks);

    const name = fact.getAttribute("name") ?? "";
    const names = checks.facts.map((known) => known.name);
    if (!names.includes(name))
      return [siteMessages[language].noSuchFact(owner.experiment || owner.src || owner.id, name, names)];

    // False facts of a lab are reported for the lab, and so are left out here.
    return labProblems(hasOwnExperiment ? checks : { ...checks, facts: [] }, language);
  }

  /** The checks of the experiment that a `<step-lab>` or a `<step-fact>` names. */
  #computeChecks(owner: MarkdownTag): engine.Checks {
    let compiled: Uint8Array;
    if (owner.localName !== "step-fact") compiled = this.#labs.compiled(owner);
    else if (owner.experiment) compiled = loadBuiltIn(owner.experiment);
    else compiled = this.#labs.compileSource(owner.src);

    return withSession(new engine.Session(compiled, undefined, {}), (session) => {
      // A built-in experiment is not run, because only the names of its facts are needed.
      if (isCustomExperiment(owner)) session.work(Infinity);
      return startChecks(session);
    });
  }
}

/** Checks a program for the session's exercise. */
function grade(session: engine.Session, program: string): engine.Verdict {
  const checker = session.checker(program);
  let verdict: engine.Verdict | undefined;
  while (!verdict) verdict = checker.work(Infinity).verdict;
  checker.free();
  return verdict;
}

/** Computes no more than it takes to list the facts. */
function startChecks(session: engine.Session): engine.Checks {
  let isReady = false;
  while (!isReady) isReady = session.work(1).ready;
  return session.checks();
}

/** The names that a link highlights, and that its picture lacks. A link without a step may apply at any step. */
function missingNames({ names, step }: LinkTarget, session: engine.Session): string[] {
  if (names.length === 0) return [];

  session.work(Infinity);
  const lesson = session.lesson();
  const steps = step === undefined ? [...Array(lesson.stepCount).keys(), "last" as const] : [step];
  const scenes = steps.map((each) => {
    seekStep(session, each);
    return session.scene(SCENE);
  });
  return names.filter((name) => scenes.every((scene) => shapesNamed(name, scene, lesson).length === 0));
}
