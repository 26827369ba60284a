//! Starts a script's statements, and continues them when a reply or a timeout arrives.
//!
//! The interpreter is a state machine with three inputs: [`Interpreter::run_line`], [`Interpreter::on_reply`] and
//! [`Interpreter::on_timeout`]. Each returns the [`State`] that says what the script waits for next. `State::Ready`
//! means that the statement is complete. For example, `await send(t, v)` goes through these states:
//!
//! ```text
//! Ready --run_line--> Sending --send() returns--> Awaiting --its callback has run--> Ready
//! ```
//!
//! A statement can have `on` lines, such as `on error: print "{class}"`. An exception that no such line handles is
//! *thrown*: the script continues in the innermost `catch`, or else fails. `words` are the values of an exception's
//! placeholders, such as `{class}`.
//!
//! A script can make two kinds of query. `Ask`, such as `x = describe(t-0)`, runs in a [`ClusterQuery`], which has its
//! own timeouts. `Query` runs as a statement of several calls, like the consumer's and the transaction's statements.

use super::callbacks::{InFlight, exception_words, handles, run_actions, words_with_cause};
use super::calls::{Calls, Interrupt};
use super::cluster_query::ClusterQuery;
use super::consumer::{consumer_calls, transaction_calls};
use super::drain::Drain;
use super::scope::Words;
use super::{Script, Source, State, commands, config, query, tables};
use crate::basics::message::{Argument, Message};
use crate::kafka::client::ConfigError;
use crate::protocol::node::{CallId, Command, Duration, Exception, RawResponse, Reply, TopicPartition};
use crate::simulator::runner::context::{Context, exception_message};
use crate::simulator::runner::process::CLOSE;
use crate::simulator::runner::program::Program;
use crate::simulator::runner::workers::{Task, WorkerPool};
use crate::simulator::script::program::{ConsumerCall, On, QUERY_INTERVAL, StatementKind, WorkersCall};
use crate::simulator::script::{ClientKind, QueryResult};

pub(super) struct Interpreter<'s, 'a> {
    script: &'s mut Script,
    source: &'a Source,
    cx: &'s mut Context<'a>,
}

impl<'s, 'a> Interpreter<'s, 'a> {
    pub(crate) fn new(script: &'s mut Script, cx: &'s mut Context<'a>) -> Self {
        Interpreter { source: script.source(cx.experiment), script, cx }
    }

    /// Starts the next statement. After the last one, the script waits for its worker threads, and then exits.
    pub(crate) fn run_line(&mut self) -> State {
        if let State::Handling { all, .. } = self.script.state {
            self.count_as_processed(all);
        }

        if let Some(step) = self.script.scope.cursor.advance(self.source) {
            self.cx.enter_line(step.line);
            self.start(&step.what)
        } else if let Some(until) = self.cx.workers().last_finish() {
            State::Waiting { until }
        } else {
            self.cx.exit();
            State::Ended
        }
    }

