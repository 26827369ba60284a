// The menus that replace, share or export the playground's scenario.

import { html, nothing, type TemplateResult } from "lit";

import type { Catalog } from "../catalog/catalog.js";
import type { UserAction } from "../engine/index.js";
import "../export/step-share.js";
import type { Subject } from "../lab/shared-run.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import { requests, type Menu } from "../views/playground-commands.js";
import { CHALLENGE_PREFIX } from "./challenge.js";
import { item, itemList } from "./menus.js";
import "./run-for-real.js";

interface Context {
  language: Language;
  catalog: Catalog | undefined;
  subject: () => Subject;
  /** The actions of the current branch. */
  actions: UserAction[];
  currentFile: () => Promise<string>;
}

export function scenarioMenu({ menu }: Menu, context: Context): TemplateResult | undefined {
  const { language } = context;
  const text = playgroundMessages[language];
  switch (menu) {
    case "presets":
      return presets(context);
    case "share":
      return html`<step-share
          .subject=${context.subject()}
          .actions=${context.actions}
          .language=${language}
        ></step-share>
        <div class="items">${item(text.downloadFile, requests({ do: "download-file" }), text.downloadFileHint)}</div>`;
    case "real":
      return html`<step-run-for-real .currentFile=${context.currentFile} .language=${language}></step-run-for-real>`;
    default:
      return undefined;
  }
}

function presets({ catalog, language }: Context): TemplateResult {
  const text = playgroundMessages[language];
  const named = (prefix: string): TemplateResult[] =>
    (catalog?.experiments ?? [])
      .filter(({ name }) => name.startsWith(prefix))
      .map(({ name, title }) => item(title[language], requests({ do: "open-preset", preset: name })));
  const challenges = named(CHALLENGE_PREFIX);
  return html`<p class="warning">${text.presetsHint}</p>
    ${itemList(text.presets, [item(text.startOver, requests({ do: "start-over" })), named("playground")])}
    ${challenges.length > 0 ? itemList(text.challenges, challenges) : nothing}`;
}
