//! Reads calls of observations. An observation is a function that reads the simulator directly, such as `log_end`.
//! Only a lesson's narration, counters, bars and challenge may call one.

use super::{LOOSEST, Parser, Subject, Typed};
use crate::basics::message::{Message, message};
use crate::protocol::wire::api;
use crate::simulator::script::expression::observation::{Parameter, signatures};
use crate::simulator::script::expression::{Argument, Expr, Type};
use crate::simulator::script::syntax::{ParseError, is_bare, is_identifier, is_name};
use crate::simulator::script::{MarkKind, Party};

impl Parser<'_, '_> {
    /// Whether a call of `function`, with its arguments at the cursor, is an observation that is allowed here.
    pub(super) fn is_observation_call(&self, function: &str) -> bool {
        // `keys(orders)` with the name of a table is the ordinary function, and not the one that takes a list of sends.
        let is_of_table = function == "keys" && self.names.tables.contains(&self.cursor.clone().run(is_identifier));
        self.may_read_simulator() && !is_of_table && signatures().any(|(name, ..)| name == function)
    }

    /// Reads the arguments of an observation, up to the closing parenthesis.
    ///
    /// A function may have several overloads, such as `log_end(partition)` and `log_end(partition, node)`. They are
    /// ordered by length, and each begins with the parameters of the one before it. So the parser reads the arguments
    /// of the shortest overload, and moves on to the next overload for as long as the call has more.
    pub(super) fn observation_call(&mut self, function: &str) -> Result<Typed, ParseError> {
        let mut arguments = Vec::new();
        let mut overloads = signatures().filter(|(name, ..)| *name == function).peekable();
        while let Some((_, observation, parameters, result)) = overloads.next() {
            self.read_missing_arguments(function, parameters, &mut arguments)?;

            let has_longer_overload = overloads.peek().is_some();
            let continues = if arguments.is_empty() && has_longer_overload {
                // No comma precedes a first argument, as in `total_processed(billing)`.
                !self.is_next(")")
            } else {
                self.is_next(",")
            };
            if !continues {
                return Ok((Expr::Observed(observation, arguments), result));
            }
        }

        Err(self
            .cursor
            .parse_error(message!("expression-extra-argument", function)))
    }

    /// Extends `arguments` until it has one for each of the `parameters`.
    fn read_missing_arguments(
        &mut self,
        function: &str,
        parameters: &[Parameter],
        arguments: &mut Vec<Argument>,
    ) -> Result<(), ParseError> {
        while let Some(&parameter) = parameters.get(arguments.len()) {
            if !arguments.is_empty() {
                self.require(",")?;
            }
            arguments.push(self.argument(parameter, Subject::Argument { number: arguments.len() + 1, function })?);
        }
        Ok(())
    }

    /// `subject` names the argument in an error about its type.
    fn argument(&mut self, parameter: Parameter, subject: Subject<'_>) -> Result<Argument, ParseError> {
        self.cursor.skip_spaces();
        Ok(match parameter {
            Parameter::Partition => Argument::Partition(self.names.parse_partition(&mut self.cursor)?),
            Parameter::ClientOrNode if self.cursor.clone().run(is_name).parse::<i32>().is_ok() => {
                Argument::Party(Party::Node(self.names.parse_node(&mut self.cursor)?))
            }
            Parameter::Client | Parameter::ClientOrNode => Argument::Party(Party::Client(self.client()?)),
            Parameter::Node => Argument::Value(self.node()?),
            Parameter::Name => match self.cursor.string_or_run(is_bare)?.as_str() {
                "" => return Err(self.cursor.parse_error(message!("expression-expected-id"))),
                name => Argument::Name(name.to_string()),
            },
            Parameter::Table => Argument::Name(self.table()?),
            Parameter::Ids => Argument::Value(self.operand(LOOSEST, Type::List, subject)?),
            Parameter::Integer => Argument::Value(self.operand(LOOSEST, Type::Number, subject)?),
            Parameter::MarkKind => {
                Argument::MarkKind(self.one_of(MarkKind::NAMED, |name| message!("expression-unknown-event", name))?)
            }
            Parameter::Api => {
                let apis: Vec<_> = api::all().iter().map(|api| (api.name, api.key.0)).collect();
                Argument::ApiKey(self.one_of(&apis, |name| message!("expression-unknown-api", name))?)
            }
        })
    }

    /// Reads one of the names in `all`, and returns its value. `unknown` makes the error for any other name.
    fn one_of<T: Copy>(&mut self, all: &[(&str, T)], unknown: fn(&str) -> Message) -> Result<T, ParseError> {
        let place = self.cursor.place();
        let word = self.cursor.run(is_name);
        if let Some((_, value)) = all.iter().find(|(name, _)| *name == word) {
            return Ok(*value);
        }
        let message = unknown(word).suggesting(word, all.iter().map(|(name, _)| *name));
        Err(self.cursor.parse_error_at(place, message))
    }
}

#[cfg(test)]
mod tests {
    use crate::simulator::script::Names;
    use crate::simulator::script::expression::{Type, parse_fact, parse_narration};

    fn names() -> Names<'static> {
        let clients = vec!["Producer"];
        let topics = vec![("t", 1)];
        let tables = vec!["orders"];
        Names { clients, topics, tables, nodes: vec![1, 2], ..Names::default() }
    }

    #[test]
    fn the_number_of_arguments_selects_the_result_type() {
        for (text, expected) in [
            ("log_end(t-0)", Type::List),
            ("log_end(t-0, 2)", Type::Number),
            ("log_end(t-0, leader(t-0))", Type::Number),
            ("keys(orders) == keys(lost)", Type::Truth),
            ("events(batch-retried, Producer) + requests(Produce) + lag(\"my group\") + now()", Type::Number),
            ("status(1)", Type::Text),
        ] {
            assert_eq!(parse_narration(text, &names()).map(|(_, found)| found), Ok(expected), "{text}");
        }
    }

    #[test]
    fn errors_say_where_and_suggest_the_nearest_name() {
        for (text, expected) in [
            ("valeus(ok)", "column 1: there is no function `valeus` (did you mean `values`?)"),
            ("events(truncate)", "column 8: there is no kind of event `truncate` (did you mean `truncated`?)"),
            ("requests(produce)", "column 10: there is no API `produce` (did you mean `Produce`?)"),
            ("status(3)", "column 8: there is no node `3`"),
            ("committed(billing)", "column 18: expected `,`"),
            ("leader(t-0, 1)", "column 11: expected `)`: `leader` takes no further argument"),
            (
                "delivery_count(g, t-0, ok)",
                "column 24: this is a list of numbers, but argument 3 of `delivery_count` must be a number",
            ),
            ("values(1)", "column 8: this is a number, but argument 1 of `values` must be a list of numbers"),
        ] {
            assert_eq!(parse_narration(text, &names()).expect_err(text).to_string(), format!("line 1, {expected}"));
        }
    }

    #[test]
    fn a_fact_cannot_read_the_simulator() {
        let error = parse_fact("now() > 1 s", &names()).unwrap_err();
        assert_eq!(
            error.message.to_string(),
            "`now` reads the simulator: use it only in [[step]], [[counter]] and [[bar]]"
        );
    }
}