    /// Starts a statement. Most statements give a command to a client, and then wait for its reply.
    fn start(&mut self, statement: &StatementKind) -> State {
        let source = self.source;
        let scope = &mut self.script.scope;
        let cx = &mut *self.cx;
        match statement {
            // This statement stands for a whole Java program, which this interpreter never runs.
            StatementKind::Java(_) => State::Ready,
            StatementKind::Repeat { .. }
            | StatementKind::ForEachRecord { .. }
            | StatementKind::RepeatUntil { .. }
            | StatementKind::If { .. }
            | StatementKind::Else { .. }
            | StatementKind::Try { .. }
            | StatementKind::Catch { .. } => {
                scope.enter_block(statement, cx);
                State::Ready
            }
            StatementKind::End { head } => {
                let pause = scope.end_block(source, *head as usize, cx);
                sleep(pause, cx)
            }
            // `use` only declares the script's producer, which was looked up when the script was loaded.
            StatementKind::Use { .. } => State::Ready,
            StatementKind::Crash => {
                // The script continues at its next `restart`, or ends if it has none.
                let restart = source.restart_after(scope.cursor.location().step);
                scope.cursor.jump(source, restart.unwrap_or(source.steps.len()));
                self.kill();
                State::Ready
            }
            StatementKind::Restart { config, after } => {
                self.kill();
                State::Down { until: self.cx.now + *after, overrides: config.clone() }
            }
            StatementKind::Consumer(call) => self.start_consumer_call(call),
            StatementKind::Transaction(_) | StatementKind::Query { .. } => self.run_calls(Vec::new()),
            StatementKind::Handle { all, .. } => self.handle(*all),
            StatementKind::Workers(call) => self.workers_call(call),
            StatementKind::Database(call) => match tables::run(call, source, scope, cx) {
                Ok(()) => State::Ready,
                Err(error) => self.throw_message("SQLException", &error),
            },
            StatementKind::Row(row) => {
                tables::insert(row, source, scope, cx);
                State::Ready
            }
            StatementKind::ProduceRaw(raw) => State::Calling(commands::produce_raw(raw, scope, cx)),
            StatementKind::Send(send) => {
                let sent = commands::send(send, source, scope, cx);
                self.script.callbacks.add_send(sent);
                State::Sending { sent, awaited: send.awaited }
            }
            StatementKind::Await => match self.script.callbacks.last_send() {
                Some(sent) => self.await_send(sent),
                None => State::Ready,
            },
            StatementKind::Print(text) => {
                cx.print(scope.fill(text));
                State::Ready
            }
            StatementKind::PrintConfig { key } => {
                let value = config::setting(&cx.configured_client(), key);
                cx.print(format!("{key} = {}", value.as_deref().unwrap_or("null")));
                State::Ready
            }
            StatementKind::Construct { kind, config } => self.complete_construct(config::construct(*kind, config)),
            StatementKind::Flush => State::Calling(cx.order(Command::Flush)),
            // A script with a producer of its own closes that first.
            StatementKind::Close => match cx.order_to_producer(CLOSE) {
                Some(call) => State::ClosingProducer(call),
                None => State::Calling(cx.order(CLOSE)),
            },
            StatementKind::Wait(span) => {
                // A processing time that the reader has set replaces the program's own, and is spent in `handle`.
                let step = scope.cursor.location().step;
                let is_replaced = cx.processing_time().is_some() && source.processing_time_at(step).is_some();
                if is_replaced { State::Ready } else { sleep(*span, cx) }
            }
            StatementKind::WaitFor { client: name } => {
                let client = cx.experiment.clients.iter().position(|client| client.name == *name);
                client.map_or(State::Ready, |client| State::WaitingFor { client })
            }
            StatementKind::WaitUntil(condition) => {
                // A condition such as `leader(t-0) == 1` needs queries of the cluster. Any other reads only the
                // measures.
                let mut questions = Vec::new();
                condition.questions(&mut questions);
                ClusterQuery::start(questions, cx).map_or(State::WaitingUntil, State::Querying)
            }
            StatementKind::Reach { label } => {
                cx.recorder.reach(cx.now, label);
                State::Ready
            }
            // This is a query of the cluster, such as `x = describe(t-0)`.
            StatementKind::Ask { question, .. } => {
                ClusterQuery::start(vec![question.clone()], cx).map_or(State::Ready, State::Querying)
            }
            StatementKind::Admin(command) => {
                State::Calling(cx.order(cx.suffix.command(Command::Admin(command.clone().into()))))
            }
            StatementKind::Assign { topic, partition, from } => {
                let partition = TopicPartition { topic: cx.suffix.topic(topic), partition: *partition };
                let call = cx.order(Command::Assign { partitions: vec![partition.clone()] });
                State::Assigning { call, partition, to: commands::seek_to(*from) }
            }
            StatementKind::Seek { topic, partition, to } => {
                let partition = TopicPartition { topic: cx.suffix.topic(topic), partition: *partition };
                State::Calling(cx.order(Command::Seek { partition, to: commands::seek_to(*to) }))
            }
            StatementKind::Poll(timeout) => {
                scope.clear_records();
                State::Calling(cx.order(Command::Poll { timeout: *timeout }))
            }
            StatementKind::Drain { topic } => State::Draining(Drain::start(topic, cx)),
        }
    }

