//! Conditions, and the signals and counters through which programs wait for each other.

use super::Surroundings;
use super::admin::{identifier, request};
use super::file::class_name;
use super::source::{comment, list, number, string};
use super::writer::{Peer, Writer, delivery_count};
use crate::script::expression::{Expr, Function, Operator, RecordField, SendState, Value};
use crate::script::program::{Program, StatementKind};
use crate::script::{Field, QueryKind};

/// A Java expression.
struct Java {
    text: String,
    /// Higher binds tighter.
    precedence: u8,
    /// Compared with `equals`.
    is_object: bool,
}

const PRIMARY: u8 = 7;

impl Java {
    fn operand(&self, precedence: u8) -> String {
        if self.precedence < precedence { format!("({})", self.text) } else { self.text.clone() }
    }
}

impl<'a> Writer<'a> {
    /// An expression that is true while `condition` is `wanted`. The user decides what a client cannot measure.
    pub fn condition(&mut self, condition: &Expr, wanted: bool) -> String {
        let java = self.expression(condition, !wanted);
        self.or_ask_user(condition, java, wanted)
    }

    fn or_ask_user(&self, condition: &Expr, java: Option<Java>, wanted: bool) -> String {
        match java {
            // javac rejects code that a constant loop condition makes unreachable.
            Some(java) if is_constant(condition) => format!("Boolean.valueOf({})", java.text),
            Some(java) => java.text,
            None => format!("{}askUser({})", if wanted { "" } else { "!" }, string(self.condition_source())),
        }
    }

