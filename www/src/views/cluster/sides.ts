// The sides of the cluster view: producers, consumers in their groups, and the application's database.
//
// `picture.layout.cards` lists the cards of all steps of a lesson, and `picture.scene` has only what exists at this
// instant. A card whose client is not in the scene gets a placeholder, so that the other cards do not move.

import { html, nothing, type TemplateResult } from "lit";

import { icon } from "../../dom/icons.js";
import { shortName } from "../../dom/short-name.js";
import type { GroupView, RowView } from "../../engine/index.js";
import { PUNCTUATION } from "../../messages/language.js";
import type { ShareMessages } from "../../messages/shares.js";
import { pill } from "./card.js";
import { placeholder, type ClientCard } from "./cards.js";
import { clientCard, shareText } from "./clients.js";
import type { Picture } from "./cluster-view.js";
import { lagChart } from "./lag-chart.js";
import { shape } from "./shapes.js";

/** A database table shows only its latest rows. */
const ROWS_MAX = 8;
/** How many characters a shortened group id keeps of its end. */
const GROUP_END_CHARACTERS = 10;
/** A group in any other state is rebalancing. */
const SETTLED_STATES = ["stable", "empty", "dead"];

function cardOrPlaceholder({ name }: ClientCard, picture: Picture): TemplateResult {
  const client = picture.scene.clients.find((client) => client.name === name);
  return client ? clientCard(client, picture) : placeholder(shape.card(name));
}

export const producers = (picture: Picture): TemplateResult[] =>
  picture.layout.cards.producers.map((client) => cardOrPlaceholder(client, picture));

/** Draws the consumers by group, and then the database. `namedGroups` are drawn even without a consumer. */
export function consumers(picture: Picture): TemplateResult {
  const { consumers: allCards, namedGroups, hasDatabase } = picture.layout.cards;
  // The id `undefined` stands for the consumers without a group.
  const groupIds = new Set([...allCards.map(({ group }) => group), ...namedGroups]);
  const groups = [...groupIds].map((id) => {
    const cards = allCards.filter(({ group }) => group === id);
    if (id === undefined) return cards.map((client) => cardOrPlaceholder(client, picture));
    return subscribers(id, cards, picture);
  });
  return html`${groups} ${hasDatabase ? databaseCard(picture) : nothing}`;
}

/**
 * Draws the clients with one `group.id`, below the group's header. A client that joins or leaves keeps its place, and
 * only the group's outline is drawn around it or not.
 */
function subscribers(id: string, cards: ClientCard[], picture: Picture): TemplateResult {
  const { groups, clients } = picture.scene;
  const group = groups.find((candidate) => candidate.id === id);
  const isEmpty = cards.length === 0 && group?.members.length === 0;
  const subscriber = (client: ClientCard): TemplateResult => {
    const isMember = clients.some(({ name, isMember }) => isMember && name === client.name);
    return html`<div class="subscriber ${isMember ? "group" : ""}">${cardOrPlaceholder(client, picture)}</div>`;
  };

  return html`<div class="subscribers">
    <div class="group" data-part="group ${id}">${groupHeader(id, group, shareText(cards[0], picture), picture)}</div>
    ${isEmpty ? html`<p class="note">${picture.text.noMembers}</p>` : nothing} ${cards.map(subscriber)}
  </div>`;
}

/**
 * Draws a group's name, lag and state. `group` is undefined if the scene does not have the group, and `shareMessages`
 * is undefined unless it is a share group.
 */
function groupHeader(
  id: string,
  group: GroupView | undefined,
  shareMessages: ShareMessages | undefined,
  picture: Picture,
): TemplateResult {
  const { text, details } = picture;
  const label = (shareMessages ?? text).group(id);
  const lags = group?.offsets.flatMap(({ lag }) => lag ?? []) ?? [];
  const totalLag = lags.reduce((sum, value) => sum + value, 0);
  const isPartial = group?.isLagPartial === true;
  const lagText = text.lag(isPartial ? `≥ ${totalLag}` : totalLag);
  const hasCaughtUp = totalLag <= 0 && !isPartial;
  const lagHint = (shareMessages ?? text.terms).lag;
  // A sentence that says how the group's assignor distributes the partitions.
  const rule = details.includes("assignor") ? text.assignors[group?.assignor ?? ""] : undefined;
  const showsGeneration = details.includes("epochs") && !shareMessages;
  const state = group ? groupState(group, picture, { showsGeneration }) : nothing;

  return html`<header>
      <h3 title=${id}>${picture.live ? shortName(label, GROUP_END_CHARACTERS) : label}</h3>
      ${lags.length > 0 ? pill(lagText, hasCaughtUp ? "good" : "warn", lagHint) : nothing} ${state}
    </header>
    ${rule ? html`<p class="note assignor">${group?.assignor}${PUNCTUATION[text.language].colon}${rule}</p>` : nothing}
    ${lagChart(id, totalLag, picture)}`;
}

/** Says that a group is rebalancing, or else gives its generation once it has one. */
function groupState(group: GroupView, { text }: Picture, { showsGeneration }: { showsGeneration: boolean }): unknown {
  const isRebalancing = !SETTLED_STATES.includes(group.state.toLowerCase());
  if (isRebalancing) return pill(text.rebalancing, "warn");
  if (!showsGeneration || group.generation <= 0) return nothing;

  const generation = text.generation(group.generation, group.protocol === "classic");
  return html`<span class="note" title=${text.terms.generation}>${generation}</span>`;
}

function databaseCard(picture: Picture): TemplateResult {
  const { scene, text } = picture;
  const uncommitted = scene.clients.flatMap(({ uncommittedRows }) => uncommittedRows);
  const rows = [...scene.database, ...uncommitted];
  const tables = [...new Set(rows.map((row) => row.table))].map((name) => {
    const tableRows = rows.filter((row) => row.table === name);
    return table(name, tableRows, uncommitted, picture);
  });

  return html`<div class="card database" data-part="database">
    <header>
      <h3>${icon("database")}${text.database}</h3>
      ${scene.transactions.length > 0 ? html`<span class="note">${text.outsideTransaction}</span>` : nothing}
    </header>
    ${tables}
  </div>`;
}

/** Draws a table's latest rows as chips. A row is marked if it is uncommitted, or if an earlier row has its key. */
function table(name: string, rows: RowView[], uncommitted: RowView[], { text }: Picture): TemplateResult {
  const chip = (row: RowView): TemplateResult => {
    const repeatsEarlierKey = rows.find(({ key }) => key === row.key) !== row;

    let state = "";
    let title = `${row.key} → ${row.value ?? "null"}`;
    if (uncommitted.includes(row)) {
      state = "open";
      title += ` (${text.uncommittedRow})`;
    } else if (repeatsEarlierKey) {
      state = "duplicate";
    }
    return html`<span class="chip ${state}" title=${title}>${row.key}</span>`;
  };

  return html`<div class="list">
    <span class="note">${name}${rows.length > ROWS_MAX ? html` <b>${rows.length}</b>` : nothing}</span>
    <span class="chips">${rows.slice(-ROWS_MAX).map(chip)}</span>
  </div>`;
}
