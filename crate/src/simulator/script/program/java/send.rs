//! Translates sends and their callbacks, transactions, and `construct` to Java.
//!
//! A send can have `on` lines below it. `on ok` and `on error` become its callback, and `on throw` becomes a `catch`
//! around the call. [`handles`] tells whether a step has such a line.

use super::control::constructor;
use super::source::{list, nested, string};
use super::writer::{Scope, Writer, handles, text, variable};
use crate::basics::ordered::BTreeMap;
use crate::simulator::script::ClientKind;
use crate::simulator::script::program::{Datum, On, SendRecord, StatementKind, Step, TransactionCall};

impl Writer<'_> {
    pub(crate) fn send(&mut self, step: &Step, send: &SendRecord) {
        // `get()` throws if the send fails. If the callback handles the failure, that exception is ignored.
        let ignores_failure = send.awaited && handles(step, On::Error);
        let catches = ignores_failure || handles(step, On::Throw);
        if catches {
            self.show_preamble("try {");
        }

        let is_awaited_later = !send.awaited && self.has(|what| matches!(what, StatementKind::Await));
        let future = if is_awaited_later { "future = " } else { "" };
        let method = format!("{future}producer.send");
        let record = record(send, &self.scope());
        self.with_callback(step, &method, Some(&record), "metadata", if send.awaited { ").get();" } else { ");" });

        if ignores_failure {
            self.ignore_failure();
        }
        if handles(step, On::Throw) {
            self.catch(step, On::Throw);
        }
        if catches {
            self.show("}");
        }
    }

    /// Translates a bare `await`, which waits for the `future` of the last send.
    pub(crate) fn await_send(&mut self) {
        let mut earlier = self.program.steps.iter().take(self.step);
        let last_send = earlier.rfind(|step| matches!(step.what, StatementKind::Send(_)));
        if !last_send.is_some_and(|send| handles(send, On::Error)) {
            return self.show("future.get();");
        }

        self.show_preamble("try {");
        self.show("future.get();");
        self.ignore_failure();
        self.show("}");
    }

    fn ignore_failure(&mut self) {
        self.show("} catch (ExecutionException ignored) {\n// The callback has handled the failure.");
    }

    /// Calls `method` with the step's `on ok` and `on error` lines as its last argument.
    ///
    /// `result` names the callback's first parameter, and `end` is the text that closes the call.
    pub(crate) fn with_callback(&mut self, step: &Step, method: &str, argument: Option<&str>, result: &str, end: &str) {
        let call = format!("{method}({}", argument.unwrap_or_default());
        if !handles(step, On::Ok) && !handles(step, On::Error) {
            return self.show(&format!("{call}{end}"));
        }

        let scope = Scope { subject: result.to_string(), ..self.callback_scope() };
        let e = &scope.exception;
        let comma = if argument.is_none() { "" } else { ", " };
        self.show(&format!("{call}{comma}({result}, {e}) -> {{"));
        self.skip_if_killed();
        self.callback_branches(step, &scope);
        self.show(&format!("}}{end}"));
    }

    /// Writes the `if` and `else` of a callback. They get braces only if one of them has several statements.
    ///
    /// The `if` is for `on ok`, and the `else` for `on error`. Without `on ok`, the `if` is for `on error`.
    fn callback_branches(&mut self, step: &Step, scope: &Scope) {
        let count = |on| step.callbacks.iter().filter(|callback| callback.on == on).count();
        let has_braces = count(On::Ok) > 1 || count(On::Error) > 1;
        let exception = &scope.exception;

        if handles(step, On::Ok) {
            self.callback_branch(step, On::Ok, scope, &format!("if ({exception} == null)"), has_braces);
            if handles(step, On::Error) {
                let head = if has_braces { "} else" } else { "else" };
                self.callback_branch(step, On::Error, scope, head, has_braces);
            }
        } else {
            self.callback_branch(step, On::Error, scope, &format!("if ({exception} != null)"), has_braces);
        }

        if has_braces {
            self.show("}");
        }
    }

    /// Writes `head` and the statements of one branch of a callback, without a closing brace.
    fn callback_branch(&mut self, step: &Step, on: On, scope: &Scope, head: &str, has_braces: bool) {
        if has_braces {
            self.show(&format!("{head} {{"));
            self.actions(step, on, scope);
            return;
        }

        // Without braces, the branch's only statement goes on the line of its head.
        self.actions(step, on, scope);
        if let Some(statement) = self.lines.last_mut() {
            statement.text = format!("{head} {}", statement.text);
        }
    }

    /// The scope inside a callback. A lambda cannot use the loop variable `i`, so it uses the loop's final copy `n`.
    pub(crate) fn callback_scope(&self) -> Scope {
        Scope {
            iteration: nested("n", self.depth(StatementKind::is_loop)),
            exception: self.new_exception(),
            ..self.scope()
        }
    }

    pub(crate) fn transaction_call(&mut self, step: &Step, call: &TransactionCall) {
        let java = match call {
            TransactionCall::Init => "producer.initTransactions();",
            TransactionCall::Begin => "producer.beginTransaction();",
            TransactionCall::SendOffsets(offsets) => {
                let offsets = self
                    .offsets(offsets)
                    .unwrap_or_else(|| "nextOffsets(records)".to_string());
                &format!("producer.sendOffsetsToTransaction({offsets}, consumer.groupMetadata());")
            }
            TransactionCall::Commit => "producer.commitTransaction();",
            TransactionCall::Abort => "producer.abortTransaction();",
        };
        self.call(step, java);
    }

    /// Translates `construct`, which creates a client with these settings and closes it at once.
    pub(crate) fn construct(&mut self, step: &Step, kind: ClientKind, config: &BTreeMap<String, Option<String>>) {
        let pair = |(key, value): (&String, &Option<String>)| {
            format!("{}, {}", string(key), value.as_deref().map_or_else(|| "null".to_string(), string))
        };
        let settings = list(&mut config.iter().map(pair));
        self.call(step, &format!("{}({}Props({settings})).close();", constructor(kind), variable(kind)));
    }
}

/// The shortest constructor of `ProducerRecord` that takes all given fields.
fn record(send: &SendRecord, scope: &Scope) -> String {
    let null = || "null".to_string();
    let datum = |datum: &Datum| match datum.size {
        Some(size) => format!("pad({}, {size})", text(&datum.text, scope)),
        None => text(&datum.text, scope),
    };

    // A constructor that takes a later argument also takes the earlier ones, which are then passed as `null`.
    let has_timestamp = send.timestamp.is_some() || !send.headers.is_empty();
    let has_partition = send.partition.is_some() || has_timestamp;
    let mut arguments = vec![string(&send.topic)];
    if has_partition {
        arguments.push(send.partition.map_or_else(null, |partition| partition.to_string()));
    }
    if has_timestamp {
        let increment = if send.timestamp_counts { format!(" + {}", scope.iteration) } else { String::new() };
        arguments.push(
            send.timestamp
                .map_or_else(null, |timestamp| format!("{timestamp}L{increment}")),
        );
    }
    if has_partition || send.key.is_some() {
        arguments.push(send.key.as_ref().map_or_else(null, datum));
    }

    // Without the cast, two constructors can match.
    arguments.push(send.value.as_ref().map_or_else(|| "(String) null".to_string(), datum));

    if !send.headers.is_empty() {
        let header = |(name, value): &(String, Option<Datum>)| {
            format!("header({}, {})", string(name), value.as_ref().map_or_else(null, datum))
        };
        arguments.push(format!("List.of({})", list(&mut send.headers.iter().map(header))));
    }
    format!("new ProducerRecord<>({})", arguments.join(", "))
}
