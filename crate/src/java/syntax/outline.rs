//! Splits a listing, which need not be a whole file, into its top-level parts.

use std::ops::Range;

use super::lexer::TokenKind;
use super::tree::{Access, ClassDeclaration, Import, Member, Position, StatementKind};
use super::{Item, ItemKind, Parsed, Parser};
use crate::java::Source;
use crate::java::driver::TOKENS_MAX;

/// What a listing and its set-up consist of, and the words that they use.
#[derive(Default)]
pub(crate) struct Outline<'a> {
    /// The supplied ones come first, and then those of the set-up.
    pub parts: Vec<Part<'a>>,
    pub items: Vec<Item<'a>>,
    /// The lines on which dots stand for statements or members.
    pub ellipses: Vec<u32>,
    pub package: Option<String>,
    pub(in crate::java) imports: Vec<Import>,
    pub tokens: Vec<&'a str>,
    /// The names that it declares, in any scope.
    declared: Vec<&'a str>,
    /// The names that it uses without a dot before them.
    pub mentioned: Vec<&'a str>,
}

pub(crate) struct Part<'a> {
    pub kind: PartKind<'a>,
    /// Including the comments before it.
    pub text: &'a str,
    pub at: Position,
    /// Also if it is supplied.
    pub is_setup: bool,
    /// The semicolon and braces that it lacks.
    pub ending: String,
    /// Into [`Outline::tokens`].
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
        /// Whether it is made static in a fragment's class.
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
        let supplied = outline.parts.len();
        outline.read(&source.setup, source.last_line() + 1)?;
        outline.read(&source.text, 1)?;
        if outline.tokens.len() <= TOKENS_MAX {
            outline.choose_members(supplied);
        }
        Ok(outline)
    }

    /// After a syntax error, it has only the parts and items before that.
    pub fn of_text(text: &'a str) -> Outline<'a> {
        let mut outline = Outline::default();
        outline.read(text, 1).ok();
        outline
    }

    fn read(&mut self, text: &'a str, line: u32) -> Parsed<()> {
        let mut parser = Parser { items: Some(Vec::new()), ..Parser::new(text, line)? };
        let result = parser.outline(Position { line, column: 1 }, self);
        self.items.extend(parser.items.into_iter().flatten());
        self.ellipses.extend(
            parser
                .ignored
                .iter()
                .filter(|it| it.is_ellipsis && line == 1)
                .map(|it| it.at.line),
        );
        result
    }

    /// A class that uses an instance member stays an inner class. Variables are fields if such a class or a member
    /// follows them before any other statement.
    fn choose_members(&mut self, first: usize) {
        let is_instance = |part: &Part<'_>| !self.tokens_of(part).contains(&"static");
        let names = Vec::from_iter(
            self.top_level()
                .filter(|it| is_instance(&self.parts[self.part_at(it.at)]))
                .map(|it| it.name),
        );
        let mut last_member = first;
        let mut has_statement = false;
        for index in first..self.parts.len() {
            let is_declared_once = |name| self.declared.iter().filter(|other| *other == name).count() == 1;
            let is_inner =
                matches!(self.parts[index].kind, PartKind::Class { lacks_static: true, has_main: false, .. })
                    && names
                        .iter()
                        .any(|name| self.uses(&self.parts[index], name) && is_declared_once(name));
            let kind = &mut self.parts[index].kind;
            has_statement |= *kind == PartKind::Statement;
            if let PartKind::Class { lacks_static, .. } = kind {
                *lacks_static &= !is_inner;
            }
            if !has_statement && (is_inner || *kind == PartKind::Member) {
                last_member = index;
            }
        }
        for part in self.parts[first..last_member]
            .iter_mut()
            .filter(|part| part.kind == PartKind::Variables)
        {
            part.kind = PartKind::Member;
        }
    }

    /// The index of the part that has a position.
    pub fn part_at(&self, at: Position) -> usize {
        // The supplied parts, those of the set-up and the listing's are each in order, and each kind has lower lines.
        let mut start = 0;
        while let rest @ [first, ..] = &self.parts[start..] {
            if first.at <= at {
                return start + rest.partition_point(|part| first.at <= part.at && part.at <= at) - 1;
            }
            start += rest.partition_point(|part| first.at <= part.at);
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

    /// The variables and methods that stand directly in it.
    pub fn top_level(&self) -> impl Iterator<Item = &Item<'a>> {
        self.items
            .iter()
            .filter(|item| item.depth == 1 && matches!(item.kind, ItemKind::Variable { .. } | ItemKind::Method))
    }

    /// Whether a use at `at` means a variable that the listing declares, even if that is not in scope there.
    pub fn means_own_variable(&self, name: &str, at: Position) -> bool {
        let user = self.part_at(at);
        self.items
            .iter()
            .filter(|item| item.name == name && item.is_variable())
            .any(|item| {
                let owner = self.part_at(item.at);
                let is_top_level = item.depth == 1 && item.kind != ItemKind::HeaderVariable;
                let [used_in, declared_in] = [user, owner].map(|index| &self.parts[index]);
                owner == user
                    || (!used_in.is_setup && (is_top_level || (used_in.is_statement() && declared_in.is_statement())))
            })
    }

    /// Not counting those of the set-up.
    pub fn has_statements(&self) -> bool {
        self.parts.iter().any(|part| part.is_statement() && !part.is_setup)
    }

    /// Whether `main` stands directly in it, so that no other can be supplied.
    pub fn has_bare_main(&self) -> bool {
        self.top_level()
            .any(|item| (item.name, item.kind) == ("main", ItemKind::Method))
    }

    /// The class whose `main` a fragment without statements of its own runs.
    pub fn main_class(&self) -> Option<&'a str> {
        let is_main = |part: &&Part<'_>| !part.is_setup && matches!(part.kind, PartKind::Class { has_main: true, .. });
        self.parts
            .iter()
            .find(is_main)
            .filter(|_| !self.has_statements())?
            .class()
    }

    /// The length of its package and imports in the listing's text.
    pub fn head_length(&self) -> usize {
        let own = self.parts.iter().filter(|part| !part.is_setup);
        own.take_while(|part| matches!(part.kind, PartKind::Package | PartKind::Import))
            .map(|part| part.text.len())
            .sum()
    }

    /// Whether these tokens stand in it, one after the other.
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

    /// Whether it imports a class of this package, or all of them.
    pub fn imports_from(&self, package: &str) -> bool {
        self.imports.iter().any(|import| {
            let parts = import.path.iter().map(|part| &**part);
            parts
                .take_while(|part| !part.starts_with(char::is_uppercase))
                .eq(package.split('.'))
        })
    }

    /// Whether it uses a name that it does not declare.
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

    /// Its top-level classes.
    pub fn classes(&self) -> impl Iterator<Item = &'a str> {
        self.parts.iter().filter_map(Part::class)
    }

    /// Whether it has statements or members outside a class.
    pub fn is_fragment(&self) -> bool {
        self.parts
            .iter()
            .any(|part| part.is_statement() || part.kind == PartKind::Member)
    }

    /// Whether it ends inside a block.
    pub fn is_cut_off(&self) -> bool {
        self.parts.iter().any(|part| part.ending.contains('}'))
    }

    /// A whole file with imports of its own is given no others.
    pub fn lacks_imports(&self) -> bool {
        self.is_fragment()
            || self.is_cut_off()
            || !self.ellipses.is_empty()
            || !self
                .parts
                .iter()
                .any(|part| part.kind == PartKind::Import && !part.is_setup)
    }
}

