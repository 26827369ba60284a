//! Translates a script's conditions to Java expressions.
//!
//! A condition can depend on something that a Java client cannot measure, such as when a node crashed. Its translation
//! then asks the user on the console whether the condition holds.
//!
//! A condition can also read state that another program writes, such as a counter. [`Writer::register_read`] records
//! that, and the `coordination` module describes the state.

use super::admin::{identifier, request};
use super::coordination::{sends_key, signal_key};
use super::source::{list, number, string};
use super::writer::{Writer, delivery_count};
use crate::simulator::script::expression::{Expr, Function, Operator, RecordField, SendState, Value, opposite};
use crate::simulator::script::{ClusterField, QueryKind};

/// A Java expression.
struct Java {
    text: String,
    /// Higher binds tighter.
    precedence: u8,
    /// Whether the value is compared with `equals`.
    is_object: bool,
}

/// Java's precedences, from the loosest to the tightest.
const OR: u8 = 1;
const AND: u8 = 2;
const EQUALITY: u8 = 3;
const RELATION: u8 = 4;
const SUM: u8 = 5;
const PRODUCT: u8 = 6;
const PRIMARY: u8 = 7;

impl Java {
    fn primitive(text: String) -> Java {
        Java { text, precedence: PRIMARY, is_object: false }
    }

    fn object(text: String) -> Java {
        Java { text, precedence: PRIMARY, is_object: true }
    }

    /// The text, in parentheses if it binds less tightly than `precedence`.
    fn operand(&self, precedence: u8) -> String {
        if self.precedence < precedence { format!("({})", self.text) } else { self.text.clone() }
    }
}

impl<'a> Writer<'a> {
    /// A Java expression that is true while `condition` holds. If a client cannot measure the condition, the expression
    /// asks the user.
    pub(crate) fn condition(&mut self, condition: &Expr) -> String {
        self.measurable_condition(condition)
            .unwrap_or_else(|| self.question_for_user())
    }

    /// A Java expression that is true while `condition` holds. `None` if a client cannot measure the condition.
    pub(crate) fn measurable_condition(&mut self, condition: &Expr) -> Option<String> {
        Some(loop_safe(condition, self.expression(condition)?))
    }

    /// An expression that is true while `condition` does not hold.
    pub(crate) fn negated_condition(&mut self, condition: &Expr) -> String {
        match self.negation(condition) {
            Some(java) => loop_safe(condition, java),
            None => format!("!{}", self.question_for_user()),
        }
    }

    /// A Java expression that asks the user whether the condition of the current line holds.
    pub(crate) fn question_for_user(&self) -> String {
        format!("askUser({})", string(self.condition_source()))
    }

