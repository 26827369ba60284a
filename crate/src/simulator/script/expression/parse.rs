//! Parses an expression by recursive descent, and checks its types on the way.
//!
//! [`Parser::level`] reads the binary operators, one level of precedence at a time, down to [`Parser::atom`], which
//! reads a literal, a name or a call. The submodules read the names of measures, the fields of the current record, and
//! calls of observations, which are the functions that read the simulator.
//!
//! A `place` is a byte offset in the text, which is saved for a later error to point at. A `subject` is how a type
//! error names the faulty operand, such as "right of `+`".

use super::function::FUNCTIONS;
use super::observation::signatures;
use super::record::RECORD_FIELDS;
use super::types::{Subject, Type};
use super::{BatchField, Expr, Function, Ids, Observation, Operator, SendState, Texts, TotalObservation, Value};
use crate::basics::message::{Message, message};
use crate::basics::sorting::SharedSort;
use crate::basics::spelling::excerpt;
use crate::simulator::script::Names;
use crate::simulator::script::question::{ClusterField, QueryKind, Question};
use crate::simulator::script::syntax::{Cursor, ParseError, is_identifier, is_word};

mod measure;
mod observation;
mod record;

/// An expression with its type.
type Typed = (Expr, Type);

/// What an expression can read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Scope {
    /// A fact or a fault reads only the measures.
    Measures,
    /// The measures, in a program. There, a string that seems to have placeholders gets a warning.
    Program,
    /// The measures, and the current record of `for each record`.
    Record { has_delivery_count: bool },
    /// The measures and the simulator.
    Narration,
    /// The measures and the simulator, in a challenge. The reader can send records here, so a count of sends is
    /// replaced by one of the [`TOTALS`].
    Challenge,
}

/// In a challenge, `count(sent)`, `count(ok)` and `count(failed)` are replaced by these totals. Unlike the lists, the
/// totals include the reader's sends and those of `repeat forever`.
const TOTALS: [(Ids, TotalObservation); 3] = [
    (Ids::Sent, TotalObservation::Sent),
    (Ids::Ok, TotalObservation::Acknowledged),
    (Ids::Failed, TotalObservation::Failed),
];

/// How deep brackets, `not` and calls may nest: far more than any fact needs, far less than a stack holds.
const NESTING_MAX: u32 = 64;

/// The most operators in an expression. Each makes the tree deeper, and evaluating the tree is recursive.
const OPERATORS_MAX: u32 = 256;

/// The functions that [`Parser::function`] reads one by one. They are not in [`FUNCTIONS`], because they take an
/// argument that is not an ordinary expression, such as the name of a client.
const SPECIAL_FUNCTIONS: [&str; 10] =
    ["said", "by", "ended", "dead_at", "serving_at", "fault_at", "reached", "reached_at", "rows", "keys"];

/// The levels of operators, from the loosest to the tightest. Within a level, longer spellings come first.
const LEVELS: [&[(&str, Operator)]; 5] = [
    &[("or", Operator::Or)],
    &[("and", Operator::And)],
    &[
        ("==", Operator::Equal),
        ("!=", Operator::NotEqual),
        ("<=", Operator::LessOrEqual),
        (">=", Operator::GreaterOrEqual),
        ("<", Operator::Less),
        (">", Operator::Greater),
    ],
    &[("+", Operator::Add), ("-", Operator::Subtract)],
    &[("*", Operator::Multiply), ("//", Operator::DivideDown)],
];

/// The one field of a batch that is a string.
const CODEC: &str = "codec";

/// The level of `or` in [`LEVELS`]. Parsing at this level reads a whole expression.
const LOOSEST: usize = 0;

/// The level of `==` and `<` in [`LEVELS`].
const COMPARISON: usize = 2;

/// Whether a name is a built-in measure, which a counter cannot use.
pub(crate) fn is_measured(name: &str) -> bool {
    measure_names().any(|measure| measure == name)
}

fn measure_names<'a>() -> impl Iterator<Item = &'a str> {
    Ids::ALL
        .iter()
        .map(|(name, _)| *name)
        .chain(Texts::ALL.iter().map(|(name, _)| *name))
}

