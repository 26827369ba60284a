// The card and the menu of a real client. Its internal state is unknown, so they show only what its traffic proves.

import { html, nothing, type TemplateResult } from "lit";

import { partitionName } from "../basics/partition-name.js";
import { shortNamesIn } from "../dom/short-name.js";
import type { ClientView } from "../engine/index.js";
import type { LiveMessages } from "../messages/live.js";
import { item, itemList } from "../playground/menus.js";
import { chips, isOnlyCounted } from "../views/cluster/clients.js";
import type { Picture } from "../views/cluster/cluster-view.js";
import { consumes } from "../views/cluster/labels.js";
import { requests } from "../views/playground-commands.js";

const COMMITTED_SHOWN = 4;
const USUAL_API: Partial<Record<ClientView["role"], string>> = {
  producer: "Produce",
  consumer: "Fetch",
  "share-consumer": "ShareFetch",
};

export function realClientBody(
  client: ClientView,
  picture: Picture,
  { card: text }: LiveMessages,
): TemplateResult | undefined {
  const { real, role, status, acks, transactionalId, inFlight, acknowledged, failed, received } = client;
  if (!real) return undefined;

  const sent = inFlight.total + acknowledged.total + failed.total;
  const isProducer = role === "producer" || sent > 0;

  const list = (name: "inFlight" | "acknowledged" | "failed" | "received", label: string): TemplateResult =>
    html`<div class="list ${name}">
      <span class="note" data-count=${name}>${label} <b>${client[name].total}</b></span>
      ${isOnlyCounted(client, client[name], picture) ? nothing : html`<span class="chips">${chips(client, name, client[name], picture)}</span>`}
    </div>`;

  const offsets = real.committed.map(({ partition, offset }) => `${partitionName(partition)}: ${offset}`);

  return html`
    ${status === "closed" ? html`<p class="note">${text.disconnected}</p>` : nothing}
    ${transactionalId ? html`<p class="note transactional">${picture.text.transaction(shortNamesIn(transactionalId))}</p>` : nothing}
    ${isProducer ? html`<p class="note" data-count="sent">${text.sent} <b>${sent}</b></p>` : nothing}
    ${real.retries > 0 ? html`<p class="note" data-count="retries">${text.retries} <b>${real.retries}</b></p>` : nothing}
    ${isProducer ? list("acknowledged", acks === "0" ? text.withoutAcks : text.acknowledged) : nothing}
    ${inFlight.total > 0 ? list("inFlight", text.unacknowledged) : nothing}
    ${failed.total > 0 ? list("failed", text.failed) : nothing}
    ${consumes(role) || received.total > 0 ? list("received", text.fetched) : nothing}
    ${
      offsets.length > 0
        ? html`<p class="note committed" title=${offsets.join("\n")}>
            ${text.committed}
            ${offsets.slice(0, COMMITTED_SHOWN).map((offset) => html`<b>${shortNamesIn(offset)}</b> `)}
            ${offsets.length > COMMITTED_SHOWN ? picture.text.more(offsets.length - COMMITTED_SHOWN) : nothing}
          </p>`
        : nothing
    }
  `;
}

export function realClientMenu({ name, role, real }: ClientView, text: LiveMessages): TemplateResult | undefined {
  if (!real) return undefined;
  const { clientId, producerId, memberId } = real;
  const ids = Object.entries({ "client.id": clientId, "producer id": producerId, "member id": memberId });
  const menu = { menu: "fault", api: USUAL_API[role] ?? "", clientId } as const;
  return html`${itemList(name, [item(text.faults.open, requests({ do: "menu", menu }))])}
    <dl class="properties">
      ${ids.map(([term, id]) =>
        id === undefined
          ? nothing
          : html`<dt>${term}</dt>
              <dd>${id}</dd>`,
      )}
    </dl>`;
}