    /// Continues the current statement if it was waiting for this reply.
    pub(crate) fn on_reply(&mut self, state: State, call: CallId, reply: &Reply) -> State {
        match state {
            State::Sending { sent, awaited }
                if sent.call == call && matches!(reply, Reply::Returned | Reply::Threw(_)) =>
            {
                self.on_send_returned(sent, awaited, reply)
            }
            State::Awaiting(sent) if sent.call == call => self.await_send(sent),
            State::Calling(waited) if waited == call => match reply {
                Reply::Failed(exception) => self.complete_call(Some(exception)),
                Reply::Produced(response) => self.store_raw_response(*response),
                _ => {
                    self.script.scope.add_polled(reply, self.cx);
                    self.complete_call(None)
                }
            },
            State::Assigning { call: waited, partition, to } if waited == call => match reply {
                Reply::Failed(exception) => self.throw(exception),
                _ => State::Calling(self.cx.order(Command::Seek { partition, to })),
            },
            State::Draining(drain) if drain.waits_for(call) => self.continue_drain(drain, reply),
            State::Querying(mut query) if query.waits_for(call) => {
                let result = query.on_reply(reply, self.cx);
                self.continue_query(query, result)
            }
            State::InSequence { call: waited, mut replies } if waited == call => {
                self.script.scope.add_polled(reply, self.cx);
                replies.push(reply.clone());
                self.run_calls(replies)
            }
            State::CommittingAsync(waited) if waited == call => match reply {
                Reply::Threw(exception) => self.throw(exception),
                _ => State::Ready,
            },
            State::ClosingProducer(waited) if waited == call => State::Calling(self.cx.follow_up(CLOSE)),
            other => other,
        }
    }

    /// Continues after `send` has returned or thrown. `awaited` says whether the script waits for the send's result.
    fn on_send_returned(&mut self, sent: InFlight, awaited: bool, reply: &Reply) -> State {
        if let Some(id) = sent.send_id {
            self.cx.recorder.send_returned(self.cx.now, id);
        }

        match reply {
            Reply::Threw(exception) if !handles(self.source, sent.at, On::Throw) => self.throw(exception),
            Reply::Returned if awaited => self.await_send(sent),
            _ => State::Ready,
        }
    }

    /// Continues the current statement when its timeout has come. `Waiting` needs no step, because it is ready by then.
    pub(crate) fn on_timeout(&mut self, state: State) -> State {
        match state {
            State::Querying(mut query) => {
                let result = query.on_timeout(self.cx);
                self.continue_query(query, result)
            }
            State::Down { overrides, .. } => State::Calling(self.cx.restart(overrides)),
            other => other,
        }
    }

    fn kill(&mut self) {
        let was_alive = self.cx.kill();
        if was_alive {
            self.script.on_killed();
        }
    }

    // --- statements of several calls ---
    //
    // Such a statement is a function that runs again from its start after each reply, as `calls.rs` describes.

    /// Starts a consumer statement, and registers its `on` lines if they are a rebalance listener or a commit callback.
    fn start_consumer_call(&mut self, statement: &ConsumerCall) -> State {
        let state = self.run_calls(Vec::new());
        let at = self.script.scope.cursor.location();

        match statement {
            ConsumerCall::Subscribe(_) | ConsumerCall::SubscribePattern(_) => self.script.callbacks.set_listener(at),
            // The statement collects the records of all its polls, so it begins with none.
            ConsumerCall::PollUntil(_) => self.script.scope.clear_records(),
            ConsumerCall::CommitAsync(_) => {
                // A share consumer's `commit_async` has no callback, and continues like any other call.
                let has_callback = self.cx.client().kind == ClientKind::Consumer;
                if has_callback && let State::InSequence { call, .. } = state {
                    self.script.callbacks.add_async_commit(call, at);
                    return State::CommittingAsync(call);
                }
            }
            _ => {}
        }
        state
    }

    /// Starts the current statement, or resumes it with the replies so far.
    fn run_calls(&mut self, mut replies: Vec<Reply>) -> State {
        // Only a statement's first call counts as a new line in the trace.
        let is_first_call = replies.is_empty();
        loop {
            match self.evaluate(&mut Calls::new(&replies)) {
                // The statement begins again, as `poll until` does for each poll.
                Err(Interrupt::Repeat) => replies.clear(),
                // The statement has come to a call that has no reply yet.
                Err(Interrupt::Call(command)) => {
                    let call = if is_first_call { self.cx.order(*command) } else { self.cx.follow_up(*command) };
                    return State::InSequence { call, replies };
                }
                Err(Interrupt::Throw(exception)) => return self.finish_calls(Err(exception)),
                Ok(result) => return self.finish_calls(Ok(result)),
            }
        }
    }

    /// Stores the result of a statement of several calls, and completes the statement. A query with `until` is repeated
    /// instead, even after an error, until its condition holds.
    fn finish_calls(&mut self, result: Result<QueryResult, Exception>) -> State {
        let error = self.store_if_ok(result);
        if let Some(StatementKind::Query { until: Some(condition), .. }) = self.statement()
            && (error.is_some() || !self.script.scope.holds(condition, self.cx))
        {
            self.script.scope.cursor.repeat_statement();
            return sleep(QUERY_INTERVAL, self.cx);
        }

        self.complete_call(error.as_ref())
    }

