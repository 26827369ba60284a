//! `--real`: the experiment's nodes as child processes, with faults as signals.
//!
//! A fault that loses data has two steps: `inject` ends the process, and `on_event` damages its files once it has
//! exited. At the end of a run, `remarks` checks that the batches which the consumers fetched are in the log files.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};

use tokio::sync::mpsc;

use super::{NodeChange, NodeEvent, RealNodes, RunModeError, node_faults};
use crate::basics::message::message;
use crate::kafka::log::LOG_SUFFIX;
use crate::lab::gateway::LOOPBACK;
use crate::native::file_disk::remove_directory;
use crate::native::nodes::{NodeProcess, Ports, ProcessEvent, TemporaryDirectory};
use crate::native::os::Signal;
use crate::native::power_cut;
use crate::native::proxy::{Proxies, route_arguments};
use crate::native::shell::Clock;
use crate::protocol::config::properties;
use crate::protocol::node::{Address, TopicPartition};
use crate::protocol::record::Batches;
use crate::simulator::experiment::{Experiment, Role, ServerNode, simulated_address};
use crate::simulator::script::{Measures, Party};
use crate::simulator::sim::{DiskLoss, Fault, Verb};

const START_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(30);

const EXIT_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(5);

pub(crate) struct Processes {
    clock: Clock,
    events: mpsc::UnboundedSender<NodeEvent>,
    nodes: BTreeMap<i32, Node>,
    /// Every node's files; removed at the end.
    directory: TemporaryDirectory,
    /// A remark for each fault that was only emulated.
    emulated: Vec<String>,
    _ports: Ports,
}

struct Node {
    process: NodeProcess,
    log_dir: PathBuf,
    /// The file in which the node records its flushes.
    flushes: PathBuf,
    /// The address for clients, if the node is a broker.
    broker: Option<Address>,
    /// The damage to apply to the node's files once the process has exited.
    disk_loss: Option<DiskLoss>,
    /// Whether the node starts again once the process has exited.
    restarts: bool,
}

/// A port for every listener of every node.
pub(crate) fn ports(experiment: &Experiment) -> Result<Ports, RunModeError> {
    let nodes = experiment.cluster.nodes.iter();
    let listeners: Vec<(i32, Role)> = nodes
        .flat_map(|node| node.roles.iter().map(|role| (node.id, *role)))
        .collect();
    Ports::reserve(&listeners, None)
        .map_err(|(_, error)| RunModeError::failed(message!("run-mode-cannot-reserve-ports"), error))
}

impl Processes {
    pub(crate) fn start(
        experiment: &Experiment,
        clock: Clock,
        steplog: &Path,
        ports: Ports,
        proxies: &Proxies,
    ) -> Result<(Processes, mpsc::UnboundedReceiver<NodeEvent>), RunModeError> {
        let directory = TemporaryDirectory::create(&experiment.name)
            .map_err(|error| RunModeError::failed(message!("run-mode-cannot-create-directory"), error))?;
        let mut nodes = BTreeMap::new();
        for node in &experiment.cluster.nodes {
            nodes.insert(node.id, Node::new(experiment, node, steplog, &ports, proxies, directory.path())?);
        }

        let (events, receiver) = mpsc::unbounded_channel();
        let mut processes = Processes { clock, events, nodes, directory, emulated: Vec::new(), _ports: ports };
        for node in &experiment.cluster.nodes {
            processes.launch(node.id);
        }
        Ok((processes, receiver))
    }

    pub(crate) async fn wait_until_all_serve(
        &self,
        events: &mut mpsc::UnboundedReceiver<NodeEvent>,
    ) -> Result<(), RunModeError> {
        let mut missing: Vec<i32> = self.nodes.keys().copied().collect();
        let all_serve = async {
            while !missing.is_empty()
                && let Some(event) = events.recv().await
            {
                match event.change {
                    NodeChange::Serving => missing.retain(|node| *node != event.node),
                    NodeChange::Stopped => {}
                    NodeChange::Failed(error) => return Err(error),
                }
            }
            Ok(())
        };

        match tokio::time::timeout(START_TIMEOUT, all_serve).await {
            Ok(result) => result,
            Err(_) => Err(RunModeError::failed(message!("run-mode-nodes-not-started"), format!("{missing:?}"))),
        }
    }

    /// Kills the nodes and removes their files.
    pub(crate) async fn shut_down(self) {
        for node in self.nodes.values() {
            node.process.signal(Signal::Kill);
        }

        let all_gone = async {
            while self.nodes.values().any(|node| node.process.pid().is_some()) {
                tokio::time::sleep(std::time::Duration::from_millis(1)).await;
            }
        };
        // A process that is stuck in the kernel must not block the end of the run.
        let _ = tokio::time::timeout(EXIT_TIMEOUT, all_gone).await;
        drop(self.directory);
    }
}