/// The names of all functions and measures.
pub(crate) fn vocabulary() -> Vec<String> {
    let mut words: Vec<&str> = measure_names().collect();
    words.extend(FUNCTIONS.iter().map(|(name, ..)| *name));
    words.extend(SPECIAL_FUNCTIONS);
    words.extend(SendState::ALL.map(|(name, _)| name));
    words.extend(ClusterField::ALL.map(|(name, ..)| name));
    words.extend(signatures().map(|(name, ..)| name));
    words.extend(RECORD_FIELDS.map(|(name, ..)| name));
    words.push(record::HEADER);

    let mut names: Vec<String> = words.into_iter().map(str::to_string).collect();
    let batch_fields = BatchField::ALL.iter().map(|(name, _)| *name).chain([CODEC]);
    names.extend(batch_fields.map(|name| format!("batch.{name}")));
    names.shared_sort();
    names.dedup();
    names
}

/// Parses the expression of a fact.
pub fn parse_fact(text: &str, names: &Names<'_>) -> Result<Typed, ParseError> {
    Parser::new(Cursor::new(1, text), names, Scope::Measures).until_end()
}

/// Parses an expression of a lesson's narration, counters or bars, which may also read the simulator directly.
pub fn parse_narration(text: &str, names: &Names<'_>) -> Result<Typed, ParseError> {
    Parser::new(Cursor::new(1, text), names, Scope::Narration).until_end()
}

/// Like [`parse_narration`], in a file that has a `[challenge]`.
pub(crate) fn parse_challenge(text: &str, names: &Names<'_>) -> Result<Typed, ParseError> {
    Parser::new(Cursor::new(1, text), names, Scope::Challenge).until_end()
}

/// Parses an expression that evaluates to a node id.
pub fn parse_node(text: &str, names: &Names<'_>) -> Result<Expr, ParseError> {
    Parser::new(Cursor::new(1, text), names, Scope::Measures).until_end_as(Type::Number, Subject::Node)
}

/// Parses an expression that is true or false.
pub fn parse_condition(text: &str, names: &Names<'_>) -> Result<Expr, ParseError> {
    parse_condition_in(&mut Cursor::new(1, text), names, Scope::Measures)
}

/// Parses the rest of a line as a condition.
pub(crate) fn parse_condition_in(cursor: &mut Cursor<'_>, names: &Names<'_>, scope: Scope) -> Result<Expr, ParseError> {
    let mut parser = Parser::new(cursor.clone(), names, scope);
    let condition = parser.until_end_as(Type::Truth, Subject::Condition)?;
    *cursor = parser.cursor;
    Ok(condition)
}

/// What to write instead, if an operator of another language comes next.
fn foreign_operator(cursor: &Cursor<'_>) -> Option<Message> {
    let found = ["=", "/", "&&", "||"]
        .into_iter()
        .find(|found| cursor.clone().take(found))?;
    Some(match found {
        "=" => message!("expression-single-equals"),
        "/" => message!("expression-single-slash"),
        "&&" => message!("expression-foreign-operator", found, operator = "and"),
        _ => message!("expression-foreign-operator", found, operator = "or"),
    })
}

/// One side of a binary operator.
struct Operand {
    expr: Expr,
    found: Type,
    place: usize,
}

impl Operand {
    /// `[]` is read as a list of numbers, but can be compared with a list of strings too.
    fn adapt_empty_list(&mut self, other: Type) {
        if other == Type::Texts && self.expr == Expr::Value(Value::List(Vec::new())) {
            self.expr = Expr::Value(Value::Texts(Vec::new()));
            self.found = Type::Texts;
        }
    }
}

/// The types around one use of a binary operator.
struct OperatorTypes {
    /// The type that both operands must have.
    operands: Type,
    result: Type,
}

fn operator_types(operator: Operator, left: Type) -> OperatorTypes {
    match operator {
        Operator::And | Operator::Or => OperatorTypes { operands: Type::Truth, result: Type::Truth },
        Operator::Equal | Operator::NotEqual => OperatorTypes { operands: left, result: Type::Truth },
        Operator::Multiply | Operator::DivideDown | Operator::Add | Operator::Subtract => {
            OperatorTypes { operands: Type::Number, result: Type::Number }
        }
        // The remaining operators compare two numbers.
        _ => OperatorTypes { operands: Type::Number, result: Type::Truth },
    }
}

struct Parser<'t, 'n> {
    cursor: Cursor<'t>,
    names: &'n Names<'n>,
    /// The current nesting, up to [`NESTING_MAX`].
    depth: u32,
    /// The number of operators so far, up to [`OPERATORS_MAX`].
    operators: u32,
    scope: Scope,
}

