//! Validates a single config value, with the error messages of `org.apache.kafka.common.config.ConfigDef`.
//!
//! A value is first parsed by its key's type, which gives its *canonical* text: ` +3 ` becomes `3`. It is then checked
//! by the key's validator, `Key::valid`, which is a rule and may have choices after a colon:
//!
//! | Validator | Accepts |
//! |---|---|
//! | `-` | anything |
//! | `>=1`, `1..9` | a number in this range; a prefix of `-1` and a vertical bar also allows −1 |
//! | `in:a,b`, `IN:a,b` | one of these choices; `IN` ignores case |
//! | `list` | a list without empty elements |
//! | `in!:a,b`, `list!` | what `in` and `list` accept, except for an empty list |
//! | `nonempty`, `throttled`, `reset` | a non-empty string, a list of replicas, an offset reset strategy |

use std::cmp::Ordering;
use std::fmt;

use super::decimal::Decimal;
use super::key::{Key, Table, Type};
use crate::basics::message::{Argument, Message, message};
use crate::basics::ordered::{BTreeMap, BTreeSet};

/// Why a configuration is invalid. Displays as Kafka's `ConfigException` message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConfigError {
    /// A key without a default is not set.
    Missing {
        key: &'static str,
    },
    Invalid {
        key: String,
        value: String,
        why: Message,
    },
    /// No such key. `nearest` is empty if no valid key is similar.
    Unknown {
        key: String,
        nearest: &'static str,
    },
    /// A violated constraint between keys, or another error with a custom message. The message is Kafka's.
    Conflict(String),
    /// Kafka supports it, this server does not.
    NotYet(Message),
}

impl Argument for ConfigError {
    fn to_message(&self) -> Message {
        match self {
            ConfigError::Missing { key } => {
                Message::verbatim(format!("Missing required configuration \"{key}\" which has no default value."))
            }
            ConfigError::Invalid { key, value, why } => invalid_value(key, value, why.clone()),
            ConfigError::Unknown { key, nearest: "" } => message!("server-config-unknown", key),
            ConfigError::Unknown { key, nearest } => message!("server-config-misspelt", key, nearest),
            ConfigError::Conflict(text) => text.to_message(),
            ConfigError::NotYet(text) => message!("server-config-unsupported", text),
        }
    }
}

impl fmt::Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.to_message(), f)
    }
}

impl std::error::Error for ConfigError {}

pub(crate) fn invalid(key: &str, value: impl Into<String>, why: impl Into<String>) -> ConfigError {
    malformed(key, &value.into(), Message::verbatim(why.into()))
}

/// The error for an invalid value, like [`invalid`]. Use it if the reason is steplog's own text, which has
/// translations.
pub(super) fn malformed(key: &str, value: &str, why: Message) -> ConfigError {
    ConfigError::Invalid { key: key.to_owned(), value: value.to_owned(), why }
}

fn invalid_value(key: &str, value: &str, why: Message) -> Message {
    Message::joined(vec![Message::verbatim(format!("Invalid value {value} for configuration {key}")), why], ": ")
}

/// Validates a value, as `ConfigDef.parseType` and the key's validator do. Returns the value in canonical form.
pub(crate) fn check(key: &Key, value: &str) -> Result<String, ConfigError> {
    let parsed = parse(key, value).map_err(|why| invalid(key.name, value, why))?;
    check_valid(key, &parsed)?;
    Ok(parsed)
}

/// Validates the value of each key that `table` has.
pub(super) fn check_all(table: Table, configs: &BTreeMap<String, String>) -> Result<(), ConfigError> {
    for (name, value) in configs {
        if let Some(key) = table.find(name) {
            check(&key, value)?;
        }
    }
    Ok(())
}

/// The key's value as DescribeConfigs returns it.
pub(crate) fn described_value(key: &Key, value: &str) -> String {
    parse(key, value).unwrap_or_else(|_| value.to_string())
}

/// Parses a value like `ConfigDef.parseValue`. It also removes duplicates from a list that has a list validator.
fn parse(key: &Key, value: &str) -> Result<String, &'static str> {
    let parsed = canonical(key.kind, value)?;
    if !has_list_validator(key) {
        return Ok(parsed);
    }

    let mut elements = list(&parsed);
    let mut seen = BTreeSet::new();
    elements.retain(|element| seen.insert(*element));
    Ok(elements.join(","))
}

