//! Splits a listing, which need not be a whole file, into its top-level parts: imports, classes, members and
//! statements.
//!
//! An outline covers three texts of a [`Source`]: the code that was generated for missing names (`supplied`), the
//! author's hidden code (`setup`), and the visible listing (`text`). Their lines are numbered in the opposite order, so
//! the listing begins on line 1.

use std::ops::Range;

use super::lexer::TokenKind;
use super::tree::{Access, ClassDeclaration, Import, Member, Position, StatementKind};
use super::{Item, ItemKind, Parsed, Parser};
use crate::java::Source;
use crate::java::driver::TOKENS_MAX;

/// What a listing and its set-up consist of, and the words that they use.
#[derive(Default)]
pub(crate) struct Outline<'a> {
    /// The supplied parts come first, then those of the set-up, and then the listing's.
    pub parts: Vec<Part<'a>>,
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
    /// `head` is the start of the part's text, up to its keyword.
    Class {
        name: &'a str,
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
    pub fn is_statement(&self) -> bool {
        matches!(self.kind, PartKind::Variables | PartKind::Statement)
    }

    pub fn class(&self) -> Option<&'a str> {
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

        let supplied_parts = outline.parts.len();
        outline.read(&source.setup, source.last_line() + 1)?;
        outline.read(&source.text, 1)?;
        if outline.tokens.len() <= TOKENS_MAX {
            outline.choose_members(supplied_parts);
        }
        Ok(outline)
    }

    /// The outline of a text. After a syntax error, it has only the parts and items before that.
    pub fn of_text(text: &'a str) -> Outline<'a> {
        let mut outline = Outline::default();
        outline.read(text, 1).ok();
        outline
    }

    fn read(&mut self, text: &'a str, line: u32) -> Parsed<()> {
        let mut parser = Parser { items: Some(Vec::new()), ..Parser::new(text, line)? };
        let result = parser.outline(Position { line, column: 1 }, self);
        self.items.extend(parser.items.into_iter().flatten());

        // Only the listing itself begins on line 1.
        if line == 1 {
            let ellipses = parser.ignored.iter().filter(|ignored| ignored.is_ellipsis);
            self.ellipses.extend(ellipses.map(|ignored| ignored.at.line));
        }
        result
    }

    /// Decides how the classes and variables from the part `first` on are placed in a fragment's class.
    ///
    /// A class is normally made static. If it uses a top-level variable or method that is not static, it stays an inner
    /// class. Top-level variables are normally local. They become fields if a method, field or inner class follows them
    /// before the first statement, because that member may use them.
    fn choose_members(&mut self, first: usize) {
        let is_instance = |item: &&Item<'_>| !self.tokens_of(&self.parts[self.part_at(item.at)]).contains(&"static");
        let instance_names = Vec::from_iter(self.top_level().filter(is_instance).map(|item| item.name));

        let mut last_member = first;
        let mut has_statement = false;
        for index in first..self.parts.len() {
            if self.must_be_inner(&self.parts[index], &instance_names) {
                if let PartKind::Class { lacks_static, .. } = &mut self.parts[index].kind {
                    *lacks_static = false;
                }
                if !has_statement {
                    last_member = index;
                }
                continue;
            }

            match self.parts[index].kind {
                PartKind::Statement => has_statement = true,
                PartKind::Member if !has_statement => last_member = index,
                _ => {}
            }
        }

        for part in self.parts[first..last_member]
            .iter_mut()
            .filter(|part| part.kind == PartKind::Variables)
        {
            part.kind = PartKind::Member;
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

    /// The index of the part that contains a position.
    pub fn part_at(&self, at: Position) -> usize {
        // The parts form up to three sorted runs: supplied, set-up and the listing's. Each run has lower line numbers
        // than the run before it, so the position is in the first run that begins at or before it.
        let mut run_start = 0;
        while let rest @ [first, ..] = &self.parts[run_start..] {
            let is_in_run = |part: &Part<'_>| first.at <= part.at;
            if first.at <= at {
                let parts_up_to_position = rest.partition_point(|part| is_in_run(part) && part.at <= at);
                return run_start + parts_up_to_position - 1;
            }
            run_start += rest.partition_point(is_in_run);
        }
        0
    }

    /// The name of the last method that begins before a position in its part. `None` among a fragment's own statements.
    pub fn function_at(&self, at: Position) -> Option<&'a str> {
        let earlier = self
            .items
            .iter()
            .filter(|item| item.kind == ItemKind::Method && item.at <= at);
        let last = earlier.max_by_key(|item| item.at)?;
        (self.part_at(last.at) == self.part_at(at)).then_some(last.name)
    }

    /// The variables and methods that stand directly in the listing.
    pub fn top_level(&self) -> impl Iterator<Item = &Item<'a>> {
        self.items
            .iter()
            .filter(|item| item.depth == 1 && matches!(item.kind, ItemKind::Variable { .. } | ItemKind::Method))
    }

    /// Whether a use at `at` means a variable that the listing declares, even if that is not in scope there.
    pub fn means_own_variable(&self, name: &str, at: Position) -> bool {
        let using_part = self.part_at(at);
        let is_meant = |item: &Item<'_>| {
            let declaring_part = self.part_at(item.at);
            if declaring_part == using_part {
                return true;
            }

            // A variable of another part counts if it is at the top level, or if both parts are statements.
            let is_top_level = item.depth == 1 && item.kind != ItemKind::HeaderVariable;
            let are_statements = self.parts[using_part].is_statement() && self.parts[declaring_part].is_statement();
            !self.parts[using_part].is_setup && (is_top_level || are_statements)
        };
        self.items
            .iter()
            .filter(|item| item.name == name && item.is_variable())
            .any(is_meant)
    }

    /// Whether the listing has statements outside a class, not counting those of the set-up.
    pub fn has_statements(&self) -> bool {
        self.parts.iter().any(|part| part.is_statement() && !part.is_setup)
    }

    /// Whether the listing declares a method `main` outside of any class. No other `main` can then be supplied.
    pub fn has_bare_main(&self) -> bool {
        self.top_level()
            .any(|item| (item.name, item.kind) == ("main", ItemKind::Method))
    }

    /// The class whose `main` a fragment without statements of its own runs.
    pub fn main_class(&self) -> Option<&'a str> {
        if self.has_statements() {
            return None;
        }

        let is_main = |part: &&Part<'_>| !part.is_setup && matches!(part.kind, PartKind::Class { has_main: true, .. });
        self.parts.iter().find(is_main)?.class()
    }

    /// The length of the package declaration and the imports in the listing's text.
    pub fn head_length(&self) -> usize {
        let visible = self.parts.iter().filter(|part| !part.is_setup);
        visible
            .take_while(|part| matches!(part.kind, PartKind::Package | PartKind::Import))
            .map(|part| part.text.len())
            .sum()
    }

    /// Whether these tokens stand in the listing, one after the other.
    pub fn has(&self, tokens: &[&str]) -> bool {
        self.tokens.windows(tokens.len()).any(|window| window == tokens)
    }

    pub fn declares(&self, name: &str) -> bool {
        self.declared.contains(&name)
    }

    pub(in crate::java) fn declares_class(&self, name: &str) -> bool {
        self.declares(name)
            && ["class", "interface", "enum", "record"]
                .iter()
                .any(|keyword| self.has(&[keyword, name]))
    }

    /// Whether the listing imports a class of this package, or all of them.
    pub fn imports_from(&self, package: &str) -> bool {
        self.imports.iter().any(|import| {
            let parts = import.path.iter().map(|part| &**part);
            parts
                .take_while(|part| !part.starts_with(char::is_uppercase))
                .eq(package.split('.'))
        })
    }

    /// Whether the listing uses a name that it does not declare.
    pub fn needs(&self, name: &str) -> bool {
        self.mentioned.contains(&name) && !self.declares(name)
    }

    pub(super) fn tokens_of(&self, part: &Part<'_>) -> &[&'a str] {
        self.tokens.get(part.tokens.clone()).unwrap_or_default()
    }

    fn uses(&self, part: &Part<'_>, name: &str) -> bool {
        self.tokens_of(part)
            .windows(2)
            .any(|pair| pair[0] != "." && pair[1] == name)
    }

    /// The names of the top-level classes.
    pub fn classes(&self) -> impl Iterator<Item = &'a str> {
        self.parts.iter().filter_map(Part::class)
    }

    /// Whether the listing has statements or members outside a class.
    pub fn is_fragment(&self) -> bool {
        self.parts
            .iter()
            .any(|part| part.is_statement() || part.kind == PartKind::Member)
    }

    /// Whether the listing ends inside a block.
    pub fn is_cut_off(&self) -> bool {
        self.parts.iter().any(|part| part.ending.contains('}'))
    }

    /// Whether imports should be supplied. A whole file with imports of its own is given no others.
    pub fn lacks_imports(&self) -> bool {
        let is_whole_file = !self.is_fragment() && !self.is_cut_off() && self.ellipses.is_empty();
        let has_imports = self
            .parts
            .iter()
            .any(|part| part.kind == PartKind::Import && !part.is_setup);
        !is_whole_file || !has_imports
    }
}

