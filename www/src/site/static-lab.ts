// Renders a lab as static HTML. It runs only under Node, when scripts/prerender.ts builds the site.
//
// No script can measure the page, so each picture is drawn for a wide and for a narrow screen, and CSS shows one.
// A storyboard is a lesson's precomputed run. It has the shots of each step, which are the scenes of its animation.

import { render } from "@lit-labs/ssr";
import { collectResultSync } from "@lit-labs/ssr/lib/render-result.js";
import { css, html, type CSSResultGroup, type TemplateResult } from "lit";

import { tokens } from "../dom/theme.js";
import { openSession, type Scene, type Shot } from "../engine/index.js";
import { workUntil } from "../engine/scheduler.js";
import type { StoredOpening } from "../engine/still.js";
import { labStyles } from "../lab/lab-styles.js";
import { labTemplate } from "../lab/lab-template.js";
import { stepList } from "../lab/narration.js";
import { Player, isSceneView } from "../lab/player.js";
import { DEFAULT_SPACE } from "../lab/room.js";
import { Run } from "../lab/run.js";
import { StoredRun } from "../lab/stored-run.js";
import { Storyboards, type Knobs } from "../lab/storyboards.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { siteMessages } from "../messages/site.js";
import { OpeningPicture, openingTemplate } from "../playground/opening-picture.js";
import { parseKnobs, parseSeed, parseStep, parseView } from "../run/attributes.js";
import type { Space } from "../views/cluster/layout.js";
import { loadShares } from "../views/cluster/load-shares.js";
import { staticSequence, staticSequenceStyles } from "./static-sequence.js";
import { windowWide } from "./step-index.css.js";

export { Facts } from "../elements/facts.js";

/** A prerendered lab. `opening` and `end` are its first and last pictures, each as the HTML of a shadow root. */
export interface StaticLab {
  opening: string;
  narration: string;
  end: string;
}

interface ByWidth<T> {
  wide: T;
  narrow: T;
}

/**
 * The room for the brokers, which a live lab would measure. These are its usual sizes in the book: wide in a 720 px
 * column, and narrow on a 390 px phone. The key is the number of client columns beside the brokers.
 */
const SPACES: Record<0 | 1 | 2, ByWidth<Space>> = {
  0: { wide: { width: 674, height: 351 }, narrow: { width: 338, height: 340 } },
  1: { wide: { width: 442, height: 351 }, narrow: { width: 338, height: 250 } },
  2: { wide: { width: 324, height: 351 }, narrow: { width: 326, height: 215 } },
};
/** A sequence diagram has the full width, as the brokers have when there are no clients. */
const SEQUENCE_SPACES = SPACES[0];

/** The brokers' usual room in the playground, in a window of 1280 × 650 and on a 390 px phone. */
const PLAYGROUND_SPACES: ByWidth<Space> = { wide: { width: 540, height: 409 }, narrow: { width: 326, height: 240 } };

/** A picture is `hidden` until its stylesheet has loaded, so it never appears unstyled. */
const widths = css`
  @container lab (width > 560px) {
    .wide-lab {
      display: block;
    }
  }
  @container lab (max-width: 560px) {
    .narrow-lab {
      display: block;
    }
  }
`;

function cssOf(styles: CSSResultGroup): string {
  return Array.isArray(styles) ? styles.map(cssOf).join("\n") : String(styles).replace(/\s+/g, " ");
}

/** The stylesheet that all pictures of lessons share. */
export const stylesheet = cssOf([
  labStyles,
  staticSequenceStyles,
  widths,
  css`
    .overlaid {
      display: grid;
    }
    .overlaid > * {
      grid-area: 1 / 1;
    }
    .overlaid > * + * {
      visibility: hidden;
    }
    /* The book makes a lab lower in such a window, and only the live lab can lay itself out for that. */
    @media screen and (max-height: 720px) {
      .wide-lab .flow {
        zoom: 0.78;
      }
    }
  `,
]);

export const playgroundStylesheet = cssOf([tokens, OpeningPicture.styles, widths, windowWide(":host")]);

export function staticPlayground(stored: StoredOpening, language: Language): string {
  const draw = (space: Space): string => toHtml(openingTemplate(stored, space, language));
  return bothWidths(draw(PLAYGROUND_SPACES.wide), draw(PLAYGROUND_SPACES.narrow));
}

const bothWidths = (wide: string, narrow: string): string =>
  `<div class="wide-lab" hidden>${wide}</div><div class="narrow-lab" hidden>${narrow}</div>`;

