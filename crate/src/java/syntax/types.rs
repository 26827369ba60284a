//! Parses types and modifiers.
//!
//! The parser's `next` is the index of the next token, and `peek(n)` is the text of the token `n` places after that.

use super::tree::{Access, Modifiers, Name, Removal, TypeName, TypeParameter, primitive_named};
use super::{DEPTH_MAX, Parsed, Parser};
use crate::basics::message::message;

impl Parser<'_> {
    pub(super) fn type_name(&mut self) -> Parsed<TypeName> {
        let element = self.element_type()?;
        self.dimensions(element)
    }

    /// Parses a type without its brackets. Only the arguments of the last part of a qualified name are kept.
    pub(super) fn element_type(&mut self) -> Parsed<TypeName> {
        let at = self.at();
        if self.is_keyword_type(self.next) {
            self.next += 1;
            return Ok(TypeName::simple(at, &[self.token(self.next - 1).text]));
        }
        if !self.is_name_at(self.next) {
            return Err(self.expected(message!("java-a-type")));
        }

        let mut path = Vec::new();
        loop {
            path.push(self.name()?);
            let arguments = if self.peek(0) == "<" { Some(self.type_arguments()?) } else { None };
            let has_next_part = self.is_name_at(self.next + 1) && self.eat(".");
            if !has_next_part {
                return Ok(TypeName::Named { at, path, arguments });
            }
        }
    }

    pub(super) fn is_keyword_type(&self, index: usize) -> bool {
        self.token(index).text == "void" || primitive_named(self.token(index).text).is_some()
    }

    /// Parses any pairs of empty brackets, each of which makes an array type of `element`.
    pub(super) fn dimensions(&mut self, element: TypeName) -> Parsed<TypeName> {
        if self.peek(0) != "[" || self.peek(1) != "]" {
            return Ok(element);
        }
        self.next += 2;
        self.nested(|parser| parser.dimensions(TypeName::Array(element.into())))
    }

    pub(super) fn type_arguments(&mut self) -> Parsed<Vec<TypeName>> {
        self.nested(|parser| parser.enclosed("<", ">", Self::type_argument))
    }

    fn type_argument(&mut self) -> Parsed<TypeName> {
        if !self.eat("?") {
            return self.type_name();
        }
        let is_lower = self.eat("super");
        let bound = if is_lower || self.eat("extends") { Some(self.type_name()?.into()) } else { None };
        Ok(TypeName::Wildcard { bound, is_lower })
    }

    pub(super) fn type_parameters(&mut self) -> Parsed<Vec<TypeParameter>> {
        if self.peek(0) != "<" {
            return Ok(Vec::new());
        }
        self.enclosed("<", ">", |parser| {
            let name = parser.name()?;
            let bounds = if parser.eat("extends") { parser.separated("&", Self::type_name)? } else { Vec::new() };
            Ok(TypeParameter { name, bounds })
        })
    }

    /// The index after the type that begins at `index`, if the tokens can be one. It only looks ahead.
    pub(super) fn after_type(&self, mut index: usize) -> Option<usize> {
        loop {
            if !self.is_type_word(index) {
                return None;
            }
            index = self.after_type_arguments(index + 1)?;
            if self.token(index).text != "." || !self.is_name_at(index + 1) {
                break;
            }
            index += 1;
        }

        while self.token(index).text == "[" && self.token(index + 1).text == "]" {
            index += 2;
        }
        Some(index)
    }

    /// The index after the type arguments at `index`, or `index` itself if none begin there. Returns `None` if the
    /// tokens after a `<` cannot be type arguments.
    fn after_type_arguments(&self, mut index: usize) -> Option<usize> {
        let mut open = 0;
        while open > 0 || self.token(index).text == "<" {
            if open > DEPTH_MAX {
                return None;
            }
            match self.token(index).text {
                "<" => open += 1,
                ">" => open -= 1,
                "," | "." | "?" | "[" | "]" | "extends" | "super" => {}
                _ if self.is_type_word(index) => {}
                _ => return None,
            }
            index += 1;
        }
        Some(index)
    }

    fn is_type_word(&self, index: usize) -> bool {
        self.is_name_at(index) || self.is_keyword_type(index)
    }

    /// Parses a qualified name, up to the `.*` of a wildcard.
    pub(super) fn path(&mut self) -> Parsed<Vec<Name>> {
        let mut path = vec![self.name()?];
        while self.peek(1) != "*" && self.eat(".") {
            path.push(self.name()?);
        }
        Ok(path)
    }

    pub(super) fn modifiers(&mut self) -> Parsed<Modifiers> {
        let mut modifiers = Modifiers::default();
        loop {
            match (self.peek(0), self.peek(1)) {
                ("@", next) if next != "interface" => {
                    self.annotation(&mut modifiers)?;
                    continue;
                }
                ("public", _) => modifiers.access = Access::Public,
                ("protected", _) => modifiers.access = Access::Protected,
                ("private", _) => modifiers.access = Access::Private,
                ("static", _) => modifiers.is_static = true,
                ("final", _) => modifiers.is_final = true,
                ("abstract", _) => modifiers.is_abstract = true,
                ("native", _) => modifiers.is_native = true,
                ("synchronized", _) => modifiers.is_synchronized = true,
                ("default" | "volatile" | "transient" | "strictfp", _) => {}
                // `sealed` is not reserved, so it is a modifier only before these words. `non-sealed` is three tokens.
                ("sealed", "class" | "interface" | "abstract" | "static" | "public") => {}
                ("non", "-") if self.peek(2) == "sealed" => self.next += 2,
                _ => return Ok(modifiers),
            }
            self.next += 1;
        }
    }

    /// Parses an annotation into `modifiers`, and skips its arguments.
    fn annotation(&mut self, modifiers: &mut Modifiers) -> Parsed<()> {
        self.next += 1;
        let annotation = TypeName::Named { at: self.at(), path: self.path()?, arguments: None };
        modifiers.annotations.push(annotation);

        if self.peek(0) == "(" {
            let end = self.after_parentheses(self.next);
            if self.token(self.next - 1).text == "Removed" {
                modifiers.removal = self.removal(end);
            }
            self.next = end;
        }
        Ok(())
    }

    /// Reads the arguments of the library's `@Removed`, which are the tokens before the index `end`.
    fn removal(&self, end: usize) -> Option<Removal> {
        let arguments: Vec<&str> = (self.next..end).map(|index| self.token(index).text).collect();
        let literal = arguments.iter().find(|text| text.starts_with('"'))?;
        Some(Removal {
            replacement: literal.trim_matches('"').into(),
            waited_for_partitions: arguments.contains(&"waitedForPartitions"),
            needs_edit: arguments.contains(&"needsEdit"),
        })
    }
}