impl<'a> Parser<'a> {
    /// Adds the parts and words of the source, which begins at `at`, to `outline`.
    fn outline(&mut self, mut at: Position, outline: &mut Outline<'a>) -> Parsed<()> {
        let text = self.source;
        let mut start = 0;
        // Only the listing itself begins on line 1.
        let is_setup = at.line > 1;
        while !self.peek(0).is_empty() {
            let first_token = self.next;
            let kind = match self.peek(0) {
                "package" => {
                    outline.package = Some(self.package()?);
                    PartKind::Package
                }
                "import" => {
                    outline.imports.push(self.import()?);
                    PartKind::Import
                }
                _ => self.part(text, start)?,
            };
            while self.eat(";") {}

            let end = self.part_end();
            let tokens = outline.tokens.len() + first_token..outline.tokens.len() + self.next;
            let ending = std::mem::take(&mut self.ending);
            outline
                .parts
                .push(Part { kind, text: &text[start..end], at, is_setup, ending, tokens });
            at = at.after(&text[start..end]);
            start = end;
        }

        self.add_words(outline);
        Ok(())
    }

    /// The byte after the part that has just been parsed. A `//` comment on its last line belongs to it, and the last
    /// part takes all the remaining text.
    fn part_end(&self) -> usize {
        if self.peek(0).is_empty() {
            return self.source.trim_ascii_end().len();
        }

        let before_next_token = &self.source[self.end()..self.token(self.next).start];
        let rest_of_line = before_next_token.split('\n').next().unwrap_or_default();
        if rest_of_line.contains("/*") { self.end() } else { self.end() + rest_of_line.len() }
    }

