// The topics and clients that a block is about. A chapter's cluster fills up with those of all its blocks, so a block's
// picture and its closing sentences leave the others out.

import { LIST_NAMES } from "../basics/record-lists.js";
import type { ClientView } from "../engine/index.js";
import { SAMPLES_PROGRAM, belongsTo, isConsoleTool } from "../messages/client-labels.js";
import { textOf } from "./blocks.js";
import type { Job } from "./job.js";
import { ProgramJob } from "./program-job.js";

/** Of the console tools that other blocks have left running, only the latest are drawn, so that the block's own fit. */
const OTHER_TOOLS_MAX = 2;

/** The topics that a client has assigned, or of which its card lists a record. */
function topicsOf(client: ClientView): string[] {
  const items = LIST_NAMES.flatMap((name) => client[name]?.items ?? []);
  const partitions = items.filter((item) => "record" in item).flatMap(({ record }) => record.partition ?? []);
  return [...client.assignment, ...partitions].map(({ topic }) => topic);
}

/** Whether a client uses one of `topics`. A consumer that has no partitions yet may be about to. */
function mayUse(client: ClientView, topics: string[]): boolean {
  const usedTopics = topicsOf(client);
  if (usedTopics.length === 0) return client.role !== "producer";
  return usedTopics.some((topic) => topics.includes(topic));
}

/** The words of a block that may name topics and groups. A scenario gets none, because it is about its whole lab. */
function wordsOf(job: Job): string[] {
  if (job.block.client) return [];

  // A listing's set-up or another class may name a topic too.
  const calls = job instanceof ProgramJob ? job.check.calls : [];
  const constants = calls.flatMap((call) => call.arguments.flatMap(({ strings }) => strings));
  return [...(textOf(job.block).match(/[\w.-]+/g) ?? []), ...constants];
}

export class BlockSubject {
  readonly words: string[];
  /** The cluster's topics that the block names, and those that its clients use. If it names none, it is about all. */
  readonly topics: string[];
  /** The cards that the block is about. */
  readonly clients: ClientView[];
  readonly #job: Job;

  /** `cards` are those of a scene with all topics. */
  constructor(job: Job, cards: ClientView[]) {
    this.#job = job;
    this.words = wordsOf(job);

    const allTopics = job.run.controls.topics.map(({ name }) => name);
    const named = allTopics.filter((name) => this.words.includes(name));
    const used = named.length > 0 ? cards.filter(({ name }) => job.owns(name)).flatMap(topicsOf) : [];
    this.topics = allTopics.filter((name) => named.includes(name) || used.includes(name));

    const omitsTopics = this.topics.length > 0 && this.topics.length < allTopics.length;
    const related = cards.filter((card) => !omitsTopics || this.#isInvolved(card) || mayUse(card, this.topics));
    const otherTools = related.filter((card) => isConsoleTool(card.name) && !this.#isInvolved(card));
    const surplus = otherTools.slice(0, -OTHER_TOOLS_MAX);
    this.clients = related.filter((card) => !surplus.includes(card));
  }

  /** Whether a client is the block's, has sent it sample records, or is in a group that the block names. */
  #isInvolved({ name, group = "" }: ClientView): boolean {
    const job = this.#job;
    const hasSuppliedJob = job.supplies.length > 0 && belongsTo(name, SAMPLES_PROGRAM);
    return job.owns(name) || hasSuppliedJob || this.words.includes(group);
  }
}
