//! Listens on the brokers' ports for clients, on a thread of its own, and intercepts the requests that arrive there.
//!
//! Nodes and our own helper clients bypass it with [`Ports::direct_routes`].

use std::io;
use std::sync::Arc;
use std::sync::mpsc::{Sender, channel};
use std::thread::JoinHandle;

use tokio::sync::mpsc;
use tokio::task::LocalSet;

use super::Interception;
use super::connection::{self, Target};
use crate::native::listener::Listener;
use crate::native::nodes::Ports;
use crate::native::runtime;
use crate::protocol::config::ServerConfig;
use crate::protocol::node::Address;
use crate::simulator::experiment::Role;

/// The handle of the proxy's thread. Dropping it closes the proxy's ports and connections.
#[derive(Debug)]
pub(crate) struct ClientProxy {
    pub interception: Interception,
    orders: mpsc::UnboundedSender<Order>,
    thread: Option<JoinHandle<()>>,
}

/// A broker's port for clients. It must listen only while the broker serves, so that a broker that is down refuses
/// connections.
#[derive(Debug, Clone)]
pub(crate) struct BrokerPort {
    pub advertised: Address,
    address: Address,
    broker: i32,
    target: Target,
    orders: mpsc::UnboundedSender<Order>,
}

/// An open port. Dropping it closes the port, and open connections end when the broker's side does.
pub(crate) struct Listening {
    task: Option<tokio::task::JoinHandle<()>>,
    orders: mpsc::UnboundedSender<Order>,
}

/// A request to the proxy's thread. Each sender carries the result back to the caller, which waits for it.
enum Order {
    Listen(BrokerPort, Sender<io::Result<tokio::task::JoinHandle<()>>>),
    Close(tokio::task::JoinHandle<()>, Sender<()>),
    Stop,
}

impl ClientProxy {
    /// Starts the proxy's thread, which listens on no port yet.
    pub(crate) fn start(brokers: Vec<i32>) -> io::Result<ClientProxy> {
        let interception = Interception::new(brokers);
        let (orders, receiver) = mpsc::unbounded_channel();

        let runtime = runtime()?;
        let shared = interception.clone();
        let run = move || LocalSet::new().block_on(&runtime, execute(receiver, shared));
        let thread = std::thread::Builder::new()
            .name("steplog-proxy".to_owned())
            .spawn(run)?;
        Ok(ClientProxy { interception, orders, thread: Some(thread) })
    }

    /// The port for a broker's clients. A node that is not a broker has none.
    pub(crate) fn port(&self, config: &ServerConfig, ports: &Ports) -> Option<BrokerPort> {
        let target = Target {
            address: config.listeners.first()?.address.clone(),
            request_bytes_max: config.socket_request_max_bytes.unsigned_abs(),
        };
        let broker = config.node_id;
        let advertised = ports.address(broker, Role::Broker);
        let address = ports.bound_address(broker, Role::Broker);
        Some(BrokerPort { advertised, address, broker, target, orders: self.orders.clone() })
    }
}

impl Drop for ClientProxy {
    fn drop(&mut self) {
        let _ = self.orders.send(Order::Stop);
        let _ = self.thread.take().map(JoinHandle::join);
    }
}

impl BrokerPort {
    pub(crate) fn listen(&self) -> Result<Listening, String> {
        let (sender, result) = channel();
        let _ = self.orders.send(Order::Listen(self.clone(), sender));
        let task = result
            .recv()
            .unwrap_or_else(|_| Err(io::Error::other("the proxy has stopped")));
        let task = task.map_err(|error| format!("cannot listen on {}: {error}", self.address))?;
        Ok(Listening { task: Some(task), orders: self.orders.clone() })
    }
}

impl Drop for Listening {
    fn drop(&mut self) {
        let Some(task) = self.task.take() else { return };
        let (sender, closed) = channel();
        // Both fail only if the proxy has stopped, which closed the port too.
        let _ = self.orders.send(Order::Close(task, sender));
        let _ = closed.recv();
    }
}

async fn execute(mut orders: mpsc::UnboundedReceiver<Order>, interception: Interception) {
    let permits = connection::permits();
    loop {
        match orders.recv().await {
            Some(Order::Listen(BrokerPort { address, broker, target, .. }, result)) => {
                let interception = interception.clone();
                let new_hooks = move || interception.connection(broker);
                let task = Listener::bind(&address.host, address.port).map(|listener| {
                    tokio::task::spawn_local(connection::serve(listener, target, Arc::clone(&permits), new_hooks))
                });
                let _ = result.send(task);
            }
            Some(Order::Close(task, closed)) => {
                task.abort();
                let _ = task.await;
                let _ = closed.send(());
            }
            Some(Order::Stop) | None => return,
        }
    }
}
