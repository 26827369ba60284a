//! Parses statements.
//!
//! The parser's `next` is the index of the next token, and `peek(n)` is the text of the token `n` places after that.
//!
//! When a listing is outlined, the parser also records [`super::Item`]s: variables, simple calls and assignments, and
//! flags, which are variables that a condition tests.

use super::expressions::NO_PRECEDENCE;
use super::tree::{StatementKind as Kind, *};
use super::{ItemKind, Parsed, Parser, SyntaxError};
use crate::basics::message::message;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SwitchKind {
    Statement,
    Expression,
}

impl Parser<'_> {
    pub(super) fn block(&mut self) -> Parsed<Statement> {
        Ok(Statement { at: self.at(), kind: Kind::Block(self.statements()?) })
    }

    /// Parses statements in braces.
    pub(super) fn statements(&mut self) -> Parsed<Vec<Statement>> {
        self.expect("{")?;
        let statements = self.statements_until(&["}"])?;
        self.expect("}")?;
        Ok(statements)
    }

    fn statements_until(&mut self, ends: &[&str]) -> Parsed<Vec<Statement>> {
        let mut statements = Vec::new();
        while !self.is_at_end() && !ends.contains(&self.peek(0)) {
            statements.push(self.statement()?);
        }
        Ok(statements)
    }

    pub(super) fn statement(&mut self) -> Parsed<Statement> {
        let statement = Statement { at: self.at(), kind: self.nested(Self::statement_kind)? };
        self.add_flags(&statement.kind);
        Ok(statement)
    }

    /// The body of an `if` or a loop.
    fn body(&mut self) -> Parsed<Box<Statement>> {
        match self.statement()? {
            Statement { at, kind: Kind::Variables(_) | Kind::Class(_) } => {
                Err(SyntaxError { at, message: message!("java-declaration-needs-braces") })
            }
            body => Ok(body.into()),
        }
    }

    fn statement_kind(&mut self) -> Parsed<Kind> {
        if self.peek(0) == "{" {
            return self.statements().map(Kind::Block);
        }

        // The first token is consumed here, on the assumption that it is a keyword. The last arm puts it back.
        let word = self.peek(0);
        let following = self.peek(1);
        self.next += 1;
        // An arm returns early if its statement does not end with a semicolon. The others share the `expect` below.
        let kind = match word {
            ";" => return Ok(Kind::Block(Vec::new())),
            "if" => {
                let condition = self.parenthesized()?;
                let then = self.body()?;
                let otherwise = if self.eat("else") { Some(self.body()?) } else { None };
                return Ok(Kind::If { condition, then, otherwise });
            }
            "while" => {
                let condition = Some(self.parenthesized()?);
                let body = self.body()?;
                return Ok(Kind::Loop { start: Vec::new(), condition, steps: Vec::new(), body, tests_first: true });
            }
            "for" => return self.for_loop(),
            "try" => return self.try_statement(),
            "switch" => return self.switch(SwitchKind::Statement).map(Kind::Switch),
            "synchronized" => return Ok(Kind::Synchronized(self.parenthesized()?, self.block()?.into())),
            _ if following == ":" && self.is_name_at(self.next - 1) => {
                self.next += 1;
                return Ok(Kind::Labeled(word.into(), self.body()?));
            }
            "do" => {
                let body = self.body()?;
                self.expect("while")?;
                let condition = Some(self.parenthesized()?);
                Kind::Loop { start: Vec::new(), condition, steps: Vec::new(), body, tests_first: false }
            }
            "break" => Kind::Break(self.name().ok()),
            "continue" => Kind::Continue(self.name().ok()),
            "return" if following == ";" => {
                self.returns.without_value = true;
                Kind::Return(None)
            }
            "return" => {
                self.returns.with_value = true;
                Kind::Return(Some(self.expression()?))
            }
            "throw" => Kind::Throw(self.expression()?),
            "assert" => Kind::Assert(self.separated(":", Self::expression)?),
            // `yield` is not reserved, so it may also be the name of a variable.
            "yield" if !matches!(following, "=" | "." | "[" | "+=" | "-=") => Kind::Yield(self.expression()?),
            _ => {
                self.next -= 1;
                match self.simple_statement()?.kind {
                    class @ Kind::Class(_) => return Ok(class),
                    other => other,
                }
            }
        };
        self.expect(";")?;
        Ok(kind)
    }

    pub(super) fn parenthesized(&mut self) -> Parsed<Expression> {
        self.expect("(")?;
        let inner = self.expression()?;
        self.expect(")")?;
        Ok(inner)
    }

    fn begins_variable(&self) -> bool {
        matches!(self.peek(0), "final" | "@") || self.after_type(self.next).is_some_and(|end| self.is_name_at(end))
    }

    /// A declaration or an expression, without its semicolon.
    fn simple_statement(&mut self) -> Parsed<Statement> {
        let at = self.at();
        let first = self.next;
        let has_modifiers = matches!(self.peek(0), "final" | "abstract" | "@");
        let modifiers = if has_modifiers { self.modifiers()? } else { Modifiers::default() };
        let kind = if self.begins_class() {
            let class = self.class(modifiers)?;
            Kind::Class(self.numbered(class).into())
        } else if has_modifiers || self.begins_variable() {
            let type_start = self.next;
            let declared = self.type_name()?;
            // A variable directly after a parenthesis is in the header of a `for`.
            let is_in_header = first > 0 && self.token(first - 1).text == "(";
            let depth = if is_in_header { None } else { Some(self.depth) };
            Kind::Variables(self.declarators(&modifiers, Some(declared), type_start, depth)?)
        } else {
            let effect = self.effect()?;
            self.add_effect(first, &effect);
            Kind::Expression(effect)
        };
        Ok(Statement { at, kind })
    }

    /// Parses an expression that can stand as a statement.
    fn effect(&mut self) -> Parsed<Expression> {
        let at = self.at();
        let expression = self.expression()?;
        if expression.has_effect() {
            Ok(expression)
        } else {
            Err(SyntaxError { at, message: message!("java-not-a-statement") })
        }
    }

    fn for_loop(&mut self) -> Parsed<Kind> {
        self.expect("(")?;
        let mut start = if self.peek(0) == ";" { Vec::new() } else { self.separated(",", Self::simple_statement)? };
        // One variable without a value, followed by a colon, begins a for-each loop.
        if let [Statement { kind: Kind::Variables(variables), .. }] = &mut start[..]
            && matches!(variables[..], [Variable { value: None, .. }])
            && self.eat(":")
        {
            let iterable = self.expression()?;
            self.expect(")")?;
            return Ok(Kind::ForEach { variable: variables.remove(0).into(), iterable, body: self.body()? });
        }

        self.expect(";")?;
        let condition = if self.peek(0) == ";" { None } else { Some(self.expression()?) };
        let step = |parser: &mut Self| Ok(Statement { at: parser.at(), kind: Kind::Expression(parser.effect()?) });
        let steps = self.enclosed(";", ")", step)?;
        Ok(Kind::Loop { start, condition, steps, body: self.body()?, tests_first: true })
    }

    fn try_statement(&mut self) -> Parsed<Kind> {
        let mut resources = Vec::new();
        let mut catches = Vec::new();
        if self.eat("(") {
            while resources.is_empty() || (self.eat(";") && self.peek(0) != ")") {
                resources.push(self.resource()?);
                // Each resource is compiled as one more `try` around the body, which counts against the limit on depth.
                self.extend_chain()?;
            }
            self.expect(")")?;
        }

        let body = self.block()?.into();
        while self.eat("catch") {
            self.expect("(")?;
            self.modifiers()?;
            let at = self.at();
            let types = self.separated("|", Self::type_name)?;
            let name = self.name()?;
            self.expect(")")?;
            catches.push(Catch { at, types, name, body: self.block()? });
        }

        // A `try` needs a resource, a `catch` or a `finally`. This `expect` reports the error.
        if resources.is_empty() && catches.is_empty() && self.peek(0) != "finally" {
            self.expect("catch")?;
        }
        let finally = if self.eat("finally") { Some(self.block()?.into()) } else { None };
        Ok(Kind::Try { resources, body, catches, finally })
    }

    /// Parses a resource of a `try`. For `try (existing)`, it declares a variable without a name that has that value.
    fn resource(&mut self) -> Parsed<Variable> {
        let mut variable =
            Variable { at: self.at(), modifiers: Modifiers::default(), declared: None, name: "".into(), value: None };
        if self.begins_variable() {
            variable = self.parameter()?;
            let name_index = self.next - 1;
            self.add_item(name_index, name_index, ItemKind::HeaderVariable, self.depth);
            self.expect("=")?;
        }
        variable.modifiers.is_final = true;
        Ok(Variable { value: Some(self.expression()?), ..variable })
    }

    /// Whether a `case` label is a pattern of Java 21: `null`, `Type name` or `Type(…)`.
    fn is_at_pattern(&self) -> bool {
        // Skip to the last part of a qualified name.
        let mut last = 0;
        while self.peek(last + 1) == "." {
            last += 2;
        }
        let is_type = self.peek(last).starts_with(char::is_uppercase);
        let has_binding = self.is_name_at(self.next + last + 1) || matches!(self.peek(last + 1), "(" | "<" | "_");
        self.peek(0) == "null" || (is_type && has_binding)
    }

    /// Parses what follows the keyword `switch`.
    pub(super) fn switch(&mut self, kind: SwitchKind) -> Parsed<Switch> {
        let selector = self.parenthesized()?.into();
        let mut cases = Vec::new();
        self.expect("{")?;
        while !self.eat("}") {
            let labels = self.case_labels()?;
            let falls_through = !self.eat("->");
            let at = self.at();
            let body = if falls_through {
                self.expect(":")?;
                self.statements_until(&["case", "default", "}"])?
            } else if kind == SwitchKind::Expression && !matches!(self.peek(0), "{" | "throw") {
                // `case 1 -> value;` stands for `case 1 -> yield value;`.
                let value = self.expression()?;
                self.expect(";")?;
                vec![Statement { at, kind: Kind::Yield(value) }]
            } else {
                vec![*self.body()?]
            };
            cases.push(Case { labels, body, falls_through });
        }
        Ok(Switch { selector, cases })
    }

    /// Parses `case` and its labels, or `default`, which has none.
    fn case_labels(&mut self) -> Parsed<Vec<Expression>> {
        if self.eat("default") {
            return Ok(Vec::new());
        }

        self.expect("case")?;
        if self.is_at_pattern() {
            let what = format!("case {} …", self.peek(0));
            return Err(self.error(message!("java-newer", what, release = 21)));
        }
        self.separated(",", |parser| parser.nested(|parser| parser.binary(NO_PRECEDENCE)))
    }
}
