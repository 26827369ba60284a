//! Regular expressions over names, as clients and tools use them. Brokers have another syntax, in `re2`.

use regex_lite::{Error, Regex};

/// Compiles a pattern that must match a whole name. The pattern is first compiled by itself, because an invalid one
/// such as `a)(b` would become valid inside the parentheses that are added here.
pub(crate) fn whole_name_regex(pattern: &str) -> Result<Regex, Error> {
    Regex::new(pattern)?;
    Regex::new(&format!("^(?:{pattern})$"))
}
