//! Runs the experiment's clients, each on its own thread.

use std::collections::BTreeMap;

use tokio::sync::mpsc;

use super::RunModeError;
use crate::basics::message::message;
use crate::native;
use crate::native::proxy::Proxies;
use crate::native::shell::{Clock, Handle};
use crate::protocol::node::{CallId, Command, Instant, Reply, Rng};
use crate::simulator::experiment::ClientConfig;
use crate::simulator::runner::{Order, Programs};
use crate::simulator::script::Party;

#[derive(Debug)]
pub(crate) struct ClientReply {
    /// When the client replied. The director may receive it later.
    pub at: Instant,
    /// Index into the experiment's clients.
    pub client: usize,
    pub call: CallId,
    pub reply: Reply,
}

pub(crate) struct Clients {
    /// The running clients by index. Dropping a handle stops the client and closes its sockets.
    handles: BTreeMap<usize, Handle>,
    pub replies: mpsc::UnboundedReceiver<ClientReply>,
    sender: mpsc::UnboundedSender<ClientReply>,
    bootstrap_servers: String,
    seed: u64,
    /// A source of seeds for each client, so that each restart draws a new seed.
    seeds: BTreeMap<usize, Rng>,
    clock: Clock,
}

impl Clients {
    pub(crate) fn start(
        programs: &Programs,
        bootstrap_servers: String,
        proxies: &Proxies,
        seed: u64,
        clock: Clock,
    ) -> Result<Clients, RunModeError> {
        let (sender, replies) = mpsc::unbounded_channel();
        let handles = BTreeMap::new();
        let seeds = BTreeMap::new();
        let mut clients = Clients { handles, replies, sender, bootstrap_servers, seed, seeds, clock };
        for index in (0..programs.experiment().clients.len()).filter(|index| !programs.is_started_by_program(*index)) {
            clients.spawn(index, programs, proxies)?;
        }
        Ok(clients)
    }

    fn spawn(&mut self, index: usize, programs: &Programs, proxies: &Proxies) -> Result<(), RunModeError> {
        let Some(client) = programs.client_to_start(index) else { return Ok(()) };
        let seeds = self
            .seeds
            .entry(index)
            .or_insert_with(|| Rng::new(self.seed).fork(&client.name));

        let config = ClientConfig::read(programs.experiment(), &client, &self.bootstrap_servers)
            .map_err(|error| RunModeError::failed(&client.name, error))?;
        let node = config.make(&client.name, seeds.next_u64());

        let sender = self.sender.clone();
        let clock = self.clock;
        let routes = proxies.routes(&Party::Client(client.name.clone()));
        let handle = native::client::spawn(&client.name, node, clock, routes, move |call, reply| {
            // It fails only after the run has ended.
            let _ = sender.send(ClientReply { at: clock.now().mono, client: index, call, reply });
        });
        let handle = handle.map_err(|error| RunModeError::failed(message!("run-mode-cannot-start-client"), error))?;
        self.handles.insert(index, handle);
        Ok(())
    }

    pub(crate) fn submit(&mut self, order: Order, programs: &Programs, proxies: &Proxies) -> Result<(), RunModeError> {
        let Order { client, call, command, .. } = order;
        match command {
            Command::Crash => {
                self.handles.remove(&client);
            }
            Command::Restart => {
                self.spawn(client, programs, proxies)?;
                // This cannot fail: `self` owns the receiver.
                let _ = self
                    .sender
                    .send(ClientReply { at: self.clock.now().mono, client, call, reply: Reply::Done });
            }
            command => {
                if let Some(handle) = self.handles.get(&client) {
                    handle.command(call, command);
                }
            }
        }
        Ok(())
    }
}
