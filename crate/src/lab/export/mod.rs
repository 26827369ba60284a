//! Turns a run's controls into an experiment file: clients with programs, faults with instants, and an operator.
//!
//! An admin client named `clock` reaches one label at the instant of each control, and the other programs wait for these.
//! What the file cannot express becomes a comment at its top.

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
use crate::experiment::writer::{duration, word};
use crate::experiment::{
    Client, ClientKind, Control, Expected, Experiment, Fact, FactKind, Focus, INTERNAL_TOPIC_KEYS, NodeCommand,
    Presentation, Source, Stream, Target, Text, Topic,
};
use crate::node::{ConfigResource, Duration};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::script::Field;
use crate::script::expression::{Expr, Function, Ids};
use crate::script::program::Program;

/// How long the run continues after the end, so that the last records are acknowledged and processed.
const SETTLING_TIME: Duration = Duration::from_ms(1_000);

/// An instant at which the reader acted.
#[derive(Clone)]
struct Moment {
    at: Duration,
    /// The clock reaches it at that instant.
    label: String,
}

pub(crate) struct Export<'a> {
    /// The run at the end of what is exported.
    lab: &'a Lab,
    experiment: Experiment,
    clock: Script,
    now: Moment,
    operator: Script,
    /// Of the clients that the reader has added or acted on.
    scripts: Vec<Script>,
    java: Vec<JavaStart>,
    faults: NodeFaults,
    consoles: Consoles,
    /// The topics that the added statements name, and those of them that the operator creates.
    used_topics: BTreeSet<String>,
    created_topics: BTreeSet<String>,
    streams: usize,
    comments: Vec<String>,
}

/// `wanted`, or with a number if a client has that name.
fn free_name(wanted: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let mut names = std::iter::once(wanted.to_owned()).chain((2..).map(|n| format!("{wanted}{n}")));
    names.find(|name| !is_taken(name)).unwrap_or_default()
}

/// Facts that are only printed. They replace the experiment's own, which describe the run without the reader's actions.
fn counts(experiment: &Experiment) -> Vec<Fact> {
    let count = |ids| Expr::Call(Function::Count, vec![Expr::Ids(ids)]);
    let mut counts = vec![
        ("sent", "records sent", "发送的消息数", count(Ids::Sent)),
        ("acknowledged", "reported as sent", "报告成功的发送数", count(Ids::Ok)),
        ("failed", "sends failed", "失败的发送数", count(Ids::Failed)),
    ];
    let mut lines = experiment.programs.iter().flat_map(|program| &program.lines);
    if lines.any(|line| matches!(line.trim(), "handle" | "handle all")) {
        counts.push(("processed", "records processed", "处理的消息数", Expr::Kept("handled".to_owned(), Field::Count)));
    }
    let facts = counts.into_iter().map(|(name, en, zh, is)| Fact {
        name: name.to_owned(),
        text: Text { en: en.to_owned(), zh: zh.to_owned() },
        is,
        kind: FactKind::Timing,
        expected: Expected::Range { min: None, max: None },
        source: Source { file: String::new(), pointer: String::new() },
        book: None,
    });
    facts.collect()
}