    fn condition_source(&self) -> &'a str {
        let source = self.source().trim_end_matches([':', '：']);
        source
            .trim_start_matches("else ")
            .strip_prefix("if ")
            .or_else(|| Some(source.split_once(" until ")?.1))
            .unwrap_or(source)
    }

    fn expression(&mut self, expr: &Expr, negated: bool) -> Option<Java> {
        let (text, is_object) = match expr {
            Expr::Not(operand) => return self.expression(operand, !negated),
            _ if let Some(operand) = after_minus(expr) => {
                // `--` would be a decrement.
                let precedence = PRIMARY + u8::from(after_minus(operand).is_some());
                (format!("-{}", self.expression(operand, false)?.operand(precedence)), false)
            }
            Expr::Binary(operator, a, b) => return self.binary(*operator, a, b, negated),
            Expr::Value(Value::Int(value)) => (number(*value), false),
            Expr::Value(Value::Bool(value)) => (value.to_string(), false),
            Expr::Value(Value::Text(text)) => (string(text), true),
            Expr::Value(Value::List(items)) => {
                (format!("List.of({})", list(&mut items.iter().map(|item| number(*item)))), true)
            }
            Expr::Null => ("null".to_string(), true),
            Expr::Record(field) => field_of_record(&self.scope().subject, field),
            Expr::Joined(parts) => {
                let record = self.scope().subject;
                let part = |part: &Expr| match part {
                    Expr::Record(field) => Some(field_as_text(&record, field)),
                    Expr::Value(Value::Text(text)) => Some(string(text)),
                    _ => None,
                };
                let parts: Vec<String> = parts.iter().map(part).collect::<Option<_>>()?;
                (if let [only] = &parts[..] { only.clone() } else { format!("({})", parts.join(" + ")) }, true)
            }
            Expr::Reached(label) => (format!("reached({})", self.read(&signal_name(label), label)?), false),
            Expr::Fate(fate, client, index) => {
                let (fate, _) = SendState::ALL.iter().find(|(_, known)| known == fate)?;
                (
                    format!(
                        "sendWas(\"{fate}\", {}, {})",
                        self.read(&sends_name(client), client)?,
                        number(*index as i64)
                    ),
                    false,
                )
            }
            Expr::Counter(name) => (format!("count({})", self.read(name, name)?), false),
            Expr::Kept(name, Field::Count) if self.is_handled(name) => {
                (format!("count({})", self.read(name, name)?), false)
            }
            Expr::Kept(name, field) => {
                let variable = identifier(name);
                self.results.iter().find(|(_, known)| *known == variable)?;
                field_of(&variable, self.program.kept.iter().find(|(known, _)| known == name)?.1, *field)?
            }
            Expr::Asked(question, field) => field_of(&request(question)?.1, question.asks, *field)?,
            Expr::Rows(table) => (format!("db.rows({}).size()", string(table)), false),
            Expr::Call(Function::Sum, arguments) => {
                (format!("sumOf({})", self.expression(arguments.first()?, false)?.text), false)
            }
            Expr::Call(Function::Count, arguments) => {
                (format!("{}.size()", self.expression(arguments.first()?, false)?.text), false)
            }
            _ => return None,
        };
        Some(Java { text: if negated { format!("!{text}") } else { text }, precedence: PRIMARY, is_object })
    }

    fn binary(&mut self, operator: Operator, a: &Expr, b: &Expr, negated: bool) -> Option<Java> {
        let (plain, opposite, precedence) = match operator {
            Operator::Or => ("||", "&&", 1 + u8::from(negated)),
            Operator::And => ("&&", "||", 2 - u8::from(negated)),
            Operator::Equal => ("==", "!=", 3),
            Operator::NotEqual => ("!=", "==", 3),
            Operator::Less => ("<", ">=", 4),
            Operator::LessOrEqual => ("<=", ">", 4),
            Operator::Greater => (">", "<=", 4),
            Operator::GreaterOrEqual => (">=", "<", 4),
            Operator::Add => ("+", "", 5),
            Operator::Subtract => ("-", "", 5),
            Operator::Multiply => ("*", "", 6),
            Operator::DivideDown => ("/", "", PRIMARY),
        };
        let symbol = if negated { opposite } else { plain };
        let negates_operands = negated && precedence <= 2;
        // The receiver of `equals` must not be null.
        let (a, b) = if a.is_nullable() && *b != Expr::Null { (b, a) } else { (a, b) };
        let has_null = *a == Expr::Null || *b == Expr::Null;
        let is_nullable = a.is_nullable();
        let a = self.expression(a, negates_operands)?;
        let b = self.expression(b, negates_operands)?;
        let not = if (operator == Operator::Equal) != negated { "" } else { "!" };
        let text = match operator {
            Operator::DivideDown => format!("Math.floorDiv({}, {})", a.text, b.text),
            _ if is_nullable && !has_null => format!("{not}Objects.equals({}, {})", a.text, b.text),
            _ if a.is_object && !has_null => format!("{not}{}.equals({})", a.text, b.text),
            _ => format!("{} {symbol} {}", a.operand(precedence), b.operand(precedence + 1)),
        };
        Some(Java { text, precedence, is_object: false })
    }

    fn is_handled(&self, name: &str) -> bool {
        self.surroundings
            .programs
            .iter()
            .flat_map(|program| &program.kept)
            .any(|(known, asks)| known == name && *asks == QueryKind::Records)
    }

    /// Notes that the program reads `key`, and returns `name` as a literal. `None` if only a raw client writes it.
    fn read(&mut self, key: &str, name: &str) -> Option<String> {
        self.reads.push(key.to_string());
        let is_known = self.peers.is_empty() || self.peer_that_writes(key).is_some();
        is_known.then(|| string(name))
    }

    fn peer_that_writes(&self, key: &str) -> Option<&'a Peer> {
        self.peers.iter().find(|peer| has(&peer.writes, key))
    }

    /// Whether a condition of any program uses this counter or signal.
    pub fn is_read(&self, key: &str) -> bool {
        self.peers.iter().any(|peer| has(&peer.reads, key))
    }

    /// The other programs that read what this one writes, or write what it reads.
    pub fn partners(&self) -> impl Iterator<Item = &Peer> {
        let overlap = |a: &[String], b: &[String]| a.iter().any(|key| has(b, key));
        let others = self.peers.iter().filter(|peer| peer.client != self.client.name);
        others.filter(move |peer| overlap(&peer.reads, &self.writes) || overlap(&peer.writes, &self.reads))
    }

    pub fn signal(&mut self, label: &str) {
        self.writes.push(signal_name(label));
        if self.is_read(&signal_name(label)) {
            self.hide(&format!("signal({});", string(label)));
        }
    }

    /// Makes a producer report its sends, if a condition depends on them.
    pub fn track_sends(&mut self, props: &str, producer: &str) {
        self.writes.push(sends_name(producer));
        if self.is_read(&sends_name(producer)) {
            self.hide(&format!("trackSends({props}, {});", string(producer)));
        }
    }

    pub fn wait_for(&mut self, client: &str) {
        self.show(&comment(&format!("Wait until {client} has finished.")));
        // At the start of a program this only orders the runs, which the file's header explains.
        if predecessors(self.program).any(|(step, _)| step == self.step) {
            return;
        }
        let label = finished(self.surroundings, client);
        let finished = match self.read(&signal_name(&label), &label) {
            Some(label) => format!("reached({label})"),
            None => format!("askUser({})", string(&format!("{client} has finished"))),
        };
        self.hide(&format!("waitUntil(() -> {finished});"));
    }

    /// Only a wait for the state of the cluster is shown as code.
    pub fn wait_until(&mut self, condition: &Expr) {
        let java = self.expression(condition, false);
        let mut questions = Vec::new();
        condition.questions(&mut questions);
        let is_shown = !questions.is_empty() && java.is_some();
        let java = self.or_ask_user(condition, java, true);
        if !is_shown {
            let signal = match condition {
                Expr::Reached(label) => self
                    .peer_that_writes(&signal_name(label))
                    .map(|peer| (&peer.client, label)),
                _ => None,
            };
            self.show(&comment(&match signal {
                Some((client, label)) => format!("Wait until {client} signals \"{label}\"."),
                None => format!("Wait until {}.", self.condition_source()),
            }));
        }
        self.add(is_shown, &format!("waitUntil(() -> {java});"));
    }
}

