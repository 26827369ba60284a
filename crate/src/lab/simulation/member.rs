//! The state machine in a process of the simulated cluster. A [`Member`] is one of these:
//!
//! - a server, which is a broker or a controller, with its disk;
//! - a client of the experiment;
//! - a command that runs in a terminal of the console;
//! - a *gateway*, through which real clients outside the simulator enter it;
//! - a *relay*, which takes the place of a server that runs as a native process.
//!
//! No experiment declares the last three. They share the variant [`Member::Tool`].

use std::sync::Arc;

use super::real::Relay;
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::{Client, ConfigError};
use crate::kafka::log::LOG_SUFFIX;
use crate::kafka::server::Server;
use crate::kafka::tools::Tool;
use crate::lab::console;
use crate::lab::gateway::Gateway;
use crate::protocol::disk::{Disk, DiskError, FileId, MemoryDisk};
use crate::protocol::node::{At, ConnId, Effect, Input, Instant, Node};
use crate::protocol::record::without_last_batches;
use crate::simulator::experiment::{BadConfig, ClientConfig, Experiment, ServerNode};
use crate::simulator::sim::{DiskLoss, Machine};

#[derive(Clone)]
pub enum Member {
    Server(Box<Server<MemoryDisk>>),
    Client(Box<ClientProcess>),
    /// Any other kind of process: a terminal's tool, a gateway or a relay.
    Tool(Box<ToolProcess>),
}

/// A client, with the configuration to recreate it after a restart.
#[derive(Clone)]
pub struct ClientProcess {
    name: Arc<str>,
    config: Arc<ClientConfig>,
    client: Client,
}

/// A process that no experiment declares.
#[derive(Clone)]
pub struct ToolProcess(Undeclared);

#[derive(Clone)]
enum Undeclared {
    Terminal(Box<console::Process>),
    Gateway(Box<Gateway>),
    Relay(Box<Relay>),
}

impl Member {
    pub(crate) fn for_node(experiment: &Experiment, node: &ServerNode) -> Result<Member, BadConfig> {
        Ok(Member::Server(Box::new(experiment.simulated_server(node)?)))
    }

    pub(crate) fn for_client(
        experiment: &Experiment,
        client: &crate::simulator::script::Client,
    ) -> Result<Member, BadConfig> {
        let config = experiment.simulated_client_config(client)?;
        // The seed does not matter, because `boot` makes the client again before it runs.
        let unbooted = config.make(&client.name, 0);
        let process = ClientProcess { name: client.name.as_str().into(), config: Arc::new(config), client: unbooted };
        Ok(Member::Client(Box::new(process)))
    }

    /// The node in this process. For a relay, it is the server that holds the native node's settings and files.
    pub fn as_server(&self) -> Option<&Server<MemoryDisk>> {
        if let Member::Server(server) = self { Some(server) } else { Some(&self.as_relay()?.server) }
    }

    pub(super) fn relay(relay: Relay) -> Member {
        Member::Tool(Box::new(ToolProcess(Undeclared::Relay(Box::new(relay)))))
    }

    pub(super) fn as_relay(&self) -> Option<&Relay> {
        let Member::Tool(process) = self else { return None };
        if let Undeclared::Relay(relay) = &process.0 { Some(relay) } else { None }
    }

    pub(super) fn as_relay_mut(&mut self) -> Option<&mut Relay> {
        let Member::Tool(process) = self else { return None };
        if let Undeclared::Relay(relay) = &mut process.0 { Some(relay) } else { None }
    }

    pub(super) fn as_client(&self) -> Option<&Client> {
        if let Member::Client(process) = self { Some(&process.client) } else { None }
    }

    pub(super) fn terminal(process: console::Process) -> Member {
        Member::Tool(Box::new(ToolProcess(Undeclared::Terminal(Box::new(process)))))
    }

    pub(super) fn gateway(gateway: Gateway) -> Member {
        Member::Tool(Box::new(ToolProcess(Undeclared::Gateway(Box::new(gateway)))))
    }

    pub(crate) fn as_tool(&self) -> Option<&Tool> {
        let Member::Tool(process) = self else { return None };
        if let Undeclared::Terminal(process) = &process.0 { process.as_tool() } else { None }
    }

