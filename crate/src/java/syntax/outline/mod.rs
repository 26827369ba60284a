//! Splits a listing, which need not be a whole file, into its top-level parts: imports, classes, members and
//! statements.
//!
//! An outline covers three texts of a [`Source`]. Their parts are in the order in which the code runs, but their lines
//! are numbered in the opposite order, so that the visible listing begins on line 1:
//!
//! | Text       | What it is                                | Parts  | Lines  |
//! |------------|-------------------------------------------|--------|--------|
//! | `supplied` | code that was generated for missing names | first  | last   |
//! | `setup`    | the author's hidden code                  | second | second |
//! | `text`     | the visible listing                       | last   | first  |
//!
//! A fragment is a listing with statements or members outside a class. To be compiled, it is wrapped in a class, and
//! its statements go into a method of that class.
//!
//! This file answers questions about an outline, and [`parser`] finds the parts.

mod parser;

use std::ops::Range;

use super::tree::{Import, Position};
use super::{Item, ItemKind, Parsed, Parser};
use crate::java::Source;
use crate::java::driver::TOKENS_MAX;

/// The first line of the visible listing. Set-up and supplied code begin on later lines.
const LISTING_LINE: u32 = 1;

/// What a listing and its set-up consist of, and the words that they use.
#[derive(Default)]
pub(crate) struct Outline<'a> {
    /// The supplied parts come first, then those of the set-up, and then the listing's.
    pub parts: Vec<Part<'a>>,
    /// The declarations and simple statements at any depth. Depth 1 is the top level.
    pub items: Vec<Item<'a>>,
    /// The lines on which dots stand for statements or members.
    pub ellipses: Vec<u32>,
    pub package: Option<String>,
    pub(in crate::java) imports: Vec<Import>,
    pub tokens: Vec<&'a str>,
    /// The names that the listing declares, in any scope.
    declared: Vec<&'a str>,
    /// The names that the listing uses without a dot before them.
    pub mentioned: Vec<&'a str>,
}

pub(crate) struct Part<'a> {
    pub kind: PartKind<'a>,
    /// The part's text, including the comments before it.
    pub text: &'a str,
    pub at: Position,
    /// Whether the part is set-up or supplied.
    pub is_setup: bool,
    /// The semicolon and braces that the part lacks.
    pub ending: String,
    /// The part's range in [`Outline::tokens`].
    tokens: Range<usize>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PartKind<'a> {
    Package,
    Import,
    Class {
        name: &'a str,
        /// The start of the part's text, up to the keyword such as `class`.
        head: &'a str,
        /// Whether the class needs `static` added when it is nested in a fragment's class.
        lacks_static: bool,
        has_main: bool,
    },
    /// A method or a field.
    Member,
    /// Local variables.
    Variables,
    Statement,
}

impl<'a> Part<'a> {
    pub(crate) fn is_statement(&self) -> bool {
        matches!(self.kind, PartKind::Variables | PartKind::Statement)
    }

    pub(crate) fn class(&self) -> Option<&'a str> {
        if let PartKind::Class { name, .. } = self.kind { Some(name) } else { None }
    }
}

