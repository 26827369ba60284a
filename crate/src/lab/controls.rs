//! Executes the reader's controls: turns each into faults, calls of clients, or new processes.

use bytes::Bytes;

use super::checks::Check;
use super::{Lab, Setting};
use crate::config::{BROKER_KEYS, GROUP_KEYS};
use crate::experiment::Acknowledgement;
use crate::experiment::member::INTERNAL_TOPIC_KEYS;
use crate::experiment::{
    ADMIN, CONTROL_TOKEN, Client, ClientKind, Control, Member, NodeCommand, Role, ServerNode, Stream, Target,
};
use crate::node::{
    AdminCommand, Causes, Command, ConfigResource, Duration, EventId, Instant, NewTopic, ProducerRecord,
};
use crate::ordered::BTreeMap;
use crate::runner::Order;
use crate::script::Names;
use crate::script::program::{self, Program};
use crate::sim::{Fault, ProcessId, ProcessSpec, ProcessState};

pub(crate) const ACKNOWLEDGEMENT_MODE: &str = "share.acknowledgement.mode";

/// A control that is being executed.
pub(crate) struct Acting<'a> {
    /// Its number among the run's controls.
    pub action: usize,
    pub event: EventId,
    pub orders: &'a mut Vec<Order>,
}

impl Target {
    pub(crate) fn includes_node(&self, node: i32) -> bool {
        *self == Target::Brokers || *self == Target::Node { id: node }
    }
}

impl Client {
    pub(crate) fn group_member(name: &str, group: &str, config: &BTreeMap<String, String>) -> Client {
        let mut config = config.clone();
        config.insert("group.id".to_owned(), group.to_owned());
        Client { name: name.to_owned(), kind: ClientKind::Consumer, config }
    }

    /// The client, and the settings that belong to its group.
    pub(crate) fn share_member(
        name: &str,
        group: &str,
        acknowledgement: Acknowledgement,
        config: &BTreeMap<String, String>,
    ) -> (Client, Vec<(String, String)>) {
        let mut client = Client { kind: ClientKind::ShareConsumer, ..Client::group_member(name, group, config) };
        let group_keys = config.keys().filter(|key| GROUP_KEYS.find(key).is_some());
        let of_group = group_keys.filter_map(|key| Some((key.clone(), client.config.remove(key)?))).collect();
        let mode = if acknowledgement == Acknowledgement::Implicit { "implicit" } else { "explicit" };
        client.config.insert(ACKNOWLEDGEMENT_MODE.to_owned(), mode.to_owned());
        (client, of_group)
    }
}

impl Acknowledgement {
    /// The text of an added share consumer's program.
    pub(crate) fn source(self, topics: &[String]) -> String {
        let source = consumer_source(topics, &BTreeMap::new());
        if self == Acknowledgement::Implicit { source } else { format!("{source}\n    acknowledge({})", self.name()) }
    }
}

/// The text of an added consumer's program. It commits after each poll unless the client does that by itself.
pub(crate) fn consumer_source(topics: &[String], config: &BTreeMap<String, String>) -> String {
    let is_manual = config.get("enable.auto.commit").is_some_and(|value| value.trim().eq_ignore_ascii_case("false"));
    let commit = if is_manual { "\n  commit_sync\n    on error: print \"{class}: {message}\"" } else { "" };
    format!("subscribe({})\nrepeat forever:\n  poll 500 ms\n  for each record:\n    handle{commit}", topics.join(", "))
}

fn consumer_program(name: &str, kind: ClientKind, topics: &[String], source: &str) -> Check<Program> {
    let names = Names { topics: topics.iter().map(|topic| (topic.as_str(), 1)).collect(), ..Names::default() };
    program::parse(name, kind, source, &names).map_err(|error| error.message)
}

impl Lab {
    pub fn is_isolated(&self, node: i32) -> bool {
        self.servers.get(&node).is_some_and(|process| self.isolated.contains(process))
    }

    pub(crate) fn queue_control(&mut self, at: Instant, control: Control) {
        self.controls.push_back(control);
        self.world.wake(at, CONTROL_TOKEN, None);
    }