    /// The condition of the current line, as the script has it.
    pub(crate) fn condition_source(&self) -> &'a str {
        let source = self.source().trim_end_matches([':', '：']);
        if let Some(condition) = source.trim_start_matches("else ").strip_prefix("if ") {
            return condition;
        }
        source
            .split_once(" until ")
            .map_or(source, |(_, condition)| condition)
    }

    /// Translates an expression. Returns `None` if a client cannot measure it.
    fn expression(&mut self, expr: &Expr) -> Option<Java> {
        if let Some(operand) = after_minus(expr) {
            let java = self.expression(operand)?;
            // `--x` would be a decrement, so a second minus needs parentheses: `-(-x)`.
            let is_negative = after_minus(operand).is_some();
            let text = if is_negative { format!("({})", java.text) } else { java.operand(PRIMARY) };
            return Some(Java::primitive(format!("-{text}")));
        }

        Some(match expr {
            Expr::Not(operand) => self.negation(operand)?,
            Expr::Binary(operator, a, b) => self.binary(*operator, a, b, Writer::expression)?,
            Expr::Value(Value::Int(value)) => Java::primitive(number(*value)),
            Expr::Value(Value::Bool(value)) => Java::primitive(value.to_string()),
            Expr::Value(Value::Text(text)) => Java::object(string(text)),
            Expr::Value(Value::List(items)) => {
                Java::object(format!("List.of({})", list(&mut items.iter().map(|item| number(*item)))))
            }
            Expr::Null => Java::object("null".to_string()),
            // The scope's subject is the Java variable that has the current record.
            Expr::Record(field) => field_of_record(&self.scope().subject, field),
            Expr::Joined(parts) => concatenation(&self.scope().subject, parts)?,
            Expr::Reached(label) => {
                let label_literal = self.register_read(&signal_key(label), label)?;
                Java::primitive(format!("reached({label_literal})"))
            }
            // The state of one send, such as `acked(Producer, 0)`.
            Expr::Fate(state, client, index) => {
                let (state_name, _) = SendState::ALL.iter().find(|(_, known)| known == state)?;
                let client_literal = self.register_read(&sends_key(client), client)?;
                Java::primitive(format!("sendWas(\"{state_name}\", {client_literal}, {})", number(*index as i64)))
            }
            Expr::Counter(name) => self.count(name)?,
            // `Kept` is a field of a result that a statement has stored under a name. The number of records that
            // `handle` has processed is such a field in the script, but a counter in Java.
            Expr::Kept(name, ClusterField::Count) if self.is_handled(name) => self.count(name)?,
            Expr::Kept(name, field) => self.result_field(name, *field)?,
            // `Asked` is a field of a query that `wait until` repeats.
            Expr::Asked(query, field) => {
                let (_, call) = request(query)?;
                field_of(&call, query.asks, *field)?
            }
            Expr::Rows(table) => Java::primitive(format!("db.rows({}).size()", string(table))),
            Expr::Call(Function::Sum, arguments) => {
                Java::primitive(format!("sumOf({})", self.expression(arguments.first()?)?.text))
            }
            Expr::Call(Function::Count, arguments) => {
                Java::primitive(format!("{}.size()", self.expression(arguments.first()?)?.text))
            }
            _ => return None,
        })
    }

    /// Translates the opposite of a condition. It moves the negation inwards, so `not a < b` becomes `a >= b`.
    fn negation(&mut self, condition: &Expr) -> Option<Java> {
        match condition {
            Expr::Not(operand) => self.expression(operand),
            Expr::Binary(Operator::And, a, b) => self.binary(Operator::Or, a, b, Writer::negation),
            Expr::Binary(Operator::Or, a, b) => self.binary(Operator::And, a, b, Writer::negation),
            Expr::Binary(comparison, a, b) => self.binary(opposite(*comparison), a, b, Writer::expression),
            _ => {
                let java = self.expression(condition)?;
                Some(Java { text: format!("!{}", java.text), ..java })
            }
        }
    }

    /// Translates an operation, whose operands are translated by `translate`.
    fn binary(
        &mut self,
        operator: Operator,
        a: &Expr,
        b: &Expr,
        translate: fn(&mut Self, &Expr) -> Option<Java>,
    ) -> Option<Java> {
        let (symbol, precedence) = java_operator(operator);

        // The receiver of `equals` must not be null, so a nullable operand goes on the right: `"a".equals(key)`. A
        // comparison with the literal `null` needs no `equals`, and keeps its order: `key == null`.
        let must_swap = a.is_nullable() && *b != Expr::Null;
        let (left_expr, right_expr) = if must_swap { (b, a) } else { (a, b) };
        let left = translate(self, left_expr)?;
        let right = translate(self, right_expr)?;

        let has_null_literal = *a == Expr::Null || *b == Expr::Null;
        let are_both_nullable = a.is_nullable() && b.is_nullable();

        // Only `==` and `!=` take objects, so only they reach the two forms with `equals`.
        let not = if operator == Operator::Equal { "" } else { "!" };
        let text = if operator == Operator::DivideDown {
            format!("Math.floorDiv({}, {})", left.text, right.text)
        } else if are_both_nullable && !has_null_literal {
            format!("{not}Objects.equals({}, {})", left.text, right.text)
        } else if left.is_object && !has_null_literal {
            format!("{not}{}.equals({})", left.text, right.text)
        } else {
            // Java's operators associate to the left, so a right operand of the same precedence needs parentheses.
            format!("{} {symbol} {}", left.operand(precedence), right.operand(precedence + 1))
        };
        Some(Java { text, precedence, is_object: false })
    }

    /// The value of a counter that programs share.
    fn count(&mut self, name: &str) -> Option<Java> {
        let name_literal = self.register_read(name, name)?;
        Some(Java::primitive(format!("count({name_literal})")))
    }

    /// A field of a query's result. `None` unless this program has stored the result by now.
    fn result_field(&self, name: &str, field: ClusterField) -> Option<Java> {
        let variable = identifier(name);
        if !self.results.iter().any(|(_, known)| *known == variable) {
            return None;
        }
        let (_, query) = self.program.kept.iter().find(|(known, _)| known == name)?;
        field_of(&variable, *query, field)
    }

    /// Whether a program's `handle` counts under this name.
    fn is_handled(&self, name: &str) -> bool {
        self.surroundings
            .programs
            .iter()
            .flat_map(|program| &program.kept)
            .any(|(known, asks)| known == name && *asks == QueryKind::Records)
    }
}

/// The symbol and the precedence of an operator in Java.
fn java_operator(operator: Operator) -> (&'static str, u8) {
    match operator {
        Operator::Or => ("||", OR),
        Operator::And => ("&&", AND),
        Operator::Equal => ("==", EQUALITY),
        Operator::NotEqual => ("!=", EQUALITY),
        Operator::Less => ("<", RELATION),
        Operator::LessOrEqual => ("<=", RELATION),
        Operator::Greater => (">", RELATION),
        Operator::GreaterOrEqual => (">=", RELATION),
        Operator::Add => ("+", SUM),
        Operator::Subtract => ("-", SUM),
        Operator::Multiply => ("*", PRODUCT),
        // A division becomes a method call.
        Operator::DivideDown => ("/", PRIMARY),
    }
}

