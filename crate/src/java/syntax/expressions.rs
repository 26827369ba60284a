//! Parses expressions.

use super::lexer::TokenKind;
use super::statements::SwitchKind;
use super::tree::{ExpressionKind as Kind, *};
use super::{Parsed, Parser};
use crate::java::bytecode::{Operator, Primitive, Value};
use crate::message::message;

/// Below the precedence of every operator.
pub(super) const NO_PRECEDENCE: u8 = 0;
// The precedences of the operators that are not in `OPERATORS`.
const OR_PRECEDENCE: u8 = 1;
const AND_PRECEDENCE: u8 = 2;
const INSTANCEOF_PRECEDENCE: u8 = 7;

impl Parser<'_> {
    pub(super) fn expression(&mut self) -> Parsed<Expression> {
        self.nested(|parser| if parser.begins_lambda() { parser.lambda() } else { parser.chain(Self::assignment) })
    }

    pub(super) fn variable_value(&mut self) -> Parsed<Expression> {
        if self.peek(0) == "{" { self.elements(None) } else { self.expression() }
    }

    pub(super) fn arguments(&mut self) -> Parsed<Vec<Expression>> {
        self.enclosed("(", ")", Self::expression)
    }

    /// The next operator, and the number of its tokens.
    ///
    /// The lexer makes each `>` a token of its own. So `>=`, `>>`, `>>=`, `>>>` and `>>>=` are joined here, from tokens
    /// with no space between them.
    fn operator(&self) -> (&str, usize) {
        let is_adjacent = |ahead: usize| self.token(self.next + ahead).start == self.token(self.next).start + ahead;
        let angles = (0..3)
            .take_while(|ahead| self.peek(*ahead) == ">" && is_adjacent(*ahead))
            .count();
        let ends_in_equals = self.peek(angles) == "=" && is_adjacent(angles);
        match angles {
            0 => (self.peek(0), 1),
            _ if ends_in_equals => ([">=", ">>=", ">>>="][angles - 1], angles + 1),
            _ => ([">", ">>", ">>>"][angles - 1], angles),
        }
    }

    /// Parses an expression that may be an assignment or a conditional, which have the lowest precedence.
    fn assignment(&mut self) -> Parsed<Expression> {
        let left = self.binary(NO_PRECEDENCE)?;
        let at = self.at();
        let (text, length) = self.operator();
        let kind = if text == "?" {
            self.next += 1;
            let then = self.expression()?;
            self.expect(":")?;
            Kind::Conditional([left, then, self.expression()?].into())
        } else if let Some(operator) = text.strip_suffix('=') {
            // `+=` has the operator `+`, and a plain `=` has none.
            let operator = OPERATORS
                .iter()
                .find(|(_, text, _)| *text == operator)
                .map(|(operator, ..)| *operator);
            self.next += length;
            Kind::Assign { operator, target: left.into(), value: self.expression()?.into(), yields_old: false }
        } else {
            return Ok(left);
        };
        self.link()?;
        Ok(Expression { at, kind })
    }

    /// Parses an expression whose operators have a precedence above `lowest`.
    pub(super) fn binary(&mut self, lowest: u8) -> Parsed<Expression> {
        self.chain(|parser| {
            let mut left = parser.unary()?;
            loop {
                let at = parser.at();
                let (text, length) = parser.operator();
                let found = OPERATORS.iter().find(|(_, known, _)| *known == text);
                let precedence = match text {
                    "||" => OR_PRECEDENCE,
                    "&&" => AND_PRECEDENCE,
                    "instanceof" => INSTANCEOF_PRECEDENCE,
                    _ => found.map_or(NO_PRECEDENCE, |(.., precedence)| *precedence),
                };
                if precedence <= lowest {
                    return Ok(left);
                }

                parser.next += length;
                let kind = if let Some((operator, ..)) = found {
                    Kind::Binary(*operator, left.into(), parser.binary(precedence)?.into())
                } else if precedence == INSTANCEOF_PRECEDENCE {
                    parser.instance_of(left)?
                } else {
                    Kind::ShortCircuit {
                        ends_with: precedence == OR_PRECEDENCE,
                        left: left.into(),
                        right: parser.binary(precedence)?.into(),
                    }
                };
                left = Expression { at, kind };
                parser.link()?;
            }
        })
    }

    /// Parses what follows `instanceof`.
    fn instance_of(&mut self, operand: Expression) -> Parsed<Kind> {
        self.eat("final");
        let tested = self.type_name()?;
        if self.peek(0) == "(" {
            return Err(self.error(message!("java-newer", what = "instanceof Type(…)", release = 21)));
        }
        Ok(Kind::InstanceOf(operand.into(), tested, self.name().ok()))
    }

    fn unary(&mut self) -> Parsed<Expression> {
        let at = self.at();
        let text = self.peek(0);
        let operator = match text {
            "+" => Some(Unary::Plus),
            "-" => Some(Unary::Minus),
            "!" => Some(Unary::Not),
            "~" => Some(Unary::Complement),
            _ => None,
        };

        let kind = if let Some(operator) = operator {
            self.next += 1;
            Kind::Unary(operator, self.nested(Self::unary)?.into())
        } else if self.eat("++") || self.eat("--") {
            increment(self.nested(Self::unary)?, text, Fixity::Prefix)
        } else if self.begins_cast() {
            self.next += 1;
            let to = self.type_name()?;
            self.expect(")")?;
            let operand =
                self.nested(|parser| if parser.begins_lambda() { parser.lambda() } else { parser.unary() })?;
            Kind::Cast(to, operand.into())
        } else {
            return self.chain(Self::postfix);
        };
        Ok(Expression { at, kind })
    }

    /// Whether a cast follows. `(a) - b` is a subtraction, unless `a` is a primitive type (JLS 15.16).
    fn begins_cast(&self) -> bool {
        if self.peek(0) != "(" {
            return false;
        }
        let Some(end) = self.after_type(self.next + 1) else { return false };

        let operand = self.token(end + 1);
        let is_operand = matches!(operand.text, "(" | "!" | "~")
            || (operand.kind != TokenKind::Symbol && operand.text != "instanceof");
        self.token(end).text == ")" && (is_operand || self.is_keyword_type(self.next + 1))
    }

    fn postfix(&mut self) -> Parsed<Expression> {
        let mut inner = self.primary()?;
        loop {
            let at = self.at();
            let text = self.peek(0);
            let kind = if self.eat(".") {
                self.selection(inner)?
            } else if self.eat("[") {
                let index = self.expression()?;
                self.expect("]")?;
                Kind::Index(inner.into(), index.into())
            } else if self.eat("::") {
                Kind::Reference(inner.into(), if self.eat("new") { CONSTRUCTOR.into() } else { self.name()? })
            } else if self.eat("++") || self.eat("--") {
                increment(inner, text, Fixity::Postfix)
            } else {
                return Ok(inner);
            };
            inner = Expression { at, kind };
            self.link()?;
        }
    }

    /// Parses what follows the dot after `inner`.
    fn selection(&mut self, inner: Expression) -> Parsed<Kind> {
        if self.eat("new") {
            return self.creation(Some(inner));
        }
        if let (word @ ("class" | "this" | "super"), Some(path)) = (self.peek(0), inner.path()) {
            self.next += 1;
            let class = TypeName::Named { at: inner.at, path, arguments: None };
            return Ok(match word {
                "class" => Kind::ClassLiteral(class),
                "this" => Kind::This(Some(class)),
                _ => Kind::Super(Some(class)),
            });
        }

        let type_arguments = if self.peek(0) == "<" { self.type_arguments()? } else { Vec::new() };
        let name = self.name()?;
        if self.peek(0) != "(" {
            return Ok(Kind::Field(inner.into(), name));
        }
        Ok(Kind::Call { receiver: Some(inner.into()), type_arguments, name, arguments: self.arguments()? })
    }

    /// Whether a type follows that cannot be read as a name, as in `int[].class` or `List<String>::size`.
    fn begins_selected_type(&self) -> bool {
        let Some(end) = self.after_type(self.next) else { return false };
        let is_only_type = matches!(self.token(end - 1).text, "]" | ">") || self.is_keyword_type(self.next);
        let is_selected = self.token(end).text == "::" || self.token(end + 1).text == "class";
        is_only_type && is_selected
    }

    fn primary(&mut self) -> Parsed<Expression> {
        let at = self.at();
        let text = self.peek(0);
        let is_name = self.is_name_at(self.next);
        if text == "(" {
            return self.parenthesized();
        }
        if self.begins_selected_type() {
            let named = self.type_name()?;
            let kind = if self.eat(".") && self.eat("class") { Kind::ClassLiteral(named) } else { Kind::Type(named) };
            return Ok(Expression { at, kind });
        }

        self.next += 1;
        let kind = match (text, &self.token(self.next - 1).kind) {
            (_, TokenKind::Constant(constant)) => Kind::Constant(constant.clone()),
            ("true" | "false", _) => Kind::Constant(Constant::Number(Primitive::Boolean, (text == "true").into())),
            ("null", _) => Kind::Null,
            ("new", _) => self.creation(None)?,
            // A `switch` counts as two levels, since compiling it takes as much stack as several levels of other code.
            ("switch", _) => {
                Kind::Switch(self.nested(|parser| parser.nested(|parser| parser.switch(SwitchKind::Expression)))?)
            }
            _ if self.peek(0) == "(" && (is_name || matches!(text, "this" | "super")) => Kind::Call {
                receiver: None,
                type_arguments: Vec::new(),
                name: text.into(),
                arguments: self.arguments()?,
            },
            ("this", _) => Kind::This(None),
            ("super", _) => Kind::Super(None),
            _ if is_name => Kind::Name(text.into()),
            _ => {
                self.next -= 1;
                return Err(self.expected(message!("java-an-expression")));
            }
        };
        Ok(Expression { at, kind })
    }

    /// Parses what follows `new`.
    fn creation(&mut self, outer: Option<Expression>) -> Parsed<Kind> {
        let mut class = self.element_type()?;
        if self.peek(0) != "[" {
            let arguments = self.arguments()?;
            let body = self.anonymous_class()?;
            return Ok(Kind::New(Creation { outer, class, arguments, body, constant: None }.into()));
        }

        let mut lengths = Vec::new();
        while self.peek(1) != "]" && self.eat("[") {
            lengths.push(self.expression()?);
            self.expect("]")?;
            self.link()?;
            class = TypeName::Array(class.into());
        }

        let of = self.dimensions(class)?;
        Ok(if lengths.is_empty() { self.elements(Some(of))?.kind } else { Kind::NewArray { of, lengths } })
    }

    /// Parses an array initializer such as `{ 1, 2 }`, which may end with a comma.
    fn elements(&mut self, of: Option<TypeName>) -> Parsed<Expression> {
        let at = self.at();
        let mut items = Vec::new();
        self.expect("{")?;
        while (items.is_empty() || self.eat(",")) && self.peek(0) != "}" {
            items.push(self.nested(Self::variable_value)?);
        }
        self.expect("}")?;
        Ok(Expression { at, kind: Kind::Elements { of, items } })
    }

    fn begins_lambda(&self) -> bool {
        let arrow = if self.peek(0) == "(" { self.after_parentheses(self.next) } else { self.next + 1 };
        self.token(arrow).text == "->" && !matches!(self.token(self.next).kind, TokenKind::Constant(_))
    }

    fn lambda(&mut self) -> Parsed<Expression> {
        let at = self.at();
        let parameter = |parser: &mut Self| match parser.peek(1) {
            "," | ")" | "->" => parser.variable(&Modifiers::default(), None),
            _ => parser.parameter(),
        };
        let parameters = if self.peek(0) == "(" { self.enclosed("(", ")", parameter)? } else { vec![parameter(self)?] };
        self.expect("->")?;

        let start = self.next;
        let body = if self.peek(0) == "{" { self.lambda_block()? } else { LambdaBody::Expression(self.expression()?) };

        Ok(Expression {
            at,
            kind: Kind::Lambda(Lambda { parameters, body, mentioned: self.names_since(start) }.into()),
        })
    }

    /// Parses a lambda's body in braces, and decides whether it fits a function with a result, a `void` one, or both.
    fn lambda_block(&mut self) -> Parsed<LambdaBody> {
        let start = self.next;
        let outer_returns = std::mem::take(&mut self.returns);
        let statements = self.statements()?;
        let returns = std::mem::replace(&mut self.returns, outer_returns);

        // A body that cannot complete normally fits an interface with a result too (JLS 15.27.2).
        let has_break = self.tokens[start..self.next]
            .iter()
            .any(|token| token.text == "break");
        let never_returns = !returns.without_value && statements.last().is_some_and(|last| never_ends(last, has_break));
        Ok(LambdaBody::Block {
            statements,
            has_result: returns.with_value || never_returns,
            is_void: !returns.with_value,
        })
    }
}