fn has_list_validator(key: &Key) -> bool {
    key.kind == Type::List && matches!(Validator::of(key).rule, "in" | "in!" | "IN" | "list" | "list!")
}

/// The two parts of a key's validator. `in:a,b` has the rule `in` and the choices `a,b`.
struct Validator {
    rule: &'static str,
    /// The choices, separated by commas. It is empty if the rule has none.
    choices: &'static str,
}

impl Validator {
    fn of(key: &Key) -> Validator {
        let (rule, choices) = key.valid.split_once(':').unwrap_or((key.valid, ""));
        Validator { rule, choices }
    }
}

/// Parses a value and formats it like `ConfigDef.convertToString`. The error is the reason why parsing failed.
fn canonical(kind: Type, value: &str) -> Result<String, &'static str> {
    let value = value.trim();
    match kind {
        Type::Int => value
            .parse::<i32>()
            .map(|number| number.to_string())
            .map_err(|_| "Not a number of type INT"),
        Type::Short => value
            .parse::<i16>()
            .map(|number| number.to_string())
            .map_err(|_| "Not a number of type SHORT"),
        Type::Long => value
            .parse::<i64>()
            .map(|number| number.to_string())
            .map_err(|_| "Not a number of type LONG"),
        Type::Boolean if value.eq_ignore_ascii_case("true") || value.eq_ignore_ascii_case("false") => {
            Ok(value.to_ascii_lowercase())
        }
        Type::Boolean => Err("Expected value to be either true or false"),
        Type::Double if value == "NaN" => Ok(value.to_string()),
        Type::Double => Decimal::parse(value)
            .map(|number| number.to_java())
            .ok_or("Not a number of type DOUBLE"),
        Type::List => Ok(list(value).join(",")),
        Type::Class | Type::Password | Type::String => Ok(value.to_string()),
    }
}

/// Applies the key's validator to a value in canonical form.
fn check_valid(key: &Key, parsed: &str) -> Result<(), ConfigError> {
    if has_list_validator(key) {
        return check_list(key, parsed);
    }

    match Validator::of(key).rule {
        "nonempty" if parsed.is_empty() => Err(invalid(key.name, parsed, "String must be non-empty")),
        "-" | "nonempty" => Ok(()),
        "in" | "IN" => check_choice(key, parsed),
        "throttled" => check_throttled_replicas(key.name, parsed),
        "reset" => check_offset_reset(key.name, parsed),
        rule => match out_of_range(rule, parsed) {
            Some(why) => Err(invalid(key.name, parsed, why)),
            None => Ok(()),
        },
    }
}

/// Why a number violates a rule such as `>=1`, `1..9` or `-1|1..9`, if it does.
fn out_of_range(rule: &str, parsed: &str) -> Option<String> {
    // `NaN` is a valid double but no `Decimal`, so it violates no rule.
    let number = Decimal::parse(parsed)?;
    let compare_with = |bound| Decimal::parse(bound).map(|bound| number.compare(&bound));
    if let Some(low) = rule.strip_prefix(">=") {
        let too_low = compare_with(low) == Some(Ordering::Less);
        return too_low.then(|| format!("Value must be at least {low}"));
    }

    let allows_minus_one = rule.starts_with("-1|");
    let (low, high) = rule.strip_prefix("-1|").unwrap_or(rule).split_once("..")?;
    let too_low = compare_with(low) == Some(Ordering::Less);
    let too_high = compare_with(high) == Some(Ordering::Greater);
    let is_in_range = !too_low && !too_high;
    if is_in_range || (allows_minus_one && parsed == "-1") {
        return None;
    }

    Some(if allows_minus_one {
        format!("Value must be between {low} and {high} or equal to -1")
    } else if too_low {
        format!("Value must be at least {low}")
    } else {
        format!("Value must be no more than {high}")
    })
}

/// `ConfigDef.ValidList`.
fn check_list(key: &Key, parsed: &str) -> Result<(), ConfigError> {
    let Validator { rule, choices } = Validator::of(key);
    let forbids_empty_list = rule.ends_with('!');
    if parsed.is_empty() && forbids_empty_list {
        let valid = match choices {
            "" => "any non-empty value".to_string(),
            _ => format!("[{}]", choices.replace(',', ", ")),
        };
        return Err(ConfigError::Conflict(format!(
            "Configuration '{}' must not be empty. Valid values include: {valid}",
            key.name
        )));
    }

    for element in list(parsed) {
        if element.is_empty() {
            return Err(ConfigError::Conflict(format!("Configuration '{}' values must not be empty.", key.name)));
        }
        if !choices.is_empty() {
            check_choice(key, element)?;
        }
    }
    Ok(())
}

