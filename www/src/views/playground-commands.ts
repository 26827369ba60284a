// The commands that the parts of the playground and the live view send to their host. They work like those in
// commands.ts, which has the commands that a lesson needs too.

import type { RecordRow } from "../engine/index.js";
import type { Link } from "../run/parse-link.js";
import type { Card } from "./cluster/card.js";
import type { NodeId } from "./flow/graph.js";

export type Panel =
  "console" | "sequence" | "files" | "charts" | "history" | "editor" | "java" | "findings" | "faults" | "records";
/** The picture to show. A node of the flow view selects the brokers' picture, limited to what belongs to that node. */
export type PictureName = "flow" | "brokers" | NodeId;
export type FormName = "topic" | "partitions" | "producer" | "consumer" | "shareConsumer";

/** The popovers that a lesson does not have. */
export type Menu =
  | { menu: "card"; card: Card }
  | { menu: "form"; form: FormName }
  | { menu: "send" | "stream" | "processing"; client: string }
  | { menu: "fault"; api?: string; clientId?: string }
  | { menu: "presets" | "share" | "real" | "report" };

export type PlaygroundCommand =
  | { do: "menu"; menu: Menu; anchor?: Element }
  | { do: "panel"; panel: Panel }
  | { do: "undo" | "restore" | "start-over" | "try-again" | "download-file" | "dismiss" | "toggle-hint" }
  | { do: "show-solution"; actions: string[] }
  | { do: "reassign"; commands: string }
  /** Without a name, this shows a new program. */
  | { do: "show-java"; name?: string }
  | { do: "skip"; us: number }
  | { do: "speed"; speed: number }
  | { do: "show-topic"; topic: string }
  | { do: "show-picture"; picture: PictureName }
  | { do: "explain-record"; row: RecordRow; anchor: Element }
  | { do: "open-preset"; preset: string }
  | { do: "open-saved" | "delete-saved" | "restore-saved"; link: Link }
  | { do: "run-file"; toml: string }
  | { do: "follow" | "save-report" }
  | { do: "inject"; fault: Record<string, string> }
  | { do: "cancel-fault"; id: number };

export const PLAYGROUND_COMMAND = "step-playground-command";

export function request(from: EventTarget, detail: PlaygroundCommand): void {
  from.dispatchEvent(new CustomEvent(PLAYGROUND_COMMAND, { detail, bubbles: true, composed: true }));
}

/** An event listener that sends a command to the playground, where `raises` sends one to any lab. */
export function requests(detail: PlaygroundCommand): (event: Event) => void {
  return ({ currentTarget }) => {
    if (currentTarget) request(currentTarget, detail);
  };
}

/** An event listener that opens a menu beside its element. */
export function opensMenu(menu: Menu): (event: Event) => void {
  return ({ currentTarget: anchor }) => {
    if (anchor instanceof Element) request(anchor, { do: "menu", menu, anchor });
  };
}
