//! [`Tool`], the state machine that runs any of the tools. It starts the tool at its first input, and passes on later
//! inputs. It also does what all tools share: warnings about unreachable brokers, Ctrl-C, and exiting.
//!
//! While it handles an input, a tool prints to a [`Console`]. Afterwards `Tool` turns that output into effects. A
//! [`Remark`] is an output in steplog's own words, which keeps its translations for the terminal.

use super::admin::{Main, Script};
use super::console::{Console, INTERRUPTED, Invocation, Remark, Step, Stop};
use super::console_consumer::{ConsoleConsumer, share};
use super::console_producer::ConsoleProducer;
use super::embedded::EmbeddedClient;
use super::options::Options;
use super::perf_test::consumer::ConsumerPerfTest;
use super::perf_test::producer::ProducerPerfTest;
use super::{
    Environment, RunningConsumer, ToolActivity, ToolKind, cluster, configs, consumer_groups, delete_records, features,
    get_offsets, groups, kcat, leader_election, log_dirs, metadata_quorum, reassign_partitions, share_groups, storage,
    topics, transactions,
};
use crate::basics::message::{Message, message};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::basics::pasted::{Pasted, note_on_arguments};
use crate::kafka::client::Client;
use crate::protocol::node::{
    Address, At, CallId, Command, ConnId, ConnectToken, ConsoleInput, ConsoleOutput, Effect, EffectKind, EventId,
    Input, Instant, Node, Note, Now, OpenedBy, Outbox, Reply,
};

#[derive(Debug, Clone)]
pub(super) enum State {
    New { args: Vec<String>, environment: Environment },
    Script(Box<Script>),
    Producer(Box<ConsoleProducer>),
    Consumer(Box<ConsoleConsumer>),
    ProducerPerfTest(Box<ProducerPerfTest>),
    ConsumerPerfTest(Box<ConsumerPerfTest>),
    KcatProducer(Box<kcat::Producer>),
    KcatConsumer(Box<kcat::Consumer>),
    Exited,
}

/// One run of a command-line tool.
#[derive(Debug, Clone)]
pub struct Tool {
    kind: ToolKind,
    state: State,
    has_been_interrupted: bool,
    /// What the tool has sent, received and reported so far.
    activity: Box<ToolActivity>,
    /// A note on typographic characters, pasted from a web page, in the arguments or files. It is printed if the tool
    /// fails.
    pasted_note: Option<Message>,
    /// The remarks of the latest input, each with the index of its output.
    remarks: Vec<(usize, Remark)>,
    /// The address of each connection attempt in progress, for the warning if it fails.
    connecting: BTreeMap<ConnectToken, Address>,
    /// The open connections, which are closed when the tool exits.
    connections: BTreeSet<ConnId>,
}

impl Tool {
    pub(crate) fn is_kcat(&self) -> bool {
        self.kind == ToolKind::Kcat
    }

    /// Creates the tool without checking the arguments. Errors in them are printed when it starts.
    pub fn new(kind: ToolKind, args: &[String], environment: Environment) -> Tool {
        let pasted_note = note_on_arguments(args).or_else(|| note_on_files(&environment));
        let state = State::New { args: args.to_vec(), environment };
        Tool {
            kind,
            state,
            has_been_interrupted: false,
            activity: Box::default(),
            pasted_note,
            remarks: Vec::new(),
            connecting: BTreeMap::new(),
            connections: BTreeSet::new(),
        }
    }