impl<'t, 'n> Parser<'t, 'n> {
    fn new(cursor: Cursor<'t>, names: &'n Names<'n>, scope: Scope) -> Self {
        Parser { cursor, names, depth: 0, operators: 0, scope }
    }

    /// Whether the expression may call the functions that read the simulator directly.
    fn may_read_simulator(&self) -> bool {
        matches!(self.scope, Scope::Narration | Scope::Challenge)
    }

    /// Reads the rest of the text as one expression.
    fn until_end(&mut self) -> Result<Typed, ParseError> {
        let typed = self.level(LOOSEST)?;
        if !self.cursor.is_at_end() {
            let place = self.cursor.place();
            let rest = excerpt(self.cursor.rest());
            return Err(self
                .cursor
                .parse_error_at(place, message!("expression-trailing-text", rest)));
        }
        Ok(typed)
    }

    /// Reads the rest of the text as one expression of the type `wanted`.
    fn until_end_as(&mut self, wanted: Type, subject: Subject<'_>) -> Result<Expr, ParseError> {
        let place = self.cursor.place();
        let (expr, found) = self.until_end()?;
        self.expect(place, found, wanted, subject)?;
        Ok(expr)
    }

    /// Reads an expression whose operators are of this level of [`LEVELS`], or tighter.
    fn level(&mut self, level: usize) -> Result<Typed, ParseError> {
        let Some(operators) = LEVELS.get(level) else { return self.unary() };
        let left_place = self.cursor.place();
        // `not` is looser than a comparison, and tighter than `and`.
        if level == COMPARISON && self.cursor.take_word("not") {
            return self.not();
        }

        let (expr, found) = self.level(level + 1)?;
        let mut left = Operand { expr, found, place: left_place };
        let mut is_chained_comparison = false;
        while let Some((spelling, operator)) = self.operator(operators) {
            let right_place = self.cursor.place();
            self.count_operator()?;
            let (expr, found) = self.level(level + 1)?;
            let right = Operand { expr, found, place: right_place };

            left = self.binary(operator, spelling, left, right, is_chained_comparison)?;
            // A further operator would make a chain such as `1 < x < 3`.
            is_chained_comparison = level == COMPARISON;
        }

        if level == COMPARISON
            && let Some(message) = foreign_operator(&self.cursor)
        {
            return Err(self.cursor.parse_error(message));
        }
        Ok((left.expr, left.found))
    }

    /// Checks the types of an operator's operands, and joins them. The result is the left operand of the next operator.
    fn binary(
        &self,
        operator: Operator,
        spelling: &'static str,
        mut left: Operand,
        mut right: Operand,
        is_chained_comparison: bool,
    ) -> Result<Operand, ParseError> {
        if matches!(operator, Operator::Equal | Operator::NotEqual) {
            left.adapt_empty_list(right.found);
            right.adapt_empty_list(left.found);
        }

        // Two causes of a type mismatch get a clearer error: a misplaced `null`, and a chained comparison.
        let OperatorTypes { operands: wanted, result } = operator_types(operator, left.found);
        let has_mismatch = left.found != wanted || right.found != wanted;
        if has_mismatch && (left.expr == Expr::Null || right.expr == Expr::Null) {
            return Err(self
                .cursor
                .parse_error_at(left.place, message!("expression-not-nullable")));
        }
        if has_mismatch && is_chained_comparison {
            return Err(self
                .cursor
                .parse_error_at(left.place, message!("expression-chained-comparison")));
        }
        self.expect(left.place, left.found, wanted, Subject::LeftOf(spelling))?;
        self.expect(right.place, right.found, wanted, Subject::RightOf(spelling))?;

        let expr = Expr::Binary(operator, Box::new(left.expr), Box::new(right.expr));
        Ok(Operand { expr, found: result, place: left.place })
    }

    fn count_operator(&mut self) -> Result<(), ParseError> {
        self.operators += 1;
        if self.operators > OPERATORS_MAX {
            let message = message!("expression-too-many-operators", max = OPERATORS_MAX);
            return Err(self.cursor.parse_error(message));
        }
        Ok(())
    }

    fn not(&mut self) -> Result<Typed, ParseError> {
        self.deeper(|parser| {
            let operand = parser.operand(COMPARISON, Type::Truth, Subject::After("not"))?;
            Ok((Expr::Not(Box::new(operand)), Type::Truth))
        })
    }

