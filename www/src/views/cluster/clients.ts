// The sides of the cluster view: producers, consumers in their groups, and the application's database.

import { html, nothing, type TemplateResult } from "lit";

import type { ClientView, GroupView, RecordList, RecordView, RowView } from "../../engine/index.js";
import { opens } from "../../lab/commands.js";
import { icon } from "../../lab/icons.js";
import type { ShareMessages } from "../../messages/shares.js";
import { shortName, shortNamesIn } from "../../short-name.js";
import { cardAction, cardHeader, cutPill, isCutFromAll, memberTone, pill, statusPill, troubleOf } from "./card.js";
import type { Picture } from "./cluster-view.js";
import { keyClass } from "./keys.js";
import { lagChart } from "./lag-chart.js";
import { LIST_NAMES, consumes, identity, partitionNames, recordLabel, shortLabel } from "./labels.js";
import { shares } from "./load-shares.js";
import { Hop } from "./motion.js";
import { shape } from "./shapes.js";

type ListName = keyof Picture["text"]["lists"];

const HOPS: Partial<Record<ListName | "thread", Hop>> = {
  received: Hop.Received,
  thread: Hop.Processed,
  processed: Hop.Processed,
};
const ROWS_MAX = 8;
const GROUP_END_CHARACTERS = 10;
/** With more clients on one side, their cards only count ordinary records. */
const CLIENTS_WITH_RECORDS_MAX = 3;

/** The lists on a client's card. One of them is shown even while it is empty, so that the card says what it is for. */
export function listsOf(client: ClientView): [ListName, RecordList][] {
  const main = consumes(client.role) ? (client.processed ? "processed" : "received") : "acknowledged";
  return LIST_NAMES.flatMap((name) => {
    const list = client[name];
    if (!list) return [];
    const repeatsProcessed = name === "received" && lastOf(list) === lastOf(client.processed);
    return (name === main && client.role !== "raw") || (list.total > 0 && !repeatsProcessed) ? [[name, list]] : [];
  });
}

function lastOf(list: RecordList | undefined): string | undefined {
  const item = list?.items.at(-1);
  return item && "record" in item ? identity(item.record) : undefined;
}

export function producers(clients: ClientView[], picture: Picture): TemplateResult {
  return html`${clients.map((client) => clientCard(client, picture))}`;
}

/** Whether it has left its group, or was removed or refused. A lesson's cards stay in place, because its text refers to them. */
function isFormerMember({ name, role, group, status, real }: ClientView, { scene, live }: Picture): boolean {
  if (!live || group === undefined) return false;
  const { members, protocol } = scene.groups.find(({ id }) => id === group) ?? {};
  // The members are unknown while the coordinator is down.
  if (!members) return status === "closed";
  if (role === "consumer" && protocol === "share") return true;
  if (real) return real.memberId !== undefined && !members.some(({ id }) => id === real.memberId);
  return status !== "running" && status !== "idle" && !members.some(({ clientId }) => clientId === name);
}

export function consumers(clients: ClientView[], picture: Picture): TemplateResult {
  const { groups, database } = picture.scene;
  // Below the header of an empty group, a real client without a group would look like its member.
  const first = clients.filter(({ real, group }) => real && group === undefined);
  const ids = [...new Set([...first, ...clients].map(({ group }) => group))];
  const former = clients.filter((client) => isFormerMember(client, picture));
  const uncommitted = picture.scene.clients.flatMap(({ uncommittedRows }) => uncommittedRows);
  return html`
    ${ids.map((id) => {
      const cards = clients
        .filter((client) => client.group === id && !former.includes(client))
        .map((client) => clientCard(client, picture));
      const group = groups.find((candidate) => candidate.id === id);
      return id === undefined
        ? cards
        : html`<div class="group">
            <span class="wire">${icon("arrow")}</span>${groupHeader(
              id,
              group,
              shareText(
                clients.find((client) => client.group === id),
                picture,
              ),
              picture,
            )}
            ${cards}
          </div>`;
    })}
    ${former.map((client) => clientCard(client, picture))}
    ${database.length + uncommitted.length > 0 ? databaseCard(database, uncommitted, picture) : nothing}
  `;
}

/** The texts that differ for a share consumer. */
function shareText(client: ClientView | undefined, { text }: Picture): ShareMessages | undefined {
  return client?.role === "share-consumer" ? shares?.messages[text.language] : undefined;
}