impl<'a> Export<'a> {
    /// `experiment` is the one with which `lab` started.
    pub fn new(experiment: Experiment, lab: &'a Lab) -> Export<'a> {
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
    pub fn omit(&mut self, at: Duration, what: &str) {
        let what: String = what.chars().map(|c| if c.is_control() { ' ' } else { c }).collect();
        self.comments.push(format!("#   {}: {what}\n", duration(at)));
    }

    /// Adds the next control, after what the console has done until then.
    pub fn add(&mut self, at: Duration, control: &Control) {
        self.add_console_events(at);
        self.add_control(at, control);
    }

    fn add_control(&mut self, at: Duration, control: &Control) {
        if let Err(what) = self.translate(at, control) {
            self.omit(at, &what);
        }
    }

    /// Makes the clock reach a label at `at`.
    fn moment(&mut self, at: Duration) -> Moment {
        if at > self.now.at {
            let label = format!("{}_{}", self.clock.client.name, self.clock.len() / 2 + 1);
            self.clock
                .push(&format!("wait {}\nreach {label}", duration(Duration(at.0 - self.now.at.0))));
            self.now = Moment { at, label };
        }
        self.now.clone()
    }

    /// The error describes a control that the file cannot express.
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
                self.operate(at, name, &format!("create_topic({name}, {arguments})"));
            }
            Control::AddPartitions { topic, total } => {
                self.operate(at, topic, &format!("create_partitions({topic}, {total})"));
            }
            Control::AddProducer { name, config } => {
                let client = Client { name: name.clone(), kind: ClientKind::Producer, config: config.clone() };
                self.scripts.push(Script::new(client));
            }
            Control::AddConsumer { name, topics, group, config } => {
                self.used_topics.extend(topics.iter().cloned());
                let mut script = Script::new(Client::group_member(name, group, config));
                script.start(&self.moment(at), topics, &consumer_source(topics, config))?;
                self.scripts.push(script);
            }
            Control::AddShareConsumer { name, topics, group, acknowledgement, processing_ms, config } => {
                self.used_topics.extend(topics.iter().cloned());
                let (client, of_group) = Client::share_member(name, group, *acknowledgement, config);
                of_group
                    .iter()
                    .for_each(|(key, value)| self.configure_group(at, group, key, value));
                let mut script = Script::new(client);
                let now = self.moment(at);
                script.start(&now, topics, &acknowledgement.source(topics))?;
                script.set_processing_time(&now, Duration::from_ms((*processing_ms).into()));
                self.scripts.push(script);
            }
            Control::Configure { target, key, value } => return self.configure(at, target, key, value),
            Control::AddInstance { name, of } => return Err(format!("start {name}, another instance of {of}")),
            Control::Java { name, fault } => return Err(format!("inject `{}` into {name}", fault.name())),
            Control::RunJava { name, files } => return self.run_java(at, name, files.clone()),
            Control::Client { name, command } if let Some(program) = self.java_owner(name) => {
                return self.command_java(at, &program, *command);
            }
            // The console's own history has what these did.
            Control::Console { .. } | Control::ConsoleWithoutDelays { .. } | Control::Signal { .. } => {}
            _ => return self.drive_client(at, control),
        }
        Ok(())
    }

    fn drive_client(&mut self, at: Duration, control: &Control) -> Result<(), String> {
        let now = self.moment(at);
        match control {
            Control::Client { name, command } => self.script(name, at, command.name())?.command(&now, *command),
            Control::Send { client, topic, key, value, partition } => {
                self.used_topics.insert(topic.clone());
                self.sender(client, at)?.send(&now, topic, [key, value], *partition);
            }
            Control::Stream { client, topic, per_second, keys } => {
                let stream =
                    (*per_second > 0).then(|| Stream { topic: topic.clone(), per_second: *per_second, keys: *keys });
                let prefix = Stream::value_prefix(self.streams);
                self.streams += usize::from(stream.is_some());
                self.used_topics
                    .extend(stream.iter().map(|stream| stream.topic.clone()));
                self.sender(client, at)?.set_stream(&now, stream, prefix);
            }
            Control::ProcessingTime { client, ms } => {
                self.script(client, at, "slow down")?
                    .set_processing_time(&now, Duration::from_ms((*ms).into()));
            }
            Control::Acknowledge { client, acknowledgement } => {
                self.script(client, at, "change the acknowledgement of")?
                    .set_acknowledgement(&now, *acknowledgement);
            }
            Control::Transaction { client, command } => {
                self.script(client, at, command.name())?.transact(&now, *command)
            }
            _ => {}
        }
        Ok(())
    }

    /// The script of a client whose own program has ended or is in its endless loop by `at`.
    fn script(&mut self, name: &str, at: Duration, verb: &str) -> Result<&mut Script, String> {
        let known = self.scripts.iter().position(|script| script.client.name == name);
        let index = known.unwrap_or(self.scripts.len());
        if known.is_none() {
            let is_shared = self.experiment.programs.iter().any(|program| {
                program
                    .used_producer()
                    .is_some_and(|used| used == name || program.client == name)
            });
            let has_ended = self
                .lab
                .programs()
                .measures()
                .ended
                .get(name)
                .is_some_and(|ended| *ended <= at);
            let script = self
                .experiment
                .client(name)
                .filter(|_| !is_shared && !self.experiment.is_created_by_program(name))
                .and_then(|client| Script::continuing(client.clone(), self.experiment.program_of(name), has_ended));
            self.scripts
                .push(script.ok_or_else(|| format!("{verb} {name}, which is running its own program"))?);
        }
        Ok(&mut self.scripts[index])
    }

    /// The producer's script. While it runs its own program, a second producer with the same settings sends for it.
    fn sender(&mut self, name: &str, at: Duration) -> Result<&mut Script, String> {
        let twin = free_name(&format!("{name}-direct"), |name| self.lab.experiment().client(name).is_some());
        if self.scripts.iter().all(|script| script.client.name != twin) {
            let Err(what) = self.script(name, at, "send from").map(|_| ()) else { return self.script(name, at, "") };
            let client = self
                .experiment
                .client(name)
                .filter(|client| !client.config.contains_key("transactional.id"));
            self.scripts
                .push(Script::new(Client { name: twin.clone(), ..client.ok_or(what)?.clone() }));
        }
        self.script(&twin, at, "")
    }

    fn operate(&mut self, at: Duration, topic: &str, statement: &str) {
        self.used_topics
            .extend(Some(topic.to_owned()).filter(|topic| !topic.is_empty()));
        let now = self.moment(at);
        self.operator.run(&now, &format!("{statement}\n{ON_ERROR}"));
    }

    fn configure_group(&mut self, at: Duration, group: &str, key: &str, value: &str) {
        self.operate(at, "", &format!("alter_config(group {}, {key}={})", word(group), word(value)));
    }

    fn configure(&mut self, at: Duration, target: &Target, key: &str, value: &str) -> Result<(), String> {
        let change = format!("{key}={}", word(value));
        match (target, self.lab.scenario.dynamic_resource(target, key)) {
            (Target::Client { name }, _) => {
                let now = self.moment(at);
                self.script(name, at, &format!("set {change} on"))?
                    .configure(&now, key, value);
            }
            (Target::Topic { name }, _) => self.operate(at, name, &format!("alter_config({}, {change})", word(name))),
            (_, Some(ConfigResource::Broker(id))) => {
                self.operate(at, "", &format!("alter_config(node {id}, {change})"))
            }
            (Target::Node { id }, _) => return Err(format!("set {change} on node {id}")),
            (Target::Brokers, _) => return Err(format!("set {change} on all brokers")),
        }
        Ok(())
    }

    /// A file has all its nodes from the start, so this one is shut down until it was added.
    fn add_broker(&mut self, at: Duration) {
        let nodes = &mut self.experiment.cluster.nodes;
        let later = &self.lab.experiment().cluster.nodes;
        let Some(added) = later.get(nodes.len()) else { return };
        nodes.push(added.clone());
        for (node, later) in nodes.iter_mut().zip(later) {
            let pinned = INTERNAL_TOPIC_KEYS
                .iter()
                .filter_map(|(key, _)| later.config.get_key_value(*key));
            node.config
                .extend(pinned.map(|(key, value)| (key.clone(), value.clone())));
        }
        if at > Duration::ZERO {
            self.faults
                .add(Duration::ZERO, added.id, NodeCommand::ShutDown, Duration::ZERO)
                .ok();
            self.faults.add(at, added.id, NodeCommand::Start, Duration::ZERO).ok();
            // Otherwise a topic that is created at once may get replicas on it.
            self.operator
                .push_front(format!("wait until dead_at({}) >= 0", added.id));
        }
        // The topics of the warm-up must stay off the new broker.
        for topic in self
            .experiment
            .topics
            .iter_mut()
            .filter(|topic| topic.assignment.is_empty())
        {
            let image = self.lab.metadata().and_then(|metadata| metadata.topic(&topic.name));
            let partitions = image
                .into_iter()
                .flat_map(|image| image.partitions.values())
                .take(topic.partitions as usize);
            let assignment: Vec<Vec<i32>> = partitions.map(|partition| partition.replicas.to_vec()).collect();
            if assignment
                .iter()
                .all(|replicas| replicas.len() == topic.replication_factor as usize)
            {
                topic.assignment = assignment;
            }
        }
    }

    /// Declares the topics that a broker created by itself, since a program can name only known topics.
    fn declare_topics(&mut self) {
        let existing = self.lab.topics();
        for name in self.used_topics.difference(&self.created_topics) {
            if self.experiment.topics.iter().all(|topic| topic.name != *name) {
                let found = existing.iter().find(|topic| topic.name == *name);
                let (partitions, replication_factor) =
                    found.map_or((1, 1), |one| (one.partitions, one.replication_factor));
                let assignment = Vec::new();
                let config = BTreeMap::new();
                self.experiment.topics.push(Topic {
                    name: name.clone(),
                    partitions,
                    replication_factor,
                    assignment,
                    config,
                });
            }
        }
    }

    /// The file for a run that lasts at least until `end`.
    pub fn finish(mut self, end: Duration, presentation: &Presentation) -> String {
        self.add_console_events(end);
        // Sends in `repeat forever` are not measured, so a stream gets a finite loop first.
        let endless = self
            .experiment
            .clients
            .iter()
            .filter(|client| client.kind == ClientKind::Producer);
        for name in endless.map(|client| client.name.clone()).collect::<Vec<_>>() {
            // A producer that is still in its own program needs no script.
            let _ = self.script(&name, Duration::ZERO, "");
        }
        self.add_java(end + SETTLING_TIME);
        let end = self.moment(end);
        self.scripts.iter_mut().for_each(|script| script.stream_until(&end));
        for script in self.scripts.iter().filter(|script| script.is_finite_producer()) {
            self.clock.push(&format!("wait for {}", word(&script.client.name)));
        }
        self.clock.push(&format!("wait {}", duration(SETTLING_TIME)));
        self.declare_topics();
        let Export { mut experiment, scripts, operator, clock, faults, comments, .. } = self;
        experiment.opening.question.en.clear();
        experiment.focus = Focus { apis: experiment.focus.apis, ..Focus::default() };
        let admins = [operator, clock].into_iter().filter(|script| script.len() > 0);
        for (client, lines) in scripts.into_iter().chain(admins).map(Script::finish) {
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
        experiment.facts = counts(&experiment);
        let added = faults.finish(&experiment);
        experiment.faults.extend(added);
        let heading = "# This file cannot express these actions:\n";
        let comments = if comments.is_empty() { String::new() } else { format!("{heading}{}\n", comments.concat()) };
        comments + &experiment.to_labeled_toml(presentation)
    }
}
