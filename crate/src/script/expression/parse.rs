//! Reads an expression and checks its types.

use super::function::{FUNCTIONS, Type};
use super::observation::signatures;
use super::record::RECORD_FIELDS;
use super::{
    AnswerField, BatchField, Expr, Function, Ids, Observation, Operator, SendState, Texts, TotalObservation, Value,
};
use crate::script::Names;
use crate::script::question::{Field, QueryKind, Question};
use crate::script::syntax::{Cursor, SyntaxError, did_you_mean, excerpt, is_identifier, is_word};

mod observation;
mod record;

type Typed = (Expr, Type);

/// What an expression can read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Scope {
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

/// Operators of other languages, and what to write instead.
const FOREIGN_OPERATORS: [(&str, &str); 4] = [
    ("=", "use `==` to compare"),
    ("&&", "use `and`"),
    ("||", "use `or`"),
    ("/", "use `//`, which divides and rounds down"),
];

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

const CONDITION: (Type, &str) = (Type::Truth, "a condition");

const NOT_NULLABLE: &str = "only `key`, `value` and `header(NAME)` can be `null`: compare them with `==` or `!=`";

/// The one field of a batch that is a string.
const CODEC: &str = "codec";

/// The level of `==` and `<` in [`LEVELS`].
const COMPARISON: usize = 2;

/// Whether a name is a built-in measure, which a counter cannot use.
pub fn is_measured(name: &str) -> bool {
    measures().any(|measure| measure == name)
}

fn measures<'a>() -> impl Iterator<Item = &'a str> {
    Ids::ALL.iter().map(|(name, _)| *name).chain(Texts::ALL.iter().map(|(name, _)| *name))
}

/// The names of all functions and measures.
pub(crate) fn vocabulary() -> Vec<String> {
    let functions =
        FUNCTIONS.iter().map(|(name, ..)| *name).chain(SPECIAL_FUNCTIONS).chain(SendState::ALL.map(|fate| fate.0));
    let functions = functions.chain(Field::ALL.map(|field| field.0)).chain(signatures().map(|(name, ..)| name));
    let batch_fields = BatchField::ALL.iter().map(|(name, _)| *name).chain([CODEC]).map(|name| format!("batch.{name}"));
    let of_record = RECORD_FIELDS.map(|(name, ..)| name).into_iter().chain([record::HEADER]);
    let mut names: Vec<String> =
        functions.chain(measures()).chain(of_record).map(str::to_string).chain(batch_fields).collect();
    names.sort();
    names.dedup();
    names
}

/// As [`parse`], with the expression's type.
pub(crate) fn typed(text: &str, names: &Names<'_>) -> Result<(Expr, Type), SyntaxError> {
    Parser::new(Cursor::new(1, text), names, Scope::Measures).until_end()
}

/// Parses the expression of a fact.
pub fn parse(text: &str, names: &Names<'_>) -> Result<Expr, SyntaxError> {
    let mut cursor = Cursor::new(1, text);
    whole(&mut cursor, names, Scope::Measures, None)
}

/// Parses an expression that evaluates to a node id.
pub fn node(text: &str, names: &Names<'_>) -> Result<Expr, SyntaxError> {
    whole(&mut Cursor::new(1, text), names, Scope::Measures, Some((Type::Number, "a node")))
}

/// Reads an expression that is true or false.
pub fn condition(text: &str, names: &Names<'_>) -> Result<Expr, SyntaxError> {
    condition_in(&mut Cursor::new(1, text), names)
}

/// As [`condition`], for the rest of a line.
pub fn condition_in(cursor: &mut Cursor<'_>, names: &Names<'_>) -> Result<Expr, SyntaxError> {
    whole(cursor, names, Scope::Measures, Some(CONDITION))
}

/// As [`condition_in`], in a program.
pub(crate) fn program_condition_in(
    cursor: &mut Cursor<'_>,
    names: &Names<'_>,
    has_record: bool,
    has_delivery_count: bool,
) -> Result<Expr, SyntaxError> {
    let scope = if has_record { Scope::Record { has_delivery_count } } else { Scope::Program };
    whole(cursor, names, scope, Some(CONDITION))
}

