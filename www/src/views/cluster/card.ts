// What the cards of brokers and clients have in common.

import { html, nothing, type TemplateResult } from "lit";

import { icon } from "../../dom/icons.js";
import { shortNamesIn } from "../../dom/short-name.js";
import type { PartitionView, Scene, Status, Target } from "../../engine/index.js";
import { fixSpacing, labelWithName } from "../../messages/client-labels.js";
import { PUNCTUATION } from "../../messages/language.js";
import { command, opens } from "../commands.js";
import type { Picture } from "./cluster-view.js";
import { troubleOf, type Tone } from "./tones.js";

/** The slash in the name of a program's further client. With spaces, the name wraps there. */
const FURTHER_CLIENT = /\/(?=(producer|consumer|share-consumer)(-\d+)?$)/;

/** A long class name wraps before a capital letter. */
function wrappable(name: string): unknown[] {
  const parts = name.replace(FURTHER_CLIENT, " / ").split(/(?<=\w{5}[a-z])(?=[A-Z])/);
  return parts.map((part, index) => (index > 0 ? html`<wbr />${part}` : part));
}

export function pill(label: string, tone: Tone, hint?: string): TemplateResult {
  return html`<span class="pill ${tone}" title=${hint ?? nothing}>${label}</span>`;
}

export const hasLeader = ({ leader }: PartitionView, { nodes }: Scene): boolean =>
  nodes.some(({ id, status }) => id === leader && troubleOf(status) !== "down");

export function statusPill(status: Status, { text }: Picture): TemplateResult | typeof nothing {
  const trouble = troubleOf(status);
  return trouble ? pill(text.status[status], trouble === "down" ? "bad" : "warn") : nothing;
}

/** The nodes and clients to which this one's link is cut. */
function cutPeers(name: string, { scene }: Picture): string[] {
  const links = scene.cutLinks.filter((ends) => ends.includes(name));
  return [...new Set(links.flat())].filter((end) => end !== name);
}

const isClient = (name: string, { scene }: Picture): boolean => scene.clients.some((client) => client.name === name);

/** A cut is marked at one end: the one that has lost more links, such as an isolated broker, or else at a client. */
function markedPeers(name: string, picture: Picture): string[] {
  const weight = (end: string): number => 2 * cutPeers(end, picture).length + Number(isClient(end, picture));
  return cutPeers(name, picture).filter((peer) => (weight(name) - weight(peer) || peer.localeCompare(name)) > 0);
}

/** Whether its card has a cross. */
export const isCut = (name: string, picture: Picture): boolean => markedPeers(name, picture).length > 0;

export function cutPill(name: string, picture: Picture): TemplateResult | typeof nothing {
  if (!isCut(name, picture)) return nothing;
  const peers = markedPeers(name, picture);
  const all = cutPeers(name, picture);
  const { nodes, clients } = picture.scene;
  const cards = [...nodes.map(({ id }) => String(id)), ...clients.map((client) => client.name)];
  if (all.length > 1 && cards.every((card) => card === name || all.includes(card)))
    return pill(picture.text.isolated, "bad");
  const [broker] = nodes.filter(({ id, broker }) => broker && peers.join() === String(id));
  const names = broker
    ? picture.text.broker(broker.id)
    : peers.map(picture.labelOf).join(PUNCTUATION[picture.text.language].enumeration);
  return pill(fixSpacing(picture.text.cutOff(names)), "bad");
}

/** Whose card it is. */
export type Card = { node: number } | { client: string };

/** A click on a card that begins the next step plays it. The lab's main button does the same for the keyboard. */
export function cardAction(card: string, { action }: Picture): { title: unknown; click: unknown; mark: unknown } {
  if (!action?.cards.includes(card)) return { title: nothing, click: nothing, mark: nothing };
  const click = ({ target }: Event): void => {
    if (target instanceof Element && !target.closest("button, .record")) command(target, { do: "move", direction: 1 });
  };
  return { title: action.label, click, mark: html`<span class="cue">${icon("play")}</span>` };
}

export function cardHeader(
  kind: "producer" | "broker" | "consumer",
  name: string,
  pills: TemplateResult,
  card: Card,
  { text, live, labelOf }: Picture,
): TemplateResult {
  const target: Target = "node" in card ? { kind: "brokers" } : { kind: "client", name: card.client };
  return html`<header>
    <h3 title=${"client" in card ? labelWithName(card.client, labelOf) : name}>
      ${icon(kind)}${wrappable(shortNamesIn(name))}
    </h3>
    ${pills}
    <button
      class="more"
      tabindex=${live ? 0 : -1}
      aria-label=${fixSpacing(live ? text.actionsOf(name) : text.settingsOf(name))}
      @click=${live ? live.openMenu(card) : opens({ show: "settings", target })}
    >
      ${icon("more")}
    </button>
  </header>`;
}
