//! Picks figures out of a tool's output.

use serde::Deserialize;

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Format {
    /// `name: value` pairs, as dump-log prints them.
    Fields,
    /// A header and rows, as consumer-groups prints them.
    Columns,
    /// Whole lines.
    Lines,
}

impl Format {
    /// Every value that the lines have for this name.
    pub fn values(self, lines: &[&str], name: &str) -> Vec<String> {
        match self {
            Format::Fields => {
                let field = |line: &&str| {
                    let mut words = line.split_whitespace();
                    words.find(|word| word.strip_suffix(':') == Some(name))?;
                    words.next().map(str::to_owned)
                };
                lines.iter().filter_map(field).collect()
            }
            Format::Columns => {
                let column = lines.first().and_then(|header| header.split_whitespace().position(|word| word == name));
                let value = |row: &&str| row.split_whitespace().nth(column?).map(str::to_owned);
                lines.iter().skip(1).filter_map(value).collect()
            }
            Format::Lines => lines.iter().map(|line| line.replace('\t', " ")).collect(),
        }
    }
}