    /// Adds every token to `outline`, and each name without a dot before it as declared or mentioned.
    fn add_words(&self, outline: &mut Outline<'a>) {
        for (index, token) in self.tokens.iter().enumerate() {
            outline.tokens.push(token.text);
            let follows_dot = index > 0 && self.token(index - 1).text == ".";
            if !self.is_name_at(index) || follows_dot {
                continue;
            }

            if self.is_declared_at(index) {
                outline.declared.push(token.text);
            } else {
                outline.mentioned.push(token.text);
            }
        }
    }

    /// Supplies a missing `;` or `}` at the end of an outline, and returns whether it has.
    ///
    /// A listing often lacks its last semicolon, or is continued in the next one.
    pub(super) fn supply_at_end(&mut self, token: &str) -> bool {
        if self.items.is_none() || !self.peek(0).is_empty() {
            return false;
        }

        let can_supply = token == ";" || (token == "}" && self.ends_indented());
        if can_supply {
            self.ending.push_str(token);
        }
        can_supply
    }

    /// Whether the listing seems to be cut off inside its open blocks: the lines after each unclosed brace are indented
    /// further than the brace's line. Otherwise a closing brace is probably missing earlier, which is an error.
    fn ends_indented(&self) -> bool {
        // The lines are read backwards, so these describe the text after the current token.
        let mut unmatched_closers = 0_usize;
        let mut least_indent: Option<u32> = None;
        let lines = self.tokens[..self.tokens.len() - 1].chunk_by(|token, next| token.at.line == next.at.line);
        for line in lines.rev() {
            let indent = line[0].at.column;
            let is_rest_indented = least_indent.is_some_and(|least| least > indent);
            for token in line.iter().rev() {
                match token.text {
                    "}" => unmatched_closers += 1,
                    "{" if unmatched_closers > 0 => unmatched_closers -= 1,
                    "{" if !is_rest_indented => return false,
                    _ => {}
                }
            }
            least_indent = Some(least_indent.map_or(indent, |least| least.min(indent)));
        }
        true
    }

