// The cluster view of a run in which the reader can act.

import { nothing, type TemplateResult } from "lit";

import { clientLabels } from "../client-labels.js";
import type { Controls, LessonInfo } from "../engine/index.js";
import type { Drawing } from "../lab/drawer.js";
import { clusterMessages } from "../messages/cluster.js";
import type { Language } from "../messages/language.js";
import { clusterView, type Picture } from "../views/cluster/cluster-view.js";
import { opensMenu } from "./commands.js";
import { clientControls } from "./menus.js";

export type ClientBody = NonNullable<Picture["live"]>["clientBody"];

/** Without `controls`, the clients have no buttons. */
export function liveCluster(
  drawing: Drawing,
  { cells, details, clients }: LessonInfo,
  controls: Controls | undefined,
  language: Language,
  clientBody?: ClientBody,
): TemplateResult {
  return clusterView({
    ...drawing,
    cells,
    details,
    text: clusterMessages[language],
    labelOf: clientLabels(clients, language),
    live: {
      openMenu: (card) => opensMenu({ menu: "card", card }),
      clientControls: (client) => (controls ? clientControls(client, controls, language) : nothing),
      clientBody,
    },
  });
}
