// The middle of the cluster view: brokers with their logs, controllers and transactions.
//
// A replica's log is drawn as a strip of its records or, where space is short, as a tile with only its end offset.
// A pill is a small coloured label in a card's header, such as "leader". A tone is the name of a colour, and a class.
// A live run is one that the reader controls, as in the playground, instead of a lesson with fixed steps.

import { html, nothing, type TemplateResult } from "lit";

import { partitionName } from "../../basics/partition-name.js";
import { icon } from "../../dom/icons.js";
import { shortName, shortNamesIn } from "../../dom/short-name.js";
import type { ClientView, NodeView, PartitionView, ReplicaView, TransactionView } from "../../engine/index.js";
import { quorumOf } from "../../run/quorum.js";
import { cardAction, cardHeader, cutPill, isCut, isCutFromClient, pill, statusPill } from "./card.js";
import { hasQuorum, placeholder } from "./cards.js";
import type { Picture } from "./cluster-view.js";
import { partitionNames } from "./labels.js";
import { isTile } from "./layout.js";
import { logStrip } from "./log-strip.js";
import { pausedAt, readersOf } from "./readers.js";
import { shape } from "./shapes.js";
import { ROLE_TONES, memberTone, roleOf, troubleOf, type Role, type Tone } from "./tones.js";
import { metadataLog, voterPill } from "./voters.js";

/** How many characters a shortened name keeps of its end. */
const NAME_END_CHARACTERS = 7;
const TRANSACTION_TONES: Partial<Record<string, Tone>> = {
  Ongoing: "warn",
  PrepareCommit: "accent",
  PrepareAbort: "bad",
  CompleteCommit: "good",
  CompleteAbort: "bad",
};

/** A replica on a node's card. */
interface Log {
  partition: PartitionView;
  replica: ReplicaView;
  role: Role | undefined;
}

export function brokers(picture: Picture): TemplateResult {
  const { scene, layout, details } = picture;
  const showsIsr = details.includes("isr") && !layout.tiles;
  const lines = showsIsr ? summaries(picture) : [];

  // The layout lists the cards of all steps. One that is absent from this scene gets a placeholder, so that nothing
  // moves.
  const nodeCards = layout.cards.nodes.map((id) => {
    const node = scene.nodes.find((node) => node.id === id);
    return node ? nodeCard(node, picture) : placeholder(shape.card(id));
  });
  const transactionCards = layout.cards.transactions.map((id) => {
    const transaction = scene.transactions.find((transaction) => transaction.id === id);
    return transaction ? transactionCard(transaction, picture) : placeholder(`transaction ${id}`);
  });

  return html`
    ${lines.length > 0 ? html`<div class="summaries" data-part="summaries">${lines}</div>` : nothing} ${nodeCards}
    ${transactionCards}
  `;
}

/** A line with the ISR of each replicated partition. In a live run, partitions in the same state share a line. */
function summaries(picture: Picture): TemplateResult[] {
  const replicated = picture.scene.partitions.filter(({ replicas }) => replicas.length > 1);

  // A "summary" is one such line. Partitions with the same key share it. In a lesson, each partition is its own key.
  const partitionsByKey = new Map<string | PartitionView, [PartitionView, ...PartitionView[]]>();
  for (const partition of replicated) {
    const key = picture.live ? summaryKey(partition) : partition;
    partitionsByKey.set(key, [...(partitionsByKey.get(key) ?? []), partition]);
  }

  return [...partitionsByKey.values()].map((partitions) => {
    const [first] = partitions;
    return summary(partitionNames(partitions), first, picture);
  });
}

/** A key that is equal for partitions whose summaries would read the same. */
function summaryKey({ isr, elr, leader, leaderEpoch, minIsr }: PartitionView): string {
  return [isr.toSorted(), elr, leader === undefined, leaderEpoch, minIsr].join(";");
}

function summary(names: string, partition: PartitionView, { text, details }: Picture): TemplateResult {
  const { isr, elr, leader, leaderEpoch, minIsr } = partition;
  const epoch = html`<span title=${text.terms.leaderEpoch}>${text.leaderEpoch(leaderEpoch)}</span>`;

  return html`<p class="summary">
    <b>${shortNamesIn(names)}</b>
    ${leader === undefined ? html`<span class="bad">${text.leader(leader)}</span>` : nothing}
    <span class=${isr.length < minIsr ? "bad" : ""} title=${text.terms.isr} data-shape=${shape.isr}
      >ISR [${isr.toSorted((a, b) => a - b).join(", ")}]</span
    >
    ${elr.length > 0 ? html`<span title=${text.terms.elr}>ELR [${elr.join(", ")}]</span>` : nothing}
    ${details.includes("epochs") ? epoch : nothing}
    ${minIsr > 1 || elr.length > 0 ? html`<span>min ISR ${minIsr}</span>` : nothing}
  </p>`;
}