impl<'a> Outline<'a> {
    pub(in crate::java) fn of(source: &'a Source) -> Parsed<Outline<'a>> {
        let mut outline = Outline::default();
        let mut line = source.first_supplied_line();
        for code in &source.supplied {
            outline.read(code, line)?;
            line += code.split('\n').count() as u32;
        }

        let supplied_part_count = outline.parts.len();
        outline.read(&source.setup, source.last_line() + 1)?;
        outline.read(&source.text, LISTING_LINE)?;
        // A longer listing is refused later anyway, and this step takes quadratic time.
        if outline.tokens.len() <= TOKENS_MAX {
            outline.arrange_in_class(supplied_part_count);
        }
        Ok(outline)
    }

    /// The outline of a text. After a syntax error, it has only the parts and items before that.
    pub(crate) fn of_text(text: &'a str) -> Outline<'a> {
        let mut outline = Outline::default();
        outline.read(text, LISTING_LINE).ok();
        outline
    }

    /// Adds the parts of a text that begins on `line`.
    fn read(&mut self, text: &'a str, line: u32) -> Parsed<()> {
        let mut parser = Parser { items: Some(Vec::new()), ..Parser::new(text, line)? };
        let result = parser.outline(Position { line, column: 1 }, self);
        self.items.extend(parser.items.into_iter().flatten());

        if line == LISTING_LINE {
            let ellipses = parser.ignored.iter().filter(|ignored| ignored.is_ellipsis);
            self.ellipses.extend(ellipses.map(|ignored| ignored.at.line));
        }
        result
    }

    /// Decides how the classes and variables from the part `first` on are placed in the class around a fragment.
    fn arrange_in_class(&mut self, first: usize) {
        let inner_classes = self.inner_classes(first);
        for &index in &inner_classes {
            if let PartKind::Class { lacks_static, .. } = &mut self.parts[index].kind {
                *lacks_static = false;
            }
        }
        self.make_fields(first, &inner_classes);
    }

    /// The indexes of the parts, from `first` on, that stay inner classes.
    ///
    /// A class is normally made static. It stays inner if it uses a top-level variable or method that is not static.
    fn inner_classes(&self, first: usize) -> Vec<usize> {
        // A variable or method counts as static if its part has that keyword anywhere.
        let is_instance = |item: &&Item<'_>| !self.tokens_of(&self.parts[self.part_at(item.at)]).contains(&"static");
        let instance_names = Vec::from_iter(self.top_level().filter(is_instance).map(|item| item.name));
        (first..self.parts.len())
            .filter(|index| self.must_be_inner(&self.parts[*index], &instance_names))
            .collect()
    }

    /// Turns top-level variables, which are normally local, into fields if a method, field or inner class follows them
    /// before the first statement. That member may use them.
    ///
    /// In `int n = 0; void count() { n++; } count(); int m = 1;`, `n` becomes a field and `m` stays local.
    fn make_fields(&mut self, first: usize, inner_classes: &[usize]) {
        let mut last_member = first;
        for (index, part) in self.parts.iter().enumerate().skip(first) {
            if part.kind == PartKind::Statement {
                break;
            }
            if part.kind == PartKind::Member || inner_classes.contains(&index) {
                last_member = index;
            }
        }

        for part in &mut self.parts[first..last_member] {
            if part.kind == PartKind::Variables {
                part.kind = PartKind::Member;
            }
        }
    }

    /// Whether a part is a class that cannot be made static, because it uses one of `instance_names`.
    fn must_be_inner(&self, part: &Part<'_>, instance_names: &[&str]) -> bool {
        if !matches!(part.kind, PartKind::Class { lacks_static: true, has_main: false, .. }) {
            return false;
        }

        // A name that is declared twice may be the class's own, so its use proves nothing.
        let is_declared_once = |name: &str| self.declared.iter().filter(|other| **other == name).count() == 1;
        instance_names
            .iter()
            .any(|name| self.uses(part, name) && is_declared_once(name))
    }

    /// The index of the part that contains a position, or 0 if the position is before all parts.
    pub(crate) fn part_at(&self, at: Position) -> usize {
        // The parts form up to three sorted runs: supplied, set-up and the listing's. Their lines might be
        // `[8, 9], [5, 7], [1, 2, 4]`. So the position is in the first run that begins at or before it.
        let mut run_start = 0;
        while let Some(first_of_run) = self.parts.get(run_start) {
            let remaining = &self.parts[run_start..];
            // The parts of later runs all begin before this run's first part.
            let is_in_run = |part: &Part<'_>| first_of_run.at <= part.at;
            if first_of_run.at <= at {
                let parts_up_to_position = remaining.partition_point(|part| is_in_run(part) && part.at <= at);
                return run_start + parts_up_to_position - 1;
            }
            run_start += remaining.partition_point(is_in_run);
        }
        0
    }

    /// The name of the last method that begins before a position in its part. `None` among a fragment's own statements.
    pub(crate) fn function_at(&self, at: Position) -> Option<&'a str> {
        let earlier = self
            .items
            .iter()
            .filter(|item| item.kind == ItemKind::Method && item.at <= at);
        let last = earlier.max_by_key(|item| item.at)?;
        (self.part_at(last.at) == self.part_at(at)).then_some(last.name)
    }

    /// The variables and methods that stand directly in the listing.
    pub(crate) fn top_level(&self) -> impl Iterator<Item = &Item<'a>> {
        self.items
            .iter()
            .filter(|item| item.depth == 1 && matches!(item.kind, ItemKind::Variable { .. } | ItemKind::Method))
    }

