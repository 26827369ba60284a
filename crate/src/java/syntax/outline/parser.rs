//! Finds the top-level parts of a listing for its [`Outline`], and the names that it declares and uses.
//!
//! Each part is parsed with the ordinary grammar, but only its kind and its text are kept. The texts of the parts
//! follow each other without gaps, so each begins with the space and the comments before its first token.
//!
//! The parser's `next` is the index of the next token, and `peek(n)` is the text of the token `n` places after that.

use super::{LISTING_LINE, Outline, Part, PartKind};
use crate::java::syntax::lexer::TokenKind;
use crate::java::syntax::tree::{Access, ClassDeclaration, Member, Position, StatementKind};
use crate::java::syntax::{Parsed, Parser};

impl<'a> Parser<'a> {
    /// Adds the parts and words of the source, which begins at `at`, to `outline`.
    pub(super) fn outline(&mut self, mut at: Position, outline: &mut Outline<'a>) -> Parsed<()> {
        let text = self.source;
        // The offset of the next part's first byte. `at` is its position.
        let mut start = 0;
        let is_setup = at.line > LISTING_LINE;
        while !self.is_at_end() {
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
            // This text's tokens are added last, after those that the outline has from earlier texts.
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
        if self.is_at_end() {
            return self.source.trim_ascii_end().len();
        }

        let before_next_token = &self.source[self.end()..self.token(self.next).start];
        let rest_of_line = before_next_token.split('\n').next().unwrap_or_default();
        // A block comment may continue on later lines, so it goes to the next part as a whole.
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
    pub(in crate::java::syntax) fn supply_at_end(&mut self, token: &str) -> bool {
        let is_outlining = self.items.is_some();
        if !is_outlining || !self.is_at_end() {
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
        // The lines are read backwards, so these describe the text after the current token. The last token is only the
        // end of the source.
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
        let is_generic_method = self.peek(0) == "<";
        let is_member = is_method || is_generic_method || modifiers.is_static || modifiers.access != Access::Package;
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

    /// Guesses from the neighbouring tokens whether the name at `index` is declared there.
    ///
    /// That is so for the `x` in `int x = 1`, `List<T> x;`, `void x(`, `class x` and `x -> …`.
    fn is_declared_at(&self, index: usize) -> bool {
        let Some(before) = index.checked_sub(1) else { return false };
        let may_follow_type = self.is_name_at(before)
            || self.is_keyword_type(before)
            || matches!(self.token(before).text, ">" | "]" | "...");
        // In `@Inject Service(…)`, the name before `Service` is an annotation, and not a type.
        let follows_annotation = before > 0 && self.token(before - 1).text == "@";
        let next = self.token(index + 1);
        let ends_declarator = next.kind == TokenKind::Symbol && matches!(next.text, "=" | ";" | "," | ")" | ":" | "(");

        let is_variable_or_method = may_follow_type && !follows_annotation && ends_declarator;
        let is_class = matches!(self.token(before).text, "class" | "interface" | "enum" | "record");
        let is_lambda_parameter = next.text == "->";
        is_variable_or_method || is_class || is_lambda_parameter
    }
}
