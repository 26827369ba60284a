// `Cluster.leader` and `Cluster.moveLeader`.

import type { PartitionMetadata } from "../../pkg/steplog.js";
import { integer } from "./arguments.js";
import type { EventLoop } from "./event-loop.js";
import { KafkaError } from "./kafka-error.js";
import { partitionsOf } from "./topics.js";

/** How long to wait for a change of leader, in addition to the expiry of a failed broker's session. */
const TIMEOUT_MS = 30_000;

export class PartitionLeader {
  constructor(
    private readonly loop: EventLoop,
    private readonly topic: string,
    private readonly partition: number,
  ) {}

  async find(): Promise<number> {
    const { loop } = this;
    await this.#waitFor("a leader", () => this.#isAvailable(this.#state.leader) && loop.engine.isMetadataPropagated());
    return this.#state.leader as number;
  }

  /**
   * Moves the leadership as an operator does: a reassignment makes `broker` the preferred replica, and an election
   * follows. `admin` is the id of the admin client that sends those requests.
   */
  async moveTo(broker: number, admin: number): Promise<void> {
    const { loop, topic, partition } = this;
    if (!this.#isAvailable(broker)) throw new Error(`broker ${broker} must be running, and not isolated, to lead`);
    const leader = await this.find();
    if (leader === broker) return;

    // `broker` moves to the front of the replicas. If it is no replica yet, it replaces the current leader.
    const isReplica = this.#state.replicas.includes(broker);
    const others = this.#state.replicas.filter((replica) => replica !== (isReplica ? broker : leader));
    const replicas = [broker, ...others];
    await loop.call(admin, { type: "reassign", topic, partition, replicas }, "done");

    const isInSync = () => this.#state.replicas.join() === replicas.join() && this.#state.isr.includes(broker);
    await this.#waitFor(`broker ${broker} to join the ISR`, isInSync);

    if (this.#state.leader !== broker) await loop.call(admin, { type: "electLeader", topic, partition }, "done");
    const leads = () => this.#state.leader === broker && loop.engine.isMetadataPropagated();
    await this.#waitFor(`broker ${broker} to become the leader`, leads);
  }

  get #state(): PartitionMetadata {
    const partitions = partitionsOf(this.loop, this.topic);
    return partitions[integer("partition", this.partition, 0, partitions.length - 1)] as PartitionMetadata;
  }

  #isAvailable(broker: number | undefined): boolean {
    return this.loop.engine
      .brokers()
      .some(({ id, state, isolated }) => id === broker && state === "running" && !isolated);
  }

  async #waitFor(what: string, holds: () => boolean): Promise<void> {
    const timeoutMs = TIMEOUT_MS + this.loop.engine.sessionTimeout();
    if (await this.loop.waitFor(holds, timeoutMs)) return;
    throw new KafkaError("TimeoutException", `Waited ${timeoutMs} ms for ${what} of ${this.topic}-${this.partition}`);
  }
}
