//! Regular expression search in a Java string.

use std::sync::Arc;

use regex_lite::Regex;

use crate::java::bytecode::Value;

/// The state of searching one string: its text as UTF-8, and the position where the last search began.
///
/// Java counts UTF-16 units and the regex engine counts bytes. Keeping the position in both means that finding one
/// match after another takes linear time.
#[derive(Debug, Clone)]
pub(super) struct Search {
    pub string: Value,
    text: Arc<str>,
    start_byte: usize,
    start_unit: usize,
}

impl Search {
    pub(crate) fn new(string: Value, text: String) -> Search {
        Search { string, text: text.into(), start_byte: 0, start_unit: 0 }
    }

    /// Finds the first match from the UTF-16 index `from` on, or returns `None` if the pattern is invalid.
    ///
    /// It returns the start and end of each group in UTF-16 units, and the number of bytes that were read. The list is
    /// empty if nothing matches, and has -1 for a group that took no part in the match.
    pub(crate) fn find(&mut self, pattern: &str, from: usize) -> Option<(Vec<Value>, usize)> {
        let regex = Regex::new(pattern).ok()?;
        if from < self.start_unit {
            self.start_byte = 0;
            self.start_unit = 0;
        }

        let text = &*self.text;
        let previous = self.start_byte;
        let mut rest = text[previous..].chars();
        while self.start_unit < from
            && let Some(c) = rest.next()
        {
            self.start_byte += c.len_utf8();
            self.start_unit += c.len_utf16();
        }

        let is_past_end = self.start_unit < from;
        let groups = if is_past_end { None } else { regex.captures_at(text, self.start_byte) };
        let Some(groups) = groups else {
            return Some((Vec::new(), text.len() - previous));
        };

        let index = |byte: usize| (self.start_unit + text[self.start_byte..byte].encode_utf16().count()) as i32;
        let bounds = groups.iter().flat_map(|group| match group {
            Some(group) => [Value::Int(index(group.start())), Value::Int(index(group.end()))],
            None => [Value::Int(-1); 2],
        });
        Some((bounds.collect(), groups.get(0)?.end() - previous))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn groups_are_counted_in_utf16_from_any_start() {
        let mut search = Search::new(Value::Null, "😀a中ab".into());
        let mut find = |from| search.find("a(b)?", from).unwrap().0;
        assert_eq!(find(3), [4, 6, 5, 6].map(Value::Int));
        assert_eq!(find(0), [2, 3, -1, -1].map(Value::Int));
        assert!(find(5).is_empty());
    }
}
