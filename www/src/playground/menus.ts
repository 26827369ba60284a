// The menus of the cards and of the toolbar. The engine says which commands a node or client accepts now.

import { html, nothing, type TemplateResult } from "lit";

import type { ClientView, ControlsView, Target, UserAction } from "../engine/index.js";
import { labelWithName, type LabelOf } from "../messages/client-labels.js";
import { clusterMessages } from "../messages/cluster.js";
import { javaMessages } from "../messages/java.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import type { Card } from "../views/cluster/card.js";
import { command, raises } from "../views/commands.js";
import { requests } from "../views/playground-commands.js";
import { quickSend } from "./forms.js";

export function item(label: string, onClick: (event: Event) => void, hint?: string): TemplateResult {
  return html`<button @click=${onClick}>${label}${hint ? html` <small>${hint}</small>` : nothing}</button>`;
}

export function itemList(title: string, items: unknown[]): TemplateResult {
  return html`<h3>${title}</h3>
    <div class="items" @keydown=${moveInList}>${items}</div>`;
}

function moveInList(event: KeyboardEvent): void {
  const direction = { ArrowUp: -1, ArrowDown: 1 }[event.key];
  if (!direction) return;

  const items = [...(event.currentTarget as Element).querySelectorAll("button")];
  const current = items.findIndex((button) => button === event.target);
  items.at((current + direction) % items.length)?.focus();
  event.preventDefault();
}

/** Makes the click handler of an item that applies an action to the run. */
const applies = (action: UserAction): ((event: Event) => void) => raises({ do: "apply", action });

function settingsItem(target: Target, language: Language): TemplateResult {
  return item(playgroundMessages[language].settings, ({ currentTarget }) => {
    if (currentTarget) command(currentTarget, { do: "open", details: { show: "settings", target } });
  });
}

/** The menu of a node or a client. If `hasPanels` is false, it lacks the items that open a panel. */
export function cardMenu(
  card: Card,
  controls: ControlsView,
  labelOf: LabelOf,
  language: Language,
  { hasPanels = true } = {},
): TemplateResult {
  if ("node" in card) return nodeMenu(card.node, controls, language, hasPanels);

  const title = labelWithName(card.client, labelOf);
  const client = controls.clients.find(({ name }) => name === card.client);
  if (!client) return itemList(title, [html`<p>${playgroundMessages[language].noActions}</p>`]);
  return itemList(title, clientItems(client, language, hasPanels));
}

function nodeMenu(node: number, controls: ControlsView, language: Language, hasPanels: boolean): TemplateResult {
  const text = playgroundMessages[language];
  const { broker = true, commands = [], reassignment } = controls.nodes.find(({ id }) => id === node) ?? {};
  const title = clusterMessages[language][broker ? "broker" : "controller"](node);
  // Only a running node accepts the command "pause".
  const isRunningBroker = broker && commands.includes("pause");

  return itemList(title, [
    commands.map((nodeCommand) =>
      item(text.node[nodeCommand], applies({ kind: "node", node, command: nodeCommand }), text.nodeHints[nodeCommand]),
    ),
    isRunningBroker
      ? item(text.loseResponse, applies({ kind: "lose-response", node }), text.loseResponseHint)
      : nothing,
    reassignment && hasPanels
      ? item(text.moveReplicas, requests({ do: "reassign", commands: reassignment }), "kafka-reassign-partitions")
      : nothing,
    settingsItem({ kind: "node", id: node }, language),
  ]);
}

function clientItems(client: ControlsView["clients"][number], language: Language, hasPanels: boolean): unknown[] {
  const text = playgroundMessages[language];
  const { name, stream, javaProgram, acknowledgement: current = "implicit" } = client;
  const opens = (menu: "send" | "stream" | "processing"): ((event: Event) => void) =>
    requests({ do: "menu", menu: { menu, client: name } });
  // For a Java program, "close" is a Ctrl-C.
  const hints = { ...text.clientHints, ...(javaProgram !== undefined && { close: javaMessages[language].ctrlC }) };
  const otherAcknowledgements =
    current === "implicit" ? [] : (["accept", "release", "reject"] as const).filter((other) => other !== current);

  // A Java client has its settings in its code.
  let lastItem: unknown = nothing;
  if (javaProgram === undefined) {
    lastItem = settingsItem({ kind: "client", name }, language);
  } else if (hasPanels) {
    lastItem = item(javaMessages[language].showCode, requests({ do: "show-java", name: javaProgram }));
  }

  return [
    client.canSend ? [item(text.sendRecord, opens("send")), item(text.stream, opens("stream"))] : nothing,
    stream ? item(text.stopStream, applies({ kind: "stream", client: name, ...stream, perSecond: 0 })) : nothing,
    client.processingMs === undefined ? nothing : item(text.processing, opens("processing")),
    otherAcknowledgements.map((acknowledgement) =>
      item(text.acknowledgements[acknowledgement], applies({ kind: "acknowledge", client: name, acknowledgement })),
    ),
    client.commands.map((clientCommand) =>
      item(text.client[clientCommand], applies({ kind: "client", name, command: clientCommand }), hints[clientCommand]),
    ),
    lastItem,
  ];
}

/** A stream's rate: in records a second if that is a whole number, and otherwise as an interval. */
function rateText({ stream, streamIntervalUs = 0 }: ControlsView["clients"][number], language: Language): string {
  if (!stream) return "";

  const text = playgroundMessages[language];
  // The interval is exact, but `perSecond` is rounded up to an integer. It is the true rate only if it gives the same
  // interval: one record every 400 ms has a `perSecond` of 3, which would mean one every 333 ms.
  const isWholeRate = Math.floor(1e6 / stream.perSecond) === streamIntervalUs;
  return isWholeRate ? text.streaming(stream.perSecond) : text.streamingEvery(streamIntervalUs / 1000);
}

/** The notes and controls that are drawn on a client's card itself, outside its menu. */
export function clientControls({ name }: ClientView, controls: ControlsView, language: Language): unknown {
  const text = playgroundMessages[language];
  const client = controls.clients.find((candidate) => candidate.name === name);
  if (!client) return nothing;

  const { processingMs, transactionCommands, acknowledgement } = client;
  const rate = rateText(client, language);
  // Processing times are shown only if some client has one above zero.
  const showsProcessing = processingMs !== undefined && controls.clients.some((other) => other.processingMs);
  const refusesRecords = acknowledgement === "release" || acknowledgement === "reject";
  const transactionItems = transactionCommands.map((transactionCommand) =>
    item(
      text.transaction[transactionCommand],
      applies({ kind: "transaction", client: name, command: transactionCommand }),
    ),
  );

  return html`${rate ? html`<p class="note">${rate}</p>` : nothing}
  ${showsProcessing ? html`<p class="note">${text.perRecord(processingMs)}</p>` : nothing}
  ${refusesRecords ? html`<p class="note mono">${acknowledgement.toUpperCase()}</p>` : nothing}
  ${quickSend(client, controls, text)}
  ${transactionItems.length > 0 ? html`<div class="transaction-commands">${transactionItems}</div>` : nothing}`;
}
