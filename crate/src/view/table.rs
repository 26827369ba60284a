//! The command line's tables: space-separated columns, a rule below the headings, no trailing spaces.
//!
//! Widths are in terminal columns, of which a Chinese character takes two.

use std::mem::take;
use std::ops::Range;

use unicode_width::UnicodeWidthStr;

/// A column that would be wider is wrapped at [`WRAPPED_WIDTH`].
const UNWRAPPED_WIDTH_MAX: usize = 48;
const WRAPPED_WIDTH: usize = 46;

/// A line with less room than this is full.
const FREE_WIDTH_MIN: usize = 2;

pub(crate) struct Table {
    /// The first row holds the headings.
    rows: Vec<Vec<String>>,
    pub right_aligned: Range<usize>,
    /// In these columns, a long text continues in the next line of its cell.
    pub wrapped: Range<usize>,
}

impl Table {
    pub fn new(headings: &[&str]) -> Table {
        let mut table = Table { rows: Vec::new(), right_aligned: 0..0, wrapped: 0..0 };
        table.add_row(headings);
        table
    }

    /// A cell must not contain a line break.
    pub fn add_row(&mut self, cells: impl IntoIterator<Item = impl ToString>) {
        self.rows.push(cells.into_iter().map(|cell| cell.to_string()).collect());
    }

    pub fn text(&self) -> String {
        let columns = self.rows.first().map_or(0, Vec::len);
        let widths: Vec<usize> = (0..columns).map(|column| self.width(column)).collect();
        let mut text = String::new();
        for (index, row) in self.rows.iter().enumerate() {
            self.write_row(&mut text, row, &widths);
            if index == 0 {
                text += &"─".repeat(widths.iter().map(|width| width + 3).sum::<usize>().saturating_sub(1));
                text.push('\n');
            }
        }
        text
    }

    fn width(&self, column: usize) -> usize {
        let widest = self.rows.iter().filter_map(|row| Some(row.get(column)?.width())).fold(1, usize::max);
        if widest > UNWRAPPED_WIDTH_MAX && self.wrapped.contains(&column) { WRAPPED_WIDTH } else { widest }
    }

    fn write_row(&self, text: &mut String, row: &[String], widths: &[usize]) {
        let cells = row.iter().zip(widths);
        let cells: Vec<Vec<String>> =
            cells.map(|(cell, width)| if cell.width() > *width { wrap(cell) } else { vec![cell.clone()] }).collect();
        for index in 0..cells.iter().map(Vec::len).max().unwrap_or(0) {
            let mut line = String::new();
            for (column, (cell, width)) in cells.iter().zip(widths).enumerate() {
                let part = cell.get(index).map_or("", String::as_str);
                let padding = " ".repeat(width.saturating_sub(part.width()));
                line += &match self.right_aligned.contains(&column) {
                    true => format!(" {padding}{part}  "),
                    false => format!(" {part}{padding}  "),
                };
            }
            text.push_str(line.trim_end());
            text.push('\n');
        }
    }
}

/// Breaks at spaces, and inside a word only if that is wider than a whole line.
fn wrap(text: &str) -> Vec<String> {
    let free = |line: &str| WRAPPED_WIDTH.saturating_sub(line.width() + usize::from(!line.is_empty()));
    let (mut lines, mut line) = (Vec::new(), String::new());
    for mut word in text.split(' ') {
        while word.width() > free(&line) {
            if word.width() > WRAPPED_WIDTH && free(&line) > FREE_WIDTH_MIN {
                let (head, rest) = split_at_width(word, free(&line));
                append_word(&mut line, head);
                word = rest;
            }
            lines.push(take(&mut line));
        }
        append_word(&mut line, word);
        if line.width() + FREE_WIDTH_MIN > WRAPPED_WIDTH {
            lines.push(take(&mut line));
        }
    }
    if !line.is_empty() {
        lines.push(line);
    }
    lines
}

fn append_word(line: &mut String, word: &str) {
    if !line.is_empty() {
        line.push(' ');
    }
    line.push_str(word);
}

/// The longest beginning that fits in `width`, and the rest.
fn split_at_width(word: &str, width: usize) -> (&str, &str) {
    let splits = word.char_indices().map(|(at, _)| word.split_at(at));
    splits.take_while(|(head, _)| head.width() <= width).last().unwrap_or(("", word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_aligned_by_their_width_in_a_terminal() {
        let mut table = Table::new(&["name", "n", ""]);
        table.right_aligned = 1..2;
        table.add_row(["订单号", "7", "x"]);
        table.add_row(["a", "100", ""]);
        let rule = "─".repeat(18);
        assert_eq!(table.text(), format!(" name       n\n{rule}\n 订单号     7   x\n a        100\n"));
    }

    #[test]
    fn a_long_cell_continues_in_its_column() {
        let (a, b) = ("a".repeat(30), "b".repeat(30));
        let mut table = Table::new(&["k", "v", "z"]);
        table.wrapped = 1..2;
        table.add_row(["1", format!("{a} {b}").as_str(), "2"]);
        let lines: Vec<String> = table.text().lines().skip(2).map(str::to_string).collect();
        assert_eq!(lines, [format!(" 1   {a:<46}   2"), format!("     {b}")]);
    }

    #[test]
    fn a_word_that_is_wider_than_a_line_is_split_between_characters() {
        let lines = wrap(&format!("ab {}", "订".repeat(50)));
        assert_eq!(lines, [format!("ab {}", "订".repeat(21)), "订".repeat(23), "订".repeat(6)]);
    }
}