/// The text of a translated condition. A constant is wrapped in `Boolean.valueOf`, because javac rejects the
/// unreachable code in `while (false) {…}` and after `while (true) {…}`.
fn loop_safe(condition: &Expr, java: Java) -> String {
    if is_constant(condition) { format!("Boolean.valueOf({})", java.text) } else { java.text }
}

/// A string with placeholders, as a concatenation of its texts and the fields of `record`.
fn concatenation(record: &str, parts: &[Expr]) -> Option<Java> {
    let mut texts = Vec::new();
    for part in parts {
        texts.push(match part {
            Expr::Record(field) => field_as_text(record, field),
            Expr::Value(Value::Text(text)) => string(text),
            _ => return None,
        });
    }
    let joined = texts.join(" + ");
    Some(Java::object(if texts.len() == 1 { joined } else { format!("({joined})") }))
}

/// Whether the translation is a constant expression for javac. A division is not, because it is a method call.
fn is_constant(expr: &Expr) -> bool {
    match expr {
        Expr::Value(Value::Int(_) | Value::Bool(_)) => true,
        Expr::Not(operand) => is_constant(operand),
        Expr::Binary(operator, a, b) => *operator != Operator::DivideDown && is_constant(a) && is_constant(b),
        _ => false,
    }
}

/// The `x` of `-x`, which the parser reads as `0 - x`.
fn after_minus(expr: &Expr) -> Option<&Expr> {
    match expr {
        Expr::Binary(Operator::Subtract, zero, operand) if **zero == Expr::Value(Value::Int(0)) => Some(operand),
        _ => None,
    }
}

/// A field of a `ConsumerRecord`.
fn field_of_record(record: &str, field: &RecordField) -> Java {
    match field {
        RecordField::Key => Java::object(format!("{record}.key()")),
        RecordField::Value => Java::object(format!("{record}.value()")),
        RecordField::Offset => Java::primitive(format!("{record}.offset()")),
        RecordField::Partition => Java::primitive(format!("{record}.partition()")),
        RecordField::Topic => Java::object(format!("{record}.topic()")),
        RecordField::Header(name) => Java::object(format!("headerOf({record}, {})", string(name))),
        RecordField::DeliveryCount => Java::primitive(delivery_count(record)),
    }
}

/// A field of a `ConsumerRecord` as a `String`, which is empty for a null.
pub(super) fn field_as_text(record: &str, field: &RecordField) -> String {
    let Java { text, is_object, .. } = field_of_record(record, field);
    if is_object { format!("Objects.toString({text}, \"\")") } else { format!("String.valueOf({text})") }
}

/// A field of a query's result.
fn field_of(result: &str, query: QueryKind, field: ClusterField) -> Option<Java> {
    // `@` stands for the result.
    let primitive = |pattern: &str| Java::primitive(pattern.replace('@', result));
    let object = |pattern: &str| Java::object(pattern.replace('@', result));

    Some(match (query, field) {
        (QueryKind::Describe, ClusterField::Leader) => primitive("leaderOf(@)"),
        (QueryKind::Describe, ClusterField::Replicas) => object("@.replicas().stream().map(Node::id).toList()"),
        (QueryKind::Describe, ClusterField::Isr) => object("sortedIds(@.isr())"),
        (QueryKind::Describe, ClusterField::Elr) => object("sortedIds(@.elr())"),
        (QueryKind::Describe, ClusterField::LastKnownElr) => object("sortedIds(@.lastKnownElr())"),
        (QueryKind::Offsets, ClusterField::Earliest) => primitive("@.earliest()"),
        (QueryKind::Offsets, ClusterField::Latest) => primitive("@.latest()"),
        (QueryKind::Quorum, ClusterField::Controller) => primitive("@.leaderId()"),
        (QueryKind::Quorum, ClusterField::ControllerEpoch) => primitive("@.leaderEpoch()"),
        (QueryKind::Group, ClusterField::State) => object("@.state()"),
        (QueryKind::Group, ClusterField::Members) => object("@.members()"),
        (QueryKind::Group, ClusterField::PartitionCounts) => object("@.partitionCounts()"),
        (QueryKind::Group, ClusterField::Committed) => object("@.committedOffsets()"),
        (QueryKind::Group, ClusterField::Lag) => object("@.lag()"),
        (QueryKind::Transaction, ClusterField::State) => object("@.state().toString()"),
        (QueryKind::Transaction, ClusterField::ProducerId) => primitive("@.producerId()"),
        (QueryKind::Transaction, ClusterField::ProducerEpoch) => primitive("@.producerEpoch()"),
        (QueryKind::Position, ClusterField::Offset) => primitive("@"),
        (QueryKind::GroupMetadata, ClusterField::Generation) => primitive("@.generationId()"),
        _ => return None,
    })
}
