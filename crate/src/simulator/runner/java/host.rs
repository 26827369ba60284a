//! Implements the Java interpreter's [`Host`]. It receives what a program prints, and passes each call of a native
//! method to [`Effects`] (`handle` and `db`) or to [`KafkaCalls`] (the Kafka clients).

use super::activity::{Activity, Pending};
use super::data::Arguments;
use super::effects::{Effects, FailingCall};
use super::first_rebalance::FirstRebalance;
use super::kafka::{Clients, KafkaCalls};
use super::measured::MeasuredCalls;
use super::operation::{ClientCall, Operation};
use super::output::Output;
use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::java::{Caller, Data, Exit, Host, Location, Stream};
use crate::protocol::node::{CallId, Command};
use crate::simulator::runner::context::Context;
use crate::simulator::script::ClientKind;
use crate::simulator::script::program::JavaProgram;
use crate::simulator::script::suffix::Suffix;

/// The index of the program's own file among its sources.
const OWN_SOURCE: usize = 0;

/// The most that a process may print, which is about a million lines.
const OUTPUT_MAX_MIB: usize = 64;

/// The most clients that all programs of a run may create. A closed client counts, because it stays a process of the
/// run.
const CLIENTS_MAX: usize = 500;

/// The state of a Java process that is kept outside the interpreter. It is lost when the process ends.
#[derive(Debug, Clone, Default)]
pub(super) struct HostState {
    pub kafka: KafkaCalls,
    /// The calls that go into the measures. `Some` only for a program whose run has facts to check.
    pub measured: Option<MeasuredCalls>,
    pub printed_bytes: usize,
    pub failing_call: FailingCall,
}

/// The host of one program during one time slice.
pub(super) struct RunHost<'a, 'b> {
    pub cx: &'a mut Context<'b>,
    pub state: &'a mut HostState,
    pub program: &'a JavaProgram,
    /// The source lines of the polls that run a fixed number of times. [`FirstRebalance`] watches those.
    pub counted_polls: &'a [u32],
    pub activity: &'a mut Activity,
    /// Whether the cluster is steplog's own, and not an external one.
    pub is_own_cluster: bool,
    /// The lines that the page shows. If this is `None`, the caller of the run takes the exact output.
    pub output: Option<&'a mut Output>,
    /// Why the program must stop. The rest of its time slice has no effect.
    pub failure: Option<Exit>,
}

impl Host for RunHost<'_, '_> {
    fn print(&mut self, stream: Stream, text: &str) {
        if self.failure.is_some() {
            return;
        }

        self.state.printed_bytes += text.len();
        if stream == Stream::Out {
            self.activity.printed_bytes += text.len();
        }
        if self.state.printed_bytes > OUTPUT_MAX_MIB << 20 {
            let why = message!("runner-java-output-limit", max = OUTPUT_MAX_MIB);
            self.failure = Some(Exit::Stopped { why, at: None });
            return;
        }

        let Some(output) = &mut self.output else {
            self.cx.recorder.write(stream, text);
            return;
        };
        // Complete lines also go into the measures, if the run has facts to check.
        output.write(stream, text, &mut |line| {
            if self.state.measured.is_some() {
                self.cx.print(line.to_owned());
            }
        });
    }

    fn call(&mut self, method: &str, arguments: Vec<Data>, caller: Caller) -> Data {
        if self.failure.is_some() {
            return Data::Null;
        }

        attribute_to_line(caller.line, self.cx);
        let mut arguments = Arguments::new(arguments);
        let line = caller.line.filter(|at| at.source == OWN_SOURCE).map(|at| at.line);
        let mut effects = Effects {
            activity: self.activity,
            cx: self.cx,
            processing: &self.program.processing,
            failing_call: &mut self.state.failing_call,
            line,
        };
        if let Some(result) = effects.call(method, &mut arguments) {
            return result;
        }

        let mut clients = ProgramClients {
            cx: self.cx,
            measured: self.state.measured.as_mut(),
            program: self.program,
            activity: self.activity,
            is_own_cluster: self.is_own_cluster,
            is_counted_poll: line.is_some_and(|line| self.counted_polls.contains(&line)),
            line,
        };
        match self.state.kafka.call(method, &mut arguments, caller, &mut clients) {
            Ok(mut result) => {
                if !self.cx.suffix.0.is_empty() {
                    remove_suffix(&mut result, self.cx.suffix);
                }
                result
            }
            Err(why) => {
                self.failure = Some(Exit::Stopped { why, at: caller.line });
                Data::Null
            }
        }
    }
}