/// Translates a list of listeners from the simulated network, in which only the experiment's nodes can be reached.
///
/// A node's address, such as `broker-1:9092`, becomes its real one. Any other becomes a privileged port that is not in
/// use, so that `localhost:9092` does not lead the clients to the user's own Kafka.
fn on_loopback(listeners: &str, experiment: &Experiment, ports: &Ports) -> String {
    let mut real_addresses = BTreeMap::new();
    for node in &experiment.cluster.nodes {
        for role in &node.roles {
            real_addresses.insert(simulated_address(node, *role).to_string(), ports.address(node.id, *role));
        }
    }

    let mut translated = Vec::new();
    for (unused_port, listener) in (1..).zip(listeners.split(',')) {
        let Some((name, address)) = listener.trim().split_once("://") else { continue };
        let unreachable = Address { host: LOOPBACK.to_owned(), port: unused_port };
        translated.push(format!("{name}://{}", real_addresses.get(address).unwrap_or(&unreachable)));
    }
    translated.join(",")
}

/// Forwards the events of a node's process to the director.
fn forwarder(node: i32, clock: Clock, events: mpsc::UnboundedSender<NodeEvent>) -> impl FnMut(ProcessEvent) {
    move |event| {
        // It fails only after the run has ended.
        let send = |change| _ = events.send(NodeEvent { at: clock.now().mono, node, change });
        match event {
            ProcessEvent::Ready(_) => send(NodeChange::Serving),
            ProcessEvent::Exited { how, is_requested } => {
                send(NodeChange::Stopped);
                if !is_requested {
                    send(NodeChange::Failed(RunModeError::failed(message!("run-mode-node-exited", node), how)));
                }
            }
        }
    }
}

impl RealNodes for Processes {
    const DELAYS_BOOT: bool = true;

    fn bootstrap_servers(&self) -> String {
        let brokers = self.nodes.values().filter_map(|node| node.broker.as_ref());
        brokers
            .map(|Address { host, port }| format!("{host}:{port}"))
            .collect::<Vec<_>>()
            .join(",")
    }

    fn inject(&mut self, id: i32, fault: Fault) {
        let Some(node) = self.nodes.get_mut(&id) else { return };
        match fault.verb() {
            // The old process still holds the directory lock, so the new one starts only after it has exited.
            Verb::Restart if node.process.pid().is_some() => node.restarts = true,
            Verb::Restart => self.launch(id),
            verb => {
                node.disk_loss = fault.disk_loss().or(node.disk_loss);
                node.process.inject(verb);
            }
        }

        if fault.verb() == Verb::PowerCut {
            let how = "killed, and its files were truncated to the flushed data";
            self.emulated
                .push(format!("the power cut of node {id} is emulated: it was {how}"));
        }
    }

    fn on_event(&mut self, event: &NodeEvent) {
        if event.change != NodeChange::Stopped {
            return;
        }
        let Some(node) = self.nodes.get_mut(&event.node) else { return };

        if let Some(loss) = node.disk_loss.take()
            && let Err(error) = node.damage_files(loss)
        {
            let error = RunModeError::failed(message!("run-mode-cannot-damage-files", node = event.node), error);
            self.fail(event.node, error);
            return;
        }
        if std::mem::take(&mut node.restarts) {
            self.launch(event.node);
        }
    }

    /// The remarks on emulated faults, and one for each partition that says which nodes have the fetched batches in
    /// their files. Fails if no node has them.
    fn remarks(&mut self, measures: &Measures) -> Result<Vec<String>, RunModeError> {
        let mut remarks = self.emulated.clone();
        let Some(drained) = &measures.drained else {
            return Ok(remarks);
        };

        let mut partitions: BTreeMap<&TopicPartition, Vec<&[u8]>> = BTreeMap::new();
        for batch in &drained.batches {
            partitions.entry(&batch.partition).or_default().push(&batch.bytes);
        }
        for (partition, batches) in partitions {
            remarks.push(self.compare(partition, &batches)?);
        }
        Ok(remarks)
    }
}

impl Processes {
    fn launch(&mut self, id: i32) {
        let on_change = forwarder(id, self.clock, self.events.clone());
        let Some(node) = self.nodes.get_mut(&id) else { return };
        if let Err(error) = node.process.start(on_change) {
            self.fail(id, RunModeError::failed(message!("run-mode-cannot-start-node", id), error));
        }
    }

    fn fail(&self, node: i32, error: RunModeError) {
        let _ = self
            .events
            .send(NodeEvent { at: self.clock.now().mono, node, change: NodeChange::Failed(error) });
    }