    /// Calls `read` one level of nesting deeper.
    fn deeper(&mut self, read: impl FnOnce(&mut Self) -> Result<Typed, ParseError>) -> Result<Typed, ParseError> {
        if self.depth == NESTING_MAX {
            return Err(self
                .cursor
                .parse_error(message!("expression-too-deep", max = NESTING_MAX)));
        }

        self.depth += 1;
        let typed = read(self)?;
        self.depth -= 1;
        Ok(typed)
    }

    /// Takes one of these operators, if it comes next.
    fn operator(&mut self, operators: &[(&'static str, Operator)]) -> Option<(&'static str, Operator)> {
        for &(spelling, operator) in operators {
            let is_taken = if spelling.starts_with(is_word) {
                self.cursor.take_word(spelling)
            } else {
                self.cursor.take(spelling)
            };
            if is_taken {
                return Some((spelling, operator));
            }
        }
        None
    }

    /// Checks that the expression at `place`, whose type is `found`, has the type `wanted`.
    fn expect(&self, place: usize, found: Type, wanted: Type, subject: Subject<'_>) -> Result<(), ParseError> {
        if found == wanted {
            return Ok(());
        }
        Err(self
            .cursor
            .parse_error_at(place, message!("type-mismatch", found, subject, wanted)))
    }

    /// An expression of this level that must have the type `wanted`.
    fn operand(&mut self, level: usize, wanted: Type, subject: Subject<'_>) -> Result<Expr, ParseError> {
        let place = self.cursor.place();
        let (expr, found) = self.level(level)?;
        self.expect(place, found, wanted, subject)?;
        Ok(expr)
    }

    fn unary(&mut self) -> Result<Typed, ParseError> {
        if !self.cursor.take("-") {
            return self.deeper(Parser::atom);
        }
        self.deeper(|parser| {
            let place = parser.cursor.place();
            let (operand, found) = parser.unary()?;
            parser.expect(place, found, Type::Number, Subject::After("-"))?;
            // `-x` is stored as `0 - x`.
            let zero = Box::new(Expr::Value(Value::Int(0)));
            Ok((Expr::Binary(Operator::Subtract, zero, Box::new(operand)), Type::Number))
        })
    }

    fn atom(&mut self) -> Result<Typed, ParseError> {
        let place = self.cursor.place();
        if self.cursor.take("(") {
            let inner = self.level(LOOSEST)?;
            self.require(")")?;
            return Ok(inner);
        }
        if self.cursor.take("[") {
            return self.list();
        }
        if self.cursor.take("{") {
            return self.placeholder(place);
        }
        if let Some(text) = self.string()? {
            return Ok((text, Type::Text));
        }
        if self.cursor.rest().starts_with(|c: char| c.is_ascii_digit()) {
            return Ok((Expr::Value(Value::Int(self.number()?)), Type::Number));
        }

        match self.cursor.run(|c| is_identifier(c) || c == '.') {
            "" => Err(self.cursor.parse_error(message!("expression-expected-operand"))),
            "true" => Ok((Expr::Value(Value::Bool(true)), Type::Truth)),
            "false" => Ok((Expr::Value(Value::Bool(false)), Type::Truth)),
            name if name.starts_with("batch.") => self.batches(place, name),
            name if self.is_of_record(name) => self.record_field(place, name),
            name => {
                if self.cursor.take("(") {
                    self.function(place, name)
                } else {
                    self.measure(place, name)
                }
            }
        }
    }

    /// A whole number, or a duration in milliseconds.
    fn number(&mut self) -> Result<i64, ParseError> {
        let place = self.cursor.place();
        if let Some(duration) = self.cursor.duration() {
            let is_whole_ms = duration.0.is_multiple_of(1000);
            return match i64::try_from(duration.as_ms()) {
                Ok(ms) if is_whole_ms => Ok(ms),
                _ => Err(self
                    .cursor
                    .parse_error_at(place, message!("expression-fractional-time"))),
            };
        }

        let digits = self.cursor.run(|c| is_word(c) || c == '.');
        digits.parse().map_err(|_| {
            self.cursor
                .parse_error_at(place, message!("expression-expected-number"))
        })
    }

    /// Reads a list of numbers or of texts, after its `[`. An empty list is one of numbers.
    fn list(&mut self) -> Result<Typed, ParseError> {
        let mut numbers = Vec::new();
        let mut texts = Vec::new();
        while !self.cursor.take("]") {
            let is_first = numbers.is_empty() && texts.is_empty();
            if !is_first && !self.cursor.take(",") {
                return Err(self
                    .cursor
                    .parse_error(message!("syntax-expected-either", first = ",", second = "]")));
            }

            let place = self.cursor.place();
            match self.constant()? {
                Some(text) if numbers.is_empty() => texts.push(text),
                None if texts.is_empty() => {
                    let sign = if self.cursor.take("-") { -1 } else { 1 };
                    numbers.push(sign * self.number()?);
                }
                _ => return Err(self.cursor.parse_error_at(place, message!("expression-mixed-list"))),
            }
        }

        if texts.is_empty() {
            Ok((Expr::Value(Value::List(numbers)), Type::List))
        } else {
            Ok((Expr::Value(Value::Texts(texts)), Type::Texts))
        }
    }

    /// Whether this token comes next. It is not taken.
    fn is_next(&self, token: &str) -> bool {
        self.cursor.clone().take(token)
    }

    /// Takes a token that must come next.
    fn require(&mut self, token: &str) -> Result<(), ParseError> {
        if !self.cursor.take(token) {
            return Err(self.cursor.parse_error(message!("syntax-expected-token", token)));
        }
        Ok(())
    }

    /// Reads a call, after its opening parenthesis. `place` is the position of its name.
    fn function(&mut self, place: usize, name: &str) -> Result<Typed, ParseError> {
        let typed = match name {
            // Observations come first: in narration, `leader(t-0)` reads the simulator instead of querying the cluster.
            name if self.is_observation_call(name) => self.observation_call(name)?,
            "said" => {
                let ids = self.first_argument_as_ids("said")?;
                (Expr::Said(Box::new(ids), self.text()?), Type::List)
            }
            "ended" => (Expr::Ended(self.client()?), Type::Number),
            "reached" => (Expr::Reached(self.label()?), Type::Truth),
            "reached_at" => (Expr::ReachedAt(self.label()?), Type::Number),
            "by" => {
                let ids = self.first_argument_as_ids("by")?;
                (Expr::By(Box::new(ids), self.client()?), Type::List)
            }
            "rows" => (Expr::Rows(self.table()?), Type::Number),
            "keys" => (Expr::Keys(self.table()?), Type::Texts),
            "dead_at" => (Expr::DeadAt(Box::new(self.node()?)), Type::Number),
            "serving_at" => (Expr::ServingAt(Box::new(self.node()?)), Type::Number),
            "fault_at" => (Expr::FaultAt(self.fault_index()?), Type::Number),
            // The state of one send, such as `acked(Producer, 0)`.
            name if let Some((_, state)) = SendState::ALL.iter().find(|(spelt, _)| *spelt == name) => {
                let client = self.client()?;
                self.require(",")?;
                (Expr::Fate(*state, client, self.send_number()?), Type::Truth)
            }
            // A field of a query of the cluster, such as `leader(t-0)`.
            name if let Some((_, field, query, result)) =
                ClusterField::ALL.iter().find(|(spelt, ..)| *spelt == name) =>
            {
                (self.cluster_field(place, name, *field, *query)?, *result)
            }
            // The name is that of an observation, but this scope allows none.
            name if signatures().any(|(spelt, ..)| spelt == name) => {
                let message = message!("expression-reads-simulator", name);
                return Err(self.cursor.parse_error_at(place, message));
            }
            name => self.ordinary_call(place, name)?,
        };

        self.require(")")?;
        Ok(typed)
    }

    /// Reads the arguments of one of [`FUNCTIONS`].
    fn ordinary_call(&mut self, name_place: usize, name: &str) -> Result<Typed, ParseError> {
        let overloads = FUNCTIONS.iter().filter(|(spelt, ..)| *spelt == name);
        let Some(first_overload) = overloads.clone().next() else {
            return Err(self.cursor.parse_error_at(name_place, self.unknown_function(name)));
        };

        // The type of the first argument selects the overload.
        let place = self.cursor.place();
        let (argument, found) = self.level(LOOSEST)?;
        let overload = match overloads.clone().find(|(_, _, parameters, _)| parameters[0] == found) {
            Some(overload) => overload,
            // A function with only one form gets the ordinary type error below.
            None if overloads.count() == 1 => first_overload,
            None => {
                return Err(self
                    .cursor
                    .parse_error_at(place, message!("type-not-a-list", found, name)));
            }
        };
        let &(_, function, parameters, result) = overload;
        self.expect(place, found, parameters[0], Subject::Argument { number: 1, function: name })?;

        let mut arguments = vec![argument];
        for wanted in &parameters[1..] {
            self.require(",")?;
            let subject = Subject::Argument { number: arguments.len() + 1, function: name };
            arguments.push(self.operand(LOOSEST, *wanted, subject)?);
        }
        Ok((self.call(function, arguments), result))
    }

    fn unknown_function(&self, name: &str) -> Message {
        let mut known: Vec<&str> = FUNCTIONS.iter().map(|(spelt, ..)| *spelt).collect();
        known.extend(SPECIAL_FUNCTIONS);
        if self.may_read_simulator() {
            known.extend(signatures().map(|(spelt, ..)| spelt));
        }
        message!("expression-unknown-function", name).suggesting(name, known)
    }

    /// Reads the number of a `[[fault]]`, which counts from 1, and returns its index.
    fn fault_index(&mut self) -> Result<usize, ParseError> {
        let place = self.cursor.place();
        let digits = self.cursor.run(is_word);
        match digits.parse::<usize>() {
            Ok(number) if (1..=self.names.faults).contains(&number) => Ok(number - 1),
            _ => Err(self
                .cursor
                .parse_error_at(place, message!("expression-unknown-fault", digits))),
        }
    }

    fn send_number(&mut self) -> Result<u64, ParseError> {
        let place = self.cursor.place();
        let digits = self.cursor.run(is_word);
        digits.parse().map_err(|_| {
            self.cursor
                .parse_error_at(place, message!("expression-invalid-send", digits))
        })
    }

    /// Builds a call. In a challenge, a count of sends becomes one of [`TOTALS`].
    fn call(&self, function: Function, arguments: Vec<Expr>) -> Expr {
        if function == Function::Count
            && self.scope == Scope::Challenge
            && let Some((_, total)) = TOTALS.into_iter().find(|(ids, _)| arguments == [Expr::Ids(*ids)])
        {
            return Expr::Observed(Observation::Total(total), Vec::new());
        }
        Expr::Call(function, arguments)
    }

    /// Reads the first argument of `function`, which is a list of send ids, and the comma after it.
    fn first_argument_as_ids(&mut self, function: &str) -> Result<Expr, ParseError> {
        let ids = self.operand(LOOSEST, Type::List, Subject::Argument { number: 1, function })?;
        self.require(",")?;
        Ok(ids)
    }

    fn client(&mut self) -> Result<String, ParseError> {
        self.names.parse_client(&mut self.cursor).map(str::to_string)
    }

    fn table(&mut self) -> Result<String, ParseError> {
        let place = self.cursor.place();
        let table = self.cursor.run(is_identifier);
        if !self.names.tables.contains(&table) {
            let message = message!("names-unknown-table", table).suggesting(table, self.names.tables.iter().copied());
            return Err(self.cursor.parse_error_at(place, message));
        }
        Ok(table.to_string())
    }

    fn label(&mut self) -> Result<String, ParseError> {
        self.names.parse_label(&mut self.cursor).map(str::to_string)
    }

    /// A node id, or an expression that evaluates to one.
    fn node(&mut self) -> Result<Expr, ParseError> {
        self.cursor.skip_spaces();
        if self.cursor.rest().starts_with(|c: char| c.is_ascii_digit()) {
            return Ok(Expr::Value(Value::Int(self.names.parse_node(&mut self.cursor)?.into())));
        }
        self.operand(LOOSEST, Type::Number, Subject::Node)
    }

    /// Reads the argument of a call such as `leader(t-0)`, for which `wait until` queries the cluster.
    fn cluster_field(
        &mut self,
        place: usize,
        name: &str,
        field: ClusterField,
        query: QueryKind,
    ) -> Result<Expr, ParseError> {
        let may_query_cluster = self.names.may_query_cluster;
        if !may_query_cluster {
            let message = message!("expression-queries-cluster", name);
            return Err(self.cursor.parse_error_at(place, message));
        }

        let partition =
            if query.is_about_a_partition() { Some(self.names.parse_partition(&mut self.cursor)?) } else { None };
        Ok(Expr::Asked(Question { asks: query, of: partition }, field))
    }

    fn text(&mut self) -> Result<String, ParseError> {
        self.constant()?
            .ok_or_else(|| self.cursor.parse_error(message!("syntax-expected-string")))
    }
}

#[cfg(test)]
mod tests;
