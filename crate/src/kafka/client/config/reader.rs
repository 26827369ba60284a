//! Reads config keys with their types, ranges and defaults, and finally rejects any key that was not read.

use std::ops::RangeInclusive;

use super::ConfigError;
use super::no_effect::{Check, NoEffect};
use crate::basics::ordered::BTreeMap;
use crate::basics::spelling::nearest_within;

/// A key of a client's configuration.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KnownKey {
    pub name: &'static str,
    pub default: Option<String>,
    /// False if Kafka's client uses the key but this client only validates it.
    pub has_effect: bool,
}

/// Reads the `given` properties one key at a time. Reading a key also adds it to `known`, so the code that reads a
/// client's config is the only list of that client's keys.
pub(super) struct Reader<'a> {
    given: &'a BTreeMap<String, String>,
    known: Vec<KnownKey>,
}

impl<'a> Reader<'a> {
    pub(crate) fn new(given: &'a BTreeMap<String, String>) -> Reader<'a> {
        Reader { given, known: Vec::new() }
    }

    pub(crate) fn is_given(&self, name: &str) -> bool {
        self.given.contains_key(name)
    }

    /// Whether the key is given, with a value that is not blank.
    pub(crate) fn has_text(&self, name: &str) -> bool {
        self.given.get(name).is_some_and(|value| !value.trim().is_empty())
    }

    /// Records the key as known, and returns its value if it was given.
    fn take(&mut self, name: &'static str, default: Option<String>) -> Option<&'a str> {
        self.known.push(KnownKey { name, default, has_effect: true });
        self.given.get(name).map(String::as_str)
    }

    /// Reads a key that has no default. The caller reports a missing value.
    pub(crate) fn required(&mut self, name: &'static str) -> Option<&'a str> {
        self.take(name, None)
    }

    pub(crate) fn optional(&mut self, name: &'static str) -> Option<String> {
        self.take(name, None).map(|value| value.trim().to_owned())
    }

    pub(crate) fn non_empty(&mut self, name: &'static str) -> Result<Option<String>, ConfigError> {
        match self.optional(name) {
            Some(value) if value.is_empty() => Err(ConfigError::invalid(name, "", "String must be non-empty")),
            value => Ok(value),
        }
    }

    pub(crate) fn string(&mut self, name: &'static str, default: &str) -> String {
        self.take(name, Some(default.to_owned()))
            .unwrap_or(default)
            .trim()
            .to_owned()
    }

    pub(crate) fn one_of(
        &mut self,
        name: &'static str,
        default: &str,
        allowed: &[&str],
    ) -> Result<String, ConfigError> {
        let value = self.string(name, default);
        one_of(name, &value, allowed).map(|()| value)
    }

    pub(crate) fn one_of_any_case(
        &mut self,
        name: &'static str,
        default: &str,
        allowed: &[&str],
    ) -> Result<String, ConfigError> {
        let value = self.string(name, default);
        one_of_any_case(name, &value, allowed).map(|()| value)
    }

    pub(crate) fn boolean(&mut self, name: &'static str, default: bool) -> Result<bool, ConfigError> {
        match self.take(name, Some(default.to_string())) {
            None => Ok(default),
            Some(value) => boolean(name, value),
        }
    }

    pub(crate) fn int(
        &mut self,
        name: &'static str,
        default: i32,
        range: RangeInclusive<i32>,
    ) -> Result<i32, ConfigError> {
        match self.take(name, Some(default.to_string())) {
            None => Ok(default),
            Some(value) => int(name, value, range),
        }
    }

    /// An integer with a validator other than a range.
    pub(crate) fn checked_int(&mut self, name: &'static str, default: i32, check: Check) -> Result<i32, ConfigError> {
        let Some(value) = self.take(name, Some(default.to_string())) else { return Ok(default) };
        check.validate(name, value)?;
        int(name, value, i32::MIN..=i32::MAX)
    }

    pub(crate) fn long(
        &mut self,
        name: &'static str,
        default: i64,
        range: RangeInclusive<i64>,
    ) -> Result<i64, ConfigError> {
        match self.take(name, Some(default.to_string())) {
            None => Ok(default),
            Some(value) => long(name, value, range),
        }
    }

    /// Validates the keys that have no effect and rejects unknown keys. Returns the no-effect keys that were set, and
    /// all known keys.
    pub(crate) fn finish(
        mut self,
        without_effect: &[&[NoEffect]],
    ) -> Result<(Vec<&'static str>, Vec<KnownKey>), ConfigError> {
        let mut given_without_effect = Vec::new();
        for key in without_effect.iter().copied().flatten() {
            self.known
                .push(KnownKey { name: key.name, default: key.default.map(str::to_owned), has_effect: false });
            if let Some(value) = self.given.get(key.name) {
                key.check.validate(key.name, value)?;
                given_without_effect.push(key.name);
            }
        }

        for key in self.given.keys() {
            if !self.known.iter().any(|known| known.name == key) {
                let nearest = nearest_within(key, self.known.iter().map(|known| known.name), usize::MAX);
                return Err(ConfigError::UnknownKey { key: key.clone(), nearest });
            }
        }

        Ok((given_without_effect, self.known))
    }
}

impl Check {
    fn validate(self, name: &'static str, value: &str) -> Result<(), ConfigError> {
        match self {
            Check::Any => Ok(()),
            Check::Boolean => boolean(name, value).map(|_| ()),
            Check::Int(min, max) => int(name, value, min..=max).map(|_| ()),
            Check::Long(min, max) => long(name, value, min..=max).map(|_| ()),
            Check::OneOf(allowed) => one_of(name, value.trim(), allowed),
            Check::OneOfAnyCase(allowed) => one_of_any_case(name, value.trim(), allowed),
            // Records are plain bytes here, so all of Kafka's built-in serializers are equivalent.
            Check::Serde if value.trim().starts_with("org.apache.kafka.common.serialization.") => Ok(()),
            Check::Serde | Check::NoClass => {
                let why = format!("Class {} could not be found.", value.trim());
                Err(ConfigError::invalid(name, value.trim(), &why))
            }
            Check::GzipLevel => {
                let level = int(name, value, i32::MIN..=i32::MAX)?;
                if level == -1 || (1..=9).contains(&level) {
                    return Ok(());
                }
                Err(ConfigError::invalid(name, value.trim(), "Value must be between 1 and 9 or equal to -1"))
            }
        }
    }
}

fn one_of(name: &str, value: &str, allowed: &[&str]) -> Result<(), ConfigError> {
    if allowed.contains(&value) {
        return Ok(());
    }
    Err(ConfigError::invalid(name, value, &format!("String must be one of: {}", allowed.join(", "))))
}

fn one_of_any_case(name: &str, value: &str, allowed: &[&str]) -> Result<(), ConfigError> {
    if allowed.iter().any(|a| a.eq_ignore_ascii_case(value)) {
        return Ok(());
    }
    let why = format!("String must be one of (case insensitive): {}", allowed.join(", "));
    Err(ConfigError::invalid(name, value, &why))
}

fn boolean(name: &str, value: &str) -> Result<bool, ConfigError> {
    match value.trim() {
        v if v.eq_ignore_ascii_case("true") => Ok(true),
        v if v.eq_ignore_ascii_case("false") => Ok(false),
        v => Err(ConfigError::invalid(name, v, "Expected value to be either true or false")),
    }
}

fn int(name: &str, value: &str, range: RangeInclusive<i32>) -> Result<i32, ConfigError> {
    let number: i32 = value
        .trim()
        .parse()
        .map_err(|_| ConfigError::invalid(name, value, "Not a number of type INT"))?;
    within(name, value, number.into(), i64::from(*range.start())..=i64::from(*range.end())).map(|()| number)
}

fn long(name: &str, value: &str, range: RangeInclusive<i64>) -> Result<i64, ConfigError> {
    let number = value
        .trim()
        .parse()
        .map_err(|_| ConfigError::invalid(name, value, "Not a number of type LONG"))?;
    within(name, value, number, range).map(|()| number)
}

fn within(name: &str, value: &str, number: i64, range: RangeInclusive<i64>) -> Result<(), ConfigError> {
    if number < *range.start() {
        return Err(ConfigError::invalid(name, value, &format!("Value must be at least {}", range.start())));
    }
    if number > *range.end() {
        return Err(ConfigError::invalid(name, value, &format!("Value must be no more than {}", range.end())));
    }
    Ok(())
}