    /// Parses a class, a member or a statement, which begins at `start_byte` of the text.
    fn part(&mut self, text: &'a str, start_byte: usize) -> Parsed<PartKind<'a>> {
        let first_token = self.next;
        let is_synchronized_block = self.peek(0) == "synchronized" && self.peek(1) == "(";
        let modifiers = self.modifiers()?;
        if self.begins_class() {
            let head = &text[start_byte..self.token(self.next).start];
            let lacks_static = !modifiers.is_static;
            let name = if self.peek(0) == "@" { self.peek(2) } else { self.peek(1) };
            let is_main = |member: &Member| matches!(member, Member::Method(method) if &*method.name == "main");
            let has_main = self.class(modifiers)?.members.iter().any(is_main);
            return Ok(PartKind::Class { name, head, lacks_static, has_main });
        }

        let is_method = self
            .after_type(self.next)
            .is_some_and(|end| self.is_name_at(end) && self.token(end + 1).text == "(");
        let is_member = is_method || self.peek(0) == "<" || modifiers.is_static || modifiers.access != Access::Package;
        let has_field_modifier = self.tokens[first_token..self.next]
            .iter()
            .any(|token| token.text == "volatile");

        // The modifiers were read only to tell what follows.
        self.next = first_token;
        if (is_member || has_field_modifier) && !is_synchronized_block {
            self.member(&mut ClassDeclaration::default(), &[])?;
            return Ok(PartKind::Member);
        }

        Ok(match self.statement()?.kind {
            // A variable declared with `var` could not become a field, so it counts as a statement.
            StatementKind::Variables(all) if all.iter().all(|variable| variable.declared.is_some()) => {
                PartKind::Variables
            }
            _ => PartKind::Statement,
        })
    }

    /// Whether the name at `index` is declared there: after a type or a word such as `class`, or before a lambda's
    /// arrow.
    fn is_declared_at(&self, index: usize) -> bool {
        let Some(before) = index.checked_sub(1) else { return false };
        let after_type = self.is_name_at(before)
            || self.is_keyword_type(before)
            || matches!(self.token(before).text, ">" | "]" | "...");
        let is_annotated = before > 0 && self.token(before - 1).text == "@";
        let next = self.token(index + 1);
        let ends_declarator = next.kind == TokenKind::Symbol && matches!(next.text, "=" | ";" | "," | ")" | ":" | "(");

        let is_variable_or_method = after_type && !is_annotated && ends_declarator;
        let is_class = matches!(self.token(before).text, "class" | "interface" | "enum" | "record");
        is_variable_or_method || is_class || next.text == "->"
    }
}
