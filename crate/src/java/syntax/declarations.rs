//! Parses files, classes and their members.
//!
//! The parser's `next` is the index of the next token, and `peek(n)` is the text of the token `n` places after that.
//!
//! When a listing is outlined, the parser also records each variable and method as an [`super::Item`], with its text.

use std::mem::take;

use super::tree::*;
use super::{DEPTH_MAX, ItemKind, Parsed, Parser, implied};
use crate::basics::message::message;

/// The limit for the members of a class, since a member is found by a linear search.
const MEMBERS_MAX: usize = 2_000;

impl Parser<'_> {
    pub(super) fn unit(&mut self) -> Parsed<Unit> {
        let mut unit = Unit::default();
        while !self.is_at_end() {
            if self.peek(0) == "package" && self.next == 0 {
                unit.package = self.package()?;
            } else if self.peek(0) == "import" {
                unit.imports.push(self.import()?);
            } else if !self.eat(";") {
                let modifiers = self.modifiers()?;
                if !self.begins_class() {
                    return Err(self.expected(message!("java-a-class")));
                }
                unit.classes.push(self.class(modifiers)?);
            }
        }
        Ok(unit)
    }

    pub(super) fn package(&mut self) -> Parsed<String> {
        self.expect("package")?;
        let name = self.path()?.join(".");
        self.expect(";")?;
        Ok(name)
    }

    pub(super) fn import(&mut self) -> Parsed<Import> {
        self.expect("import")?;
        let is_static = self.eat("static");
        let path = self.path()?;
        // `path` leaves the `.*` of a wildcard unread.
        let is_wildcard = self.eat(".") && self.eat("*");
        self.expect(";")?;
        Ok(Import { path, is_static, is_wildcard })
    }

    pub(super) fn begins_class(&self) -> bool {
        matches!(self.peek(0), "class" | "interface" | "enum" | "@")
            || (self.peek(0) == "record" && self.is_name_at(self.next + 1) && matches!(self.peek(2), "(" | "<"))
    }

    /// Parses a class, interface, enum or record. An annotation type is read as an interface.
    pub(super) fn class(&mut self, modifiers: Modifiers) -> Parsed<ClassDeclaration> {
        // The keyword of an annotation type is `@interface`.
        self.eat("@");
        let kind = match self.peek(0) {
            "interface" => ClassKind::Interface,
            "enum" => ClassKind::Enum,
            "record" => ClassKind::Record,
            _ => ClassKind::Class,
        };

        self.next += 1;
        let mut class = ClassDeclaration { at: self.at(), name: self.name()?, kind, modifiers, ..Default::default() };
        class.type_parameters = self.type_parameters()?;
        let (components, is_variadic) =
            if kind == ClassKind::Record { self.parameters()? } else { (Vec::new(), false) };
        // A record's implied methods, such as `equals`, have an expression that is one level deeper for each component.
        if components.len() > DEPTH_MAX {
            return Err(self.error(message!("java-too-complex")));
        }

        if kind == ClassKind::Class && self.eat("extends") {
            class.superclass = Some(self.type_name()?);
        }
        if self.eat(if kind == ClassKind::Interface { "extends" } else { "implements" }) {
            class.interfaces = self.separated(",", Self::type_name)?;
        }
        // The permitted subclasses of a sealed class are not checked.
        if self.eat("permits") {
            self.separated(",", Self::type_name)?;
        }

        self.class_body(&mut class, &components)?;
        implied::add_members(&mut class, &components, is_variadic);
        Ok(class)
    }

    pub(super) fn anonymous_class(&mut self) -> Parsed<Option<ClassDeclaration>> {
        if self.peek(0) != "{" {
            return Ok(None);
        }

        let mut class = ClassDeclaration { at: self.at(), ..Default::default() };
        self.class_body(&mut class, &[])?;
        Ok(Some(self.numbered(class)))
    }

    /// Gives a local or anonymous class its number among those of the same name, as in `Outer$1`.
    pub(super) fn numbered(&mut self, class: ClassDeclaration) -> ClassDeclaration {
        self.local_classes.push(class.name.clone());
        ClassDeclaration { number: self.local_classes.iter().filter(|name| **name == class.name).count(), ..class }
    }

    /// Parses the braces and members of a class. `components` are those of a record.
    fn class_body(&mut self, class: &mut ClassDeclaration, components: &[Variable]) -> Parsed<()> {
        let start = self.next;
        // The class may be inside a method. Its own `return` statements and local classes must not count for that one.
        let outer_returns = take(&mut self.returns);
        let outer_local_classes = take(&mut self.local_classes);

        self.expect("{")?;
        if class.kind == ClassKind::Enum {
            self.nested(|parser| parser.enum_constants(class))?;
        }

        while !self.eat("}") {
            if self.is_at_end() {
                return self.expect("}");
            }
            if !self.eat(";") {
                self.nested(|parser| parser.member(class, components))?;
            }
        }

        if class.members.len() > MEMBERS_MAX {
            return Err(self.error(message!("java-too-complex")));
        }
        // The names are needed only to capture local variables. A top-level class has depth 0 and its member classes
        // have depth 1, so only a deeper class can be inside a method or initializer.
        if self.depth > 1 {
            class.mentioned = self.names_since(start);
        }

        self.returns = outer_returns;
        self.local_classes = outer_local_classes;
        Ok(())
    }

    fn enum_constants(&mut self, class: &mut ClassDeclaration) -> Parsed<()> {
        while !matches!(self.peek(0), ";" | "}") {
            // A constant's annotations are ignored.
            self.modifiers()?;
            let at = self.at();
            let name = self.name()?;
            let arguments = if self.peek(0) == "(" { self.arguments()? } else { Vec::new() };
            let body = self.anonymous_class()?;
            implied::add_constant(class, at, name, arguments, body);
            if !self.eat(",") {
                break;
            }
        }
        if self.peek(0) == "}" { Ok(()) } else { self.expect(";") }
    }

    pub(super) fn member(&mut self, class: &mut ClassDeclaration, components: &[Variable]) -> Parsed<()> {
        let mut modifiers = self.modifiers()?;
        let in_interface = class.kind == ClassKind::Interface;
        if in_interface && modifiers.access != Access::Private {
            modifiers.access = Access::Public;
        }

        if self.peek(0) == "{" {
            class
                .members
                .push(Member::Initializer { is_static: modifiers.is_static, body: self.block()? });
        } else if self.begins_class() {
            // An interface's classes are implicitly static (JLS 9.5).
            modifiers.is_static |= in_interface;
            class.members.push(Member::Class(self.class(modifiers)?));
        } else if self.peek(0) == &*class.name && self.peek(1) == "{" && class.kind == ClassKind::Record {
            // A record's compact constructor has no parameter list.
            let at = self.at();
            self.next += 1;
            let constructor = implied::canonical_constructor(at, modifiers, components, self.statements()?);
            class.members.push(Member::Method(constructor));
        } else {
            self.method_or_fields(class, modifiers)?;
        }
        Ok(())
    }

    /// Parses a method, a constructor, or a declaration of fields, after its modifiers.
    fn method_or_fields(&mut self, class: &mut ClassDeclaration, mut modifiers: Modifiers) -> Parsed<()> {
        let in_interface = class.kind == ClassKind::Interface;
        let first_token = self.next;
        let type_parameters = self.type_parameters()?;
        let is_constructor = self.peek(0) == &*class.name && self.peek(1) == "(";
        let result = if is_constructor { None } else { Some(self.type_name()?) };

        // A member at the top level of a listing is parsed at depth 0, and its item has depth 1.
        let item_depth = self.depth + 1;
        // The next token is the member's name. A parenthesis after it begins the parameters of a method.
        if self.peek(1) == "(" {
            let method = MethodDeclaration { at: self.at(), modifiers, type_parameters, result, ..Default::default() };
            let name_index = self.next;
            class.members.push(Member::Method(self.method(method, in_interface)?));
            self.add_item(first_token, name_index, ItemKind::Method, item_depth);
            return Ok(());
        }

        // An interface's fields are implicitly static and final (JLS 9.3).
        modifiers.is_static |= in_interface;
        modifiers.is_final |= in_interface;
        let fields = self.declarators(&modifiers, result, first_token, Some(item_depth))?;
        class.members.extend(fields.into_iter().map(Member::Field));
        self.expect(";")
    }

    /// Parses the rest of a method, from its name on.
    fn method(&mut self, mut method: MethodDeclaration, in_interface: bool) -> Parsed<MethodDeclaration> {
        let name = self.name()?;
        method.name = if method.result.is_some() { name } else { CONSTRUCTOR.into() };
        (method.parameters, method.is_variadic) = self.parameters()?;

        if self.eat("throws") {
            method.throws = self.separated(",", Self::type_name)?;
        }
        // An element of an annotation type may have a default value, which is ignored.
        if in_interface && self.eat("default") {
            self.variable_value()?;
        }

        // An interface's method without a body is implicitly abstract.
        if in_interface && self.peek(0) != "{" {
            method.modifiers.is_abstract = true;
        }
        // Nothing could override a static method or a constructor, so they need a body.
        let is_constructor = method.result.is_none();
        if method.modifiers.is_static || is_constructor {
            method.modifiers.is_abstract = false;
        }

        if method.modifiers.is_abstract || method.modifiers.is_native {
            self.expect(";")?;
        } else {
            method.body = Some(self.nested(Self::statements)?);
        }
        method.end = self.token(self.next - 1).at;
        Ok(method)
    }

    /// Parses a list of parameters, and also returns whether the last one is variadic.
    fn parameters(&mut self) -> Parsed<(Vec<Variable>, bool)> {
        let parameters = self.enclosed("(", ")", Self::parameter)?;
        // A variadic list ends with the three tokens `...`, a name and `)`.
        let is_variadic = self.token(self.next.saturating_sub(3)).text == "...";
        Ok((parameters, is_variadic))
    }

    pub(super) fn parameter(&mut self) -> Parsed<Variable> {
        let modifiers = self.modifiers()?;
        let mut declared = self.type_name()?;
        if self.eat("...") {
            declared = TypeName::Array(declared.into());
        }
        self.variable(&modifiers, Some(declared))
    }

    /// Parses a variable's name, and the brackets that may follow it. The type `var` counts as no declared type.
    pub(super) fn variable(&mut self, modifiers: &Modifiers, declared: Option<TypeName>) -> Parsed<Variable> {
        let at = self.at();
        let name = self.name()?;
        let declared = declared
            .filter(|declared| !declared.is("var"))
            .map(|element| self.dimensions(element))
            .transpose()?;
        Ok(Variable { at, modifiers: modifiers.clone(), declared, name, value: None })
    }

    /// Parses the variables of one declaration, such as `a = 1, b` after `int`.
    ///
    /// `type_start` is the index of the type's first token. `depth` is the [`super::Item::depth`] of the variables, or
    /// `None` in the parentheses of a `for`.
    pub(super) fn declarators(
        &mut self,
        modifiers: &Modifiers,
        declared: Option<TypeName>,
        type_start: usize,
        depth: Option<usize>,
    ) -> Parsed<Vec<Variable>> {
        let mut variables = Vec::new();
        let type_text = self
            .source
            .get(self.token(type_start).start..self.end())
            .unwrap_or_default();

        while variables.is_empty() || self.eat(",") {
            let name_index = self.next;
            let variable = self.variable(modifiers, declared.clone())?;
            let value = if self.eat("=") { Some(self.variable_value()?) } else { None };

            // For an item, `= null` counts as no value.
            let has_value = value
                .as_ref()
                .is_some_and(|value| !matches!(value.kind, ExpressionKind::Null));
            let kind = if depth.is_some() {
                ItemKind::Variable { of: type_text, has_value }
            } else {
                ItemKind::HeaderVariable
            };
            self.add_item(name_index, name_index, kind, depth.unwrap_or(self.depth));
            variables.push(Variable { value, ..variable });
        }
        Ok(variables)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::java::syntax::parse;

    #[test]
    fn implied_methods_are_added_unless_they_are_declared() {
        for (source, expected) in [
            ("class C {}", "<init>"),
            ("class C { C(int x) {} }", "<init>"),
            ("enum E { A }", "<init> values valueOf"),
            ("record R(int x, int y) { R {} public int y() { return 0; } }", "<init> y x toString hashCode equals"),
        ] {
            let members = &parse(source, &[]).unwrap().classes[0].members;
            let names = members
                .iter()
                .filter_map(|member| if let Member::Method(method) = member { Some(&*method.name) } else { None });
            assert_eq!(names.collect::<Vec<_>>().join(" "), expected, "{source}");
        }
    }

    #[test]
    fn a_missing_token_is_reported_after_the_one_before_it() {
        assert_eq!(parse("class C {\n  int x = 1\n}", &[]).unwrap_err().at, Position { line: 2, column: 12 });
    }
}
