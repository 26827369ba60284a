//! Turns a run with the reader's controls into an experiment file that repeats it.
//!
//! A control on a client becomes statements in that client's program, which a [`Script`] writes. A command to a node
//! becomes a fault. An admin request becomes a statement of an added admin client named `operator`.
//!
//! Another added admin client, named `clock`, keeps the time. Its program waits until the instant of each control, and
//! then reaches a label. The other programs wait for that label before they act:
//!
//! ```text
//! clock:     wait 2 s                        producer:  wait until reached(clock_1)
//!            reach clock_1                              send(orders, null, "a")
//! ```
//!
//! An action that the file cannot express becomes a comment at its top.

mod console;
mod faults;
mod java;
mod script;

use self::console::Consoles;
use self::faults::NodeFaults;
use self::java::JavaStart;
use self::script::{ON_ERROR, Script};
use super::Lab;
use super::added_clients::consumer_source;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{ConfigResource, Duration};
use crate::simulator::experiment::writer::{duration, word};
use crate::simulator::experiment::{
    ClientCommand, Control, Expected, Experiment, Fact, FactKind, Focus, INTERNAL_TOPIC_KEYS, NodeCommand, Opening,
    Presentation, Source, Stream, Target, Text,
};
use crate::simulator::script::ClusterField;
use crate::simulator::script::expression::{Expr, Function, Ids};
use crate::simulator::script::program::Program;
use crate::simulator::script::{Client, ClientKind, Topic};

/// How long the run continues after the end, so that the last records are acknowledged and processed.
const SETTLING_TIME: Duration = Duration::from_ms(1_000);

/// An instant at which the reader acted.
#[derive(Clone)]
struct Moment {
    at: Duration,
    /// The label that the clock reaches at that instant.
    label: String,
}

pub(crate) struct Export<'a> {
    /// The run at the end of what is exported.
    lab: &'a Lab,
    /// The experiment that is being written.
    experiment: Experiment,
    clock: Script,
    /// The last instant that the clock's program has reached.
    now: Moment,
    operator: Script,
    /// The scripts of the clients that the reader has added or acted on.
    scripts: Vec<Script>,
    /// The reader's starts of Java programs.
    java: Vec<JavaStart>,
    /// The faults that repeat the reader's commands to nodes.
    faults: NodeFaults,
    /// The state of the translation of console commands.
    consoles: Consoles,
    /// The topics that the added statements name.
    used_topics: BTreeSet<String>,
    /// The topics that the operator creates.
    created_topics: BTreeSet<String>,
    /// How many streams have been started. The count gives each stream's values a different prefix.
    streams: usize,
    /// The comment lines about the actions that the file cannot express.
    comments: Vec<String>,
}

/// The name `wanted`, followed by a number if it is taken.
fn free_name(wanted: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let mut names = std::iter::once(wanted.to_owned()).chain((2..).map(|n| format!("{wanted}{n}")));
    names.find(|name| !is_taken(name)).unwrap_or_default()
}

/// Describes an action that cannot be added to a client's program.
fn busy_client_text(verb: &str, client: &str) -> String {
    format!("{verb} {client}, which is running its own program")
}

/// The facts of an exported file: counts of records, which are printed but have no expected value. They replace the
/// experiment's facts, which describe the run without the reader's actions.
fn count_facts(experiment: &Experiment) -> Vec<Fact> {
    let fact = |name: &str, en: &str, zh: &str, is: Expr| Fact {
        name: name.to_owned(),
        text: Text { en: en.to_owned(), zh: zh.to_owned() },
        is,
        kind: FactKind::Timing,
        expected: Expected::Range { min: None, max: None },
        source: Source { file: String::new(), pointer: String::new() },
        book: None,
    };
    let count = |ids| Expr::Call(Function::Count, vec![Expr::Ids(ids)]);
    let mut facts = vec![
        fact("sent", "records sent", "发送的消息数", count(Ids::Sent)),
        fact("acknowledged", "reported as sent", "报告成功的发送数", count(Ids::Ok)),
        fact("failed", "sends failed", "失败的发送数", count(Ids::Failed)),
    ];

    // A `handle` statement counts its records in the result named `handled`.
    let mut lines = experiment.programs.iter().flat_map(|program| &program.lines);
    if lines.any(|line| matches!(line.trim(), "handle" | "handle all")) {
        let handled = Expr::Kept("handled".to_owned(), ClusterField::Count);
        facts.push(fact("processed", "records processed", "处理的消息数", handled));
    }
    facts
}