    /// Executes the oldest queued control. Events of the same instant may have come first, so it is checked again.
    pub(crate) fn run_control(&mut self, event: EventId, orders: &mut Vec<Order>) {
        let Some(control) = self.controls.pop_front() else { return };
        let action = self.controls_run;
        self.controls_run += 1;
        let checked = self.check_control(&control).map_err(|error| error.message);
        if let Err(message) = checked.and_then(|()| self.carry_out(control, &mut Acting { action, event, orders })) {
            self.programs.fail_action(action, message);
        }
        self.programs.tick(self.world.now(), orders);
    }

    fn carry_out(&mut self, control: Control, acting: &mut Acting<'_>) -> Check {
        let action = acting.action;
        match control {
            Control::AddBroker => self.add_broker(acting.event)?,
            Control::CreateTopic { name, partitions, replication_factor, config } => {
                self.focus_on(&name);
                let configs = config.into_iter().collect();
                let topic = NewTopic { name, partitions, replication_factor, assignment: Vec::new(), configs };
                self.administer(AdminCommand::CreateTopics { topics: vec![topic] }, acting)?;
            }
            Control::AddPartitions { topic, total } => {
                self.administer(AdminCommand::CreatePartitions { topic, total }, acting)?;
            }
            Control::AddProducer { name, config } => {
                self.add_client(Client { name, kind: ClientKind::Producer, config }, None, acting)?;
            }
            Control::AddConsumer { name, topics, group, config } => {
                topics.iter().for_each(|topic| self.focus_on(topic));
                let program =
                    consumer_program(&name, ClientKind::Consumer, &topics, &consumer_source(&topics, &config))?;
                self.add_client(Client::group_member(&name, &group, &config), Some(program), acting)?;
            }
            Control::AddShareConsumer { name, topics, group, acknowledgement, processing_ms, config } => {
                topics.iter().for_each(|topic| self.focus_on(topic));
                let (client, of_group) = Client::share_member(&name, &group, acknowledgement, &config);
                // One request for each, so that a refused value does not undo the others.
                for (key, value) in of_group {
                    let (resource, changes) = (ConfigResource::Group(group.clone()), vec![(key, Some(value))]);
                    self.administer(AdminCommand::AlterConfigs { resource, changes }, acting)?;
                }
                let program = consumer_program(&name, client.kind, &topics, &acknowledgement.source(&topics))?;
                self.add_client(client, Some(program), acting)?;
                self.carry_out(Control::ProcessingTime { client: name, ms: processing_ms }, acting)?;
            }
            Control::Acknowledge { client, acknowledgement } => self.set_acknowledgement(&client, acknowledgement)?,
            Control::Client { name, command } => {
                self.programs.command_client(self.client_named(&name)?, action, command, acting.orders);
            }
            Control::Send { client, topic, key, value, partition } => {
                self.focus_on(&topic);
                let (key, value) = (key.map(Bytes::from), value.map(Bytes::from));
                let record = ProducerRecord { topic, partition, key, value, ..ProducerRecord::default() };
                self.programs.enqueue(self.client_named(&client)?, action, Command::Send(record));
            }
            Control::Stream { client, topic, per_second, keys } => {
                if per_second > 0 {
                    self.focus_on(&topic);
                }
                let (now, client) = (self.world.now(), self.client_named(&client)?);
                self.programs.set_stream(now, client, action, Stream { topic, per_second, keys });
            }
            Control::ProcessingTime { client, ms } => {
                self.programs.set_processing_time(self.client_named(&client)?, Duration::from_ms(ms.into()));
            }
            Control::Transaction { client, command } => {
                self.programs.transact(self.client_named(&client)?, action, command);
            }
            Control::Node { node, command } => self.command_node(node, command, acting.event),
            Control::Configure { target, key, value } => self.configure(target, key, value, acting)?,
            Control::Console { terminal, line } => self.enter_line(terminal, line, acting.event),
            Control::Signal { terminal, signal } => self.signal(terminal, signal, acting.event),
        }
        Ok(())
    }

