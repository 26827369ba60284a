//! Runs statements that make a sequence of client calls.
//!
//! Such a statement is a function without side effects that makes its calls through [`Calls`]. It stops at the first
//! call that has no reply yet, and runs again from the top when that reply arrives. Its whole state is therefore a list
//! of replies, which a keyframe can clone.

use super::running::State;
use super::{Order, Programs};
use crate::node::{AdminCommand, Command, Exception, Instant, Reply, TopicPartition};
use crate::script::QueryResult;
use crate::script::program::{QUERY_INTERVAL, StatementKind};

/// The replies to a statement's calls so far.
pub(super) struct Calls<'a>(std::slice::Iter<'a, Reply>);

/// Why a statement has not completed.
pub(super) enum Interrupt {
    /// It needs the reply to this command.
    Call(Box<Command>),
    /// It starts again without its replies.
    Repeat,
    Throw(Exception),
}

impl Interrupt {
    pub fn unexpected_reply() -> Interrupt {
        Interrupt::Throw(Exception::new(
            "IllegalStateException",
            "The client returned an unexpected reply.".to_string(),
        ))
    }
}

/// Makes a call and unwraps the expected variant of its reply.
macro_rules! call {
    ($calls:expr, $command:expr => $variant:ident) => {
        match $calls.call($command)? {
            $crate::node::Reply::$variant(value) => value,
            _ => return Err($crate::runner::calls::Interrupt::unexpected_reply()),
        }
    };
}
pub(super) use call;

impl<'a> Calls<'a> {
    pub fn call(&mut self, command: Command) -> Result<&'a Reply, Interrupt> {
        match self.0.next() {
            None => Err(Interrupt::Call(Box::new(command))),
            Some(Reply::Failed(exception) | Reply::Threw(exception)) => Err(Interrupt::Throw(exception.clone())),
            Some(reply) => Ok(reply),
        }
    }

    /// Sends ListOffsets to the partition's leader, from an admin client.
    pub fn list_offset(&mut self, partition: &TopicPartition, timestamp: i64) -> Result<i64, Interrupt> {
        let command = AdminCommand::ListOffset { partition: partition.clone(), timestamp, of: None };
        Ok(*call!(self, Command::Admin(command) => Offset))
    }
}

impl Programs {
    /// Starts the current statement, or resumes it with the replies so far.
    pub(super) fn run_calls(
        &mut self,
        now: Instant,
        client: usize,
        mut replies: Vec<Reply>,
        out: &mut Vec<Order>,
    ) -> State {
        let is_first_call = replies.is_empty();
        let result = loop {
            match self.evaluate(client, &mut Calls(replies.iter())) {
                Err(Interrupt::Repeat) => replies.clear(),
                Err(Interrupt::Call(command)) if is_first_call => {
                    return State::InSequence { call: self.order(client, *command, out), replies };
                }
                Err(Interrupt::Call(command)) => {
                    return State::InSequence { call: self.follow_up(client, *command, out), replies };
                }
                Err(Interrupt::Throw(exception)) => break Err(exception),
                Ok(answer) => break Ok(answer),
            }
        };
        let error = result.map(|answer| self.store_result(client, answer)).err();
        if let Some(StatementKind::Query { until: Some(condition), .. }) = self.current_statement(client)
            && (error.is_some() || !self.holds(client, condition))
            && let Some(running) = self.clients.get_mut(client)
        {
            running.next_step = running.current_step();
            return State::Waiting { until: now + QUERY_INTERVAL };
        }
        self.complete_call(client, error)
    }

    fn evaluate(&self, client: usize, calls: &mut Calls<'_>) -> Result<QueryResult, Interrupt> {
        match self.current_statement(client) {
            Some(StatementKind::Query { query, .. }) => return super::query::run(query, &self.suffix, calls),
            Some(StatementKind::Consumer(call)) => self.consumer_calls(client, call, calls)?,
            Some(StatementKind::Transaction(call)) => self.transaction_calls(client, call, calls)?,
            _ => {}
        }
        Ok(QueryResult::new())
    }

    fn store_result(&mut self, client: usize, answer: QueryResult) {
        if let Some(name) = self.result_name(client) {
            self.measures.kept.insert(name, answer);
        }
    }
}
