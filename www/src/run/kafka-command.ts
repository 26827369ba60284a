// Recognizes a call of one of Kafka's tools in a text.

/**
 * Matches a script such as `kafka-topics.sh` anywhere. Without the extension, as in `kafka-topics --list` or `kcat -P`,
 * the name must begin a command (or follow `exec`, `sudo` or `docker run`), and an option must follow it.
 * Any Unicode dash counts as a hyphen.
 */
const KAFKA_COMMAND =
  /\bkafka\p{Dash}[a-z\p{Dash}]+\.(sh|bat)\b|(^|[$#>|/\\]|\b(exec|sudo|(docker|podman|kubectl) run)\s.*)\s*(kafka\p{Dash}[a-z\p{Dash}]+\s+(--|\p{Dash}+[a-z]|\\)|(kcat|kafkacat)\s+\p{Dash})/mu;
/** A tool whose name has a typo, such as `kafak-topics.sh`. */
const MISSPELT_TOOL = /^(\$ )?(\S*\/)?[afkK]{4,6}[-_][a-z_-]+\.sh\s+--/m;
const INVISIBLE = /\p{Cf}/gu;

/** A tool with a typo or an invisible character in its name counts too. The command then runs, and fails. */
export function hasKafkaCommand(text: string): boolean {
  // A soft hyphen is invisible, but may have replaced a real hyphen in the name, so it is converted and not removed.
  const visible = text.replaceAll("\u00ad", "-").replace(INVISIBLE, "");
  return KAFKA_COMMAND.test(visible) || MISSPELT_TOOL.test(visible);
}