    pub(crate) fn inject(&mut self, fault: Fault, event: EventId) {
        self.world.fault(self.world.now(), fault, Some(event.into()));
    }

    /// Adds a process, which is cut off from the isolated nodes like every other.
    pub(crate) fn add_process(&mut self, spec: ProcessSpec, member: Member, cause: Option<EventId>) -> ProcessId {
        let process = self.world.add(spec, member);
        for node in &self.isolated {
            let cut = Fault::CutLink { between: (*node, process), one_way: false };
            self.world.fault(self.world.now(), cut, cause.map(Causes::from));
        }
        process
    }

    /// Makes the views show a topic. An empty focus already includes every topic.
    fn focus_on(&mut self, topic: &str) {
        let focus = &self.experiment().focus.topics;
        if !focus.is_empty() && !focus.iter().any(|known| known == topic) {
            self.programs.experiment_mut().focus.topics.push(topic.to_owned());
        }
    }

    // --- nodes ---

    /// The broker that would be added: it has the settings that all brokers share.
    pub(crate) fn next_broker(&self) -> Check<ServerNode> {
        if self.is_hosted() {
            return Err("a cluster with real clients cannot get another broker".to_owned());
        }
        let experiment = self.experiment();
        let highest = self.servers.keys().next_back().copied().unwrap_or(0);
        let id = highest.checked_add(1).ok_or_else(|| format!("there is no free node id above {highest}"))?;
        let mut config = experiment.brokers().next().map(|node| node.config.clone()).unwrap_or_default();
        config.retain(|key, value| experiment.brokers().all(|node| node.config.get(key) == Some(&*value)));
        Ok(ServerNode { id, roles: vec![Role::Broker], config })
    }

    pub(crate) fn add_broker(&mut self, event: EventId) -> Check {
        // These defaults depend on the number of brokers, and must stay the same on all nodes.
        let brokers = self.experiment().brokers().count();
        for node in &mut self.programs.experiment_mut().cluster.nodes {
            for (key, most) in INTERNAL_TOPIC_KEYS {
                node.config.entry(key.to_owned()).or_insert_with(|| brokers.clamp(1, most).to_string());
            }
        }
        let node = self.next_broker()?;
        let member = Member::server(self.experiment(), &node).map_err(|error| error.why)?;
        let process = self.add_process(ProcessSpec::named(&node.host()), member, Some(event));
        self.servers.insert(node.id, process);
        let experiment = self.programs.experiment_mut();
        if !experiment.focus.nodes.is_empty() {
            experiment.focus.nodes.push(node.id);
        }
        experiment.cluster.nodes.push(node);
        self.inject(Fault::Start { process, boot: Duration::ZERO }, event);
        Ok(())
    }

    pub(crate) fn command_node(&mut self, node: i32, command: NodeCommand, event: EventId) {
        let Some(&process) = self.servers.get(&node) else { return };
        for fault in command.faults(process, self.world.process_ids(), &mut self.isolated) {
            self.inject(fault, event);
        }
    }

    /// Gives a node that is about to boot the static settings that were changed since its last start.
    pub(crate) fn reload_node_config(&mut self, process: ProcessId) {
        let Some(id) = self.node_of(process) else { return };
        if self.world.state(process) != ProcessState::Booting || !self.reconfigured_nodes.remove(&id) {
            return;
        }
        let member = self.node(id).ok().and_then(|node| Member::server(self.experiment(), node).ok());
        let old = self.world.machine(process).and_then(Member::as_server);
        if let (Some(Member::Server(mut server)), Some(old)) = (member, old) {
            *server.disk_mut() = old.disk().clone();
            self.world.replace_machine(process, Member::Server(server));
        }
    }

    // --- clients ---

    fn add_client(&mut self, client: Client, program: Option<Program>, acting: &mut Acting<'_>) -> Check {
        let member = Member::client(self.experiment(), &client).map_err(|error| error.why)?;
        let process = self.add_process(ProcessSpec::named(&client.name), member, Some(acting.event));
        self.clients.push(process);
        let experiment = self.programs.experiment_mut();
        experiment.clients.push(client);
        experiment.programs.extend(program);
        self.programs.start_new_client(acting.action, acting.orders);
        Ok(())
    }

