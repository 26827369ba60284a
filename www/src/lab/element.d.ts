// The public types of <step-lab> and of the elements in the text around it.
// The npm package ships this file for "steplog/step-lab".

/** The `detail` of `step-ready` and `step-change`. */
export interface LabStatus {
  experiment: string;
  mode: "lesson" | "playground";
  /** The narration step, from 1. It is undefined between steps and in an experiment that has none. */
  step: number | undefined;
  stepCount: number;
  us: number;
  atEnd: boolean;
  knobs: Record<string, string>;
  /** Whether the reader has changed a knob or setting, or added a fault. */
  changed: boolean;
  /** A URL fragment, without `#`, that opens this state. */
  link: string;
}

/** Each event bubbles and crosses shadow roots. */
export interface StepLabEventMap {
  /** The first picture of a run is drawn. */
  "step-ready": CustomEvent<LabStatus>;
  /** The position, a knob or a setting has changed. In the playground: the reader has acted. */
  "step-change": CustomEvent<LabStatus>;
  /** The reader has answered the prediction question. `choice` is an index from 0. */
  "step-answer": CustomEvent<{ choice: number }>;
  /** The check of an exercise has ended. */
  "step-verdict": CustomEvent<{ experiment: string; passed: boolean }>;
  /** The lab cannot be shown. */
  "step-error": CustomEvent<{ message: string }>;
}

/** Each is an attribute and a property. An empty string selects the default. */
export interface StepLabProperties {
  /** The name of a built-in experiment. */
  experiment: string;
  /** The URL of an experiment file, relative to the page. */
  src: string;
  /** The values of knobs, such as `acks=all, min.insync.replicas=2`. */
  knobs: string;
  /** A narration step from 1, or `last`. */
  step: string;
  /** `cluster`, `sequence`, `files`, `code`, `output` or `chart`. */
  view: string;
  /** `lesson` or `playground`. */
  mode: string;
  /** A whole number below 2⁶⁴. */
  seed: string;
  /** `light` or `dark`. */
  theme: string;
  autoplay: boolean;
}

export interface StepLabStoryboard {
  /** The URL of the file's storyboard, which `steplog export` writes. With it, the lesson starts without the engine. */
  storyboard: string;
}

export interface StepLabState {
  /** The `link` of a status: the lab opens in that state. */
  state: string;
}

export interface StepLabElement extends HTMLElement, StepLabProperties, StepLabStoryboard, StepLabState {}

export interface StepFactProperties {
  /** The name of a built-in experiment. */
  experiment: string;
  /** The name of one of its facts. */
  name: string;
}

/** The alternatives to `experiment`. If none of the three is given, the fact comes from the nearest lab. */
export interface StepFactSource {
  /** The URL of an experiment file, relative to the page. */
  src: string;
  /** The id of a lab, or the name of its experiment. */
  for: string;
}

export interface StepFactElement extends HTMLElement, StepFactProperties, StepFactSource {}

/** What a click on <step-link> changes in a lab. The lab keeps whatever the link does not specify. */
export interface StepLinkProperties {
  /** The id of a lab, or the name of its experiment. By default the nearest lab. */
  for: string;
  /** The knobs to set. The others get the values that the lab starts with. */
  knobs: string | undefined;
  /** A narration step from 1, or `last`. */
  step: string;
  view: string;
  /** Names as in a caption, such as `broker 2, high watermark`. */
  highlight: string;
}

export interface StepLinkElement extends HTMLElement, StepLinkProperties {}

export interface StepCommandProperties {
  /** The id of a lab, or the name of its experiment. By default the page's first playground, or else a hidden one. */
  for: string;
  /** The client of that lab whose program the block is. */
  as?: string;
}

export interface StepCommandElement extends HTMLElement, StepCommandProperties {}

/** React 19 and later attach `onstep-ready` to the event `step-ready`. */
type StepLabListeners = { [Type in keyof StepLabEventMap as `on${Type}`]: (event: StepLabEventMap[Type]) => void };

type Optional<T> = { [Key in keyof T]?: T[Key] | undefined };

declare global {
  interface HTMLElementTagNameMap {
    "step-lab": StepLabElement;
    "step-fact": StepFactElement;
    "step-link": StepLinkElement;
    "step-command": StepCommandElement;
  }

  // eslint-disable-next-line @typescript-eslint/no-empty-object-type -- merges into the DOM's interface
  interface GlobalEventHandlersEventMap extends StepLabEventMap {}
}

/* eslint-disable @typescript-eslint/ban-ts-comment -- these lines have errors only where React's types are absent */
// @ts-ignore
declare module "react" {
  // @ts-ignore
  type StepElementProps<T> = DetailedHTMLProps<HTMLAttributes<T>, T>;

  namespace JSX {
    interface IntrinsicElements {
      "step-lab": StepElementProps<StepLabElement> &
        Optional<StepLabProperties & StepLabStoryboard & StepLabState & StepLabListeners>;
      "step-fact": StepElementProps<StepFactElement> & Optional<StepFactProperties & StepFactSource> & { name: string };
      "step-link": StepElementProps<StepLinkElement> & Optional<StepLinkProperties>;
      "step-command": StepElementProps<StepCommandElement> & Optional<StepCommandProperties>;
    }
  }
}