/** Renders a lab in both languages. `storyboards` is the text of the lesson's storyboard file, if it has one. */
export async function staticLab(
  compiled: Uint8Array,
  storyboards: string | undefined,
  attributes: Record<string, string>,
): Promise<Record<Language, StaticLab>> {
  const text = labMessages.en;
  const { seed = "", knobs = "", step = "", view = "" } = attributes;
  await loadShares();
  const run = await openRun(compiled, storyboards, parseSeed(seed, text), parseKnobs(knobs, text));

  try {
    const player = new Player(run, ignore);
    player.chosenView = parseView(view, text);
    const start = parseStep(step, text) ?? "first";
    player.holdsFirstStep = start === "first";

    await run.go(typeof start === "number" ? { step: start } : start);
    const shots = run.state.storyboard?.flatMap(({ shots }) => shots);
    const opening = picturesAtBothWidths(player, shots);
    await run.go("last");
    const end = picturesAtBothWidths(player);

    const inLanguage = (language: Language): StaticLab => ({
      opening: opening[language],
      narration: toHtml(narration(player, language)),
      end: end[language],
    });
    return { en: inLanguage("en"), zh: inLanguage("zh") };
  } finally {
    if (run.session) run.close();
  }
}

const ignore = (): void => undefined;

/** Opens the stored run if a storyboard has these knobs. Otherwise it simulates the run to its end. */
async function openRun(
  compiled: Uint8Array,
  storyboardsText: string | undefined,
  seed: bigint | undefined,
  knobs: Knobs,
): Promise<Run | StoredRun> {
  const storyboards = storyboardsText === undefined ? undefined : new Storyboards(storyboardsText, seed);
  const storyboard = storyboards?.find(knobs);
  if (storyboards && storyboard) return new StoredRun(storyboards, storyboard, ignore);

  const session = await openSession(Promise.resolve(compiled), seed, knobs);
  await workUntil(session, () => false);
  const failed = (error: unknown): never => {
    throw error;
  };
  return new Run(session, { changed: ignore, failed });
}

/**
 * The attributes that are removed from a picture. A static picture does not use them, and they are a quarter of its
 * size. Under Node, a link's `href` would also name a file on the builder's disk.
 */
const UNUSED_ATTRIBUTES = /\s((?<=<a\s)href|title|aria-(label|hidden)|data-(shape|part|record|place|hop))="[^"]*"/g;

/**
 * A key for the producers' cards of a scene. It ignores the values of digits, because cards that differ only in those
 * have the same height.
 */
const producersOf = ({ clients }: Scene): string =>
  JSON.stringify(clients.filter(({ role }) => role === "producer")).replace(/\d/g, "0");

/**
 * Draws the player's position at both widths. The pictures reserve the room that the live lab will reserve for `shots`.
 */
function picturesAtBothWidths(player: Player, shots?: Shot[]): Record<Language, string> {
  // Only the views of a scene and a stored sequence diagram can be drawn without a script. The cluster replaces others.
  const hasStoredSequence = player.view === "sequence" && player.run.state.sequence;
  if (!isSceneView(player.view) && !hasStoredSequence) player.chosenView = "cluster";

  const spaces = SPACES[clientColumns(player)];
  const wide = picture(player, spaces.wide, SEQUENCE_SPACES.wide.width);
  // On a phone the producers are above the brokers, so their later heights matter.
  const laterScenes = shots && scenesWithDistinctProducers(player, spaces.narrow, shots);
  const narrow = picture(player, spaces.narrow, SEQUENCE_SPACES.narrow.width, laterScenes);
  return { en: bothWidths(wide.en, narrow.en), zh: bothWidths(wide.zh, narrow.zh) };
}

/** The number of columns of clients beside the brokers. */
function clientColumns(player: Player): 0 | 1 | 2 {
  const { cards } = player.fittedScene(DEFAULT_SPACE).layout;
  const hasLeft = cards.producers.length > 0;
  const hasRight = cards.consumers.length > 0 || cards.hasDatabase;
  if (hasLeft && hasRight) return 2;
  return hasLeft || hasRight ? 1 : 0;
}

function scenesWithDistinctProducers(player: Player, space: Space, shots: Shot[]): Scene[] {
  const scenes = shots.map((shot) => player.fittedScene(space, shot).scene);
  return [...new Map(scenes.map((scene) => [producersOf(scene), scene])).values()];
}

function picture(player: Player, space: Space, sequenceWidth: number, laterScenes?: Scene[]): Record<Language, string> {
  const inLanguage = (language: Language): string => {
    const sequence = staticSequence(player, sequenceWidth, language);
    const template = labTemplate(player, { language, space, laterScenes, staticSequence: sequence });
    return toHtml(template).replace(UNUSED_ATTRIBUTES, "");
  };
  return { en: inLanguage("en"), zh: inLanguage("zh") };
}

function narration({ run }: Player, language: Language): TemplateResult {
  const { timeline, lesson } = run.state;
  if (timeline.steps.length === 0) return html`<p>${lesson.about[language]}</p>`;
  return html`<p>${siteMessages[language].withoutScript}</p>
    ${stepList(timeline, language)}`;
}

/** Renders a template without indentation. It drops Lit's markers, because the live lab replaces the picture. */
function toHtml(template: TemplateResult): string {
  return collectResultSync(render(template))
    .replace(/<!--\/?lit-(part|node)[^>]*-->|<\?>/g, "")
    .replace(/\s*\n\s*/g, "\n");
}
