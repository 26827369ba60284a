//! Splits a listing, which need not be a whole file, into its top-level parts.

use std::ops::Range;

use super::lexer::TokenKind;
use super::tree::{Access, ClassDeclaration, Import, Member, Position, StatementKind};
use super::{Parsed, Parser, SyntaxError};
use crate::java::Source;
use crate::message::message;

/// What a listing and its set-up consist of, and the words that they use.
#[derive(Default)]
pub(crate) struct Outline<'a> {
    /// Those of the set-up come first.
    pub(in crate::java) parts: Vec<Part<'a>>,
    pub(in crate::java) package: Option<String>,
    pub(in crate::java) imports: Vec<Import>,
    pub(in crate::java) tokens: Vec<&'a str>,
    /// The names that it declares, in any scope.
    declared: Vec<&'a str>,
    /// The names that it uses without a dot before them.
    pub(in crate::java) mentioned: Vec<&'a str>,
}

pub(in crate::java) struct Part<'a> {
    pub kind: PartKind<'a>,
    /// Including the comments before it.
    pub text: &'a str,
    pub at: Position,
    pub is_setup: bool,
    /// Into [`Outline::tokens`].
    tokens: Range<usize>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::java) enum PartKind<'a> {
    Package,
    Import,
    /// `head` is the start of the part's text, up to its keyword.
    Class {
        name: &'a str,
        head: &'a str,
        is_static: bool,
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
        for (text, line) in [(&source.setup, source.last_line() + 1), (&source.text, 1)] {
            let at = Position { line, column: 1 };
            let parsed = Parser::new(text, line).and_then(|mut parser| parser.outline(text, at, &mut outline));
            parsed.map_err(|error| {
                if has_line_numbers(text) { SyntaxError { at, message: message!("java-line-numbers") } } else { error }
            })?;
        }
        // Variables are fields if a member follows them before any other statement.
        let before = outline.parts.iter().take_while(|part| part.kind != PartKind::Statement).count();
        let last_member = outline.parts[..before].iter().rposition(|part| part.kind == PartKind::Member).unwrap_or(0);
        for part in outline.parts[..last_member].iter_mut().filter(|part| part.kind == PartKind::Variables) {
            part.kind = PartKind::Member;
        }
        Ok(outline)
    }

    /// Whether these tokens stand in it, one after the other.
    pub fn has(&self, tokens: &[&str]) -> bool {
        self.tokens.windows(tokens.len()).any(|window| window == tokens)
    }

    pub fn declares(&self, name: &str) -> bool {
        self.declared.contains(&name)
    }

    /// Whether it uses a name that it does not declare.
    pub fn needs(&self, name: &str) -> bool {
        self.mentioned.contains(&name) && !self.declares(name)
    }

    pub(super) fn tokens_of(&self, part: &Part<'_>) -> &[&'a str] {
        self.tokens.get(part.tokens.clone()).unwrap_or_default()
    }

    pub(in crate::java) fn uses(&self, part: &Part<'_>, name: &str) -> bool {
        self.tokens_of(part).contains(&name)
    }

    /// Whether only statements use `name`, and `variable` is in scope and has been used before the first of them.
    pub fn prepares(&self, variable: &str, name: &str) -> bool {
        let mut before = self.parts.iter().take_while(|part| !self.uses(part, name));
        let is_in_scope = |part: &Part<'_>| {
            let mut outermost = self.tokens_of(part).iter().take_while(|token| !matches!(**token, "(" | "{" | "."));
            self.needs(variable) || outermost.any(|token| *token == variable)
        };
        self.parts.iter().all(|part| part.is_statement() || !self.uses(part, name))
            && before.any(|part| self.uses(part, variable) && is_in_scope(part))
    }

    /// Its top-level classes.
    pub(in crate::java) fn classes(&self) -> impl Iterator<Item = &'a str> {
        self.parts.iter().filter_map(Part::class)
    }

    /// Whether it has statements or members outside a class.
    pub fn is_fragment(&self) -> bool {
        self.parts.iter().any(|part| part.is_statement() || part.kind == PartKind::Member)
    }

    /// A whole file with imports of its own is given no others.
    pub(in crate::java) fn lacks_imports(&self) -> bool {
        self.is_fragment() || !self.parts.iter().any(|part| part.kind == PartKind::Import && !part.is_setup)
    }
}

