//! Executes controls, which are the reader's actions during a run, such as killing a node or adding a consumer.
//!
//! A control is first queued, with a wake-up in the simulator. In the event of that wake-up, it becomes faults, calls
//! of clients, or new processes. Controls are numbered in the order of their execution. That number is called the
//! `action`, and an error is recorded under it, even if it occurs much later.
//!
//! A control names a client, whereas the programs know it by its index. A consumer that the reader adds gets a
//! *generated* program, which `added_clients.rs` writes.

use std::collections::VecDeque;

use bytes::Bytes;

use super::added_clients::{commits_manually, consumer_program, consumer_source, is_unedited};
use super::checks::Checks;
use super::cluster::SimulatedCluster;
use super::scenario::{Scenario, Setting};
use crate::basics::ordered::BTreeMap;
use crate::java::Source;
use crate::lab::console::{Check, Console};
use crate::protocol::node::{
    AdminCommand, Command, ConfigResource, Duration, EventId, Instant, NewTopic, ProducerRecord,
};
use crate::protocol::wire::ApiKey;
use crate::simulator::experiment::{ADMIN, Acknowledgement, CONTROL_TOKEN, Control, JavaFault, Stream, Target};
use crate::simulator::runner::Order;
use crate::simulator::script::program::{JavaProgram, Program};
use crate::simulator::script::{Client, ClientKind};
use crate::simulator::sim::Fault;

impl Target {
    pub(crate) fn includes_node(&self, node: i32) -> bool {
        *self == Target::Brokers || *self == Target::Node { id: node }
    }
}

/// The queue of the reader's controls. Each control takes effect in an event of its own.
#[derive(Clone, Default)]
pub(super) struct Controls {
    /// The controls whose wake-ups wait in the world's queue, oldest first.
    queued: VecDeque<Control>,
    executed: usize,
}

impl Controls {
    pub(crate) fn has_executed_any(&self) -> bool {
        self.executed > 0
    }

    pub(crate) fn queue(&mut self, cluster: &mut SimulatedCluster, at: Instant, control: Control) {
        self.queued.push_back(control);
        cluster.world.wake(at, CONTROL_TOKEN, None);
    }

    /// Executes the oldest queued control. It is checked again first, because other events of the same instant may have
    /// changed the cluster since it was queued.
    pub(crate) fn execute_next(
        &mut self,
        scenario: &mut Scenario,
        console: &mut Console,
        event: EventId,
        orders: &mut Vec<Order>,
    ) {
        let Some(control) = self.queued.pop_front() else { return };
        let action = self.executed;
        self.executed += 1;

        let checked = Checks::of(scenario).check_control(&control, console);
        let mut execution = Execution { scenario, console, action, event, orders };
        if let Err(message) = checked.and_then(|()| execution.carry_out(control)) {
            scenario.programs.fail_action(action, message);
        }

        scenario.programs.tick(scenario.cluster.world.now(), orders);
    }
}

/// A control that is being executed.
struct Execution<'a> {
    scenario: &'a mut Scenario,
    console: &'a mut Console,
    /// The control's number among those of the run.
    action: usize,
    event: EventId,
    /// The commands for clients that the current event has produced so far.
    orders: &'a mut Vec<Order>,
}

