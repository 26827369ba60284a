// Tells a built-in experiment's expected values from an author's own.

import { experimentNames } from "../../engine/assets.js";
import type { Checks, LessonInfo } from "../../engine/index.js";

/** A source with this in its path quotes a KIP about an earlier Kafka, and is no recording. */
const QUOTED = "/facts/kip-";

/**
 * Whether the facts' expected values were recorded from Apache Kafka. The experiment's name is not enough, because an
 * author's file can be called hello.toml too.
 */
export function areRecorded({ name }: LessonInfo, facts: Checks["facts"]): boolean {
  return experimentNames.includes(name) && facts.some(({ source }) => source !== "" && !source.includes(QUOTED));
}