function nodeCard(node: NodeView, picture: Picture): TemplateResult {
  const { scene, layout, text } = picture;
  const id = String(node.id);
  const name = node.broker ? text.broker(node.id) : text.controller(node.id);
  const action = cardAction(id, picture);

  const logs = scene.partitions.flatMap((partition): Log[] => {
    const replica = partition.replicas.find((candidate) => candidate.node === node.id);
    return replica ? [{ partition, replica, role: roleOf(partition, node) }] : [];
  });
  // The layout omits the names of logs only if each node has a single log. The card's header then describes that log.
  const onlyLog = layout.names === "none" ? logs[0] : undefined;
  const tiled = logs.filter(({ partition, replica }) => isTile(partition, replica, layout));
  const strips = logs
    .filter((log) => !tiled.includes(log))
    .map((log) => (onlyLog ? logStrip(log.partition, log.replica, picture) : namedLog(log, picture)));

  return html`<div
    class="card broker ${troubleOf(node.status)} ${onlyLog?.role === "leader" ? "leads" : ""}"
    data-shape=${shape.card(node.id)}
    data-part=${shape.card(node.id)}
    title=${action.title}
    @click=${action.click}
  >
    ${action.mark} ${isCutFromClient(id, picture) ? html`<span class="wire broken">${icon("close")}</span>` : nothing}
    ${cardHeader("broker", name, nodePills(node, onlyLog, picture), { node: node.id }, picture)} ${strips}
    ${tiled.length > 0 ? tiles(tiled, picture) : nothing}
  </div>`;
}

/** What follows a node's name in the header of its card. */
function nodePills(node: NodeView, onlyLog: Log | undefined, picture: Picture): TemplateResult {
  const { scene, layout, text } = picture;
  const isActiveController = hasQuorum(scene) && node.activeController;

  return html`
    ${layout.tiles ? html`<span class="note">${onlyTopic(picture)}</span>` : nothing}
    ${onlyLog?.partition.replicas.length === 1 ? partitionNote(onlyLog.partition, picture) : nothing}
    ${scene.partitions.length === 0 ? html`<span class="note">${text.noTopics}</span>` : nothing}
    ${onlyLog ? rolePill(node, onlyLog, picture) : nothing} ${processPill(node, picture)}
    ${onlyLog?.replica.isTruncated ? pill(text.truncatedTo(onlyLog.replica.logEnd), "warn") : nothing}
    ${isActiveController ? pill(text.activeController, scene.voters ? "violet" : "plain") : nothing}
    ${voterPill(node, picture)} ${cutPill(String(node.id), picture)} ${metadataLog(node, picture)}
    ${node.responsesToLose ? pill(text.losesResponses(node.responsesToLose), "warn") : nothing}
    ${expiringSession(node, picture)}
  `;
}

function rolePill({ id, status }: NodeView, { replica, role }: Log, picture: Picture): unknown {
  // Every leader learns of its replacement a moment late. Behind a cut link, that lasts long enough to matter.
  const keepsLeading = replica.isStaleLeader && status === "running" && isCut(String(id), picture);
  if (keepsLeading) return pill(picture.text.staleLeader, "warn");

  return role ? pill(picture.text.roles[role], ROLE_TONES[role]) : nothing;
}

function partitionNote(partition: PartitionView, { details }: Picture): TemplateResult {
  const name = details.includes("partition-numbers") ? partitionName(partition) : partition.topic;
  return html`<span class="note">${name}</span>`;
}

/** The pill for the state of a node's process: not running, shutting down, or recovered. */
function processPill({ status, isShuttingDown, recoveredFrom }: NodeView, picture: Picture): unknown {
  if (status !== "running") return statusPill(status, picture);
  if (isShuttingDown) return pill(picture.text.shuttingDown, "warn");
  return recoveredFrom ? pill(picture.text.recovered(recoveredFrom), "plain") : nothing;
}

/**
 * Counts down a broker's session. Until the controller fences the broker, it stays the leader and in the ISR. Without a
 * working controller, nothing happens at the end of the session.
 */