impl Execution<'_> {
    fn carry_out(&mut self, control: Control) -> Check {
        let action = self.action;
        let now = self.scenario.cluster.world.now();
        match control {
            Control::AddBroker => {
                self.scenario.start_next_broker(self.event)?;
            }
            Control::CreateTopic { name, partitions, replication_factor, config } => {
                self.focus_on(&name);
                let configs = config.into_iter().collect();
                let topic = NewTopic { name, partitions, replication_factor, assignment: Vec::new(), configs };
                self.administer(AdminCommand::create_topics(vec![topic]))?;
            }
            Control::AddPartitions { topic, total } => {
                self.administer(AdminCommand::create_partitions(topic, total))?;
            }
            Control::AddProducer { name, config } => {
                self.add_client(Client { name, kind: ClientKind::Producer, config }, None)?;
            }
            Control::AddConsumer { name, topics, group, config } => {
                topics.iter().for_each(|topic| self.focus_on(topic));
                let program =
                    consumer_program(&name, ClientKind::Consumer, &topics, &consumer_source(&topics, &config))?;
                self.add_client(Client::group_member(&name, &group, &config), Some(program))?;
            }
            Control::AddShareConsumer { name, topics, group, acknowledgement, processing_ms, config } => {
                topics.iter().for_each(|topic| self.focus_on(topic));
                let (client, group_settings) = Client::share_member(&name, &group, acknowledgement, &config);
                self.configure_group(&group, group_settings)?;
                let program = consumer_program(&name, client.kind, &topics, &acknowledgement.source(&topics))?;
                self.add_client(client, Some(program))?;
                self.carry_out(Control::ProcessingTime { client: name, ms: processing_ms })?;
            }
            Control::Acknowledge { client, acknowledgement } => self.set_acknowledgement(&client, acknowledgement)?,
            Control::Client { name, command } => {
                let index = self.scenario.client_named(&name)?;
                self.scenario
                    .programs
                    .command_client(now, index, action, command, self.orders);
            }
            Control::Send { client, topic, key, value, partition } => {
                let key = key.map(Bytes::from);
                let value = value.map(Bytes::from);
                self.send(&client, ProducerRecord { topic, partition, key, value, ..ProducerRecord::default() })?;
            }
            Control::SendBytes { client, topic, partition, key, value, headers } => {
                let headers = headers
                    .into_iter()
                    .map(|(name, value)| (name, value.map(Bytes::from)));
                let record = ProducerRecord {
                    topic,
                    partition: Some(partition),
                    timestamp: None,
                    key: key.map(Bytes::from),
                    value: value.map(Bytes::from),
                    headers: headers.collect(),
                };
                self.send(&client, record)?;
            }
            Control::Stream { client, topic, per_second, keys } => {
                if per_second > 0 {
                    self.focus_on(&topic);
                }
                let index = self.scenario.client_named(&client)?;
                self.scenario
                    .programs
                    .set_stream(now, index, action, Stream { topic, per_second, keys });
            }
            Control::ProcessingTime { client, ms } => {
                let index = self.scenario.client_named(&client)?;
                self.scenario
                    .programs
                    .set_processing_time(index, Duration::from_ms(ms.into()));
            }
            Control::Transaction { client, command } => {
                let index = self.scenario.client_named(&client)?;
                self.scenario.programs.transact(index, action, command);
            }
            Control::Node { node, command } => {
                self.scenario
                    .cluster
                    .command_node(node, command, Duration::ZERO, self.event)
            }
            Control::LoseResponse { node } => {
                if let Some(&server) = self.scenario.cluster.servers().get(&node) {
                    self.scenario
                        .cluster
                        .world
                        .lose_next_response(server, ApiKey::PRODUCE.0);
                }
            }
            Control::Configure { target, key, value } => self.configure(target, key, value)?,
            Control::Console { terminal, line } => self.console.enter_line(self.scenario, terminal, line, self.event),
            Control::ConsoleWithoutDelays { terminal, line } => {
                self.console.remove_container_delays();
                self.carry_out(Control::Console { terminal, line })?;
            }
            Control::Signal { terminal, signal } => self.console.signal(self.scenario, terminal, signal, self.event),
            Control::RunJava { name, files } => self.run_java(name, files)?,
            Control::AddInstance { name, of } => {
                let (client, program) = self.scenario.instance_of(&of, &name)?;
                self.add_client(client, Some(program.into_program(&name)))?;
            }
            Control::Java { name, fault } => self.inject_into_java(self.scenario.client_named(&name)?, fault),
            // `Lab::act` has already stopped the scenario.
            Control::StopScenario => {}
        }
        Ok(())
    }

    /// Makes the views show a topic. An empty focus already includes every topic.
    fn focus_on(&mut self, topic: &str) {
        let focus = &self.scenario.experiment().focus.topics;
        if !focus.is_empty() && !focus.iter().any(|known| known == topic) {
            let experiment = self.scenario.programs.experiment_mut();
            experiment.focus.topics.push(topic.to_owned());
        }
    }

    // --- clients ---

    fn add_client(&mut self, client: Client, program: Option<Program>) -> Check {
        let is_created_by_program = program.as_ref().is_some_and(Program::creates_clients);
        let initial = if is_created_by_program { client.placeholder() } else { client.clone() };
        self.scenario
            .cluster
            .add_client(self.scenario.programs.experiment(), &initial)?;

        let experiment = self.scenario.programs.experiment_mut();
        experiment.clients.push(client);
        experiment.programs.extend(program);
        self.scenario.programs.start_new_client(self.action, self.orders);
        Ok(())
    }

    /// Starts a Java program, as a new client or in place of the program of the client with this name.
    fn run_java(&mut self, name: String, files: Vec<Source>) -> Check {
        let old = self.scenario.experiment().java_program(&name).cloned();
        let java = match old {
            // The replacement starts at once and has no timed stop, but keeps the old program's other options.
            Some(old) => JavaProgram { files: files.clone(), start_at: Duration::ZERO, stop_at: None, ..old },
            None => JavaProgram::new(files.clone()),
        };
        let program = java.into_program(&name);

        let Ok(index) = self.scenario.client_named(&name) else {
            // No client has this name yet.
            return self.add_client(Client::for_java(&name, &files)?, Some(program));
        };

        for existing in &mut self.scenario.programs.experiment_mut().programs {
            if existing.client == name {
                *existing = program.clone();
            }
        }
        self.scenario
            .programs
            .start_replacement(index, self.action, self.orders);
        Ok(())
    }

    fn send(&mut self, client: &str, record: ProducerRecord) -> Check {
        self.focus_on(&record.topic);
        let index = self.scenario.client_named(client)?;
        self.scenario
            .programs
            .enqueue(index, self.action, Command::Send(record));
        Ok(())
    }

    /// Injects a fault into the Java program whose first client has the index `owner`. A pause and a resume also apply
    /// to the processes of all its running clients.
    fn inject_into_java(&mut self, owner: usize, fault: JavaFault) {
        let Scenario { programs, cluster, .. } = self.scenario;
        programs.inject(owner, fault);

        let fault_on = match fault {
            JavaFault::Pause => Fault::Pause,
            JavaFault::Resume | JavaFault::ResumeClients => Fault::Resume,
            JavaFault::Throw
            | JavaFault::ThrowOnce
            | JavaFault::Jitter
            | JavaFault::AutoCommit
            | JavaFault::FindRaces => return,
        };
        for client in programs.clients_of(owner).filter(|client| !programs.is_down(*client)) {
            cluster.inject(fault_on(cluster.clients()[client]), self.event);
        }
    }

    /// Replaces a share consumer's program. The new one has the same steps, so it continues where the old one was.
    fn set_acknowledgement(&mut self, name: &str, acknowledgement: Acknowledgement) -> Check {
        let programs = &mut self.scenario.programs.experiment_mut().programs;
        for program in programs.iter_mut().filter(|program| program.client == name) {
            let topics = program.topics();
            *program = consumer_program(name, ClientKind::ShareConsumer, &topics, &acknowledgement.source(&topics))?;
        }
        Ok(())
    }

    /// Makes a request through the admin client of the warm-up, which is added if the experiment has none.
    fn administer(&mut self, command: AdminCommand) -> Check {
        let clients = &self.scenario.experiment().clients;
        let existing = clients.iter().position(|client| client.name == ADMIN);
        let admin = match existing {
            Some(index) => index,
            None => {
                let index = self.scenario.cluster.clients().len();
                let client = Client { name: ADMIN.to_owned(), kind: ClientKind::Admin, config: BTreeMap::new() };
                self.add_client(client, None)?;
                index
            }
        };

        self.scenario
            .programs
            .enqueue(admin, self.action, Command::Admin(command));
        Ok(())
    }

    // --- settings ---

    /// Changes a setting: with an admin request if it is dynamic, directly for a client, and otherwise at the next
    /// start of each node.
    fn configure(&mut self, target: Target, key: String, value: String) -> Check {
        if let Some(resource) = self.scenario.dynamic_resource(&target, &key) {
            return self.administer(AdminCommand::alter_configs(resource, vec![(key, Some(value))]));
        }
        if let Target::Client { name } = target {
            return self.configure_client(Setting { client: name, key, value });
        }

        for node in &mut self.scenario.programs.experiment_mut().cluster.nodes {
            if target.includes_node(node.id) {
                node.config.insert(key.clone(), value.clone());
                self.scenario.cluster.mark_reconfigured(node.id);
            }
        }
        Ok(())
    }

    fn configure_group(&mut self, group: &str, settings: Vec<(String, String)>) -> Check {
        // Each setting gets its own request, so that a refused value does not undo the others.
        for (key, value) in settings {
            let resource = ConfigResource::Group(group.to_owned());
            self.administer(AdminCommand::alter_configs(resource, vec![(key, Some(value))]))?;
        }
        Ok(())
    }

    fn configure_client(&mut self, setting: Setting) -> Check {
        let index = self.scenario.client_named(&setting.client)?;
        // This is a copy, because the scenario changes below.
        let experiment = self.scenario.experiment().clone();
        let Some(client) = experiment.clients.get(index) else { return Ok(()) };

        let old_config = self.scenario.config_of(client);
        self.scenario
            .set(self.scenario.cluster.world.now(), &setting, Some(self.event));

        let position = experiment
            .programs
            .iter()
            .position(|program| program.client == client.name);
        let Some(program_index) = position else { return Ok(()) };

        let new_config = self.scenario.config_of(client);
        if let Some(program) = regenerated(&experiment.programs[program_index], &old_config, &new_config)? {
            self.scenario.programs.experiment_mut().programs[program_index] = program;
            self.scenario.programs.program_replaced(index);
        }
        Ok(())
    }
}

/// The program that must replace a generated consumer program after a change of its client's settings. Such a program
/// calls `commit_sync` only if `enable.auto.commit` is false. `None` if that is unchanged, or if it is another program.
fn regenerated(
    program: &Program,
    old_config: &BTreeMap<String, String>,
    new_config: &BTreeMap<String, String>,
) -> Check<Option<Program>> {
    if commits_manually(old_config) == commits_manually(new_config) {
        return Ok(None);
    }

    let topics = program.topics();
    if !is_unedited(program, &consumer_source(&topics, old_config)) {
        return Ok(None);
    }

    let source = consumer_source(&topics, new_config);
    Ok(Some(consumer_program(&program.client, ClientKind::Consumer, &topics, &source)?))
}