/// Reads an expression of a lesson's narration, counters or bars, which may also read the simulator directly.
pub fn observation(text: &str, names: &Names<'_>) -> Result<(Expr, Type), SyntaxError> {
    Parser::new(Cursor::new(1, text), names, Scope::Narration).until_end()
}

/// As [`observation`], in a file that has a `[challenge]`.
pub(crate) fn challenge(text: &str, names: &Names<'_>) -> Result<(Expr, Type), SyntaxError> {
    Parser::new(Cursor::new(1, text), names, Scope::Challenge).until_end()
}

fn whole(
    cursor: &mut Cursor<'_>,
    names: &Names<'_>,
    scope: Scope,
    wanted: Option<(Type, &str)>,
) -> Result<Expr, SyntaxError> {
    let mut parser = Parser::new(cursor.clone(), names, scope);
    let start = parser.cursor.place();
    let (expr, found) = parser.until_end()?;
    if let Some((wanted, what)) = wanted {
        parser.expect(start, found, wanted, what)?;
    }
    *cursor = parser.cursor;
    Ok(expr)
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

    fn until_end(&mut self) -> Result<Typed, SyntaxError> {
        let typed = self.level(0)?;
        if !self.cursor.is_at_end() {
            let (place, rest) = (self.cursor.place(), excerpt(self.cursor.rest()));
            return Err(self.cursor.error_at(place, format!("unexpected `{rest}`: expected an operator or the end")));
        }
        Ok(typed)
    }

    fn level(&mut self, level: usize) -> Result<Typed, SyntaxError> {
        let Some(operators) = LEVELS.get(level) else { return self.unary() };
        let start = self.cursor.place();
        // Looser than a comparison, tighter than `and`.
        if level == COMPARISON && self.cursor.take_word("not") {
            return self.not();
        }
        let (mut left, mut is_chained) = (self.level(level + 1)?, false);
        while let Some((spelt, operator)) = self.operator(operators) {
            let place = self.cursor.place();
            self.operators += 1;
            if self.operators > OPERATORS_MAX {
                return Err(self.cursor.error(format!("an expression can have at most {OPERATORS_MAX} operators")));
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
                    return Err(self.cursor.error_at(start, NOT_NULLABLE));
                }
                if level == COMPARISON && is_chained {
                    return Err(self.cursor.error_at(start, "comparisons cannot be chained: join them with `and`"));
                }
            }
            is_chained = true;
            self.expect(start, left.1, operands, &format!("left of `{spelt}`"))?;
            self.expect(place, right.1, operands, &format!("right of `{spelt}`"))?;
            left = (Expr::Binary(operator, Box::new(left.0), Box::new(right.0)), result);
        }
        if level == COMPARISON
            && let Some((found, fix)) = FOREIGN_OPERATORS.iter().find(|(found, _)| self.cursor.clone().take(found))
        {
            return Err(self.cursor.error(format!("`{found}` is not an operator: {fix}")));
        }
        Ok(left)
    }

    fn not(&mut self) -> Result<Typed, SyntaxError> {
        self.deeper(|parser| {
            let operand = parser.operand(COMPARISON, Type::Truth, "what follows `not`")?;
            Ok((Expr::Not(Box::new(operand)), Type::Truth))
        })
    }

    fn deeper(&mut self, read: impl FnOnce(&mut Self) -> Result<Typed, SyntaxError>) -> Result<Typed, SyntaxError> {
        if self.depth == NESTING_MAX {
            return Err(self.cursor.error(format!("an expression can be nested at most {NESTING_MAX} levels deep")));
        }
        self.depth += 1;
        let typed = read(self)?;
        self.depth -= 1;
        Ok(typed)
    }

    fn operator(&mut self, operators: &[(&'static str, Operator)]) -> Option<(&'static str, Operator)> {
        operators.iter().copied().find(|(spelt, _)| match spelt.starts_with(is_word) {
            true => self.cursor.take_word(spelt),
            false => self.cursor.take(spelt),
        })
    }

    fn expect(&self, place: usize, found: Type, wanted: Type, of: &str) -> Result<(), SyntaxError> {
        if found == wanted {
            return Ok(());
        }
        Err(self.cursor.error_at(place, format!("this is {found}, but {of} must be {wanted}")))
    }

    /// An expression of this level that must have the type `wanted`.
    fn operand(&mut self, level: usize, wanted: Type, of: &str) -> Result<Expr, SyntaxError> {
        let place = self.cursor.place();
        let (expr, found) = self.level(level)?;
        self.expect(place, found, wanted, of).map(|()| expr)
    }

    fn unary(&mut self) -> Result<Typed, SyntaxError> {
        if !self.cursor.take("-") {
            return self.deeper(Parser::atom);
        }
        self.deeper(|parser| {
            let place = parser.cursor.place();
            let (operand, found) = parser.unary()?;
            parser.expect(place, found, Type::Number, "what follows `-`")?;
            let zero = Box::new(Expr::Value(Value::Int(0)));
            Ok((Expr::Binary(Operator::Subtract, zero, Box::new(operand)), Type::Number))
        })
    }

    fn atom(&mut self) -> Result<Typed, SyntaxError> {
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
            "" => Err(self.cursor.error("expected a number, a list, a measure or a function")),
            "true" => Ok((Expr::Value(Value::Bool(true)), Type::Truth)),
            "false" => Ok((Expr::Value(Value::Bool(false)), Type::Truth)),
            name if name.starts_with("batch.") => self.batches(place, name),
            name if self.is_of_record(name) => self.record_field(place, name),
            name if self.cursor.take("(") => self.function(place, name),
            name => self.measure(place, name),
        }
    }

    /// A whole number, or a duration in milliseconds.
    fn number(&mut self) -> Result<i64, SyntaxError> {
        let place = self.cursor.place();
        if let Some(duration) = self.cursor.duration() {
            let ms = i64::try_from(duration.as_ms()).ok().filter(|_| duration.0.is_multiple_of(1000));
            return ms.ok_or_else(|| self.cursor.error_at(place, "times in expressions are whole milliseconds"));
        }
        let digits = self.cursor.run(|c| is_word(c) || c == '.');
        digits
            .parse()
            .map_err(|_| self.cursor.error_at(place, "expected a whole number, or a duration such as `6.5 s`"))
    }

    /// Numbers or texts; without any, a list of numbers.
    fn list(&mut self) -> Result<Typed, SyntaxError> {
        let (mut list, mut texts) = (Vec::new(), Vec::new());
        while !self.cursor.take("]") {
            if list.len() + texts.len() > 0 && !self.cursor.take(",") {
                return Err(self.cursor.error("expected `,` or `]`"));
            }
            let place = self.cursor.place();
            match self.constant()? {
                Some(text) if list.is_empty() => texts.push(text),
                None if texts.is_empty() => list.push(if self.cursor.take("-") { -1 } else { 1 } * self.number()?),
                _ => return Err(self.cursor.error_at(place, "a list has either numbers or strings in quotes")),
            }
        }
        Ok(match texts.is_empty() {
            true => (Expr::Value(Value::List(list)), Type::List),
            false => (Expr::Value(Value::Texts(texts)), Type::Texts),
        })
    }

    fn close(&mut self, bracket: &str) -> Result<(), SyntaxError> {
        if self.cursor.take(bracket) { Ok(()) } else { Err(self.cursor.error(format!("expected `{bracket}`"))) }
    }

    fn function(&mut self, place: usize, name: &str) -> Result<Typed, SyntaxError> {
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
                    let message = format!("there is no [[fault]] number `{digits}`: they count from 1");
                    return Err(self.cursor.error_at(place, message));
                };
                (Expr::FaultAt(index), Type::Number)
            }
            name if let Some((_, fate)) = SendState::ALL.iter().find(|(spelt, _)| *spelt == name) => {
                let client = self.client()?;
                self.close(",")?;
                let place = self.cursor.place();
                let digits = self.cursor.run(is_word);
                let Ok(send) = digits.parse() else {
                    let message = format!("`{digits}` is not the number of a send: they count from 0");
                    return Err(self.cursor.error_at(place, message));
                };
                (Expr::Fate(*fate, client, send), Type::Truth)
            }
            name if let Some((_, field, asks, found)) = Field::ALL.iter().find(|(spelt, ..)| *spelt == name) => {
                (self.cluster_field(place, name, *field, *asks)?, *found)
            }
            name if signatures().any(|(spelt, ..)| spelt == name) => {
                let message = format!("`{name}` reads the simulator: use it only in [[step]], [[counter]] and [[bar]]");
                return Err(self.cursor.error_at(place, message));
            }
            name => {
                let mut named = FUNCTIONS.iter().filter(|(spelt, ..)| *spelt == name).peekable();
                let Some(mut function) = named.peek().copied() else {
                    let all = FUNCTIONS.iter().map(|f| f.0).chain(SPECIAL_FUNCTIONS);
                    let observations = signatures().filter(|_| self.observes()).map(|(spelt, ..)| spelt);
                    let near = did_you_mean(name, all.chain(observations));
                    return Err(self.cursor.error_at(place, format!("there is no function `{name}`{near}")));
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
                                let message = format!("this is {found}, but argument 1 of `{name}` must be a list");
                                return Err(self.cursor.error_at(place, message));
                            }
                        };
                    }
                    let Some(wanted) = function.2.get(arguments.len()) else { break };
                    self.expect(place, found, *wanted, &format!("argument {} of `{name}`", arguments.len() + 1))?;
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

    fn said(&mut self) -> Result<Typed, SyntaxError> {
        let ids = self.ids_of("said")?;
        Ok((Expr::Said(Box::new(ids), self.text()?), Type::List))
    }

    /// A list argument and the comma after it.
    fn ids_of(&mut self, function: &str) -> Result<Expr, SyntaxError> {
        let ids = self.operand(0, Type::List, &format!("argument 1 of `{function}`"))?;
        self.close(",")?;
        Ok(ids)
    }

    fn client(&mut self) -> Result<String, SyntaxError> {
        self.names.client(&mut self.cursor).map(str::to_string)
    }

    fn table(&mut self) -> Result<String, SyntaxError> {
        let place = self.cursor.place();
        let table = self.cursor.run(is_identifier);
        if !self.names.tables.contains(&table) {
            let near = did_you_mean(table, self.names.tables.iter().copied());
            return Err(self.cursor.error_at(place, format!("no program writes to a table `{table}`{near}")));
        }
        Ok(table.to_string())
    }

    fn label(&mut self) -> Result<String, SyntaxError> {
        self.names.label(&mut self.cursor).map(str::to_string)
    }

    /// A node id, or an expression that evaluates to one.
    fn node(&mut self) -> Result<Expr, SyntaxError> {
        self.cursor.skip_spaces();
        if self.cursor.rest().starts_with(|c: char| c.is_ascii_digit()) {
            return Ok(Expr::Value(Value::Int(self.names.node(&mut self.cursor)?.into())));
        }
        self.operand(0, Type::Number, "a node")
    }

    /// A field that `wait until` queries from the cluster.
    fn cluster_field(&mut self, place: usize, name: &str, field: Field, asks: QueryKind) -> Result<Expr, SyntaxError> {
        if !self.names.asks {
            let message = format!(
                "`{name}(…)` queries the cluster, so only `wait until` in an admin client can use it: store a result, e.g. \
                 `x = describe(t-0)`, and read `x.{name}`"
            );
            return Err(self.cursor.error_at(place, message));
        }
        let of = if asks.is_about_a_partition() { Some(self.names.partition(&mut self.cursor)?) } else { None };
        Ok(Expr::Asked(Question { asks, of }, field))
    }

    fn text(&mut self) -> Result<String, SyntaxError> {
        self.constant()?.ok_or_else(|| self.cursor.error("expected a string in quotes"))
    }

    /// A field of all fetched batches, or of one topic's.
    fn batches(&mut self, place: usize, name: &str) -> Result<Typed, SyntaxError> {
        let spelt = name.trim_start_matches("batch.");
        let field = BatchField::ALL.iter().find(|(field, _)| *field == spelt).map(|(_, field)| *field);
        if field.is_none() && spelt != CODEC {
            let near = did_you_mean(spelt, BatchField::ALL.iter().map(|(field, _)| *field).chain([CODEC]));
            return Err(self.cursor.error_at(place, format!("a batch has no field `{spelt}`{near}")));
        }
        let topic = if self.cursor.take("(") { Some(self.topic()?) } else { None };
        Ok(match field {
            Some(field) => (Expr::Batch(field, topic), Type::List),
            None => (Expr::Codecs(topic), Type::Texts),
        })
    }

    /// A topic of the experiment and the closing parenthesis.
    fn topic(&mut self) -> Result<String, SyntaxError> {
        let topic = self.names.topic(&mut self.cursor)?.to_string();
        self.close(")")?;
        Ok(topic)
    }

    fn measure(&mut self, place: usize, name: &str) -> Result<Typed, SyntaxError> {
        if let Some((_, ids)) = Ids::ALL.iter().find(|(spelt, _)| *spelt == name) {
            return Ok((Expr::Ids(*ids), Type::List));
        }
        if let Some((_, texts)) = Texts::ALL.iter().find(|(spelt, _)| *spelt == name) {
            return Ok((Expr::Texts(*texts), Type::Texts));
        }
        if let Some((answer, field)) = name.split_once('.')
            && self.names.answers.contains(&answer)
        {
            if let Some((_, field)) = AnswerField::ALL.iter().find(|(spelt, _)| *spelt == field) {
                return Ok((Expr::Answers(answer.to_string(), *field), Type::List));
            }
            let near = did_you_mean(field, AnswerField::ALL.map(|(spelt, _)| spelt));
            return Err(self.cursor.error_at(place, format!("a response has no field `{field}`{near}")));
        }
        if let Some((kept, field)) = name.split_once('.')
            && let Some((_, asks)) = self.names.kept.iter().find(|(known, _)| *known == kept)
        {
            if let Some((_, field, found)) = asks.fields().find(|(spelt, ..)| *spelt == field) {
                return Ok((Expr::Kept(kept.to_string(), field), found));
            }
            let near = did_you_mean(field, asks.fields().map(|(spelt, ..)| spelt));
            let all = asks.fields().map(|(spelt, ..)| spelt).collect::<Vec<_>>().join(", ");
            return Err(self.cursor.error_at(place, format!("`{kept}` has no field `{field}`{near}: it has {all}")));
        }
        if self.names.counters.contains(&name) {
            return Ok((Expr::Counter(name.to_string()), Type::Number));
        }
        if name == "leader" {
            let topic = self.names.topics.first().map_or("TOPIC", |(topic, _)| *topic);
            let fix = match self.observes() || self.names.asks {
                true => format!("write `leader({topic}-0)`"),
                false => format!("run `x = describe({topic}-0)` in an admin client, and write `x.leader`"),
            };
            return Err(self.cursor.error_at(place, format!("`leader` needs a partition: {fix}")));
        }
        let of_record = RECORD_FIELDS.map(|(name, ..)| name).into_iter().filter(|_| self.has_record());
        let mut near = did_you_mean(name, measures().chain(self.names.counters.iter().copied()).chain(of_record));
        if near.is_empty() && self.has_record() {
            near = ": a string needs quotes".to_string();
        }
        Err(self.cursor.error_at(place, format!("there is no measure or counter `{}`{near}", excerpt(name))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error(text: &str) -> String {
        let names = Names {
            clients: vec!["AcksLab"],
            topics: vec![("a2.acks0", 1)],
            nodes: vec![1],
            faults: 1,
            labels: vec!["alone"],
            counters: vec!["told_ok"],
            answers: vec!["gap"],
            kept: vec![("held", QueryKind::Logs)],
            tables: vec!["orders"],
            asks: false,
        };
        parse(text, &names).expect_err(text).to_string()
    }

    #[test]
    fn errors_have_a_position_and_a_fix() {
        let cases = [
            ("count(okk)", "line 1, column 7: there is no measure or counter `okk` (did you mean `ok`?)"),
            ("cuont(ok)", "line 1, column 1: there is no function `cuont` (did you mean `count`?)"),
            ("count(ok) + failed", "line 1, column 13: this is a list of numbers, but right of `+` must be a number"),
            ("ok == 3", "line 1, column 7: this is a number, but right of `==` must be a list of numbers"),
            ("count(3)", "line 1, column 7: this is a number, but argument 1 of `count` must be a list"),
            ("count(ok", "line 1, column 9: expected `)`"),
            ("dead_at(2)", "line 1, column 9: there is no node `2`"),
            ("fault_at(2)", "line 1, column 10: there is no [[fault]] number `2`: they count from 1"),
            ("ended(AcksLap)", "line 1, column 7: there is no client `AcksLap` (did you mean `AcksLab`?)"),
            ("batch.size(\"a2.acks1\")", "line 1, column 12: there is no topic `a2.acks1` (did you mean `a2.acks0`?)"),
            ("by(ok, AckLab)", "line 1, column 8: there is no client `AckLab` (did you mean `AcksLab`?)"),
            ("batch.siez", "line 1, column 1: a batch has no field `siez` (did you mean `size`?)"),
            ("gap.eror_code", "line 1, column 1: a response has no field `eror_code` (did you mean `error_code`?)"),
            (
                "held.log_ends",
                "line 1, column 1: `held` has no field `log_ends` (did you mean `log_end`?): it has log_start, log_end, \
                 high_watermark, digest, epochs",
            ),
            ("reached(alnoe)", "line 1, column 9: no program has the statement `reach alnoe` (did you mean `alone`?)"),
            ("acked(AcksLab, x)", "line 1, column 16: `x` is not the number of a send: they count from 0"),
            (
                "leader(a2.acks0-0) == 1",
                "line 1, column 1: `leader(…)` queries the cluster, so only `wait until` in an admin client can use it: \
                 store a result, e.g. `x = describe(t-0)`, and read `x.leader`",
            ),
            ("rows(order)", "line 1, column 6: no program writes to a table `order` (did you mean `orders`?)"),
            ("6.5", "line 1, column 1: expected a whole number, or a duration such as `6.5 s`"),
            ("count(ok) = 1", "line 1, column 11: `=` is not an operator: use `==` to compare"),
            (
                "count(ok) count(failed)",
                "line 1, column 11: unexpected `count(failed)`: expected an operator or the end",
            ),
            ("first(printed) == 3", "line 1, column 19: this is a number, but right of `==` must be a string"),
            (
                "at(printed, ok)",
                "line 1, column 13: this is a list of numbers, but argument 2 of `at` must be a number",
            ),
            ("printed == [\"a\", 3]", "line 1, column 18: a list has either numbers or strings in quotes"),
            ("said(ok, \"x)", "line 1, column 10: this string has no closing quote"),
            ("", "line 1, column 1: expected a number, a list, a measure or a function"),
        ];
        for (text, wanted) in cases {
            assert_eq!(error(text), wanted, "{text}");
        }
        assert!(error(&"(".repeat(9_000)).contains("at most 64 levels deep"));
    }

    #[test]
    fn a_condition_is_boolean_and_may_query_the_cluster() {
        let names = Names { topics: vec![("t", 2)], asks: true, ..Names::default() };
        let waits = condition("isr(t-0) == [1, 2] and leader(t-0) != 3 and controller() == 1", &names).unwrap();
        let mut questions = Vec::new();
        waits.questions(&mut questions);
        assert_eq!(
            questions.iter().map(|question| question.asks).collect::<Vec<_>>(),
            [QueryKind::Describe, QueryKind::Quorum]
        );
        let error = |text| condition(text, &names).expect_err(text).to_string();
        assert_eq!(error("count(ok)"), "line 1, column 1: this is a number, but a condition must be true or false");
        assert_eq!(error("isr(t-2) == [1]"), "line 1, column 5: there is no partition `t-2` (did you mean `t-0`?)");
    }

    #[test]
    fn tighter_operators_bind_first() {
        let names = Names::default();
        let value = |text: &str| parse(text, &names).unwrap().value(&crate::script::Measures::default());
        assert_eq!(value("1 + 2 * 3 - 7 // 2"), Some(Value::Int(4)));
        assert_eq!(value("2 s - 500 ms == 1500 and not 1 > 2"), Some(Value::Bool(true)));
        assert_eq!(value("[0, -1] == [0, -1] or false"), Some(Value::Bool(true)));
    }
}