    /// Checks that at least one replica has the fetched batches in its files. The others may lag.
    fn compare(
        &self,
        TopicPartition { topic, partition }: &TopicPartition,
        batches: &[&[u8]],
    ) -> Result<String, RunModeError> {
        let name = format!("{topic}-{partition}");
        let has_batches = |node: &Node| log_contains(node.log_of(&name).unwrap_or_default(), batches);
        let same: Vec<String> = self
            .nodes
            .iter()
            .filter(|(_, node)| has_batches(node))
            .map(|(id, _)| id.to_string())
            .collect();

        let sizes: Vec<String> = batches.iter().map(|batch| batch.len().to_string()).collect();
        let fetched = message!("run-mode-log-check", name, count = batches.len(), sizes = listed(&sizes));
        match same.as_slice() {
            [] => Err(RunModeError::Failed(message!("run-mode-log-differs", fetched))),
            [one] => Ok(format!("{fetched}; the same bytes are in the log files of node {one}")),
            _ => Ok(format!("{fetched}; the same bytes are in the log files of nodes {}", same.join(", "))),
        }
    }
}

/// Whether a log has every fetched batch, with nothing between them that a consumer must return. Consumers skip markers
/// and aborted batches, and several consumers may fetch the same batch.
fn log_contains(log: Vec<u8>, fetched: &[&[u8]]) -> bool {
    let mut missing: BTreeSet<&[u8]> = fetched.iter().copied().collect();
    let mut is_after_first_fetched = false;
    for batch in Batches::new(log.into()).map_while(Result::ok) {
        if missing.remove(&batch.bytes()[..]) {
            is_after_first_fetched = true;
        } else if is_after_first_fetched && !batch.is_transactional() {
            // No consumer may skip this batch, so the fetched range ends here. Batches that are still missing fail the
            // check.
            break;
        }
    }
    missing.is_empty()
}

/// Joins the sizes with commas. A long list is shortened to its first and last item.
fn listed(sizes: &[String]) -> String {
    match sizes {
        [first, .., last] if sizes.len() > 8 => format!("{first}, …, {last}"),
        _ => sizes.join(", "),
    }
}

impl Node {
    fn new(
        experiment: &Experiment,
        node: &ServerNode,
        steplog: &Path,
        ports: &Ports,
        proxies: &Proxies,
        directory: &Path,
    ) -> Result<Node, RunModeError> {
        let log_dir = directory.join(format!("node-{}", node.id));
        let mut keys = node.properties(experiment, |node, role| ports.address(node.id, role));
        keys.insert("log.dirs".to_owned(), log_dir.display().to_string());
        if let Some(listeners) = keys.get_mut("advertised.listeners") {
            *listeners = on_loopback(listeners, experiment, ports);
        }

        let file = directory.join(format!("node-{}.properties", node.id));
        std::fs::write(&file, properties::write(&keys))
            .map_err(|error| RunModeError::failed(file.display().to_string(), error))?;

        let mut arguments: Vec<OsString> = vec![file.into()];
        for (name, level) in &experiment.cluster.features {
            arguments.extend(["--feature".into(), format!("{name}={level}").into()]);
        }
        let flushes = directory.join(format!("node-{}.flushes", node.id));
        if node_faults(experiment).any(|(_, fault)| fault.verb() == Verb::PowerCut) {
            arguments.extend(["--flushes".into(), flushes.clone().into()]);
        }

        let broker = node
            .roles
            .contains(&Role::Broker)
            .then(|| ports.address(node.id, Role::Broker));
        arguments.extend(route_arguments(proxies.routes(&Party::Node(node.id))));
        let process = NodeProcess::new(steplog.to_owned(), arguments);
        Ok(Node { process, log_dir, flushes, broker, disk_loss: None, restarts: false })
    }

    fn damage_files(&self, loss: DiskLoss) -> io::Result<()> {
        match loss {
            DiskLoss::Unflushed { batches } => power_cut::cut(&self.log_dir, &self.flushes, batches),
            DiskLoss::Everything => remove_directory(&self.log_dir),
            _ => Err(io::Error::other(message!("run-mode-simulator-only"))),
        }
    }

    /// A partition's segments, concatenated.
    fn log_of(&self, partition: &str) -> io::Result<Vec<u8>> {
        let entries = std::fs::read_dir(self.log_dir.join(partition))?;
        let mut segments: Vec<PathBuf> = entries
            .map(|entry| entry.map(|entry| entry.path()))
            .collect::<io::Result<_>>()?;
        segments.retain(|path| path.to_string_lossy().ends_with(LOG_SUFFIX));
        segments.sort();
        let segments: io::Result<Vec<Vec<u8>>> = segments.iter().map(std::fs::read).collect();
        Ok(segments?.concat())
    }
}