/// Removes the run's suffix from the names in a reply. The keys and values of records are bytes, and stay as they are.
fn remove_suffix(data: &mut Data, suffix: &Suffix) {
    match data {
        Data::Text(text) => *text = suffix.remove_from(text),
        Data::List(items) => {
            for item in items {
                remove_suffix(item, suffix);
            }
        }
        _ => {}
    }
}

/// Attributes the following client commands to the line of `at`, if that is in the program's own file. Otherwise they
/// keep the previous line. A [`Location`] counts lines from 1, and the runner from 0.
pub(super) fn attribute_to_line(at: Option<Location>, cx: &mut Context<'_>) {
    if let Some(at) = at.filter(|at| at.source == OWN_SOURCE) {
        cx.enter_line(at.line.saturating_sub(1));
    }
}

/// The program's clients, during one call of a native method.
struct ProgramClients<'a, 'b> {
    cx: &'a mut Context<'b>,
    measured: Option<&'a mut MeasuredCalls>,
    program: &'a JavaProgram,
    activity: &'a mut Activity,
    is_own_cluster: bool,
    /// Whether the call is on one of the lines in [`RunHost::counted_polls`].
    is_counted_poll: bool,
    /// The source line of the call.
    line: Option<u32>,
}

impl Clients for ProgramClients<'_, '_> {
    fn fixed(&self) -> &BTreeMap<String, String> {
        &self.program.fixed
    }

    fn is_own_cluster(&self) -> bool {
        self.is_own_cluster
    }

    fn activity(&mut self) -> &mut Activity {
        self.activity
    }

    fn create(&mut self, kind: ClientKind, mut config: BTreeMap<String, String>) -> Result<usize, Message> {
        if self.cx.created_clients() >= CLIENTS_MAX {
            return Err(message!("runner-java-client-limit", max = CLIENTS_MAX));
        }

        if kind == ClientKind::Admin {
            // Kafka's default. An experiment's admin client has a shorter one.
            config
                .entry("request.timeout.ms".to_owned())
                .or_insert_with(|| "30000".to_owned());
        }

        let rebalance = match kind {
            ClientKind::Consumer => FirstRebalance::of(&config, self.cx.experiment),
            _ => None,
        };
        let client = self.cx.create_client(kind, config)?;
        if let Some(rebalance) = rebalance {
            self.activity.first_rebalances.insert(client, rebalance);
        }
        Ok(client)
    }

    fn order(&mut self, client: usize, mut command: Command) -> CallId {
        if let Command::Poll { timeout } = &mut command {
            *timeout = self.program.min_poll.max(*timeout);
        }

        if let Some(rebalance) = self.activity.first_rebalances.get_mut(&client) {
            rebalance.called(&command, self.is_counted_poll, self.cx.now);
        }

        if let Command::Unread { returned, .. } = command {
            self.activity.take_back(client, returned);
        }

        // The command is moved into the order, so first take what the checker and the activity need of it.
        let checked_call = ClientCall::of(&command);
        let pending = Pending::of(&command);
        let call = match &mut self.measured {
            Some(measured) => measured.order(client, command, self.cx),
            None => self.cx.order_to(client, command),
        };

        self.activity.called(call, pending);
        if let Some(checked_call) = checked_call {
            Operation::Called(call, checked_call).note(self.line, self.cx);
        }
        call
    }
}