function expiringSession(
  { id, expiringSession }: NodeView,
  { scene, us, text }: Picture,
): TemplateResult | typeof nothing {
  if (!expiringSession || !quorumOf(scene).isWorking) return nothing;
  const { untilUs, timeoutMs } = expiringSession;
  const leads = scene.partitions.some(({ leader }) => leader === id);
  const setting = `broker.session.timeout.ms=${timeoutMs}`;
  const secondsLeft = Math.ceil(Math.max(0, untilUs - us) / 1e6);

  return html`<p class="session" title=${text.waitsForHeartbeat(setting)}>
    <span>${text.expiringSession(secondsLeft, leads)}</span> <code>${setting}</code>
  </p>`;
}

/** The name of the topic, if all partitions in the scene belong to the same one. */
function onlyTopic({ scene: { partitions } }: Picture): string | undefined {
  const topic = partitions[0]?.topic;
  return partitions.every((partition) => partition.topic === topic) ? topic : undefined;
}

/** Draws a card's tiles. Their class says whether they are followers, or have short names such as `p0`. */
function tiles(logs: Log[], picture: Picture): TemplateResult {
  let style = "";
  if (picture.layout.followerTiles) style = "followers";
  else if (onlyTopic(picture)) style = "short";
  return html`<div class="tiles ${style}">${logs.map((log) => tile(log, picture))}</div>`;
}

/** Draws a replica as only its name and its log end offset. */
function tile({ partition, replica: { logEnd }, role }: Log, picture: Picture): TemplateResult {
  const { text, layout } = picture;
  const name = partitionName(partition);
  const label = layout.tiles && onlyTopic(picture) ? `p${partition.partition}` : shortName(name, NAME_END_CHARACTERS);

  return html`<span
    class="tile ${role ? ROLE_TONES[role] : ""}"
    title=${text.tile(name, role && text.roles[role], logEnd)}
  >
    <span>${role === "leader" ? "★" : ""}${label}</span>
    <b>${logEnd}</b>
  </span>`;
}

/** What is written below a log's name, and the log's colour. */
interface LogStatus {
  note?: string;
  tone?: Tone;
}

/**
 * The note gives the replica's role, or else says that nobody reads the partition. Without a note, the log of an
 * unreplicated partition with exactly one reader has that consumer's colour.
 */
function logStatus({ partition, role }: Log, readers: ClientView[], { scene, text }: Picture): LogStatus {
  if (role) return { note: text.roles[role], tone: ROLE_TONES[role] };

  const hasLostReader = pausedAt(partition, scene) !== undefined;
  if (hasLostReader) return { note: text.noReader, tone: "bad" };

  const onlyReader = readers.length === 1 ? readers[0] : undefined;
  const isUnreplicated = partition.replicas.length === 1;
  return isUnreplicated && onlyReader ? { tone: memberTone(onlyReader, scene) } : {};
}

/** A lesson that has only consumers and no records is about the assignment of partitions. */
function isAboutAssignment({ scene, live }: Picture): boolean {
  return !live && scene.totals.sent === 0 && scene.clients.every(({ role }) => role === "consumer");
}

/** Draws a log with its name and status. In a lesson about the assignment, its colour fills the whole log. */
function namedLog(log: Log, picture: Picture): TemplateResult {
  const { partition, replica } = log;
  const name = partitionName(partition);
  const readers = readersOf(partition, picture.scene);
  const { note, tone } = logStatus(log, readers, picture);
  const isTinted = partition.replicas.length === 1 && readers.length > 0 && isAboutAssignment(picture);

  return html`<div class="log ${picture.layout.names} ${tone ?? ""} ${isTinted ? "tinted" : ""}">
    <div class="log-name ${note ? "with-note" : ""}" title=${name}>
      <span>${shortName(name, NAME_END_CHARACTERS)}</span>
      ${note ? html`<small title=${note}>${note}</small>` : nothing}
    </div>
    ${logStrip(partition, replica, picture)}
  </div>`;
}

function transactionCard(
  { id, state, producerId, producerEpoch }: TransactionView,
  { text, details, scene }: Picture,
): TemplateResult {
  const hasEpochs = details.includes("epochs");
  const stateName = hasEpochs ? state : (text.transactionStates[state] ?? state);
  const statePill = scene.begunTransactions.includes(id)
    ? pill(text.transactionBegun, "warn")
    : pill(stateName, TRANSACTION_TONES[state] ?? "plain");
  const epoch = text.producerEpoch(producerId, producerEpoch);

  return html`<div class="card transaction" data-part="transaction ${id}">
    <header>
      <h3>${text.transaction(shortNamesIn(id))}</h3>
      ${statePill}
    </header>
    ${hasEpochs ? html`<p class="note" title=${text.terms.producerEpoch}>${epoch}</p>` : nothing}
  </div>`;
}