    pub(crate) fn as_gateway(&self) -> Option<&Gateway> {
        let Member::Tool(process) = self else { return None };
        if let Undeclared::Gateway(gateway) = &process.0 { Some(gateway) } else { None }
    }

    pub(crate) fn as_gateway_mut(&mut self) -> Option<&mut Gateway> {
        let Member::Tool(process) = self else { return None };
        if let Undeclared::Gateway(gateway) = &mut process.0 { Some(gateway) } else { None }
    }
}

impl ClientProcess {
    /// Checks that the client accepts these settings, without applying them.
    pub(crate) fn accepts(&self, keys: &BTreeMap<String, String>) -> Result<(), ConfigError> {
        self.client.clone().configure(keys)
    }
}

impl Node for ToolProcess {
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        match &mut self.0 {
            Undeclared::Terminal(process) => process.handle(at, input, out),
            Undeclared::Gateway(gateway) => gateway.handle(at, input, out),
            Undeclared::Relay(relay) => relay.handle(at, input, out),
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        match &self.0 {
            Undeclared::Terminal(process) => process.next_timeout(),
            Undeclared::Gateway(gateway) => gateway.next_timeout(),
            Undeclared::Relay(relay) => relay.next_timeout(),
        }
    }
}

impl Node for Member {
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        match self {
            Member::Server(server) => server.handle(at, input, out),
            Member::Client(process) => process.client.handle(at, input, out),
            Member::Tool(tool) => tool.handle(at, input, out),
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        match self {
            Member::Server(server) => server.next_timeout(),
            Member::Client(process) => process.client.next_timeout(),
            Member::Tool(tool) => tool.next_timeout(),
        }
    }
}

impl Machine for Member {
    fn boot(&mut self, seed: u64) {
        match self {
            Member::Server(server) => {
                // A crash closes the open files, but keeps the written data.
                let mut disk = server.disk().clone();
                disk.process_kill();
                **server = Server::new(server.config().clone(), disk, seed);
            }
            Member::Client(process) => process.client = process.config.make(&process.name, seed),
            Member::Tool(tool) => match &mut tool.0 {
                Undeclared::Terminal(process) => process.boot(seed),
                Undeclared::Relay(relay) => **relay = Relay::new(relay.server.clone()),
                Undeclared::Gateway(_) => {}
            },
        }
    }

    fn flush(&mut self, file: FileId) -> Result<(), DiskError> {
        // Only a server has a disk.
        let Member::Server(server) = self else { return Ok(()) };
        server.disk_mut().flush(file)
    }

    fn inject_error(&mut self, conn: ConnId, correlation_id: i32, error_code: i16) {
        if let Member::Server(server) = self
            && let Some(connections) = server.broker_connections()
        {
            connections.inject_error(conn, correlation_id, crate::protocol::wire::ErrorCode(error_code));
        }
    }

    fn lose(&mut self, loss: DiskLoss) {
        let Member::Server(server) = self else { return };
        match loss {
            DiskLoss::Everything => *server.disk_mut() = MemoryDisk::new(),
            DiskLoss::Unflushed { batches: None } => server.disk_mut().power_cut(),
            DiskLoss::Unflushed { batches: Some(batches) } => {
                server
                    .disk_mut()
                    .lose_tails(LOG_SUFFIX, |unflushed| without_last_batches(unflushed, batches));
            }
            DiskLoss::Tail { bytes } => {
                server
                    .disk_mut()
                    .lose_tails(LOG_SUFFIX, |unflushed| (unflushed.len() as u64).saturating_sub(bytes.into()));
            }
            DiskLoss::LogDir(number) => {
                let config = server.config();
                // The directory of the metadata log is the root of the disk, whose path is empty. So the whole disk
                // fails for that directory, and also for an unknown one.
                let path = match config.log_dirs.get(number as usize) {
                    Some(log_dir) if *log_dir != config.metadata_log_dir => log_dir.clone(),
                    _ => String::new(),
                };
                server.disk_mut().fail(&path);
            }
        }
    }
}
