// Decides whether an experiment's expected values were recorded from Apache Kafka, or written by the file's author.

import { experimentNames } from "../../engine/assets.js";
import type { Checks, LessonInfo } from "../../engine/index.js";

/**
 * If a fact's source has this in its path, the value is quoted from a KIP about an earlier Kafka, and was not recorded.
 */
const QUOTED = "/facts/kip-";

/**
 * Whether the facts' expected values were recorded from Apache Kafka. The experiment's name is not enough, because an
 * author's file can be called hello.toml too.
 */
export function areRecorded({ name }: LessonInfo, facts: Checks["facts"]): boolean {
  return experimentNames.includes(name) && facts.some(({ source }) => source !== "" && !source.includes(QUOTED));
}