function groupHeader(
  id: string,
  group: GroupView | undefined,
  ofShare: ShareMessages | undefined,
  picture: Picture,
): TemplateResult {
  const { text, details } = picture;
  const lags = group?.offsets.flatMap(({ lag }) => lag ?? []) ?? [];
  const lag = lags.reduce((sum, value) => sum + value, 0);
  const label = (ofShare ?? text).group(id);
  const rebalancing = group && !["stable", "empty", "dead"].includes(group.state.toLowerCase());
  return html`<header>
      <h3 title=${id}>${picture.live ? shortName(label, GROUP_END_CHARACTERS) : label}</h3>
      ${lags.length > 0 ? pill(text.lag(lag), lag > 0 ? "warn" : "good", (ofShare ?? text.terms).lag) : nothing}
      ${
        rebalancing
          ? pill(text.rebalancing, "warn")
          : group && group.generation > 0 && !ofShare && details.includes("epochs")
            ? html`<span class="note" title=${text.terms.generation}
                >${text.generation(group.generation, group.protocol === "classic")}</span
              >`
            : nothing
      }
    </header>
    ${lagChart(id, lag, picture)}`;
}

function clientCard(client: ClientView, picture: Picture): TemplateResult {
  const { text } = picture;
  const { name, status, network, error, group, assignment } = client;
  const isBroken = network?.fault === "lost" || isCutFromAll(name, picture);
  const kind = consumes(client.role) ? "consumer" : "producer";
  const action = cardAction(name, picture);
  const hasRecords =
    picture.live || picture.scene.totals.sent > 0 || picture.scene.clients.some(({ role }) => !consumes(role));
  const lists = hasRecords ? listsOf(client) : [];
  const formerGroup = isFormerMember(client, picture) ? group : undefined;
  const isOff = status !== "running";
  const pills = html`
    ${picture.live || client.role === "admin" ? nothing : html`<span class="kind">${text.kinds[kind]}</span>`}
    ${status === "crashed" ? pill(text.clientCrashed, "bad") : statusPill(status, picture)}
    ${client.restarts > 0 && !troubleOf(status) ? pill(text.restarted, "accent") : nothing} ${cutPill(name, picture)}
  `;
  return html`<div
    class="card client ${kind} ${memberTone(client, picture.scene)} ${troubleOf(status)} ${status} ${client.real ? "real" : ""}"
    data-shape=${shape.card(name)}
    title=${action.title}
    @click=${action.click}
  >
    ${action.mark}
    <span class="wire ${isBroken ? "broken" : network ? "held" : isOff ? "off" : ""}">
      ${icon(isBroken ? "close" : "arrow")}
    </span>
    ${cardHeader(kind, picture.labelOf(name), pills, { client: name }, picture)}
    ${client.readCommitted ? html`<p class="note mono">read_committed</p>` : nothing}
    ${formerGroup === undefined ? nothing : html`<p class="note">${(shareText(client, picture) ?? text).notMember(formerGroup)}</p>`}
    ${
      group !== undefined && formerGroup === undefined && status === "running"
        ? html`<p class="assignment ${assignment.length === 0 ? "none" : memberTone(client, picture.scene)}">
            ${shortNamesIn(partitionNames(assignment)) || text.noPartitions}
          </p>`
        : nothing
    }
    ${picture.live && shares?.held(client, picture)} ${picture.live?.clientControls(client)}
    ${picture.live?.clientBody?.(client, picture) ?? lists.map(([list, records]) => recordList(client, list, records, picture))}
    ${network ? html`<p class="problem">${text.network(network.api, network.response, network.fault)}</p>` : nothing}
    ${error ? html`<p class="problem mono" title=${error}>${breakable(error)}</p>` : nothing}
  </div>`;
}

/** Lets `TimeoutException` and `NOT_ENOUGH_REPLICAS` wrap between their words. */
function breakable(name: string): TemplateResult[] {
  return name.split(/(?<=[a-z])(?=[A-Z])|(?<=_)/).map((word) => html`${word}<wbr />`);
}

