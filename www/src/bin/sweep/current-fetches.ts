// The fetches that show which consumers still poll: those that are pending, or have arrived since a given time.

import type { WasmCluster } from "../../cluster/cluster.js";
import type { LoggedRequest, RequestFilter } from "../../cluster/types.js";
import { FETCHES } from "./fault.js";

/** A partition that a client id fetches. */
export type Source = Required<Pick<RequestFilter, "clientId" | "topic" | "partition">>;

/** A Fetch request names its topics by id since version 13. */
interface FetchBody {
  sessionEpoch?: number;
  topics: { topic?: string; topicId?: string; partitions: { partition: number }[] }[];
}

interface MetadataBody {
  topics: { name: string; topicId?: string }[];
}

export async function loggedFetches(cluster: WasmCluster, filter: RequestFilter = {}): Promise<LoggedRequest[]> {
  return (await Promise.all(FETCHES.map((api) => cluster.requests({ ...filter, api })))).flat();
}

export class CurrentFetches {
  readonly all: LoggedRequest[];
  readonly #cluster: WasmCluster;
  readonly #since: number;
  /** The ids of the topics, by name. */
  readonly #topicIds: Map<string, string | undefined>;

  static async read(cluster: WasmCluster, since: number): Promise<CurrentFetches> {
    const topics = (await cluster.requests({ api: "Metadata" })).flatMap(
      ({ response }) => (response as MetadataBody | null)?.topics ?? [],
    );
    const topicIds = new Map(topics.filter(({ topicId }) => topicId).map(({ name, topicId }) => [name, topicId]));
    return new CurrentFetches(cluster, since, await loggedFetches(cluster), topicIds);
  }

  private constructor(
    cluster: WasmCluster,
    since: number,
    logged: LoggedRequest[],
    topicIds: Map<string, string | undefined>,
  ) {
    this.#cluster = cluster;
    this.#since = since;
    this.#topicIds = topicIds;
    this.all = logged.filter(this.#isCurrent);
  }

  /** The fewest connections that can have fetched from this source, given that the correlation ids of each one rise. */
  async countConnections(source: Source): Promise<number> {
    // The last id of each connection. The list stays in descending order, so a request continues the closest one.
    const lastIds: number[] = [];
    for (const { correlationId } of await this.#requestsFor(source)) {
      const index = lastIds.findIndex((id) => id < correlationId);
      lastIds[index === -1 ? lastIds.length : index] = correlationId;
    }
    return lastIds.length;
  }

  readonly #isCurrent = ({ time, outcome }: LoggedRequest): boolean => time > this.#since || outcome === "pending";

  async #requestsFor(source: Source): Promise<LoggedRequest[]> {
    const ofTopic = this.all.filter(
      ({ clientId, topics }) => clientId === source.clientId && topics.includes(source.topic),
    );
    const listed = ofTopic.map((request) => this.#listedPartitions(request, source.topic));
    // The log's filter knows all partitions of a request, but decodes the whole log, which can take a second.
    if (listed.includes(undefined)) return (await loggedFetches(this.#cluster, source)).filter(this.#isCurrent);
    return ofTopic.filter((_, index) => listed[index]?.includes(source.partition));
  }

  /** The partitions of a topic that a request fetches. Undefined if its body does not tell, as in a fetch session. */
  #listedPartitions({ api, request }: LoggedRequest, name: string): number[] | undefined {
    const body = request as FetchBody | null;
    if (api !== "Fetch" || !body || (body.sessionEpoch ?? 0) > 0) return undefined;

    const id = this.#topicIds.get(name);
    const entries = body.topics.filter(({ topic, topicId }) => (topicId ? topicId === id : topic === name));
    if (entries.length === 0) return undefined;
    return entries.flatMap(({ partitions }) => partitions.map(({ partition }) => partition));
  }
}
