// The content of the playground's popover: its menus and forms, and the details that it shares with a lesson.

import { html, nothing, type TemplateResult } from "lit";

import type { ControlsView, Scene } from "../engine/index.js";
import { DetailsView } from "../lab/details.js";
import { clientLabels } from "../messages/client-labels.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import type { LiveRun } from "../run/live-run.js";
import type { Menu } from "../views/playground-commands.js";
import { addForm, processingForm, sendForm, streamForm } from "./forms.js";
import { cardMenu } from "./menus.js";

export interface Content {
  shown: Menu | DetailsView;
  /** Why the engine refused what was entered. */
  error: string;
}

/** Renders the content that only one kind of viewer has. It returns undefined for any other content. */
export type OwnContent = (shown: Content["shown"]) => TemplateResult | undefined;

interface Context {
  run: LiveRun;
  scene: Scene;
  language: Language;
}

/** The popover's class and its body. */
export function popoverContent({ shown, error }: Content, own: OwnContent, context: Context): [string, TemplateResult] {
  const { run, scene, language } = context;
  if (!(shown instanceof DetailsView)) {
    const body = own(shown) ?? menuBody(shown, context);
    const alert = error ? html`<p class="alarm" role="alert">${error}</p>` : nothing;
    return [`menu-${shown.menu}`, html`${body} ${alert}`];
  }

  const { details } = shown;
  if (details.show !== "settings") return [details.show, own(shown) ?? shown.render(scene, language)];
  return [
    details.show,
    html`<step-settings
      .language=${language}
      .lesson=${run.state.lesson}
      .session=${run.session}
      .target=${details.target}
      .liveNodes=${run.controls.nodes.map(({ id }) => id)}
      .error=${error}
    ></step-settings>`,
  ];
}

function menuBody(menu: Menu, context: Context): unknown {
  const { run, scene, language } = context;
  const { controls } = run;
  const text = playgroundMessages[language];
  const labelOf = clientLabels(run.state.lesson.clients, language);
  switch (menu.menu) {
    case "card":
      return cardMenu(menu.card, controls, labelOf, language);
    case "form":
      return addForm(menu.form, controls, groupIds(scene, controls, menu.form === "shareConsumer"), text);
    case "send":
    case "stream":
    case "processing": {
      const client = controls.clients.find(({ name }) => name === menu.client);
      if (!client) return nothing;

      const label = labelOf(client.name);
      if (menu.menu === "processing") return processingForm(client, label, text);
      if (menu.menu === "send") return sendForm(client, label, controls, text);
      return streamForm(client, label, controls, text);
    }
    default:
      return nothing;
  }
}

/** The ids of the share groups or of the consumer groups, including those whose consumers have not joined yet. */
function groupIds({ groups }: Scene, { clients }: ControlsView, isShare: boolean): string[] {
  const existing = groups.filter(({ protocol }) => (protocol === "share") === isShare).map(({ id }) => id);
  const members = clients.filter(({ kind }) => kind === (isShare ? "share-consumer" : "consumer"));
  const configured = members.flatMap(({ config }) => config.find(([key]) => key === "group.id")?.[1] ?? []);
  return [...existing, ...configured];
}
