//! Regular expressions over names, as clients and tools use them. Brokers have another syntax, in `re2`.

use regex_lite::{Error, Regex};

/// Compiles a pattern that must match a whole name. It is checked alone first, or `a)(b` would be valid.
pub(crate) fn whole_name_regex(pattern: &str) -> Result<Regex, Error> {
    Regex::new(pattern)?;
    Regex::new(&format!("^(?:{pattern})$"))
}