/// `ConfigDef.ValidString` and `ConfigDef.CaseInsensitiveValidString`.
fn check_choice(key: &Key, value: &str) -> Result<(), ConfigError> {
    let Validator { rule, choices } = Validator::of(key);
    let any_case = rule == "IN";
    let is_match = |choice: &str| if any_case { choice.eq_ignore_ascii_case(value) } else { choice == value };
    if choices.split(',').any(is_match) {
        return Ok(());
    }

    let case = if any_case { " (case insensitive)" } else { "" };
    Err(invalid(key.name, value, format!("String must be one of{case}: {}", choices.replace(',', ", "))))
}

/// `ThrottledReplicaListValidator`.
fn check_throttled_replicas(name: &str, parsed: &str) -> Result<(), ConfigError> {
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let is_replica = |entry: &str| match entry.split_once(':') {
        Some((partition, broker)) => is_number(partition) && is_number(broker),
        None => entry.is_empty(),
    };

    let entries = list(parsed);
    if entries.iter().all(|entry| is_replica(entry)) || entries.concat() == "*" {
        return Ok(());
    }
    let why = format!(
        "{name} must be the literal '*' or a list of replicas in the following format: \
         [partitionId]:[brokerId],[partitionId]:[brokerId],..."
    );
    Err(invalid(name, format!("[{}]", entries.join(", ")), why))
}

/// `ShareGroupAutoOffsetResetStrategy.Validator`.
fn check_offset_reset(name: &str, parsed: &str) -> Result<(), ConfigError> {
    let is_valid = match parsed.strip_prefix("by_duration:") {
        Some(duration) => super::duration_ms(duration).is_some(),
        None => matches!(parsed, "earliest" | "latest"),
    };
    if is_valid {
        return Ok(());
    }

    let why = format!(
        "Invalid value `{parsed}` for configuration share.auto.offset.reset. The value must be either 'earliest', \
         'latest' or of the format 'by_duration:<PnDTnHnMn.nS>'."
    );
    Err(invalid(name, parsed, why))
}

/// Splits a comma-separated list and trims its elements. A blank string is the empty list.
pub(crate) fn list(value: &str) -> Vec<&str> {
    if value.trim().is_empty() { Vec::new() } else { value.split(',').map(str::trim).collect() }
}

#[cfg(test)]
mod tests {
    use super::super::key::BROKER_KEYS;
    use super::*;

    fn text(name: &str, value: &str) -> String {
        let key = BROKER_KEYS.find(name).expect("known");
        check(&key, value).unwrap_or_else(|error| error.to_string())
    }

    #[test]
    fn range_and_type_errors_have_kafkas_messages() {
        assert_eq!(text("num.partitions", " +3 "), "3");
        assert_eq!(
            text("num.partitions", "0"),
            "Invalid value 0 for configuration num.partitions: Value must be at least 1"
        );
        assert_eq!(
            text("num.partitions", "three"),
            "Invalid value three for configuration num.partitions: Not a number of type INT"
        );
        assert_eq!(
            text("remote.log.manager.task.retry.jitter", "1"),
            "Invalid value 1.0 for configuration remote.log.manager.task.retry.jitter: Value must be no more than 0.5"
        );
    }

    #[test]
    fn a_list_is_checked_element_by_element() {
        assert_eq!(text("log.cleanup.policy", "compact , delete"), "compact,delete");
        assert_eq!(text("log.dirs", "/a,/b,/a"), "/a,/b", "what is said twice counts once");
        assert_eq!(
            text("log.cleanup.policy", "compact,,delete"),
            "Configuration 'log.cleanup.policy' values must not be empty."
        );
        assert_eq!(
            text("process.roles", ""),
            "Configuration 'process.roles' must not be empty. Valid values include: [broker, controller]"
        );
        assert_eq!(
            text("log.dirs", " "),
            "Configuration 'log.dirs' must not be empty. Valid values include: any non-empty value"
        );
    }
}
