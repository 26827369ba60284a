//! The shell's patterns for paths, such as `/tmp/orders-*/*.log`.

use regex_lite::Regex;

/// A pattern with `*`, `?` or brackets. A bracket expression is taken to match any character.
pub(super) struct Glob(Option<Regex>);

impl Glob {
    /// Matches the paths that bash would expand the pattern to.
    pub(super) fn new(pattern: &str) -> Glob {
        Glob(Regex::new(&(regex_of(pattern) + "$")).ok())
    }

    /// Also matches the paths below those.
    pub(super) fn recursive(pattern: &str) -> Glob {
        Glob(Regex::new(&(regex_of(pattern) + "(/|$)")).ok())
    }

    /// A pattern that is too large to compile matches nothing.
    pub(super) fn matches(&self, path: &str) -> bool {
        self.0.as_ref().is_some_and(|regex| regex.is_match(path))
    }
}

/// For example, `/a/*.x` becomes `^/a/[^/]*\.x`.
fn regex_of(pattern: &str) -> String {
    let mut expression = "^".to_owned();
    let mut chars = pattern.chars();
    while let Some(c) = chars.next() {
        match c {
            '*' => expression += "[^/]*",
            '?' => expression += "[^/]",
            '[' if let Some((_, after)) = chars.as_str().split_once(']') => {
                expression += "[^/]";
                // A bracket expression can end in several brackets, as `[[:digit:]]` and `[]]` do.
                chars = after.trim_start_matches(']').chars();
            }
            c => expression += &regex_lite::escape(&c.to_string()),
        }
    }
    expression
}
