// Decides whether an experiment's expected values were recorded from Apache Kafka, or written by the file's author.

import { experimentNames } from "../../engine/assets.js";
import type { Checks, LessonInfo } from "../../engine/index.js";

/** The part of a source's path that marks a fact as quoted from a KIP about an earlier Kafka, and not recorded. */
const QUOTED = "/facts/kip-";

/**
 * Whether the facts' expected values were recorded from Apache Kafka. The experiment's name is not enough, because an
 * author's file can be called hello.toml too.
 */
export function areRecorded({ name }: LessonInfo, facts: Checks["facts"]): boolean {
  return experimentNames.includes(name) && facts.some(({ source }) => source !== "" && !source.includes(QUOTED));
}
