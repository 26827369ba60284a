// The closing sentences of a playground: what has come of the reader's last action. The time since that action is a
// "stretch". The sentences depend only on the journal and the position, so a rewind, a reload and a link give the same.

import type { ActionView, Scene, Session, UserAction } from "../../engine/index.js";
import { belongsTo, isConsoleTool, withToolLabels } from "../../messages/client-labels.js";
import type { Language } from "../../messages/language.js";
import type { LiveRun } from "../live-run.js";
import { currentBranch } from "../run-state.js";
import { topicOf } from "./effects.js";
import { RunEvents } from "./events.js";
import { WHOLE_SCENE, type ClusterState, type RunFacts, type Sentence } from "./facts.js";
import { closingSentences } from "./sentences.js";

interface Stretch {
  /** Identifies the stretch within its run. */
  key: string;
  /** The action with which it begins. Without one, it follows the experiment's own faults from the start. */
  action: UserAction | undefined;
  /** Undefined if the run can no longer be rewound that far. */
  before: ClusterState | undefined;
  events: RunEvents;
}

/** Whether an action only ends what an earlier one has begun, whose results must still be told. */
function continuesEarlier({ action }: ActionView, previous: UserAction | undefined): boolean {
  if (action.kind === "node") return ["start", "resume", "reconnect"].includes(action.command);
  if (action.kind !== "client") return action.kind === "signal";

  const followsCrash = previous?.kind === "client" && previous.command === "crash" && previous.name === action.name;
  return action.command === "restart" && followsCrash;
}

/** The client, program or terminal that an action lets work. Undefined for an action on the cluster. */
function actorOf(action: UserAction | undefined): string | undefined {
  if (!action) return undefined;
  switch (action.kind) {
    case "send":
    case "send-bytes":
    case "stream":
    case "transaction":
    case "processing-time":
    case "acknowledge":
      return action.client;
    case "add-producer":
    case "add-consumer":
    case "add-share-consumer":
    case "add-instance":
    case "client":
    case "java":
    case "run-java":
      return action.name;
    case "console":
    case "console-without-delays":
      return `terminal-${action.terminal}`;
    default:
      return undefined;
  }
}

/** The cluster just before an instant. The session's position is the same afterwards. */
function stateBefore(session: Session, us: number): ClusterState {
  const position = session.position();
  session.seek(us - 1);
  const scene = session.scene(WHOLE_SCENE);
  const { topics } = session.controls();

  session.seek(position.us);
  // A stepped program can be between two events of one instant.
  if (session.position().event !== position.event) session.seekEvent(position.event);
  return { scene, topics };
}

/** The whole cluster. The picture numbers only the running console tools, so those that have ended come last. */
function sceneSince(session: Session, us: number): Scene {
  const scene = session.scene({ ...WHOLE_SCENE, toolsSinceUs: us });
  const ended = scene.clients.filter(({ name, status }) => isConsoleTool(name) && status === "closed");
  return { ...scene, clients: [...scene.clients.filter((card) => !ended.includes(card)), ...ended] };
}

/** The lanes whose work an action has caused, and those on which it may have had a consequence. */
function lanesOf({ action, events }: Stretch, run: LiveRun, scene: Scene): Pick<RunFacts, "lanes" | "affectedLanes"> {
  const { lanes } = run.state.timeline;
  const lanesWhere = (holds: (name: string) => boolean): number[] =>
    lanes.flatMap(({ kind, name }, lane) => (kind === "client" && holds(name) ? lane : []));

  const actor = actorOf(action);
  const own = lanesWhere((name) => actor !== undefined && belongsTo(name, actor));

  // If only the actor has written, the consumers of its topics read what it has written.
  const appends = events.events.filter(({ last }) => last.what.type === "appended");
  const topics = appends.every(({ origin }) => own.includes(origin)) ? appends.map(({ last }) => topicOf(last)) : [];
  const readers = scene.clients.filter(({ assignment }) => assignment.some(({ topic }) => topics.includes(topic)));
  const caused = [...own, ...lanesWhere((lane) => readers.some(({ name }) => name === lane))];

  // A client's setting causes no work, but can make that client fail.
  const configured = action?.kind === "configure" && action.target.kind === "client" ? action.target.name : undefined;
  const hasFault = events.events.some(({ last }) => last.what.type === "fault");
  const affectsAll = hasFault || (actor === undefined && configured === undefined);
  return { lanes: caused, affectedLanes: [...caused, ...lanesWhere((name) => affectsAll || name === configured)] };
}

export class ActionClosing {
  readonly #run: LiveRun;
  #stretch: Stretch | undefined;

  constructor(run: LiveRun) {
    this.#run = run;
  }

  /**
   * The sentences at the run's position. Reading a long stretch takes time. If that is not done when `mustStop` says
   * so, the result is undefined, and the next call goes on.
   */
  sentences(language: Language, mustStop?: () => boolean): Sentence[] | undefined {
    const run = this.#run;
    const stretch = this.#currentStretch();
    this.#stretch = stretch;
    if (!stretch) return [];

    stretch.events = stretch.events.follow(run, "foreground", mustStop);
    const { events, responses, isIncomplete, fromUs, toUs } = stretch.events;
    if (toUs < run.nowUs) return undefined;

    const scene = sceneSince(run.session, fromUs);
    const facts: RunFacts = {
      events,
      responses,
      isIncomplete,
      timeline: withToolLabels(run.state.timeline, scene.clients),
      before: stretch.before,
      now: { scene, topics: run.controls.topics },
      nowUs: run.nowUs,
      ...lanesOf(stretch, run, scene),
    };
    return closingSentences(facts, language);
  }

  #currentStretch(): Stretch | undefined {
    const { journal, nowUs, session, state } = this.#run;
    const taken = journal.filter(({ us }) => us <= nowUs);
    const entry = taken.findLast((entry, index) => !continuesEarlier(entry, taken[index - 1]?.action)) ?? taken[0];
    if (!entry && !state.lesson.hasFaults) return undefined;

    const { us = 0, action } = entry ?? {};
    const key = [currentBranch(state.branches)?.id, entry && journal.indexOf(entry), us, action?.kind].join();
    if (this.#stretch?.key === key) return this.#stretch;

    const before = us >= state.timeline.rewindFromUs ? stateBefore(session, us) : undefined;
    return { key, action, before, events: new RunEvents(us) };
  }
}