impl<'a> Export<'a> {
    /// Starts an export of the run in `lab`. `experiment` is the one with which that run started.
    pub(crate) fn new(experiment: Experiment, lab: &'a Lab) -> Export<'a> {
        let admin = |name| {
            let name = free_name(name, |name| lab.experiment().client(name).is_some());
            Script::new(Client { name, kind: ClientKind::Admin, config: BTreeMap::new() })
        };
        Export {
            lab,
            experiment,
            clock: admin("clock"),
            now: Moment { at: Duration::ZERO, label: String::new() },
            operator: admin("operator"),
            scripts: Vec::new(),
            java: Vec::new(),
            faults: NodeFaults::default(),
            consoles: Consoles::default(),
            used_topics: BTreeSet::new(),
            created_topics: BTreeSet::new(),
            streams: 0,
            comments: Vec::new(),
        }
    }

    /// Notes something that the file cannot express.
    pub(crate) fn omit(&mut self, at: Duration, what: &str) {
        let what: String = what.chars().map(|c| if c.is_control() { ' ' } else { c }).collect();
        self.comments.push(format!("#   {}: {what}\n", duration(at)));
    }

    /// Adds the next control, after what the console has done until then.
    pub(crate) fn add(&mut self, at: Duration, control: &Control) {
        self.add_console_events(at);
        self.add_control(at, control);
    }

    fn add_control(&mut self, at: Duration, control: &Control) {
        if let Err(what) = self.translate(at, control) {
            self.omit(at, &what);
        }
    }

    /// Extends the clock's program up to the instant `at`, unless it has reached that already. Returns its last moment.
    fn advance_clock(&mut self, at: Duration) -> Moment {
        if at > self.now.at {
            // Each moment takes two lines of the clock's program.
            let label = format!("{}_{}", self.clock.client.name, self.clock.len() / 2 + 1);
            self.clock
                .push(&format!("wait {}\nreach {label}", duration(Duration(at.0 - self.now.at.0))));
            self.now = Moment { at, label };
        }
        self.now.clone()
    }

    /// Adds what a control does. The error describes a control that the file cannot express.
    fn translate(&mut self, at: Duration, control: &Control) -> Result<(), String> {
        match control {
            Control::AddBroker => self.add_broker(at),
            Control::StopScenario => return Err("stop the scenario".into()),
            Control::LoseResponse { node } => return Err(format!("lose the next response of node {node}")),
            Control::Node { node, command } => {
                return self.faults.add(at, *node, *command, Duration::ZERO);
            }
            Control::CreateTopic { name, partitions, replication_factor, config } => {
                let config: String = config
                    .iter()
                    .map(|(key, value)| format!(", {key}={}", word(value)))
                    .collect();
                self.created_topics.insert(name.clone());
                let arguments = format!("partitions {partitions}, replication_factor {replication_factor}{config}");
                self.run_as_operator(at, Some(name), &format!("create_topic({name}, {arguments})"));
            }
            Control::AddPartitions { topic, total } => {
                self.run_as_operator(at, Some(topic), &format!("create_partitions({topic}, {total})"));
            }
            Control::AddProducer { name, config } => {
                let client = Client { name: name.clone(), kind: ClientKind::Producer, config: config.clone() };
                self.scripts.push(Script::new(client));
            }
            Control::AddConsumer { name, topics, group, config } => {
                self.used_topics.extend(topics.iter().cloned());
                let mut script = Script::new(Client::group_member(name, group, config));
                script.start(&self.advance_clock(at), topics, &consumer_source(topics, config))?;
                self.scripts.push(script);
            }
            Control::AddShareConsumer { name, topics, group, acknowledgement, processing_ms, config } => {
                self.used_topics.extend(topics.iter().cloned());
                let (client, group_settings) = Client::share_member(name, group, *acknowledgement, config);
                for (key, value) in &group_settings {
                    self.configure_group(at, group, key, value);
                }

                let mut script = Script::new(client);
                let now = self.advance_clock(at);
                script.start(&now, topics, &acknowledgement.source(topics))?;
                script.set_processing_time(&now, Duration::from_ms((*processing_ms).into()));
                self.scripts.push(script);
            }
            Control::Configure { target, key, value } => return self.configure(at, target, key, value),
            Control::AddInstance { name, of } => return Err(format!("start {name}, another instance of {of}")),
            Control::SendBytes { client, topic, .. } => {
                return Err(format!("let {client} send a record with headers or binary data to {topic}"));
            }
            Control::Java { name, fault } => return Err(format!("inject `{}` into {name}", fault.name())),
            Control::RunJava { name, files } => return self.run_java(at, name, files.clone()),
            Control::Client { name, command } if let Some(program) = self.java_owner(name) => {
                return self.command_java(at, &program, *command);
            }
            // These reach the file through `add_console_events`, which reads what the commands did.
            Control::Console { .. } | Control::ConsoleWithoutDelays { .. } | Control::Signal { .. } => {}
            _ => return self.drive_client(at, control),
        }
        Ok(())
    }

    /// Adds a control that acts on an existing client to that client's script.
    fn drive_client(&mut self, at: Duration, control: &Control) -> Result<(), String> {
        let now = self.advance_clock(at);
        match control {
            Control::Client { name, command } => {
                let script = self.script_of(name, at, command.name())?;
                let is_late = script.is_polling() && *command != ClientCommand::Close;
                script.command(&now, *command);
                if is_late {
                    return Err(format!("{} {name} at once. In the file, it ends its poll first", command.name()));
                }
            }
            Control::Send { client, topic, key, value, partition } => {
                self.used_topics.insert(topic.clone());
                self.sending_script_of(client, at)?
                    .send(&now, topic, key.as_deref(), value.as_deref(), *partition);
            }
            Control::Stream { client, topic, per_second, keys } => {
                let prefix = Stream::value_prefix(self.streams);
                // A rate of 0 stops the client's stream.
                let mut stream = None;
                if *per_second > 0 {
                    stream = Some(Stream { topic: topic.clone(), per_second: *per_second, keys: *keys });
                    self.streams += 1;
                    self.used_topics.insert(topic.clone());
                }
                self.sending_script_of(client, at)?.set_stream(&now, stream, prefix);
            }
            Control::ProcessingTime { client, ms } => {
                self.script_of(client, at, "slow down")?
                    .set_processing_time(&now, Duration::from_ms((*ms).into()));
            }
            Control::Acknowledge { client, acknowledgement } => {
                self.script_of(client, at, "change the acknowledgement of")?
                    .set_acknowledgement(&now, *acknowledgement);
            }
            Control::Transaction { client, command } => {
                self.script_of(client, at, command.name())?.transact(&now, *command)
            }
            // `translate` handles the other controls.
            _ => {}
        }
        Ok(())
    }

    /// The script to which the reader's actions on a client are added. `verb` describes the action, for the error.
    fn script_of(&mut self, name: &str, at: Duration, verb: &str) -> Result<&mut Script, String> {
        match self.find_or_add_script(name, at) {
            Some(index) => Ok(&mut self.scripts[index]),
            None => Err(busy_client_text(verb, name)),
        }
    }

    /// The index of a client's script. One can be added only if the client's own program has ended, or is in its
    /// endless loop, by `at`.
    fn find_or_add_script(&mut self, name: &str, at: Duration) -> Option<usize> {
        if let Some(index) = self.scripts.iter().position(|script| script.client.name == name) {
            return Some(index);
        }

        // A consumer's program can `use` a producer. Neither of those two clients can get a script then.
        let shares_producer = |program: &Program| match program.used_producer() {
            Some(producer) => producer == name || program.client == name,
            None => false,
        };
        if self.experiment.programs.iter().any(shares_producer) || self.experiment.is_created_by_program(name) {
            return None;
        }

        let client = self.experiment.client(name)?.clone();
        let ended_at = self.lab.programs().measures().ended.get(name);
        let has_ended = ended_at.is_some_and(|ended| *ended <= at);
        let script = Script::continuing(client, self.experiment.program_of(name), has_ended)?;
        self.scripts.push(script);
        Some(self.scripts.len() - 1)
    }

    /// The script to which the reader's sends from this producer are added. If the producer is busy with its own
    /// program, it is the script of a second producer with the same settings, named `NAME-direct`.
    fn sending_script_of(&mut self, name: &str, at: Duration) -> Result<&mut Script, String> {
        let second_name = free_name(&format!("{name}-direct"), |name| self.lab.experiment().client(name).is_some());
        if let Some(index) = self
            .scripts
            .iter()
            .position(|script| script.client.name == second_name)
        {
            return Ok(&mut self.scripts[index]);
        }
        if let Some(index) = self.find_or_add_script(name, at) {
            return Ok(&mut self.scripts[index]);
        }

        // A second producer with the same transactional id would fence the first.
        let client = match self.experiment.client(name) {
            Some(client) if !client.config.contains_key("transactional.id") => client,
            _ => return Err(busy_client_text("send from", name)),
        };

        let index = self.scripts.len();
        self.scripts
            .push(Script::new(Client { name: second_name, ..client.clone() }));
        Ok(&mut self.scripts[index])
    }

    /// Makes the operator run a statement. `topic` is the topic that the statement names, if any.
    fn run_as_operator(&mut self, at: Duration, topic: Option<&str>, statement: &str) {
        if let Some(topic) = topic
            && !topic.is_empty()
        {
            self.used_topics.insert(topic.to_owned());
        }
        let now = self.advance_clock(at);
        self.operator.run(&now, &format!("{statement}\n{ON_ERROR}"));
    }

    fn configure_group(&mut self, at: Duration, group: &str, key: &str, value: &str) {
        self.run_as_operator(at, None, &format!("alter_config(group {}, {key}={})", word(group), word(value)));
    }

    /// Adds the change of a setting. For nodes, a file can express only a dynamic setting of a single broker.
    fn configure(&mut self, at: Duration, target: &Target, key: &str, value: &str) -> Result<(), String> {
        let change = format!("{key}={}", word(value));
        match (target, self.lab.scenario.dynamic_resource(target, key)) {
            (Target::Client { name }, _)
                if key == "acks"
                    && let Some(client) = self.unaffected_producer(name) =>
            {
                client.config.insert(key.to_owned(), value.to_owned());
            }
            (Target::Client { name }, _) => {
                let now = self.advance_clock(at);
                self.script_of(name, at, &format!("set {change} on"))?
                    .configure(&now, key, value);
                return Err(format!("set {change} on {name} while it runs. The file restarts it for that"));
            }
            (Target::Topic { name }, _) => {
                self.run_as_operator(at, Some(name), &format!("alter_config({}, {change})", word(name)))
            }
            (_, Some(ConfigResource::Broker(id))) => {
                self.run_as_operator(at, None, &format!("alter_config(node {id}, {change})"))
            }
            (Target::Node { id }, _) => return Err(format!("set {change} on node {id}")),
            (Target::Brokers, _) => return Err(format!("set {change} on all brokers")),
        }
        Ok(())
    }

    /// A producer of the experiment for which `acks` has made no difference yet, so that a new value can apply from the
    /// start. That holds until there is a fault, or the reader acts on the producer.
    fn unaffected_producer(&mut self, name: &str) -> Option<&mut Client> {
        let has_faults = !self.faults.is_empty() || !self.experiment.faults.is_empty();
        let has_script = self.scripts.iter().any(|script| script.client.name == name);
        if has_faults || has_script || self.experiment.is_created_by_program(name) {
            return None;
        }
        self.experiment.clients.iter_mut().find(|client| client.name == name)
    }

    /// Adds the next broker. A file has all its nodes from the start, so the broker is shut down until `at`.
    fn add_broker(&mut self, at: Duration) {
        // The run has the nodes of the file so far, followed by those that the reader added later.
        let file_nodes = &mut self.experiment.cluster.nodes;
        let run_nodes = &self.lab.experiment().cluster.nodes;
        let Some(added) = run_nodes.get(file_nodes.len()) else { return };
        file_nodes.push(added.clone());

        // Copy the settings whose defaults depend on the number of brokers, because the file starts with more brokers.
        for (file_node, run_node) in file_nodes.iter_mut().zip(run_nodes) {
            let pinned = INTERNAL_TOPIC_KEYS
                .iter()
                .filter_map(|(key, _)| run_node.config.get_key_value(*key));
            file_node
                .config
                .extend(pinned.map(|(key, value)| (key.clone(), value.clone())));
        }

        if at > Duration::ZERO {
            // The results are ignored, because `add` fails only for `Resume` and `Reconnect`.
            self.faults
                .add(Duration::ZERO, added.id, NodeCommand::ShutDown, Duration::ZERO)
                .ok();
            self.faults.add(at, added.id, NodeCommand::Start, Duration::ZERO).ok();
            // The operator first waits until the broker is down. Otherwise a topic that it creates early could get
            // replicas on that broker.
            self.operator
                .push_front(format!("wait until dead_at({}) >= 0", added.id));
        }

        self.pin_assignments();
    }

    /// Gives the topics of the warm-up the replicas that they have in the run, so that they stay off a new broker.
    fn pin_assignments(&mut self) {
        for topic in &mut self.experiment.topics {
            if !topic.assignment.is_empty() {
                continue;
            }
            let Some(image) = self.lab.metadata().and_then(|metadata| metadata.topic(&topic.name)) else { continue };

            // The run may have added partitions, or changed the number of replicas. The assignment must fit the file.
            let partitions = image.partitions.values().take(topic.partitions as usize);
            let assignment: Vec<Vec<i32>> = partitions.map(|partition| partition.replicas.to_vec()).collect();
            let replication_factor = topic.replication_factor as usize;
            if assignment.iter().all(|replicas| replicas.len() == replication_factor) {
                topic.assignment = assignment;
            }
        }
    }

    /// Declares the topics that a broker created by itself, since a program can name only known topics.
    fn declare_topics(&mut self) {
        let existing = self.lab.topics();
        for name in self.used_topics.difference(&self.created_topics) {
            if self.experiment.topics.iter().any(|topic| topic.name == *name) {
                continue;
            }

            let found = existing.iter().find(|topic| topic.name == *name);
            self.experiment.topics.push(Topic {
                name: name.clone(),
                partitions: found.map_or(1, |topic| topic.partitions),
                replication_factor: found.map_or(1, |topic| topic.replication_factor),
                assignment: Vec::new(),
                config: BTreeMap::new(),
            });
        }
    }

    /// Writes each producer's endless loop as a finite loop up to `end`. The sends in `repeat forever` are not
    /// measured, so the file's facts would miss them.
    fn end_streams(&mut self, end: Duration) {
        let end = self.advance_clock(end);
        for script in &mut self.scripts {
            script.stream_until(&end);
        }
    }

    /// Gives a script to each of the experiment's producers that can have one, so that [`Export::end_streams`] also
    /// ends the endless loops of the producers on which the reader has not acted.
    fn add_producer_scripts(&mut self) {
        let producers = self
            .experiment
            .clients
            .iter()
            .filter(|client| client.kind == ClientKind::Producer);
        let names: Vec<String> = producers.map(|client| client.name.clone()).collect();
        for name in names {
            self.find_or_add_script(&name, Duration::ZERO);
        }
    }

    /// The file for a run that lasts at least until `end`.
    pub(crate) fn finish(mut self, end: Duration, presentation: &Presentation) -> String {
        self.add_console_events(end);
        self.add_producer_scripts();
        self.add_java(end + SETTLING_TIME);
        self.end_streams(end);

        // The clock keeps the run going until the producers have ended and their last records have settled.
        for script in self.scripts.iter().filter(|script| script.is_finite_producer()) {
            self.clock.push(&format!("wait for {}", word(&script.client.name)));
        }
        self.clock.push(&format!("wait {}", duration(SETTLING_TIME)));
        self.declare_topics();

        let Export { mut experiment, scripts, operator, clock, faults, comments, .. } = self;
        // The opening question is about the experiment's facts, which are replaced below.
        experiment.opening = Opening { at: experiment.opening.at, ..Opening::default() };
        // An empty focus shows every topic and node, including those that the reader has added.
        experiment.focus = Focus { apis: experiment.focus.apis, ..Focus::default() };

        // The operator and the clock are added only if they do something.
        let admins = [operator, clock].into_iter().filter(|script| script.len() > 0);
        for script in scripts.into_iter().chain(admins) {
            replace_program(&mut experiment, script);
        }

        experiment.facts = count_facts(&experiment);
        let added_faults = faults.finish(&experiment);
        experiment.faults.extend(added_faults);

        let heading = "# This file cannot express these actions:\n";
        let comments = if comments.is_empty() { String::new() } else { format!("{heading}{}\n", comments.concat()) };
        comments + &experiment.to_labeled_toml(presentation)
    }
}

/// Makes a script the program of its client, and adds that client to the experiment if it is new.
fn replace_program(experiment: &mut Experiment, script: Script) {
    let (client, lines) = script.finish();
    experiment.programs.retain(|program| program.client != client.name);
    if !lines.is_empty() {
        experiment
            .programs
            .push(Program { client: client.name.clone(), lines, ..Program::default() });
    }
    if experiment.client(&client.name).is_none() {
        experiment.clients.push(client);
    }
}