    /// Runs the current statement from its start, with the replies that it has received so far. Only a query has a
    /// result, so that of any other statement is empty.
    fn evaluate(&self, calls: &mut Calls<'_>) -> Result<QueryResult, Interrupt> {
        let scope = &self.script.scope;
        match self.statement() {
            Some(StatementKind::Query { query, .. }) => return query::run(query, self.cx.suffix, calls),
            Some(StatementKind::Consumer(call)) => consumer_calls(call, self.source, scope, self.cx, calls)?,
            Some(StatementKind::Transaction(call)) => transaction_calls(call, scope, self.cx, calls)?,
            _ => {}
        }
        Ok(QueryResult::new())
    }

    fn continue_drain(&mut self, mut drain: Drain, reply: &Reply) -> State {
        if let Reply::Failed(exception) = reply {
            return self.throw(exception);
        }

        if let Err(what) = drain.advance(reply, self.cx) {
            self.cx.fail(what);
            return State::Ended;
        }
        if !drain.is_complete() {
            return State::Draining(drain);
        }

        self.script.scope.set_records(drain.finish(self.cx), self.cx);
        State::Ready
    }

    /// Continues a query of the cluster. `result` is that of the current question, if it has one yet.
    fn continue_query(&mut self, query: ClusterQuery, result: Option<Result<QueryResult, Exception>>) -> State {
        let Some(result) = result else { return State::Querying(query) };
        // An `Ask` stores its result, and is complete.
        if self.result_name().is_some() {
            let error = self.store_if_ok(result);
            return self.complete_call(error.as_ref());
        }
        self.continue_wait_until(query, result)
    }

    /// Continues a `wait until` after one of its questions. It begins again, after a backoff, if the question has
    /// failed, or if it was the last one and the condition does not hold.
    fn continue_wait_until(&mut self, mut query: ClusterQuery, result: Result<QueryResult, Exception>) -> State {
        let has_succeeded = result.is_ok();
        self.cx.recorder.set_asked(query.question(), result.ok());
        if has_succeeded {
            let has_next_question = query.start_next_question(self.cx);
            if has_next_question {
                return State::Querying(query);
            }
            if self.script.scope.is_wait_over(self.source, self.cx) {
                return State::Ready;
            }
        }
        State::Querying(query.back_off(self.cx))
    }

    // --- processing records ---

    /// Executes `handle` for the current record, or for `all` polled records.
    fn handle(&mut self, all: bool) -> State {
        let count = if all { self.script.scope.records().len() } else { 1 };
        let per_record = self.cx.processing_time().unwrap_or_default();
        let time = Duration(per_record.0.saturating_mul(count as u64));
        if time > Duration::ZERO {
            return State::Handling { until: self.cx.now + time, all };
        }

        self.count_as_processed(all);
        sleep(Duration::ZERO, self.cx)
    }

    fn count_as_processed(&mut self, all: bool) {
        let Some(list) = self.result_name() else { return };
        let scope = &self.script.scope;
        let deliveries = if all {
            (0..scope.records().len())
                .filter_map(|index| scope.delivery(index))
                .collect()
        } else {
            Vec::from_iter(scope.current_delivery())
        };

        // If the reader has added this consumer during the run, its list does not exist yet.
        self.cx.recorder.declare_list(list, self.cx.experiment);
        for &(record, delivery_count) in &deliveries {
            self.cx.add_processed(list, record.clone(), delivery_count);
        }
    }

    /// Executes a statement that starts the worker threads, gives them the current record, or waits for them.
    fn workers_call(&mut self, call: &WorkersCall) -> State {
        let now = self.cx.now;
        let blocked_until = match *call {
            WorkersCall::Start { threads, by_key } => {
                *self.cx.workers() = WorkerPool::new(now, threads.into(), by_key);
                None
            }
            WorkersCall::Submit { duration, .. } => {
                if let Some((record, delivery_count)) = self.script.scope.current_delivery()
                    && let Some(list) = self.result_name()
                {
                    let task =
                        Task { record: record.clone(), delivery_count, list: list.to_string(), output: String::new() };
                    let duration = self.cx.processing_time().unwrap_or(duration);
                    self.cx.workers().submit(now, task, duration);
                }
                self.cx.workers().full_until()
            }
            WorkersCall::Wait => self.cx.workers().last_finish(),
        };

        self.cx.finish_due_tasks();
        blocked_until.map_or(State::Ready, |until| State::Waiting { until })
    }

