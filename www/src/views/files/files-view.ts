// The Files tab. It shows a partition's directory on one broker, as it is at the current position of the run. The
// reader can also open files from their own computer ("local" files).
//
// - The mode is what the tab shows of the directory: its segments, a lookup, the last compaction, or one open file.
// - A lesson's step can direct the tab to a replica and a mode. That is the step's focus (`step.files`). It is applied
//   once, when the step is reached, so that the reader can then look elsewhere.
// - A part is the piece of an open file that is decoded at a time, such as one batch.
//
// Before each render, `#readSession` reads again whatever has become stale. A `Directory` lives in the engine's memory,
// so each must be freed when it is replaced.

import { LitElement, html, nothing, type PropertyValues, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";
import { live } from "lit/directives/live.js";

import { partitionName } from "../../basics/partition-name.js";
import { customElement } from "../../dom/custom-element.js";
import { FocusKeeper } from "../../dom/focus-keeper.js";
import { shared } from "../../dom/theme.js";
import type { Directory, LessonInfo, Position, ReplicaDirectory, Session, StepView } from "../../engine/index.js";
import { messageOf } from "../../messages/error-message.js";
import { filesMessages, type FilesMessages } from "../../messages/files.js";
import type { Language } from "../../messages/language.js";
import { levelStyles } from "../cluster/gauge.js";
import { SEGMENTS, fileSize, modeOf, type Context, type LookupKey, type Mode } from "./context.js";
import { filesStyles } from "./files.css.js";
import { inspector, openFile, type OpenFile } from "./inspector.js";
import { downloadFile, readFiles, type LocalFiles } from "./local-files.js";
import { compactionPicture, lookupPicture, segmentsPicture, type Compaction } from "./pictures.js";

/** The value of the directory menu for the reader's own files. */
const LOCAL = "local";
/** How many notices about the reader's files are shown at most. */
const NOTICES_MAX = 2;
/** The positions in a segment around which its batches can be drawn. */
const FILE_START = 0;
const FILE_END = Infinity;

const keyOf = ({ node, name }: ReplicaDirectory): string => `${node}/${name}`;
const isInternal = ({ name }: ReplicaDirectory): boolean => name.startsWith("__");

/** Orders replicas by name, with internal topics last. */
function compareReplicas(a: ReplicaDirectory, b: ReplicaDirectory): number {
  if (isInternal(a) !== isInternal(b)) return isInternal(a) ? 1 : -1;
  return a.name.localeCompare(b.name, "en", { numeric: true });
}

@customElement("step-files")
export class StepFiles extends LitElement {
  @property({ attribute: false }) session!: Session;
  @property({ attribute: false }) lesson!: LessonInfo;
  @property({ attribute: false }) position!: Position;
  /** While a step is animated, the directory is shown as it was at this event, instead of at `position`. */
  @property({ attribute: false }) earlierEvent: number | undefined;
  /** The narration step at the position. */
  @property({ attribute: false }) step: StepView | undefined;
  @property() language: Language = "en";
  /** The directory that the reader chose: the `keyOf` a replica, or `LOCAL`. */
  @state() private chosen: string | undefined;
  @state() private mode = SEGMENTS;
  @state() private lookupKey: LookupKey = "offset";
  /** The files that the reader has opened. They are kept while a simulated directory is shown. */
  @state() private local: LocalFiles | undefined;
  @state() private dragging = false;
  /** Why the reader's files could not be opened. */
  @state() private failure = "";
  #replicas: ReplicaDirectory[] = [];
  /** The selected replica of the simulated cluster. */
  #replica: ReplicaDirectory | undefined;
  /** The directory of that replica. */
  #simulated: Directory | undefined;
  #compaction: Compaction | undefined;
  /** The file that the last render showed. */
  #open: OpenFile | undefined;
  /** Identifies the step whose focus was applied last. */
  #followedStep = "";

  static override styles = [shared, filesStyles, levelStyles];

  constructor() {
    super();
    new FocusKeeper(this, ".toolbar > *");
    this.addEventListener("dragover", (event) => {
      if (!event.dataTransfer?.types.includes("Files")) return;
      event.preventDefault();
      this.dragging = true;
    });
    this.addEventListener("dragleave", () => (this.dragging = false));
    this.addEventListener("drop", (event) => {
      event.preventDefault();
      this.dragging = false;
      void this.#openLocal([...(event.dataTransfer?.files ?? [])]);
    });
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#simulated?.free();
    this.local?.directory.free();
    this.#forgetCompaction();
    this.#simulated = undefined;
    this.local = undefined;
  }

  /**
   * Skips updates while the session replays a branch, because it cannot be read then. Its next position causes an
   * update. `work(0)`, with a budget of 0 ms, is called for its status.
   */
  protected override shouldUpdate(): boolean {
    return this.isConnected && this.session.work(0).ready;
  }

  protected override willUpdate(changed: PropertyValues): void {
    const { session, earlierEvent, position } = this;
    if (earlierEvent === undefined) return this.#readSession(changed);

    // The session is read at the earlier event, and then returned to its position.
    session.seekEvent(earlierEvent);
    try {
      this.#readSession(changed);
    } finally {
      session.seekEvent(position.event);
    }
  }

  /** Updates the directory, the mode and the compaction, in that order, because each depends on the one before. */
  #readSession(changed: PropertyValues): void {
    const { step } = this;
    // A step's focus is about its result, so it applies once the step has played.
    const focus = this.earlierEvent === undefined ? step?.files : undefined;
    // The key includes the focus, so a step that has one is new twice: when its animation begins, and when it ends.
    // Between steps, the key stays as it is, so leaving a step does not count as reaching a new one.
    const stepKey = step ? JSON.stringify([step.event, focus]) : this.#followedStep;
    const isNewStep = stepKey !== this.#followedStep;
    this.#followedStep = stepKey;

    // A new step overrides the reader's choice of a directory if it has a focus, or if the reader's own files are
    // shown.
    if (isNewStep && (step?.files || this.chosen === LOCAL)) this.chosen = undefined;

    const isDirectoryStale = ["session", "position", "earlierEvent", "chosen"].some((name) => changed.has(name));
    if (isNewStep || isDirectoryStale || !this.#simulated) this.#readDirectory();

    if (isNewStep) this.mode = modeOf(focus, this.#simulated);
    if (this.mode.show === "lookup") this.lookupKey = this.mode.by;

    // Finding a compaction replays part of the run, so it is not repeated while time passes.
    if (isNewStep || changed.has("mode") || changed.has("chosen")) this.#readCompaction();
  }

  #readDirectory(): void {
    this.#replicas = this.session.replicaDirectories();
    this.#replica = this.#replicas.find((replica) => keyOf(replica) === this.chosen) ?? this.#defaultReplica();
    this.#simulated?.free();
    this.#simulated = this.#replica && this.session.directory(this.#replica.node, this.#replica.name);
  }

  #readCompaction(): void {
    this.#forgetCompaction();
    if (this.mode.show !== "compaction" || !this.#replica) return;

    const [before, after] = this.session.lastCompaction(this.#replica.node, this.#replica.name);
    if (before && after) this.#compaction = { before, after };
  }

  /** The step's replica, or the leader of the first topic's first partition. */
  #defaultReplica(): ReplicaDirectory | undefined {
    const focus = this.step?.files;
    const wanted = focus ? partitionName(focus.partition) : `${this.lesson.topics[0]?.name}-0`;

    // Each preference narrows the choice, unless no candidate meets it.
    const preferences: ((replica: ReplicaDirectory) => boolean)[] = [
      ({ name }) => name === wanted,
      (replica) => !isInternal(replica),
      ({ node }) => node === focus?.broker,
      ({ isLeader }) => isLeader,
    ];
    let candidates = this.#replicas;
    for (const isPreferred of preferences) {
      if (candidates.some(isPreferred)) candidates = candidates.filter(isPreferred);
    }
    return candidates[0];
  }

  #forgetCompaction(): void {
    this.#compaction?.before.free();
    this.#compaction?.after.free();
    this.#compaction = undefined;
  }

  async #openLocal(files: File[]): Promise<void> {
    if (files.length === 0) return;
    this.failure = "";

    let local: LocalFiles;
    try {
      local = await readFiles(files);
    } catch (error) {
      this.failure = messageOf(error, this.language);
      return;
    }
    if (!this.isConnected) return local.directory.free();

    this.local?.directory.free();
    this.local = local;
    this.chosen = LOCAL;

    // Without a segment, there is no picture of the directory, so the first file is opened.
    const opened = local.directory.files();
    const hasSegment = opened.some(({ kind }) => kind === "log");
    this.mode = opened[0] && !hasSegment ? { show: "file", name: opened[0].name } : SEGMENTS;
  }

  // ---- rendering ----

  /** The reader's files, if they are the directory that is shown. */
  get #shownLocal(): LocalFiles | undefined {
    return this.chosen === LOCAL ? this.local : undefined;
  }

  override render(): TemplateResult {
    const text = filesMessages[this.language];
    const directory = this.#shownLocal?.directory ?? this.#simulated;
    if (this.dragging) return html`<p class="drop">${text.drop}</p>`;
    if (!directory) return html`<p class="sentence">${text.noPartitions}</p>`;

    const go = (mode: Mode): void => {
      this.mode = mode;
    };
    const { cells, details } = this.lesson;
    const context = { directory, files: directory.files(), cells, details, text, go };
    const open = openFile(this.mode, context, this.#open);
    this.#open = open;

    const notices = this.#shownLocal?.notices.slice(0, NOTICES_MAX);
    const canGoBack = open || this.mode.show === "compaction";
    const backButton = html`<button class="back" @click=${() => go(SEGMENTS)}>← ${text.back}</button>`;
    return html`<div class="toolbar">
        ${canGoBack ? backButton : this.#directoryMenu(text)} ${this.#fileMenu(context, open)}
        ${open ? this.#fileActions(context, open) : this.#directoryActions(text)}
      </div>
      ${this.failure ? html`<p class="notice" role="alert">${this.failure}</p>` : nothing}
      ${notices?.map((notice) => html`<p class="notice" role="status">${notice(text)}</p>`)}
      ${open ? inspector(open, context, this.language) : this.#picture(context)}`;
  }

  #picture(context: Context): TemplateResult {
    const { mode } = this;
    if (mode.show === "lookup") return lookupPicture(mode, context);
    if (mode.show === "compaction") {
      if (this.#compaction) return compactionPicture(this.#compaction, context);
      return html`<p class="sentence" role="status">${context.text.notCompacted}</p>`;
    }

    // The reader's files show their first batches, and a simulated log shows its newest.
    if (this.#shownLocal) return segmentsPicture(context, FILE_START);
    return segmentsPicture(context, FILE_END, this.#replica);
  }

  #directoryMenu(text: FilesMessages): TemplateResult {
    const current = this.#shownLocal ? LOCAL : this.#replica && keyOf(this.#replica);
    const option = (value: string, label: string): TemplateResult =>
      html`<option value=${value} .selected=${live(value === current)}>${label}</option>`;
    const replicas = this.#replicas.toSorted(compareReplicas);

    const choose = (event: Event): void => {
      this.chosen = valueOf(event);
      this.mode = SEGMENTS;
    };

    return html`<select class="directory" aria-label=${text.replica} @change=${choose}>
      ${this.local ? option(LOCAL, text.ownFiles) : nothing}
      ${replicas.map((replica) => option(keyOf(replica), text.onNode(replica.name, replica.node)))}
    </select>`;
  }

  #fileMenu({ files, text }: Context, open: OpenFile | undefined): TemplateResult {
    const choose = (event: Event): void => {
      const name = valueOf(event);
      this.mode = name ? { show: "file", name } : SEGMENTS;
    };
    // The files of the parent directory are listed last, and are not counted among the partition's.
    const inPartition = files.filter(({ name }) => !name.startsWith("../"));
    const inParent = files.filter(({ name }) => name.startsWith("../"));
    const options = [...inPartition, ...inParent].map(
      ({ name, size }) =>
        html`<option value=${name} .selected=${live(name === open?.file.name)}>${name} (${fileSize(size)})</option>`,
    );

    return html`<select class="files ${open ? "open" : ""}" aria-label=${text.file} @change=${choose}>
      <option value="" .selected=${live(!open)}>${text.allFiles(inPartition.length)}</option>
      ${options}
    </select>`;
  }

  /**
   * The toolbar while no file is open: the lookup by offset or timestamp, and links to the compaction and to local
   * files.
   */
  #directoryActions(text: FilesMessages): TemplateResult {
    const { mode } = this;
    if (mode.show === "compaction") return html``;

    const value = mode.show === "lookup" ? mode.value : undefined;
    const chooseKey = (event: Event): void => this.#lookUp(valueOf(event) as LookupKey, value);
    const enterValue = (event: Event): void =>
      this.#lookUp(this.lookupKey, valueOf(event) ? Number(valueOf(event)) : undefined);

    const offersCompaction = !this.#shownLocal && this.#replica?.isCompacted;
    const compactionLink = html`<button class="link" @click=${() => (this.mode = { show: "compaction" })}>
      ${text.lastCompaction}
    </button>`;

    return html`<span class="find">
        <select aria-label=${text.findBy} @change=${chooseKey}>
          ${(["offset", "timestamp"] as const).map(
            (key) => html`<option value=${key} .selected=${live(key === this.lookupKey)}>${text.find[key]}</option>`,
          )}
        </select>
        <input
          type="number"
          aria-label=${text.find[this.lookupKey]}
          .value=${String(value ?? "")}
          @input=${enterValue}
        />
      </span>
      <span class="actions">
        ${offersCompaction ? compactionLink : nothing}
        <button class="link" data-control title=${text.openHint} @click=${() => this.#picker?.click()}>
          ${text.open}
        </button>
        <input type="file" multiple hidden @change=${this.#openPicked} />
      </span>`;
  }

  /** Shows the lookup of an offset or a timestamp. Without a whole number to look up, it shows the segments. */
  #lookUp(by: LookupKey, value: number | undefined): void {
    this.lookupKey = by;
    this.mode = value !== undefined && Number.isSafeInteger(value) ? { show: "lookup", by, value } : SEGMENTS;
  }

  #openPicked({ target }: Event): void {
    if (!(target instanceof HTMLInputElement)) return;
    void this.#openLocal([...(target.files ?? [])]);
    // An emptied input reports a change even if the same files are picked again.
    target.value = "";
  }

  get #picker(): HTMLInputElement | null {
    return this.renderRoot.querySelector("input[type=file]");
  }

  /** The toolbar while a file is open: buttons for its previous and next part, and its download. */
  #fileActions({ directory, text }: Context, { file, part }: OpenFile): TemplateResult {
    const moveButton = (position: number | undefined, label: string, symbol: string): TemplateResult => {
      const move = (): void => {
        if (position !== undefined) this.mode = { show: "file", name: file.name, position };
      };
      return html`<button aria-label=${label} aria-disabled=${position === undefined} @click=${move}>
        ${symbol}
      </button>`;
    };
    const hasOtherParts = part.previous !== undefined || part.next !== undefined;
    const moveButtons = [moveButton(part.previous, text.previous, "‹"), moveButton(part.next, text.next, "›")];
    const downloadLink = html`<button class="link" data-control @click=${() => downloadFile(directory, file)}>
      ${text.download}
    </button>`;

    return html`<span class="actions">
      ${hasOtherParts ? moveButtons : nothing} ${this.#shownLocal ? nothing : downloadLink}
    </span>`;
  }

  /** Scrolls the picture, but not the host page, to what is selected or newest. */
  protected override updated(changed: PropertyValues): void {
    if (!["mode", "chosen", "step", "earlierEvent"].some((name) => changed.has(name))) return;

    const pane = this.renderRoot.querySelector(".picture:not(.compaction), .strip");
    // The first of these that is drawn is scrolled to: a batch, the segment of a lookup, or the active segment.
    const target = [".selected", ".chosen", ".pill.active"]
      .map((selector) => pane?.querySelector(selector))
      .find(Boolean);
    if (pane && target) centreIfHidden(pane, target);
  }
}

/** Scrolls a pane so that `target` is centred in each direction in which it is not wholly visible. */
function centreIfHidden(pane: Element, target: Element): void {
  const paneBox = pane.getBoundingClientRect();
  const targetBox = target.getBoundingClientRect();
  if (targetBox.top < paneBox.top || targetBox.bottom > paneBox.bottom)
    pane.scrollTop += targetBox.top - paneBox.top - (paneBox.height - targetBox.height) / 2;
  if (targetBox.left < paneBox.left || targetBox.right > paneBox.right)
    pane.scrollLeft += targetBox.left - paneBox.left - (paneBox.width - targetBox.width) / 2;
}

function valueOf({ target }: Event): string {
  return target instanceof HTMLSelectElement || target instanceof HTMLInputElement ? target.value : "";
}