    /// Whether a use at `at` means a variable that the listing declares, even if that is not in scope there.
    pub(crate) fn means_own_variable(&self, name: &str, at: Position) -> bool {
        let using_part = self.part_at(at);
        let is_meant = |item: &Item<'_>| {
            let declaring_part = self.part_at(item.at);
            if declaring_part == using_part {
                return true;
            }

            // Set-up code never means a variable of another part.
            if self.parts[using_part].is_setup {
                return false;
            }

            // A variable of another part counts if it is at the top level, or if both parts are statements.
            let is_top_level = item.depth == 1 && item.kind != ItemKind::HeaderVariable;
            let are_statements = self.parts[using_part].is_statement() && self.parts[declaring_part].is_statement();
            is_top_level || are_statements
        };
        self.items
            .iter()
            .filter(|item| item.name == name && item.is_variable())
            .any(is_meant)
    }

    /// Whether the listing has statements outside a class, not counting those of the set-up.
    pub(crate) fn has_statements(&self) -> bool {
        self.parts.iter().any(|part| part.is_statement() && !part.is_setup)
    }

    /// Whether the listing declares a method `main` outside of any class. No other `main` can then be supplied.
    pub(crate) fn has_bare_main(&self) -> bool {
        self.top_level()
            .any(|item| (item.name, item.kind) == ("main", ItemKind::Method))
    }

    /// The class whose `main` a fragment without statements of its own runs.
    pub(crate) fn main_class(&self) -> Option<&'a str> {
        if self.has_statements() {
            return None;
        }

        let is_main = |part: &&Part<'_>| !part.is_setup && matches!(part.kind, PartKind::Class { has_main: true, .. });
        self.parts.iter().find(is_main)?.class()
    }

    /// The length of the package declaration and the imports in the listing's text.
    pub(crate) fn head_length(&self) -> usize {
        let visible = self.parts.iter().filter(|part| !part.is_setup);
        visible
            .take_while(|part| matches!(part.kind, PartKind::Package | PartKind::Import))
            .map(|part| part.text.len())
            .sum()
    }

    /// Whether these tokens stand in the listing, one after the other.
    pub(crate) fn has(&self, tokens: &[&str]) -> bool {
        self.tokens.windows(tokens.len()).any(|window| window == tokens)
    }

    pub(crate) fn declares(&self, name: &str) -> bool {
        self.declared.contains(&name)
    }

    pub(in crate::java) fn declares_class(&self, name: &str) -> bool {
        self.declares(name)
            && ["class", "interface", "enum", "record"]
                .iter()
                .any(|keyword| self.has(&[keyword, name]))
    }

    /// Whether the listing imports a class of this package, or all of them.
    pub(crate) fn imports_from(&self, package: &str) -> bool {
        self.imports.iter().any(|import| {
            let parts = import.path.iter().map(|part| &**part);
            parts
                .take_while(|part| !part.starts_with(char::is_uppercase))
                .eq(package.split('.'))
        })
    }

    /// Whether the listing uses a name that it does not declare.
    pub(crate) fn needs(&self, name: &str) -> bool {
        self.mentioned.contains(&name) && !self.declares(name)
    }

    pub(crate) fn tokens_of(&self, part: &Part<'_>) -> &[&'a str] {
        self.tokens.get(part.tokens.clone()).unwrap_or_default()
    }

    /// Whether a part has `name` without a dot before it.
    fn uses(&self, part: &Part<'_>, name: &str) -> bool {
        self.tokens_of(part)
            .windows(2)
            .any(|pair| pair[0] != "." && pair[1] == name)
    }

    /// The names of the top-level classes.
    pub(crate) fn classes(&self) -> impl Iterator<Item = &'a str> {
        self.parts.iter().filter_map(Part::class)
    }

    /// Whether the listing has statements or members outside a class.
    pub(crate) fn is_fragment(&self) -> bool {
        self.parts
            .iter()
            .any(|part| part.is_statement() || part.kind == PartKind::Member)
    }

    /// Whether the listing ends inside a block.
    pub(crate) fn is_cut_off(&self) -> bool {
        self.parts.iter().any(|part| part.ending.contains('}'))
    }

    /// Whether imports should be supplied. A whole file with imports of its own is given no others.
    pub(crate) fn lacks_imports(&self) -> bool {
        let is_whole_file = !self.is_fragment() && !self.is_cut_off() && self.ellipses.is_empty();
        let has_imports = self
            .parts
            .iter()
            .any(|part| part.kind == PartKind::Import && !part.is_setup);
        !is_whole_file || !has_imports
    }
}
