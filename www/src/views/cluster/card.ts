// The parts that the cards of brokers and clients have in common: the header, the pills (small coloured labels) and the
// marks of cut network links. A card is identified by a client's name, or by a node's id as a string.

import { html, nothing, type TemplateResult } from "lit";

import { icon } from "../../dom/icons.js";
import { shortNamesIn } from "../../dom/short-name.js";
import type { PartitionView, Scene, ProcessStatus, Target } from "../../engine/index.js";
import { fixSpacing, labelWithName } from "../../messages/client-labels.js";
import { PUNCTUATION } from "../../messages/language.js";
import { command, opens } from "../commands.js";
import type { Picture } from "./cluster-view.js";
import { troubleOf, type Tone } from "./tones.js";

/** Matches the slash in the name of an additional client that a program has created, such as `App/consumer-2`. */
const FURTHER_CLIENT = /\/(?=(producer|consumer|share-consumer)(-\d+)?$)/;
/** Matches before a capital letter inside a long class name. */
const CAMEL_CASE_BREAK = /(?<=\w{5}[a-z])(?=[A-Z])/;

/** Lets a name wrap at the slash of `App/consumer-2`, and between the words of a class name. */
function wrappable(name: string): unknown[] {
  const parts = name.replace(FURTHER_CLIENT, " / ").split(CAMEL_CASE_BREAK);
  return parts.map((part, index) => (index > 0 ? html`<wbr />${part}` : part));
}

export function pill(label: string, tone: Tone, hint?: string): TemplateResult {
  return html`<span class="pill ${tone}" title=${hint ?? nothing}>${label}</span>`;
}

/** Whether a partition has a leader that is not down. */
export const hasLeader = ({ leader }: PartitionView, { nodes }: Scene): boolean =>
  nodes.some(({ id, status }) => id === leader && troubleOf(status) !== "down");

export function statusPill(status: ProcessStatus, { text }: Picture): TemplateResult | typeof nothing {
  const trouble = troubleOf(status);
  return trouble ? pill(text.status[status], trouble === "down" ? "bad" : "warn") : nothing;
}

/** The nodes and clients to which the link of this node or client is cut. */
function cutPeers(name: string, { scene }: Picture): string[] {
  const links = scene.cutLinks.filter((ends) => ends.includes(name));
  return [...new Set(links.flat())].filter((end) => end !== name);
}

const isClient = (name: string, { scene }: Picture): boolean => scene.clients.some((client) => client.name === name);

/** A cut link is marked on only one of its two cards. This returns whether that is the card `name`, and not `peer`. */
function marksCut(name: string, peer: string, picture: Picture): boolean {
  // The end that has lost more links, such as an isolated broker, gets the mark.
  const moreCuts = cutPeers(name, picture).length - cutPeers(peer, picture).length;
  if (moreCuts !== 0) return moreCuts > 0;

  // Otherwise a client gets it rather than a node. Between two of a kind, the alphabetically first gets it.
  if (isClient(name, picture) !== isClient(peer, picture)) return isClient(name, picture);
  return peer.localeCompare(name) > 0;
}

function markedPeers(name: string, picture: Picture): string[] {
  return cutPeers(name, picture).filter((peer) => marksCut(name, peer, picture));
}

/** Whether a card has the mark of a cut link. */
export const isCut = (name: string, picture: Picture): boolean => markedPeers(name, picture).length > 0;

/** Whether a node has the mark of a cut link to a client. Only then does a cross belong on the clients' side. */
export const isCutFromClient = (name: string, picture: Picture): boolean =>
  markedPeers(name, picture).some((peer) => isClient(peer, picture));

/** The pill on a card with cut links. It says "isolated" if all links are cut, and otherwise names the other ends. */
export function cutPill(name: string, picture: Picture): TemplateResult | typeof nothing {
  if (!isCut(name, picture)) return nothing;

  const { text, scene } = picture;
  const cards = [...scene.nodes.map(({ id }) => String(id)), ...scene.clients.map((client) => client.name)];
  const unreachable = cutPeers(name, picture);
  const isIsolated = unreachable.length > 1 && cards.every((card) => card === name || unreachable.includes(card));
  if (isIsolated) return pill(text.isolated, "bad");

  const peers = markedPeers(name, picture);
  // A single broker is written as "broker 2". In a list, nodes appear by their id alone.
  const onlyBroker = scene.nodes.find(({ id, broker }) => broker && peers.join() === String(id));
  const names = onlyBroker
    ? text.broker(onlyBroker.id)
    : peers.map(picture.labelOf).join(PUNCTUATION[text.language].enumeration);
  return pill(fixSpacing(text.cutOff(names)), "bad");
}

/** The node or client that a card shows. */
export type Card = { node: number } | { client: string };

/**
 * If the next step's action affects this card, a click on the card plays that step. This returns the tooltip, the
 * listener and the play icon for that. Keyboard users have the lab's Next button instead.
 */
export function cardAction(card: string, { action }: Picture): { title: unknown; click: unknown; mark: unknown } {
  if (!action?.cards.includes(card)) return { title: nothing, click: nothing, mark: nothing };
  const click = ({ target }: Event): void => {
    if (target instanceof Element && !target.closest("button, .record")) command(target, { do: "move", direction: 1 });
  };
  return { title: action.label, click, mark: html`<span class="cue">${icon("play")}</span>` };
}

/** Draws a card's name, its pills and a button, which opens the settings or, in a live run, the menu of actions. */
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