    /// What a terminal shows in front of a line of input.
    pub fn prompt(&self) -> &'static str {
        match &self.state {
            State::Producer(producer) if producer.reads_input() => ">",
            State::KcatProducer(producer) if producer.reads_input() => ">",
            _ => "",
        }
    }

    /// Tests whether the tool refuses its arguments, by starting it without a cluster. If it fails at once, this
    /// returns the messages that it has printed as [`Remark`]s.
    pub(crate) fn refusal(mut self) -> Option<Vec<Message>> {
        let mut effects = Vec::new();
        let at = At { event: EventId::default(), now: Now { mono: Instant(0), wall_ms: 0 } };
        self.handle(at, Input::Started, &mut effects);

        let messages = self
            .remarks
            .into_iter()
            .map(|(_, Remark::Hint(message) | Remark::Error(message))| message);
        let is_failure =
            |effect: &Effect| matches!(effect.kind, EffectKind::Reply(_, Reply::Console(ConsoleOutput::Exit(1..))));
        effects.iter().any(is_failure).then(|| messages.collect())
    }

    pub(crate) fn activity(&self) -> &ToolActivity {
        &self.activity
    }

    pub(crate) fn running_consumer(&self) -> Option<RunningConsumer> {
        match &self.state {
            State::Consumer(consumer) => Some(consumer.running()),
            State::KcatConsumer(consumer) => Some(consumer.running()),
            _ => None,
        }
    }

    /// Whether it is Kafka's own console consumer, whose options kcat does not have.
    pub(crate) fn is_console_consumer(&self) -> bool {
        matches!(self.state, State::Consumer(_))
    }

    /// The tool's producer or consumer.
    pub(crate) fn client(&self) -> Option<&Client> {
        Some(&self.embedded()?.client)
    }

    fn embedded(&self) -> Option<&EmbeddedClient> {
        match &self.state {
            State::New { .. } | State::Script(_) | State::Exited => None,
            State::Producer(producer) => Some(&producer.client),
            State::ProducerPerfTest(test) => Some(&test.client),
            State::KcatProducer(producer) => Some(&producer.client),
            State::Consumer(consumer) => Some(&consumer.client),
            State::ConsumerPerfTest(test) => Some(&test.client),
            State::KcatConsumer(consumer) => Some(&consumer.client),
        }
    }

    fn update_activity(&mut self, console: &mut Console) {
        let activity = &mut self.activity;
        activity.error = activity.error.take().or(console.error.take());
        activity.is_reduced |= console.is_reduced;

        match self.embedded() {
            Some(embedded) if embedded.client.producer_config().is_some() => self.activity.sent = embedded.sent,
            Some(&EmbeddedClient { received, classic_group_timeout, .. }) => {
                self.activity.received = Some(received);
                self.activity.classic_group_timeout = classic_group_timeout;
            }
            None => {}
        }
    }

    /// The [`Remark`] for an output of the latest input, if it is one. `index` counts that input's [`Reply::Console`]s.
    pub(crate) fn remark(&self, index: usize) -> Option<&Remark> {
        self.remarks
            .iter()
            .find(|(output_index, _)| *output_index == index)
            .map(|(_, remark)| remark)
    }

    /// Parses the arguments, and creates the tool's first state. An admin script is only a `main` function.
    fn start(
        kind: ToolKind,
        args: &[String],
        environment: Environment,
        now: Instant,
        console: &mut Console,
    ) -> Step<State> {
        let invocation = |console: &mut Console| Tool::invocation(kind, args, &environment, console);
        let main: Main = match kind {
            ToolKind::ConsoleProducer => {
                return Ok(State::Producer(Box::new(ConsoleProducer::new(&invocation(console)?, console)?)));
            }
            ToolKind::ConsoleConsumer => {
                return Ok(State::Consumer(Box::new(ConsoleConsumer::new(&invocation(console)?, console)?)));
            }
            ToolKind::ConsoleShareConsumer => {
                return Ok(State::Consumer(Box::new(share::start(&invocation(console)?, console)?)));
            }
            ToolKind::ProducerPerfTest => {
                let test = ProducerPerfTest::new(&invocation(console)?, now, console)?;
                return Ok(State::ProducerPerfTest(Box::new(test)));
            }
            ToolKind::ConsumerPerfTest => {
                let test = ConsumerPerfTest::new(&invocation(console)?, now, console)?;
                return Ok(State::ConsumerPerfTest(Box::new(test)));
            }
            ToolKind::Topics => topics::main,
            ToolKind::ConsumerGroups => consumer_groups::main,
            ToolKind::ShareGroups => share_groups::main,
            ToolKind::Configs => configs::main,
            ToolKind::GetOffsets => get_offsets::main,
            ToolKind::Transactions => transactions::main,
            ToolKind::LeaderElection => leader_election::main,
            ToolKind::DeleteRecords => delete_records::main,
            ToolKind::MetadataQuorum => metadata_quorum::main,
            ToolKind::ReassignPartitions => reassign_partitions::main,
            ToolKind::Groups => groups::main,
            ToolKind::LogDirs => log_dirs::main,
            ToolKind::Features => features::main,
            ToolKind::Cluster => cluster::main,
            ToolKind::Storage => storage::main,
            ToolKind::Kcat => return kcat::start(args, environment, console),
        };
        Ok(State::Script(Box::new(Script::new(main, invocation(console)?))))
    }

    /// Parses the arguments of one of Kafka's tools. `--help` and `--version` end it here.
    fn invocation(
        kind: ToolKind,
        args: &[String],
        environment: &Environment,
        console: &mut Console,
    ) -> Step<Invocation> {
        let options = Options::parse(kind.usage(), args)?;
        let help = kind.usage().help();
        if args.is_empty() {
            return Err(Stop::error(help.trim_end().to_owned()));
        }

        if options.has("help") || options.has("version") {
            let version = concat!("4.3.0 (steplog ", env!("CARGO_PKG_VERSION"), ")");
            console.println(if options.has("help") { help.trim_end() } else { version });
            console.exit(0);
            // `Pending` stops the start without an error.
            return Err(Stop::Pending);
        }

        let invocation = Invocation { args: args.to_vec(), options, environment: environment.clone() };
        invocation.warn_of_unknown_keys(kind, console);
        invocation.warn_of_invalid_booleans(console);
        Ok(invocation)
    }

    /// Passes an input to the running tool. Ctrl-C ends most tools at once. The console producer, the console consumers
    /// and kcat get the first Ctrl-C as an input, so that they can close their client.
    fn dispatch(&mut self, at: At, input: Input, console: &mut Console, out: &mut Vec<Effect>) {
        let is_interrupt = matches!(input, Input::Command(_, Command::Console(ConsoleInput::Interrupt)));
        match &mut self.state {
            State::New { .. } | State::Exited => {}
            State::Script(_) | State::ProducerPerfTest(_) | State::ConsumerPerfTest(_) if is_interrupt => {
                console.exit(INTERRUPTED)
            }
            // A second Ctrl-C does not wait for the client to close.
            _ if is_interrupt && self.has_been_interrupted => console.exit(INTERRUPTED),
            State::Script(script) => script.handle(at, input, console, out),
            State::Producer(producer) => producer.handle(at, input, console, out),
            State::Consumer(consumer) => consumer.handle(at, input, console, out),
            State::ProducerPerfTest(test) => test.handle(at, input, console, out),
            State::ConsumerPerfTest(test) => test.handle(at, input, console, out),
            State::KcatProducer(producer) => producer.handle(at, input, console, out),
            State::KcatConsumer(consumer) => {
                if let Err(stop) = consumer.handle(at, input, &self.connections, console, out) {
                    console.stop(stop);
                }
            }
        }
        self.has_been_interrupted |= is_interrupt;
    }

    /// Ends the tool if its output has an exit. After a failure, the note on pasted characters goes before that exit.
    fn apply_exit(&mut self, console: &mut Console) {
        let Some(code) = console.take_exit() else { return };
        if code == 1
            && let Some(note) = self.pasted_note.take()
        {
            console.remark(Remark::Error(note));
        }
        console.exit(code);
        self.state = State::Exited;
    }

    /// Keeps track of the connections. Returns the address if the input is a failed connection attempt.
    fn track_input(&mut self, input: &Input) -> Option<Address> {
        match input {
            Input::Opened { conn, by: OpenedBy::Connect(token), .. } => {
                self.connecting.remove(token);
                self.connections.insert(*conn);
            }
            Input::Closed { conn, .. } => {
                self.connections.remove(conn);
            }
            Input::ConnectFailed { token, .. } => return self.connecting.remove(token),
            _ => {}
        }
        None
    }

    /// Keeps track of the connections, and warns of a failed one. `unreachable` is the address of the connection
    /// attempt whose failure is the current input, if it is such a failure.
    fn track_effect(&mut self, effect: &EffectKind, unreachable: Option<&Address>, console: &mut Console) {
        match effect {
            EffectKind::Connect { token, address } => {
                self.connecting.insert(*token, address.clone());
            }
            EffectKind::Close(conn) => {
                self.connections.remove(conn);
            }
            EffectKind::Note(Note::ConnectionFailed { node_id, .. }) => {
                if let Some(address) = unreachable {
                    self.warn_of_failed_connection(*node_id, address, console);
                }
            }
            _ => {}
        }
    }

    fn warn_of_failed_connection(&self, node_id: i32, Address { host, port }: &Address, console: &mut Console) {
        if self.kind == ToolKind::Kcat {
            console.eprintln(format!("% ERROR: Local: Broker transport failure: Connect to {host}:{port} failed"));
            return;
        }

        let client = match self.kind {
            ToolKind::ConsoleProducer | ToolKind::ProducerPerfTest => "Producer",
            ToolKind::ConsoleConsumer | ToolKind::ConsumerPerfTest => "Consumer",
            ToolKind::ConsoleShareConsumer => "ShareConsumer",
            _ => "AdminClient",
        };
        let message = format!(
            "[{client}] Connection to node {node_id} ({host}:{port}) could not be established. Node may not be available."
        );
        console.log("WARN", "clients.NetworkClient", message);
    }
}