/// Whether a statement cannot complete normally. It recognizes only `throw` and endless loops.
///
/// `has_break` tells whether the lambda has a `break` anywhere, in which case no loop counts as endless.
fn never_ends(statement: &Statement, has_break: bool) -> bool {
    let check = |inner: &Statement| never_ends(inner, has_break);
    match &statement.kind {
        StatementKind::Block(statements) => statements.last().is_some_and(check),
        StatementKind::If { then, otherwise: Some(otherwise), .. } => check(then) && check(otherwise),
        StatementKind::Try { body, catches, .. } => check(body) && catches.iter().all(|catch| check(&catch.body)),
        StatementKind::Loop { condition, .. } => {
            let is_true =
                |condition: &Expression| matches!(condition.kind, Kind::Constant(Constant::Number(_, Value::Int(1))));
            !has_break && condition.as_ref().is_none_or(is_true)
        }
        kind => matches!(kind, StatementKind::Throw(_)),
    }
}

/// Where `++` or `--` stands.
#[derive(PartialEq, Eq)]
enum Fixity {
    Prefix,
    Postfix,
}

/// The assignment that `++` or `--` stands for.
fn increment(target: Expression, symbol: &str, fixity: Fixity) -> Kind {
    let yields_old = fixity == Fixity::Postfix;
    let operator = Some(if symbol == "++" { Operator::Add } else { Operator::Subtract });
    let one = Expression { at: target.at, kind: Kind::Constant(Constant::Number(Primitive::Int, Value::Int(1))) };
    Kind::Assign { operator, target: target.into(), value: one.into(), yields_old }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(source: &str) -> Parsed<Expression> {
        Parser::new(source, 1)?.expression()
    }

    /// The operands of each node in brackets, without the operators.
    fn grouping(expression: &Expression) -> String {
        let operands: Vec<&Expression> = match &expression.kind {
            Kind::Name(name) => return name.to_string(),
            Kind::Cast(_, operand) => return format!("cast {}", grouping(operand)),
            Kind::Unary(_, operand) | Kind::InstanceOf(operand, ..) => vec![operand],
            Kind::Binary(_, left, right) | Kind::ShortCircuit { left, right, .. } => vec![left, right],
            Kind::Assign { target, value, .. } => vec![target, value],
            Kind::Conditional(parts) => parts.iter().collect(),
            other => panic!("{other:?}"),
        };
        format!("[{}]", operands.into_iter().map(grouping).collect::<Vec<_>>().join(" "))
    }

    #[test]
    fn operators_and_casts_group_as_in_javac() {
        for (source, expected) in [
            ("a - b - c * d", "[[a b] [c d]]"),
            ("a = b >>>= c", "[a [b c]]"),
            ("a || b && c & d == e", "[a [b [c [d e]]]]"),
            ("a < b >> c + d", "[a [b [c d]]]"),
            ("a ? b : c ? d : e", "[a b [c d e]]"),
            ("a == b instanceof C", "[a [b]]"),
            ("(a) - b", "[a b]"),
            ("(int) - b", "cast [b]"),
            ("(A<B<C>>) a + b", "[cast a b]"),
        ] {
            assert_eq!(grouping(&parse(source).unwrap()), expected, "{source}");
        }
    }

    #[test]
    fn a_lambda_that_never_completes_fits_with_and_without_a_result() {
        for (body, expected) in [
            ("", (false, true)),
            ("return 1;", (true, false)),
            ("while (true) {}", (true, true)),
            ("while (true) break;", (false, true)),
        ] {
            let Kind::Lambda(lambda) = parse(&format!("() -> {{ {body} }}")).unwrap().kind else { panic!("{body}") };
            let LambdaBody::Block { has_result, is_void, .. } = lambda.body else { panic!("{body}") };
            assert_eq!((has_result, is_void), expected, "{body}");
        }
    }

    #[test]
    fn a_long_chain_counts_as_deep() {
        assert!(parse(&["a"; 100].join("+")).is_ok());
        assert!(parse(&["a"; 200].join("+")).is_err());
    }
}
