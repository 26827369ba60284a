// What the closing sentences are written from, and the queries that their three ranks share.

import { sum } from "../../basics/sum.js";
import type {
  ClientView,
  FrameView,
  MarkEvent,
  Scene,
  SceneOptions,
  TimelineInfo,
  TopicSummary,
} from "../../engine/index.js";
import { belongsTo, clientLabels } from "../../messages/client-labels.js";
import { closingMessages, type Amount, type ClosingMessages } from "../../messages/closing.js";
import type { Language } from "../../messages/language.js";
import { laneName, markSentence } from "../../messages/mark-captions.js";
import type { RunEvent } from "./events.js";

/** How many records are read from each list on a client's card. They show from which topics it has received. */
const CHIPS = 32;

/** The scene from which sentences are made. It has every client that a program has had, and no log's cells. */
export const WHOLE_SCENE: SceneOptions = { columns: 1, chips: CHIPS, withoutCells: true, withReplacedClients: true };

export interface Sentence {
  /** The text, with code between backticks. */
  text: string;
  /** The moment that it describes. */
  us: number;
  /** The engine's reason that the text quotes, which a page need not show a second time. */
  reason?: string | undefined;
}

/** The cluster at one instant. */
export interface ClusterState {
  scene: Pick<Scene, "nodes" | "partitions" | "clients" | "groups" | "transactions" | "totals" | "reasons">;
  topics: TopicSummary[];
}

/** A stretch of a run: a block's run, or the time since the reader's last action in a playground. */
export interface RunFacts {
  events: RunEvent[];
  /** The latest response of each API to each lane, and the first that has brought it records. */
  responses: FrameView[];
  /** Whether the stretch has earlier events than `events`. */
  isIncomplete: boolean;
  timeline: TimelineInfo;
  /** The state at the start. Without it, nothing is said about what has changed. */
  before: ClusterState | undefined;
  now: ClusterState;
  nowUs: number;
  /** The lanes of the clients whose work the reader has caused. These clients are "described". */
  lanes: number[];
  /** The lanes of the clients on which a fault or a setting may have had a consequence, if those are more. */
  affectedLanes?: number[];
  /** Undefined in a playground, where the reasons for waiting have their own box. */
  block?: {
    hasEnded: boolean;
    /** Whether it has commands for Kafka, and all of them have succeeded. */
    hasSucceeded: boolean;
    /** Whether it has ended without printing anything. */
    isSilent: boolean;
    /** The words of its code, which may name topics and groups. */
    words: string[];
    /** How many of its commands have sent records. Their producers share one card. */
    sendingCommands: number;
  };
}

/** An event with the fields of its last mark, and that mark's time. */
export type EventOf<Type extends MarkEvent["type"]> = RunEvent & { what: MarkEvent & { type: Type }; us: number };

export const unique = <Item>(items: Item[]): Item[] => [...new Set(items)];

export const latestUs = (moments: { us: number }[]): number => Math.max(...moments.map(({ us }) => us));

export const totalOf = (events: RunEvent[]): number => sum(events.map(({ count }) => count));

export class Account {
  readonly facts: RunFacts;
  readonly language: Language;
  readonly text: ClosingMessages;

  constructor(facts: RunFacts, language: Language) {
    this.facts = facts;
    this.language = language;
    this.text = closingMessages[language];
  }

  get scene(): ClusterState["scene"] {
    return this.facts.now.scene;
  }

  /** The cards of the clients that are described. */
  get cards(): ClientView[] {
    return this.scene.clients.filter((card) => this.isOwn(this.laneOf(card)));
  }

  /** A count on a client's card, without what it was at the start. It is 0 if the start is not known. */
  growthOf(card: ClientView, countOf: (card: ClientView) => number | undefined): number {
    const { before } = this.facts;
    if (!before) return 0;

    const earlier = before.scene.clients.find(({ name }) => name === card.name);
    return (countOf(card) ?? 0) - ((earlier && countOf(earlier)) ?? 0);
  }

  isClient(lane: number): boolean {
    return this.facts.timeline.lanes[lane]?.kind === "client";
  }

  /** Whether a lane is that of a client that is described. */
  isOwn(lane: number): boolean {
    return this.isClient(lane) && this.facts.lanes.includes(lane);
  }

  laneOf({ name }: ClientView): number {
    return this.facts.timeline.lanes.findIndex(
      (lane) => lane.kind === "client" && (lane.name === name || (lane.isTerminal && belongsTo(name, lane.name))),
    );
  }

  /** The events of these types, whoever has caused them. */
  all<Type extends MarkEvent["type"]>(...types: Type[]): EventOf<Type>[] {
    const found = this.facts.events.filter(({ last }) => types.includes(last.what.type as Type));
    return found.map((event) => ({ ...event, what: event.last.what as EventOf<Type>["what"], us: event.last.us }));
  }

  /** The events of these types that the described clients have caused. */
  own<Type extends MarkEvent["type"]>(...types: Type[]): EventOf<Type>[] {
    return this.all(...types).filter(({ origin }) => this.isOwn(origin));
  }

  /** The latest responses to the described clients. */
  get responses(): FrameView[] {
    return this.facts.responses.filter(({ to }) => this.isOwn(to));
  }

  amount(events: RunEvent[]): Amount {
    return { count: totalOf(events), isAtLeast: this.facts.isIncomplete };
  }

  /** The name of a card, as the cluster view has it. */
  cardName(name: string): string {
    return clientLabels(this.facts.timeline.lanes, this.language, this.scene.clients)(name);
  }

  laneName(lane: number): string {
    return laneName(this.facts.timeline, lane, this.language);
  }

  /** The name of a lane's client. A terminal's lane can have several tools, so the role selects one. */
  clientName(lane: number, role: ClientView["role"]): string {
    const card = this.cards.findLast((card) => card.role === role && this.laneOf(card) === lane);
    return card ? this.cardName(card.name) : this.laneName(lane);
  }

  isTool(card: ClientView): boolean {
    return this.facts.timeline.lanes[this.laneOf(card)]?.isTerminal ?? false;
  }

  /** The engine's reason why a client or a log waits. A playground has a box for those, so it gets none here. */
  reasonOf(name: string, of: "client" | "topic" = "client"): string | undefined {
    const reasons = this.facts.block ? this.scene.reasons : [];
    const reason = reasons?.find(({ subject, isTopic }) => subject === name && isTopic === (of === "topic"));
    return reason?.why[this.language];
  }

  /** The latest response of this API to a client that is described. */
  responseOf(api: string): FrameView | undefined {
    return this.responses.find((response) => response.api === api);
  }

  /** The sentence that a lesson's caption has for the event's last mark. */
  caption({ last }: RunEvent): Sentence {
    return { text: markSentence({ first: last, last, count: 1 }, this.facts.timeline, this.language), us: last.us };
  }
}