    // --- results and exceptions ---

    fn statement(&self) -> Option<&'a StatementKind> {
        self.script.scope.cursor.statement(self.source)
    }

    /// The name under which the current statement stores its result, if any.
    fn result_name(&self) -> Option<&'a str> {
        let (StatementKind::Ask { kept, .. }
        | StatementKind::Query { kept, .. }
        | StatementKind::Handle { kept, .. }
        | StatementKind::Workers(WorkersCall::Submit { kept, .. })) = self.statement()?
        else {
            return None;
        };
        self.source.kept.get(*kept as usize).map(|(name, _)| name.as_str())
    }

    /// Stores a result under the current statement's name, if that has one. Returns the exception of a failure.
    fn store_if_ok(&mut self, result: Result<QueryResult, Exception>) -> Option<Exception> {
        let result = match result {
            Ok(result) => result,
            Err(exception) => return Some(exception),
        };
        if let Some(name) = self.result_name() {
            self.cx.recorder.keep(name, result);
        }
        None
    }

    fn store_raw_response(&mut self, response: RawResponse) -> State {
        if let Some(StatementKind::ProduceRaw(raw)) = self.statement()
            && let Some(name) = raw.answer.and_then(|index| self.source.answers.get(index as usize))
        {
            self.cx.recorder.add_raw_response(name, response);
        }
        State::Ready
    }

    /// Waits for the last send. Like `Future.get()`, it throws if the send failed, unless `on error` handles that.
    fn await_send(&mut self, sent: InFlight) -> State {
        if self.script.callbacks.is_in_flight(sent) {
            return State::Awaiting(sent);
        }
        match self.script.callbacks.last_send_error() {
            Some(thrown) if !handles(self.source, sent.at, On::Error) => {
                let cause = format!("{}: {}", thrown.class, thrown.message);
                let exception = Exception::new("ExecutionException", cause.clone());
                let words = words_with_cause(&exception, cause, self.cx);
                self.catch_or_fail(words, exception_message(&exception, self.cx.suffix))
            }
            _ => State::Ready,
        }
    }

    /// Completes the current statement after its call has returned or thrown, and runs its `on ok` or `on error` lines.
    /// An exception without an `on error` is thrown.
    fn complete_call(&mut self, thrown: Option<&Exception>) -> State {
        let at = self.script.scope.cursor.location();
        match thrown {
            None => run_actions(self.source, at, On::Ok, &[], self.cx),
            Some(thrown) if !handles(self.source, at, On::Error) => return self.throw(thrown),
            Some(thrown) => run_actions(self.source, at, On::Error, &exception_words(thrown, self.cx), self.cx),
        }
        State::Ready
    }

    /// Completes a `construct` statement, given the error of its config.
    fn complete_construct(&mut self, error: Option<ConfigError>) -> State {
        /// The exception class for a config that Kafka accepts and steplog does not support.
        const REFUSED: &str = "Refused";
        match error {
            None => self.complete_call(None),
            Some(ConfigError::Thrown(thrown)) => self.complete_call(Some(&thrown)),
            Some(unsupported) if handles(self.source, self.script.scope.cursor.location(), On::Error) => {
                self.complete_call(Some(&Exception::new(REFUSED, unsupported.to_string())))
            }
            Some(unsupported) => self.throw_message(REFUSED, &unsupported.to_message()),
        }
    }

    fn throw(&mut self, exception: &Exception) -> State {
        let words = exception_words(exception, self.cx);
        self.catch_or_fail(words, exception_message(exception, self.cx.suffix))
    }

    /// Throws an exception with a translatable message of steplog's. A script that catches it gets the English text.
    fn throw_message(&mut self, class: &'static str, message: &Message) -> State {
        let words = exception_words(&Exception::new(class, message.to_string()), self.cx);
        self.catch_or_fail(words, Message::verbatim(class).with_detail(message))
    }

    fn catch_or_fail(&mut self, words: Words, failure: Message) -> State {
        let is_caught = self.script.scope.catch(self.source, words);
        if is_caught {
            return State::Ready;
        }
        self.cx.fail(failure);
        State::Ended
    }
}

fn sleep(span: Duration, cx: &Context<'_>) -> State {
    State::Waiting { until: cx.now + span }
}