impl<'a> Parser<'a> {
    fn outline(&mut self, mut at: Position, outline: &mut Outline<'a>) -> Parsed<()> {
        let text = self.source;
        let mut start = 0;
        let is_setup = at.line > 1;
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
            let line = between
                .split('\n')
                .next()
                .filter(|line| !line.contains("/*"))
                .unwrap_or_default();
            let end = if self.peek(0).is_empty() { text.trim_ascii_end().len() } else { self.end() + line.len() };
            let tokens = outline.tokens.len() + first..outline.tokens.len() + self.next;
            let ending = std::mem::take(&mut self.ending);
            outline
                .parts
                .push(Part { kind, text: &text[start..end], at, is_setup, ending, tokens });
            at = at.after(&text[start..end]);
            start = end;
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

    /// A listing often lacks its last semicolon, or is continued in the next one.
    pub(super) fn supply_at_end(&mut self, token: &str) -> bool {
        let is_lacking =
            self.items.is_some() && self.peek(0).is_empty() && (token == ";" || (token == "}" && self.ends_indented()));
        self.ending.extend(is_lacking.then_some(token));
        is_lacking
    }

    /// Whether all lines after each unclosed brace are indented, so that no brace is missing before the end.
    fn ends_indented(&self) -> bool {
        let mut closed = 0_usize;
        let mut least = u32::MAX;
        for line in self.tokens[..self.tokens.len() - 1]
            .chunk_by(|one, next| one.at.line == next.at.line)
            .rev()
        {
            for token in line.iter().rev() {
                match token.text {
                    "}" => closed += 1,
                    "{" if closed > 0 => closed -= 1,
                    "{" if least <= line[0].at.column || least == u32::MAX => return false,
                    _ => {}
                }
            }
            least = least.min(line[0].at.column);
        }
        true
    }

    /// It begins at the byte `first` of the text.
    fn part(&mut self, text: &'a str, first: usize) -> Parsed<PartKind<'a>> {
        let start = self.next;
        let is_block = self.peek(0) == "synchronized" && self.peek(1) == "(";
        let modifiers = self.modifiers()?;
        if self.begins_class() {
            let head = &text[first..self.token(self.next).start];
            let lacks_static = !modifiers.is_static;
            let name = self.peek(1 + usize::from(self.peek(0) == "@"));
            let is_main = |member: &Member| matches!(member, Member::Method(method) if &*method.name == "main");
            return Ok(PartKind::Class {
                name,
                head,
                lacks_static,
                has_main: self.class(modifiers)?.members.iter().any(is_main),
            });
        }
        let is_method = self
            .after_type(self.next)
            .is_some_and(|end| self.is_name_at(end) && self.token(end + 1).text == "(");
        let is_member = is_method || self.peek(0) == "<" || modifiers.is_static || modifiers.access != Access::Package;
        let has_field_modifier = self.tokens[start..self.next]
            .iter()
            .any(|token| token.text == "volatile");
        self.next = start;
        if (is_member || has_field_modifier) && !is_block {
            self.member(&mut ClassDeclaration::default(), &[])
                .map(|()| PartKind::Member)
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
