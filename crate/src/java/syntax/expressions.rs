//! Parses expressions, from the lowest precedence to the highest: assignments and conditionals, binary operators,
//! prefix operators and casts, postfix operators and selections, and primaries.
//!
//! The parser's `next` is the index of the next token, and `peek(n)` is the text of the token `n` places after that.
//!
//! The depth of the tree is limited. `nested` counts one level of recursion. A loop that builds `a + b + c` or `a.b.c`
//! deepens the tree without recursion, so it runs in `chain`, and calls `extend_chain` for each node that it adds.

use super::lexer::TokenKind;
use super::statements::SwitchKind;
use super::tree::{ExpressionKind as Kind, *};
use super::{Parsed, Parser};
use crate::basics::message::message;
use crate::java::bytecode::{Operator, Primitive, Value};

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
        // Each `>` is one byte long, so a token is adjacent if its offset has grown by as much as its index.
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
        let (symbol, token_count) = self.operator();
        let kind = if symbol == "?" {
            self.next += 1;
            let then = self.expression()?;
            self.expect(":")?;
            Kind::Conditional([left, then, self.expression()?].into())
        } else if let Some(before_equals) = symbol.strip_suffix('=') {
            // This is no comparison such as `<=`, because `binary` has consumed those. `+=` has the operator `+`, and a
            // plain `=` has none.
            let operator = binary_operator(before_equals).map(|found| found.operator);
            self.next += token_count;
            Kind::Assign { operator, target: left.into(), value: self.expression()?.into(), yields_old: false }
        } else {
            return Ok(left);
        };
        self.extend_chain()?;
        Ok(Expression { at, kind })
    }

    /// Parses an expression whose operators have a precedence above `lowest`.
    pub(super) fn binary(&mut self, lowest: u8) -> Parsed<Expression> {
        self.chain(|parser| {
            let mut left = parser.unary()?;
            loop {
                let at = parser.at();
                let (symbol, token_count) = parser.operator();
                let found = binary_operator(symbol);
                let precedence = match symbol {
                    "||" => OR_PRECEDENCE,
                    "&&" => AND_PRECEDENCE,
                    "instanceof" => INSTANCEOF_PRECEDENCE,
                    _ => found.map_or(NO_PRECEDENCE, |found| found.precedence),
                };
                if precedence <= lowest {
                    return Ok(left);
                }

                parser.next += token_count;
                let kind = if let Some(found) = found {
                    Kind::Binary(found.operator, left.into(), parser.binary(precedence)?.into())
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
                parser.extend_chain()?;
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
        // A name follows only in a pattern.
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

        // `end` should be the closing parenthesis, and the token after it should be able to begin an operand.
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
            self.extend_chain()?;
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

        // The token is consumed first. So in the arms, `peek(0)` is the token after `text`.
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

        // In `new int[2][3][]`, the brackets with a length come first. Each pair adds a dimension to the type.
        let mut lengths = Vec::new();
        while self.peek(1) != "]" && self.eat("[") {
            lengths.push(self.expression()?);
            self.expect("]")?;
            self.extend_chain()?;
            class = TypeName::Array(class.into());
        }

        let ty = self.dimensions(class)?;
        Ok(if lengths.is_empty() { self.elements(Some(ty))?.kind } else { Kind::NewArray { ty, lengths } })
    }

    /// Parses an array initializer such as `{ 1, 2 }`, which may end with a comma.
    fn elements(&mut self, ty: Option<TypeName>) -> Parsed<Expression> {
        let at = self.at();
        let mut items = Vec::new();
        self.expect("{")?;
        while (items.is_empty() || self.eat(",")) && self.peek(0) != "}" {
            items.push(self.nested(Self::variable_value)?);
        }
        self.expect("}")?;
        Ok(Expression { at, kind: Kind::Elements { ty, items } })
    }

    fn begins_lambda(&self) -> bool {
        let arrow = if self.peek(0) == "(" { self.after_parentheses(self.next) } else { self.next + 1 };
        self.token(arrow).text == "->" && !matches!(self.token(self.next).kind, TokenKind::Constant(_))
    }

    fn lambda(&mut self) -> Parsed<Expression> {
        let at = self.at();
        // A parameter that is a single token has no type.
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

fn binary_operator(symbol: &str) -> Option<&'static BinaryOperator> {
    OPERATORS.iter().find(|known| known.symbol == symbol)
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