fn note_on_files(environment: &Environment) -> Option<Message> {
    for (path, text) in &environment.text_files {
        if let Some(pasted) = Pasted::find(text) {
            return Some(message!("tool-pasted-in-file", path, pasted));
        }
    }

    for (path, properties) in &environment.property_files {
        if let Some(pasted) = properties
            .iter()
            .find_map(|(key, value)| Pasted::find(key).or(Pasted::find(value)))
        {
            return Some(message!("tool-pasted-in-file", path, pasted));
        }
    }
    None
}

impl Node for Tool {
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        let mut console = Console::new(at.now.wall_ms);
        let unreachable = self.track_input(&input);
        if let State::New { args, environment } = &self.state {
            self.state =
                Tool::start(self.kind, args, environment.clone(), at.now.mono, &mut console).unwrap_or_else(|stop| {
                    console.stop(stop);
                    State::Exited
                });
        }

        let first_effect = out.len();
        self.dispatch(at, input, &mut console, out);
        self.update_activity(&mut console);
        for effect in &out[first_effect..] {
            self.track_effect(&effect.kind, unreachable.as_ref(), &mut console);
        }

        self.apply_exit(&mut console);
        self.remarks = console.remarks;

        let mut outbox = Outbox::new(at, out);
        if matches!(self.state, State::Exited) {
            for conn in std::mem::take(&mut self.connections) {
                outbox.emit(EffectKind::Close(conn));
            }
        }
        for output in console.output {
            outbox.emit(EffectKind::Reply(CallId::NONE, Reply::Console(output)));
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        match &self.state {
            State::New { .. } | State::Exited => None,
            State::Script(script) => script.next_timeout(),
            State::Producer(producer) => producer.next_timeout(),
            State::Consumer(consumer) => consumer.next_timeout(),
            State::ProducerPerfTest(test) => test.next_timeout(),
            State::ConsumerPerfTest(test) => test.next_timeout(),
            State::KcatProducer(producer) => producer.next_timeout(),
            State::KcatConsumer(consumer) => consumer.next_timeout(),
        }
    }
}
