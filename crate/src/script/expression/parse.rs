//! Reads an expression and checks its types.

use super::function::FUNCTIONS;
use super::observation::signatures;
use super::record::RECORD_FIELDS;
use super::types::{Subject, Type};
use super::{BatchField, Expr, Function, Ids, Observation, Operator, SendState, Texts, TotalObservation, Value};
use crate::message::{Message, message};
use crate::script::Names;
use crate::script::question::{Field, QueryKind, Question};
use crate::script::syntax::{Cursor, ParseError, is_identifier, is_word};
use crate::sorting::SharedSort;
use crate::spelling::excerpt;

mod measure;
mod observation;
mod record;

type Typed = (Expr, Type);

/// What an expression can read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Scope {
    Measures,
    /// The same in a program, where a string can look as if it had placeholders.
    Program,
    /// Also the current record of `for each record`.
    Record {
        has_delivery_count: bool,
    },
    /// Also the simulator.
    Narration,
    /// As narration. The reader acts here, so counts of sends are [`TOTALS`].
    Challenge,
}

/// Unlike the lists, these include the reader's sends and those of `repeat forever`.
const TOTALS: [(Ids, TotalObservation); 3] = [
    (Ids::Sent, TotalObservation::Sent),
    (Ids::Ok, TotalObservation::Acknowledged),
    (Ids::Failed, TotalObservation::Failed),
];

/// How deep brackets, `not` and calls may nest: far more than any fact needs, far less than a stack holds.
const NESTING_MAX: u32 = 64;

/// Each operator makes the tree deeper, and evaluating it is recursive.
const OPERATORS_MAX: u32 = 256;

/// The functions that are not in [`FUNCTIONS`], because an argument is a name.
const SPECIAL_FUNCTIONS: [&str; 10] =
    ["said", "by", "ended", "dead_at", "serving_at", "fault_at", "reached", "reached_at", "rows", "keys"];

/// Operators from loosest to tightest; of one level, longer spellings first.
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

/// The level of `==` and `<` in [`LEVELS`].
const COMPARISON: usize = 2;

/// Whether a name is a built-in measure, which a counter cannot use.
pub fn is_measured(name: &str) -> bool {
    measures().any(|measure| measure == name)
}

fn measures<'a>() -> impl Iterator<Item = &'a str> {
    Ids::ALL
        .iter()
        .map(|(name, _)| *name)
        .chain(Texts::ALL.iter().map(|(name, _)| *name))
}

/// The names of all functions and measures.
pub(crate) fn vocabulary() -> Vec<String> {
    let functions = FUNCTIONS
        .iter()
        .map(|(name, ..)| *name)
        .chain(SPECIAL_FUNCTIONS)
        .chain(SendState::ALL.map(|fate| fate.0));
    let functions = functions
        .chain(Field::ALL.map(|field| field.0))
        .chain(signatures().map(|(name, ..)| name));
    let batch_fields = BatchField::ALL
        .iter()
        .map(|(name, _)| *name)
        .chain([CODEC])
        .map(|name| format!("batch.{name}"));
    let of_record = RECORD_FIELDS
        .map(|(name, ..)| name)
        .into_iter()
        .chain([record::HEADER]);
    let mut names: Vec<String> = functions
        .chain(measures())
        .chain(of_record)
        .map(str::to_string)
        .chain(batch_fields)
        .collect();
    names.shared_sort();
    names.dedup();
    names
}

/// Parses the expression of a fact.
pub(crate) fn parse_fact(text: &str, names: &Names<'_>) -> Result<Typed, ParseError> {
    Parser::new(Cursor::new(1, text), names, Scope::Measures).until_end()
}

/// Parses an expression of a lesson's narration, counters or bars, which may also read the simulator directly.
pub(crate) fn parse_narration(text: &str, names: &Names<'_>) -> Result<Typed, ParseError> {
    Parser::new(Cursor::new(1, text), names, Scope::Narration).until_end()
}

/// As [`parse_narration`], in a file that has a `[challenge]`.
pub(crate) fn parse_challenge(text: &str, names: &Names<'_>) -> Result<Typed, ParseError> {
    Parser::new(Cursor::new(1, text), names, Scope::Challenge).until_end()
}

/// Parses an expression that evaluates to a node id.
pub(crate) fn parse_node(text: &str, names: &Names<'_>) -> Result<Expr, ParseError> {
    Parser::new(Cursor::new(1, text), names, Scope::Measures).whole(Type::Number, Subject::Node)
}