function recordList(client: ClientView, name: ListName, list: RecordList, picture: Picture): TemplateResult {
  const { text } = picture;
  let label = name === "acknowledged" && client.acks === "0" ? text.reportedAsSent : text.lists[name];
  if (marksOf(list).includes("skipped")) label = text.processedOrSkipped;
  if (isOnlyCounted(client, list, picture)) return html`<p class="note">${label} <b>${list.total}</b></p>`;
  const isElided = list.items.some((item) => "gap" in item);
  const items = chips(client, name, list, picture);
  return html`${name === "processed" ? threads(client, picture) : nothing}
    <div class="list ${name}">
      <span class="note">${label}${isElided ? html` <b>${list.total}</b>` : nothing}</span>
      <span class="chips">${items.length > 0 ? items : html`<span class="empty">${text.nothingYet}</span>`}</span>
    </div>`;
}

function threads(client: ClientView, picture: Picture): TemplateResult[] {
  return (client.threads ?? []).map(
    ({ records, percent }, index) =>
      html`<div class="list thread">
        <span class="note">${picture.text.thread(index + 1)}</span>
        <span class="chips">${chips(client, "thread", records, picture)}</span>
        ${
          records.total > 0
            ? html`<svg class="progress" height="4" role="img" aria-label="${percent}%">
                <rect width="100%" height="4" rx="2" />
                <rect class="done" width="${percent}%" height="4" rx="2" />
              </svg>`
            : nothing
        }
      </div>`,
  );
}

export function isOnlyCounted(client: ClientView, list: RecordList, { scene, live }: Picture): boolean {
  const side = scene.clients.filter(({ role }) => consumes(role) === consumes(client.role));
  // A console tool lists none of its records.
  if (list.total > 0 && list.items.length === 0) return true;
  // In the playground, the cards' controls take the room of a second list.
  const isSecond = live !== undefined && list === client.received && client.processed !== undefined;
  return (side.length > CLIENTS_WITH_RECORDS_MAX || isSecond) && !marksOf(list).some(Boolean);
}

const marksOf = ({ items }: RecordList): RecordView["mark"][] =>
  items.map((item) => ("gap" in item ? item.mark : item.record.mark));

export function chips(
  client: ClientView,
  name: ListName | "thread",
  list: RecordList,
  picture: Picture,
): TemplateResult[] {
  const { text } = picture;
  const copies = new Map<string, number>();
  return list.items.map((item) => {
    if ("gap" in item) return html`<span class="chip gap ${item.mark ?? ""}" title=${text.more(item.gap)}>⋯</span>`;
    const copy = copies.get(identity(item.record)) ?? 0;
    copies.set(identity(item.record), copy + 1);
    return chip(item.record, `${client.name} ${name} ${copy}`, HOPS[name] ?? Hop.Producer, picture);
  });
}

function chip(record: RecordView, place: string, hop: Hop, picture: Picture): TemplateResult {
  const { cells, scene, text } = picture;
  const label = recordLabel(record, cells);
  return html`<button
    class="record chip ${record.mark ?? ""} ${keyClass(record, picture)}"
    tabindex="-1"
    aria-label=${record.mark ? `${label}, ${text.marks[record.mark]}` : label}
    data-shape=${shape.record(record)}
    data-record=${identity(record)}
    data-place=${place}
    data-hop=${hop}
    @click=${opens({ show: "record", record })}
  >
    ${shortLabel(record, cells, scene)}
  </button>`;
}

function databaseCard(committed: RowView[], uncommitted: RowView[], { text }: Picture): TemplateResult {
  const rows = [...committed, ...uncommitted];
  const table = (name: string): TemplateResult => {
    const own = rows.filter((row) => row.table === name);
    const row = (shown: RowView): TemplateResult => {
      const isRepeated = own.find(({ key }) => key === shown.key) !== shown;
      const state = uncommitted.includes(shown) ? "open" : isRepeated ? "duplicate" : "";
      const title = `${shown.key} → ${shown.value ?? "null"}${state === "open" ? ` (${text.uncommittedRow})` : ""}`;
      return html`<span class="chip ${state}" title=${title}>${shown.key}</span>`;
    };
    return html`<div class="list">
      <span class="note">${name}${own.length > ROWS_MAX ? html` <b>${own.length}</b>` : nothing}</span>
      <span class="chips">${own.slice(-ROWS_MAX).map(row)}</span>
    </div>`;
  };
  return html`<div class="card database">
    <header><h3>${icon("database")}${text.database}</h3></header>
    ${[...new Set(rows.map((row) => row.table))].map(table)}
  </div>`;
}
