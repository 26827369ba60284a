//! `sort`. Text is compared by bytes, as in the C locale.

use std::collections::VecDeque;

use super::options::Options;
use crate::basics::ordered::BTreeMap;

/// The fields of a line that are compared, counted from 1.
#[derive(Debug, Clone, Copy)]
pub(super) struct SortKey {
    first: usize,
    last: usize,
}

impl SortKey {
    /// Parses the value of `-k`, such as `2`, `2,3` or `2n`. Without a last field, the key extends to the line's end.
    pub(crate) fn parse(text: &str) -> Option<SortKey> {
        let range = text.replace('n', "");
        let (first, last) = match range.split_once(',') {
            Some((first, last)) => (first.parse().ok()?, last.parse().ok()?),
            None => (range.parse().ok()?, usize::MAX),
        };
        (first > 0).then_some(SortKey { first, last })
    }

    /// The key's text in a line.
    fn text_in(self, line: &str, options: &Options) -> String {
        let fields = fields(line.trim_end_matches('\n'), options);
        Vec::from_iter(fields.into_iter().take(self.last).skip(self.first - 1)).join(" ")
    }
}

/// The lines in sorted order, as one text. Each line must end in a line break.
pub(super) fn sorted(lines: &VecDeque<String>, key: SortKey, options: &Options) -> String {
    let has = |option| options.contains_key(&option);
    let is_numeric = has('n') || options.get(&'k').is_some_and(|field| field.contains('n'));

    // One map serves both the numeric and the textual order: the unused half of its key is the same for all lines.
    let mut by_key: BTreeMap<(i64, String), Vec<&str>> = BTreeMap::new();
    for line in lines {
        let key_text = key.text_in(line, options);
        let map_key = if is_numeric { (leading_number(&key_text), String::new()) } else { (0, key_text) };

        // Lines with equal keys are ordered by their whole text. With `-u`, only the first of them is kept.
        let equal = by_key.entry(map_key).or_default();
        if equal.is_empty() || !has('u') {
            equal.insert(equal.partition_point(|other| *other <= line.as_str()), line);
        }
    }

    let ascending = by_key.into_values().flatten();
    if has('r') { ascending.rev().collect() } else { ascending.collect() }
}

/// The fields of a line. Without `-k`, the whole line is one field.
fn fields<'a>(text: &'a str, options: &Options) -> Vec<&'a str> {
    if !options.contains_key(&'k') {
        return vec![text];
    }

    match options.get(&'t') {
        Some(separator) => text.split(separator).collect(),
        None => text.split_whitespace().collect(),
    }
}

/// The whole number that the text begins with, or 0 if it begins with none.
fn leading_number(text: &str) -> i64 {
    let text = text.trim_start();
    let after_digits = text
        .strip_prefix('-')
        .unwrap_or(text)
        .trim_start_matches(|c: char| c.is_ascii_digit());
    text[..text.len() - after_digits.len()].parse().unwrap_or(0)
}