/// Parses an expression that is true or false.
pub(crate) fn parse_condition(text: &str, names: &Names<'_>) -> Result<Expr, ParseError> {
    parse_condition_in(&mut Cursor::new(1, text), names, Scope::Measures)
}

/// As [`parse_condition`], for the rest of a line.
pub(crate) fn parse_condition_in(cursor: &mut Cursor<'_>, names: &Names<'_>, scope: Scope) -> Result<Expr, ParseError> {
    let mut parser = Parser::new(cursor.clone(), names, scope);
    let condition = parser.whole(Type::Truth, Subject::Condition)?;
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

/// `[]` is read as a list of numbers, but can be compared with a list of strings too.
fn adapt_empty_list(operand: &mut Typed, other: Type) {
    if other == Type::Texts && operand.0 == Expr::Value(Value::List(Vec::new())) {
        *operand = (Expr::Value(Value::Texts(Vec::new())), Type::Texts);
    }
}

struct Parser<'t, 'n> {
    cursor: Cursor<'t>,
    names: &'n Names<'n>,
    depth: u32,
    operators: u32,
    scope: Scope,
}

impl<'t, 'n> Parser<'t, 'n> {
    fn new(cursor: Cursor<'t>, names: &'n Names<'n>, scope: Scope) -> Self {
        Parser { cursor, names, depth: 0, operators: 0, scope }
    }

    /// Whether the functions of narration are allowed.
    fn observes(&self) -> bool {
        matches!(self.scope, Scope::Narration | Scope::Challenge)
    }

    fn until_end(&mut self) -> Result<Typed, ParseError> {
        let typed = self.level(0)?;
        if !self.cursor.is_at_end() {
            let place = self.cursor.place();
            let rest = excerpt(self.cursor.rest());
            return Err(self
                .cursor
                .parse_error_at(place, message!("expression-trailing-text", rest)));
        }
        Ok(typed)
    }

    /// The rest of the text, which must have the type `wanted`.
    fn whole(&mut self, wanted: Type, subject: Subject<'_>) -> Result<Expr, ParseError> {
        let place = self.cursor.place();
        let (expr, found) = self.until_end()?;
        self.expect(place, found, wanted, subject).map(|()| expr)
    }

    fn level(&mut self, level: usize) -> Result<Typed, ParseError> {
        let Some(operators) = LEVELS.get(level) else { return self.unary() };
        let start = self.cursor.place();
        // Looser than a comparison, tighter than `and`.
        if level == COMPARISON && self.cursor.take_word("not") {
            return self.not();
        }
        let mut left = self.level(level + 1)?;
        let mut is_chained = false;
        while let Some((spelt, operator)) = self.operator(operators) {
            let place = self.cursor.place();
            self.operators += 1;
            if self.operators > OPERATORS_MAX {
                return Err(self
                    .cursor
                    .parse_error(message!("expression-too-many-operators", max = OPERATORS_MAX)));
            }
            let mut right = self.level(level + 1)?;
            if matches!(operator, Operator::Equal | Operator::NotEqual) {
                adapt_empty_list(&mut left, right.1);
                adapt_empty_list(&mut right, left.1);
            }
            let (operands, result) = match operator {
                Operator::And | Operator::Or => (Type::Truth, Type::Truth),
                Operator::Equal | Operator::NotEqual => (left.1, Type::Truth),
                Operator::Multiply | Operator::DivideDown | Operator::Add | Operator::Subtract => {
                    (Type::Number, Type::Number)
                }
                _ => (Type::Number, Type::Truth),
            };
            if left.1 != operands || right.1 != operands {
                if left.0 == Expr::Null || right.0 == Expr::Null {
                    return Err(self.cursor.parse_error_at(start, message!("expression-not-nullable")));
                }
                if level == COMPARISON && is_chained {
                    return Err(self
                        .cursor
                        .parse_error_at(start, message!("expression-chained-comparison")));
                }
            }
            is_chained = true;
            self.expect(start, left.1, operands, Subject::LeftOf(spelt))?;
            self.expect(place, right.1, operands, Subject::RightOf(spelt))?;
            left = (Expr::Binary(operator, Box::new(left.0), Box::new(right.0)), result);
        }
        if level == COMPARISON
            && let Some(message) = foreign_operator(&self.cursor)
        {
            return Err(self.cursor.parse_error(message));
        }
        Ok(left)
    }

    fn not(&mut self) -> Result<Typed, ParseError> {
        self.deeper(|parser| {
            let operand = parser.operand(COMPARISON, Type::Truth, Subject::After("not"))?;
            Ok((Expr::Not(Box::new(operand)), Type::Truth))
        })
    }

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

    fn operator(&mut self, operators: &[(&'static str, Operator)]) -> Option<(&'static str, Operator)> {
        operators
            .iter()
            .copied()
            .find(|(spelt, _)| match spelt.starts_with(is_word) {
                true => self.cursor.take_word(spelt),
                false => self.cursor.take(spelt),
            })
    }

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
        self.expect(place, found, wanted, subject).map(|()| expr)
    }

    fn unary(&mut self) -> Result<Typed, ParseError> {
        if !self.cursor.take("-") {
            return self.deeper(Parser::atom);
        }
        self.deeper(|parser| {
            let place = parser.cursor.place();
            let (operand, found) = parser.unary()?;
            parser.expect(place, found, Type::Number, Subject::After("-"))?;
            let zero = Box::new(Expr::Value(Value::Int(0)));
            Ok((Expr::Binary(Operator::Subtract, zero, Box::new(operand)), Type::Number))
        })
    }

    fn atom(&mut self) -> Result<Typed, ParseError> {
        let place = self.cursor.place();
        if self.cursor.take("(") {
            let inner = self.level(0)?;
            self.close(")")?;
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
            name if self.cursor.take("(") => self.function(place, name),
            name => self.measure(place, name),
        }
    }

    /// A whole number, or a duration in milliseconds.
    fn number(&mut self) -> Result<i64, ParseError> {
        let place = self.cursor.place();
        if let Some(duration) = self.cursor.duration() {
            let ms = i64::try_from(duration.as_ms())
                .ok()
                .filter(|_| duration.0.is_multiple_of(1000));
            return ms.ok_or_else(|| {
                self.cursor
                    .parse_error_at(place, message!("expression-fractional-time"))
            });
        }
        let digits = self.cursor.run(|c| is_word(c) || c == '.');
        digits.parse().map_err(|_| {
            self.cursor
                .parse_error_at(place, message!("expression-expected-number"))
        })
    }

    /// Numbers or texts; without any, a list of numbers.
    fn list(&mut self) -> Result<Typed, ParseError> {
        let mut list = Vec::new();
        let mut texts = Vec::new();
        while !self.cursor.take("]") {
            if list.len() + texts.len() > 0 && !self.cursor.take(",") {
                return Err(self
                    .cursor
                    .parse_error(message!("syntax-expected-either", first = ",", second = "]")));
            }
            let place = self.cursor.place();
            match self.constant()? {
                Some(text) if list.is_empty() => texts.push(text),
                None if texts.is_empty() => list.push(if self.cursor.take("-") { -1 } else { 1 } * self.number()?),
                _ => return Err(self.cursor.parse_error_at(place, message!("expression-mixed-list"))),
            }
        }
        Ok(match texts.is_empty() {
            true => (Expr::Value(Value::List(list)), Type::List),
            false => (Expr::Value(Value::Texts(texts)), Type::Texts),
        })
    }

    fn close(&mut self, bracket: &str) -> Result<(), ParseError> {
        if self.cursor.take(bracket) {
            Ok(())
        } else {
            Err(self
                .cursor
                .parse_error(message!("syntax-expected-token", token = bracket)))
        }
    }

    fn function(&mut self, place: usize, name: &str) -> Result<Typed, ParseError> {
        let typed = match name {
            name if self.is_observation(name) => self.observed(name)?,
            "said" => self.said()?,
            "ended" => (Expr::Ended(self.client()?), Type::Number),
            "reached" => (Expr::Reached(self.label()?), Type::Truth),
            "reached_at" => (Expr::ReachedAt(self.label()?), Type::Number),
            "by" => {
                let ids = self.ids_of("by")?;
                (Expr::By(Box::new(ids), self.client()?), Type::List)
            }
            "rows" | "keys" => {
                let table = self.table()?;
                if name == "rows" { (Expr::Rows(table), Type::Number) } else { (Expr::Keys(table), Type::Texts) }
            }
            "dead_at" | "serving_at" => {
                let node = Box::new(self.node()?);
                (if name == "dead_at" { Expr::DeadAt(node) } else { Expr::ServingAt(node) }, Type::Number)
            }
            "fault_at" => {
                let place = self.cursor.place();
                let digits = self.cursor.run(is_word);
                let index = digits.parse::<usize>().ok().and_then(|number| number.checked_sub(1));
                let Some(index) = index.filter(|index| *index < self.names.faults) else {
                    let message = message!("expression-unknown-fault", digits);
                    return Err(self.cursor.parse_error_at(place, message));
                };
                (Expr::FaultAt(index), Type::Number)
            }
            name if let Some((_, fate)) = SendState::ALL.iter().find(|(spelt, _)| *spelt == name) => {
                let client = self.client()?;
                self.close(",")?;
                let place = self.cursor.place();
                let digits = self.cursor.run(is_word);
                let Ok(send) = digits.parse() else {
                    let message = message!("expression-invalid-send", digits);
                    return Err(self.cursor.parse_error_at(place, message));
                };
                (Expr::Fate(*fate, client, send), Type::Truth)
            }
            name if let Some((_, field, asks, found)) = Field::ALL.iter().find(|(spelt, ..)| *spelt == name) => {
                (self.cluster_field(place, name, *field, *asks)?, *found)
            }
            name if signatures().any(|(spelt, ..)| spelt == name) => {
                let message = message!("expression-reads-simulator", name);
                return Err(self.cursor.parse_error_at(place, message));
            }
            name => {
                let mut named = FUNCTIONS.iter().filter(|(spelt, ..)| *spelt == name).peekable();
                let Some(mut function) = named.peek().copied() else {
                    let all = FUNCTIONS.iter().map(|f| f.0).chain(SPECIAL_FUNCTIONS);
                    let observations = signatures().filter(|_| self.observes()).map(|(spelt, ..)| spelt);
                    let message =
                        message!("expression-unknown-function", name).suggesting(name, all.chain(observations));
                    return Err(self.cursor.parse_error_at(place, message));
                };
                let mut arguments: Vec<Expr> = Vec::new();
                loop {
                    let place = self.cursor.place();
                    let (argument, found) = self.level(0)?;
                    if arguments.is_empty() {
                        function = match named.clone().find(|(_, _, of, _)| of.first() == Some(&found)) {
                            Some(overload) => overload,
                            None if named.clone().count() == 1 => function,
                            None => {
                                let message = message!("type-not-a-list", found, name);
                                return Err(self.cursor.parse_error_at(place, message));
                            }
                        };
                    }
                    let Some(wanted) = function.2.get(arguments.len()) else { break };
                    let subject = Subject::Argument { number: arguments.len() + 1, function: name };
                    self.expect(place, found, *wanted, subject)?;
                    arguments.push(argument);
                    if arguments.len() == function.2.len() {
                        break;
                    }
                    self.close(",")?;
                }
                (self.call(function.1, arguments), function.3)
            }
        };
        self.close(")")?;
        Ok(typed)
    }

    fn call(&self, function: Function, arguments: Vec<Expr>) -> Expr {
        match TOTALS.into_iter().find(|(ids, _)| arguments == [Expr::Ids(*ids)]) {
            Some((_, total)) if function == Function::Count && self.scope == Scope::Challenge => {
                Expr::Observed(Observation::Total(total), Vec::new())
            }
            _ => Expr::Call(function, arguments),
        }
    }

    fn said(&mut self) -> Result<Typed, ParseError> {
        let ids = self.ids_of("said")?;
        Ok((Expr::Said(Box::new(ids), self.text()?), Type::List))
    }

    /// A list argument and the comma after it.
    fn ids_of(&mut self, function: &str) -> Result<Expr, ParseError> {
        let ids = self.operand(0, Type::List, Subject::Argument { number: 1, function })?;
        self.close(",")?;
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
        self.operand(0, Type::Number, Subject::Node)
    }

    /// A field that `wait until` queries from the cluster.
    fn cluster_field(&mut self, place: usize, name: &str, field: Field, asks: QueryKind) -> Result<Expr, ParseError> {
        if !self.names.asks {
            let message = message!("expression-queries-cluster", name);
            return Err(self.cursor.parse_error_at(place, message));
        }
        let of = if asks.is_about_a_partition() { Some(self.names.parse_partition(&mut self.cursor)?) } else { None };
        Ok(Expr::Asked(Question { asks, of }, field))
    }

    fn text(&mut self) -> Result<String, ParseError> {
        self.constant()?
            .ok_or_else(|| self.cursor.parse_error(message!("syntax-expected-string")))
    }
}

#[cfg(test)]
mod tests;
