// Recognizes a call of one of Kafka's tools in a text.

/** A tool's script anywhere, or its name at the start of a command and followed by an option. Any dash is a hyphen. */
const KAFKA_COMMAND =
  /\bkafka\p{Dash}[a-z\p{Dash}]+\.(sh|bat)\b|(^|[$#>|/\\]|\b(exec|sudo|(docker|podman|kubectl) run)\s.*)\s*(kafka\p{Dash}[a-z\p{Dash}]+\s+(--|\p{Dash}+[a-z]|\\)|(kcat|kafkacat)\s+\p{Dash})/mu;
/** A tool whose name has a typo, such as `kafak-topics.sh`. */
const MISSPELT_TOOL = /^(\$ )?(\S*\/)?[afkK]{4,6}[-_][a-z_-]+\.sh\s+--/m;
const INVISIBLE = /\p{Cf}/gu;

/** A tool with a typo or an invisible character in its name counts too. The command then runs, and fails. */
export function hasKafkaCommand(text: string): boolean {
  // A soft hyphen may stand in place of the name's own.
  const visible = text.replaceAll("\u00ad", "-").replace(INVISIBLE, "");
  return KAFKA_COMMAND.test(visible) || MISSPELT_TOOL.test(visible);
}