/// Whether its first two lines begin with consecutive numbers.
fn has_line_numbers(text: &str) -> bool {
    let number = |line: &str| line.trim_start().split(|c: char| !c.is_ascii_digit()).next()?.parse::<u16>().ok();
    let mut numbers = text.lines().filter(|line| !line.trim().is_empty()).map(number);
    matches!((numbers.next(), numbers.next()), (Some(Some(first)), Some(Some(second))) if second.checked_sub(first) == Some(1))
}

impl<'a> Parser<'a> {
    fn outline(&mut self, text: &'a str, mut at: Position, outline: &mut Outline<'a>) -> Parsed<()> {
        let (mut start, is_setup) = (0, at.line > 1);
        while !self.peek(0).is_empty() {
            let first = self.next;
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
            // A comment at the end of the line belongs to this part.
            let between = &text[self.end()..self.token(self.next).start];
            let line = between.split('\n').next().filter(|line| !line.contains("/*")).unwrap_or_default();
            let end = if self.peek(0).is_empty() { text.trim_ascii_end().len() } else { self.end() + line.len() };
            let tokens = outline.tokens.len() + first..outline.tokens.len() + self.next;
            outline.parts.push(Part { kind, text: &text[start..end], at, is_setup, tokens });
            (at, start) = (at.after(&text[start..end]), end);
        }
        for (index, token) in self.tokens.iter().enumerate() {
            outline.tokens.push(token.text);
            if self.is_name_at(index) && (index == 0 || self.token(index - 1).text != ".") {
                if self.is_declared_at(index) { &mut outline.declared } else { &mut outline.mentioned }
                    .push(token.text);
            }
        }
        Ok(())
    }

    /// It begins at the byte `first` of the text.
    fn part(&mut self, text: &'a str, first: usize) -> Parsed<PartKind<'a>> {
        let (start, is_block) = (self.next, self.peek(0) == "synchronized" && self.peek(1) == "(");
        let modifiers = self.modifiers()?;
        if self.begins_class() {
            let (head, is_static) = (&text[first..self.token(self.next).start], modifiers.is_static);
            let name = self.peek(1 + usize::from(self.peek(0) == "@"));
            let is_main = |member: &Member| matches!(member, Member::Method(method) if &*method.name == "main");
            return Ok(PartKind::Class {
                name,
                head,
                is_static,
                has_main: self.class(modifiers)?.members.iter().any(is_main),
            });
        }
        let is_method =
            self.after_type(self.next).is_some_and(|end| self.is_name_at(end) && self.token(end + 1).text == "(");
        let is_member = is_method || self.peek(0) == "<" || modifiers.is_static || modifiers.access != Access::Package;
        let has_field_modifier = self.tokens[start..self.next].iter().any(|token| token.text == "volatile");
        self.next = start;
        if (is_member || has_field_modifier) && !is_block {
            self.member(&mut ClassDeclaration::default(), &[]).map(|()| PartKind::Member)
        } else {
            self.statement().map(|statement| match statement.kind {
                StatementKind::Variables(all) if all.iter().all(|one| one.declared.is_some()) => PartKind::Variables,
                _ => PartKind::Statement,
            })
        }
    }

    /// After a type or a word such as `class`, or before the arrow of a lambda.
    fn is_declared_at(&self, index: usize) -> bool {
        let Some(before) = index.checked_sub(1) else { return false };
        let after_type = self.is_name_at(before)
            || self.is_keyword_type(before)
            || matches!(self.token(before).text, ">" | "]" | "...");
        let is_annotated = before > 0 && self.token(before - 1).text == "@";
        let next = self.token(index + 1);
        (after_type
            && !is_annotated
            && next.kind == TokenKind::Symbol
            && matches!(next.text, "=" | ";" | "," | ")" | ":" | "("))
            || matches!(self.token(before).text, "class" | "interface" | "enum" | "record")
            || next.text == "->"
    }
}