    /// `None` unless the client runs the program of an added share consumer.
    pub(crate) fn acknowledgement_of(&self, name: &str) -> Option<Acknowledgement> {
        self.experiment().client(name).filter(|client| client.kind == ClientKind::ShareConsumer)?;
        let program = self.experiment().program_of(name)?;
        let (topics, source) = (program.topics(), program.lines.join("\n"));
        Acknowledgement::ALL.iter().copied().find(|known| known.source(&topics) == source)
    }

    /// The new program has the same steps, so it continues where the old one was.
    fn set_acknowledgement(&mut self, name: &str, acknowledgement: Acknowledgement) -> Check {
        for program in self.programs.experiment_mut().programs.iter_mut().filter(|program| program.client == name) {
            let topics = program.topics();
            *program = consumer_program(name, ClientKind::ShareConsumer, &topics, &acknowledgement.source(&topics))?;
        }
        Ok(())
    }

    /// Makes a request through the admin client of the warm-up, which is added if the experiment has none.
    fn administer(&mut self, command: AdminCommand, acting: &mut Acting<'_>) -> Check {
        let known = self.experiment().clients.iter().position(|client| client.name == ADMIN);
        let admin = known.unwrap_or(self.clients.len());
        if known.is_none() {
            let client = Client { name: ADMIN.to_owned(), kind: ClientKind::Admin, config: BTreeMap::new() };
            self.add_client(client, None, acting)?;
        }
        self.programs.enqueue(admin, acting.action, Command::Admin(command));
        Ok(())
    }

    // --- settings ---

    /// Where the cluster stores this key. `None` if a node reads it only when it starts.
    pub(crate) fn dynamic_resource(&self, target: &Target, key: &str) -> Option<ConfigResource> {
        let key = BROKER_KEYS.find(key).filter(|key| key.is_dynamic());
        match target {
            Target::Client { .. } => None,
            Target::Topic { name } => Some(ConfigResource::Topic(name.clone())),
            Target::Brokers => (!key?.is_per_broker()).then_some(ConfigResource::ClusterDefault),
            // Only the broker itself accepts the request.
            Target::Node { id } => {
                let is_up = self.world.state(*self.servers.get(id)?) != ProcessState::Down;
                let is_broker = self.experiment().brokers().any(|node| node.id == *id);
                (key.is_some() && is_up && is_broker).then_some(ConfigResource::Broker(*id))
            }
        }
    }

    fn configure(&mut self, target: Target, key: String, value: String, acting: &mut Acting<'_>) -> Check {
        if let Some(resource) = self.dynamic_resource(&target, &key) {
            return self.administer(AdminCommand::AlterConfigs { resource, changes: vec![(key, Some(value))] }, acting);
        }
        if let Target::Client { name } = target {
            return self.configure_client(Setting { client: name, key, value }, acting.event);
        }
        for node in &mut self.programs.experiment_mut().cluster.nodes {
            if target.includes_node(node.id) {
                node.config.insert(key.clone(), value.clone());
                self.reconfigured_nodes.insert(node.id);
            }
        }
        Ok(())
    }

    fn configure_client(&mut self, setting: Setting, event: EventId) -> Check {
        let (index, experiment) = (self.client_named(&setting.client)?, self.experiment().clone());
        let Some(client) = experiment.clients.get(index) else { return Ok(()) };
        let before = self.config_of(client);
        self.set(self.world.now(), &setting, Some(event));
        // The standard consumer program follows enable.auto.commit.
        let Some(at) = experiment.programs.iter().position(|program| program.client == client.name) else {
            return Ok(());
        };
        let (program, config) = (&experiment.programs[at], self.config_of(client));
        let (topics, source) = (program.topics(), program.lines.join("\n"));
        if source == consumer_source(&topics, &before) && source != consumer_source(&topics, &config) {
            self.programs.experiment_mut().programs[at] =
                consumer_program(&client.name, ClientKind::Consumer, &topics, &consumer_source(&topics, &config))?;
            self.programs.program_replaced(index);
        }
        Ok(())
    }
}
