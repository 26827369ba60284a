// The topics and clients that a block is about. A chapter's cluster fills up with those of all its blocks, so a block's
// picture and its closing sentences leave the others out.

import { LIST_NAMES } from "../basics/record-lists.js";
import type { ClientView } from "../engine/index.js";
import { SAMPLES_PROGRAM, belongsTo } from "../messages/client-labels.js";
import { textOf } from "./blocks.js";
import type { Job } from "./job.js";
import { ProgramJob } from "./program-job.js";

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
  /** The cluster's topics that the block names. If it names none, it is about all of them. */
  readonly topics: string[];
  readonly omitsTopics: boolean;
  readonly #job: Job;

  constructor(job: Job) {
    const allTopics = job.run.controls.topics.map(({ name }) => name);
    this.#job = job;
    this.words = wordsOf(job);
    this.topics = allTopics.filter((name) => this.words.includes(name));
    this.omitsTopics = this.topics.length > 0 && this.topics.length < allTopics.length;
  }

  /** A client is left out if it is not the block's, and does not use its topics. */
  includes(client: ClientView): boolean {
    const job = this.#job;
    if (!this.omitsTopics || job.owns(client.name)) return true;

    const hasSuppliedJob = job.supplies.length > 0 && belongsTo(client.name, SAMPLES_PROGRAM);
    const isInNamedGroup = this.words.includes(client.group ?? "");
    return hasSuppliedJob || isInNamedGroup || mayUse(client, this.topics);
  }
}
