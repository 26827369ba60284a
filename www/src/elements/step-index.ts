// <step-index>: the lab's front page. Shows the experiment that the address names, and below it the list of all.

import { LitElement, css, html, type TemplateResult } from "lit";
import { customElement, state } from "lit/decorators.js";

import type { Localized } from "../engine.js";
import { experimentNames, experimentTitles } from "../experiments.js";
import { languageOf, messages } from "../messages/index.js";
import { shared, tokens } from "./theme.js";

@customElement("step-index")
export class StepIndex extends LitElement {
  @state() private titles: Localized[] = [];

  static override styles = [
    tokens,
    shared,
    css`
      nav {
        margin-top: 24px;
      }
      ul {
        list-style: none;
        display: grid;
        grid-template-columns: repeat(auto-fill, minmax(min(100%, 280px), 1fr));
        gap: 8px;
        margin: 0;
        padding: 0;
      }
      a {
        display: block;
        height: 100%;
        padding: 6px 12px;
        border: 1px solid var(--_line);
        border-radius: 8px;
        color: var(--_ink);
        background: var(--_bg);
        text-decoration: none;
      }
      a:hover {
        border-color: var(--_soft);
      }
      a[aria-current="page"] {
        border-color: var(--_accent);
        box-shadow: inset 0 0 0 1px var(--_accent);
      }
      small {
        display: block;
        font: 12px var(--_mono);
        color: var(--_soft);
      }
    `,
  ];

  override connectedCallback(): void {
    super.connectedCallback();
    void experimentTitles().then((titles) => (this.titles = titles));
  }

  override render(): TemplateResult {
    const language = languageOf(this);
    const chosen = new URLSearchParams(location.search).get("experiment") ?? experimentNames[0] ?? "";
    const address = (name: string): string =>
      `?${new URLSearchParams({ lang: language, experiment: name }).toString()}`;
    return html`
      <step-lab experiment=${chosen}></step-lab>
      <nav aria-label=${messages(language).experiments}>
        <ul>
          ${experimentNames.map(
            (name, index) =>
              html`<li>
                <a href=${address(name)} aria-current=${name === chosen ? "page" : "false"}
                  >${this.titles[index]?.[language] ?? name}<small>${name}</small></a
                >
              </li>`,
          )}
        </ul>
      </nav>
    `;
  }
}