/// Whether its translation is a constant expression for javac. A division is a method call.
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

/// The `wait for` statements that a program starts with: each one's index and client.
pub(super) fn predecessors(program: &Program) -> impl Iterator<Item = (usize, &str)> {
    let steps = program
        .steps
        .iter()
        .enumerate()
        .filter(|(_, step)| !matches!(step.what, StatementKind::Use { .. }));
    steps.map_while(|(index, step)| match &step.what {
        StatementKind::WaitFor { client } => Some((index, client.as_str())),
        _ => None,
    })
}

/// The client whose program drives `client`. It differs only for a producer named by `use`.
pub(super) fn owner<'a>(surroundings: &Surroundings<'a>, client: &'a str) -> &'a str {
    surroundings
        .programs
        .iter()
        .find(|program| program.used_producer() == Some(client))
        .map_or(client, |by| &by.client)
}

/// The label that a program signals at its end.
pub(super) fn finished(surroundings: &Surroundings<'_>, client: &str) -> String {
    class_name(surroundings, owner(surroundings, client)) + ".finished"
}

/// Keeps labels apart from counters.
fn signal_name(label: &str) -> String {
    format!("{label}.signal")
}

fn sends_name(producer: &str) -> String {
    format!("{producer}.sends")
}

fn has(keys: &[String], key: &str) -> bool {
    keys.iter().any(|known| known == key)
}

/// A field of a `ConsumerRecord`, and whether it is an object.
fn field_of_record(record: &str, field: &RecordField) -> (String, bool) {
    match field {
        RecordField::Key => (format!("{record}.key()"), true),
        RecordField::Value => (format!("{record}.value()"), true),
        RecordField::Offset => (format!("{record}.offset()"), false),
        RecordField::Partition => (format!("{record}.partition()"), false),
        RecordField::Topic => (format!("{record}.topic()"), true),
        RecordField::Header(name) => (format!("headerOf({record}, {})", string(name)), true),
        RecordField::DeliveryCount => (delivery_count(record), false),
    }
}

/// The same as a `String`, which is empty for a null.
pub(super) fn field_as_text(record: &str, field: &RecordField) -> String {
    match field_of_record(record, field) {
        (object, true) => format!("Objects.toString({object}, \"\")"),
        (number, false) => format!("String.valueOf({number})"),
    }
}

/// A field of a query's result, and whether it is an object.
fn field_of(result: &str, asks: QueryKind, field: Field) -> Option<(String, bool)> {
    let (pattern, is_object) = match (asks, field) {
        (QueryKind::Describe, Field::Leader) => ("leaderOf(@)", false),
        (QueryKind::Describe, Field::Replicas) => ("@.replicas().stream().map(Node::id).toList()", true),
        (QueryKind::Describe, Field::Isr) => ("sortedIds(@.isr())", true),
        (QueryKind::Describe, Field::Elr) => ("sortedIds(@.elr())", true),
        (QueryKind::Describe, Field::LastKnownElr) => ("sortedIds(@.lastKnownElr())", true),
        (QueryKind::Offsets, Field::Earliest) => ("@.earliest()", false),
        (QueryKind::Offsets, Field::Latest) => ("@.latest()", false),
        (QueryKind::Quorum, Field::Controller) => ("@.leaderId()", false),
        (QueryKind::Quorum, Field::ControllerEpoch) => ("@.leaderEpoch()", false),
        (QueryKind::Group, Field::State) => ("@.state()", true),
        (QueryKind::Group, Field::Members) => ("@.members()", true),
        (QueryKind::Group, Field::PartitionCounts) => ("@.partitionCounts()", true),
        (QueryKind::Group, Field::Committed) => ("@.committedOffsets()", true),
        (QueryKind::Group, Field::Lag) => ("@.lag()", true),
        (QueryKind::Transaction, Field::State) => ("@.state().toString()", true),
        (QueryKind::Transaction, Field::ProducerId) => ("@.producerId()", false),
        (QueryKind::Transaction, Field::ProducerEpoch) => ("@.producerEpoch()", false),
        (QueryKind::Position, Field::Offset) => ("@", false),
        (QueryKind::GroupMetadata, Field::Generation) => ("@.generationId()", false),
        _ => return None,
    };
    Some((pattern.replace('@', result), is_object))
}
