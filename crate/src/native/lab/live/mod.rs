//! The host of `steplog lab --listen`: runs an embedded cluster on the real clock, and serves its brokers over TCP.
//!
//! One task owns the cluster. The sockets' tasks and the HTTP endpoints send it [`Message`]s.
//!
//! The cluster is a simulation with a virtual clock, which has already run during its start-up. So the cluster's time
//! is the real time since the host started, plus `clock_offset`. Each round of [`Host::run`] sets the virtual clock to
//! the present, applies the messages, handles a *slice* of the events that are due, and waits for more work.

mod endpoints;
mod socket;
mod startup;

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::sync::Arc;

use tokio::net::TcpStream;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};
use tokio::task::JoinHandle;

use crate::embedded::{BrokerState, BrokerStatus, Cluster, Event, SocketEvent, SocketId, SocketInput};
use crate::experiment::Role;
use crate::gateway::ClientAddresses;
use crate::native::listener::Listener;
use crate::native::nodes::{ClientAccess, Ports};
use crate::native::server_settings::sockets_max;
use crate::native::shell::Clock;
use crate::node::{Address, Duration, Instant};

pub use self::endpoints::Endpoints;
pub use self::startup::{BROKERS, start_cluster};

/// How many events the cluster handles before other tasks get a turn. That takes a few milliseconds.
const EVENTS_PER_SLICE: u32 = 2_000;
/// How far the cluster may run ahead of real time. Without it, every hop between brokers would wait for a timer.
const LOOKAHEAD: Duration = Duration::from_ms(2);
/// A smaller difference between the cluster's wall clock and the system's is drift, not a jump.
const CLOCK_TOLERANCE_MS: u64 = 1_000;

/// What the other tasks send to the task that owns the cluster.
enum Message {
    Accepted { broker: i32, stream: TcpStream, permit: OwnedSemaphorePermit },
    Socket(SocketId, SocketInput),
    Call(Box<dyn FnOnce(&mut Cluster) + Send>),
}

/// The queue to the host needs no bound: each socket limits its own backlog, and each endpoint waits for its call.
type Sender = mpsc::UnboundedSender<Message>;

pub struct Host {
    cluster: Cluster,
    clock: Clock,
    /// The cluster's time when `clock` started.
    clock_offset: Duration,
    /// The cluster's wall clock at its time 0, as last set.
    start_time_ms: i64,
    ports: Ports,
    /// The task that accepts connections, by broker id. A broker has none while it refuses connections.
    listeners: BTreeMap<i32, JoinHandle<()>>,
    sockets: BTreeMap<SocketId, mpsc::UnboundedSender<SocketEvent>>,
    socket_permits: Arc<Semaphore>,
    next_socket: SocketId,
    sender: Sender,
    messages: mpsc::UnboundedReceiver<Message>,
    has_warned_of_memory: bool,
}

impl Host {
    /// Opens the brokers' ports. An error includes the unavailable address.
    pub fn listen(cluster: Cluster, clients: ClientAddresses) -> Result<Host, (Address, io::Error)> {
        let brokers: Vec<_> = cluster
            .brokers()
            .iter()
            .map(|broker| (broker.id, Role::Broker))
            .collect();
        // Each listener holds a permit while it waits for a connection, so one more permit per broker is needed.
        let permits = sockets_max()
            .saturating_add(brokers.len())
            .min(Semaphore::MAX_PERMITS);

        let (sender, messages) = mpsc::unbounded_channel();
        let mut host = Host {
            clock: Clock::starting_now(),
            clock_offset: cluster.now().since(Instant::ZERO),
            start_time_ms: 0,
            cluster,
            ports: Ports::reserve_for_clients(&brokers, clients, ClientAccess::Direct)?,
            listeners: BTreeMap::new(),
            sockets: BTreeMap::new(),
            socket_permits: Arc::new(Semaphore::new(permits)),
            next_socket: 0,
            sender,
            messages,
            has_warned_of_memory: false,
        };

        host.cluster.limit_sockets(sockets_max());
        host.follow_clocks();
        host.cluster.advertise(host.addresses());
        for broker in host.cluster.brokers() {
            host.update_listener(broker)?;
        }
        Ok(host)
    }

    /// The advertised addresses, by broker id.
    pub fn addresses(&self) -> BTreeMap<i32, Address> {
        self.cluster
            .brokers()
            .iter()
            .map(|broker| (broker.id, self.ports.address(broker.id, Role::Broker)))
            .collect()
    }

    pub fn endpoints(&self) -> Endpoints {
        Endpoints(self.sender.clone())
    }

    pub async fn run(mut self) -> ! {
        let mut messages = Vec::new();
        loop {
            let now = self.follow_clocks();
            let limit = now + LOOKAHEAD;
            for message in messages.drain(..) {
                self.handle_message(message);
            }
            for event in self.cluster.run(limit, EVENTS_PER_SLICE) {
                self.handle_event(event);
            }

            let next_event_at = self.cluster.next_event_at().unwrap_or(Instant(u64::MAX));
            // Sockets, the page and signals are served between slices, even under load.
            tokio::task::yield_now().await;

            // If the slice has ended with events still due, only the messages that are already there are taken.
            let has_caught_up = next_event_at > limit;
            if has_caught_up || !self.messages.is_empty() {
                self.receive_messages(&mut messages, next_event_at).await;
            }
        }
    }

    /// Takes all queued messages. If there is none, waits for one, but only until the cluster's next event may run.
    async fn receive_messages(&mut self, messages: &mut Vec<Message>, next_event_at: Instant) {
        // Subtracting `clock_offset` converts the cluster's time to that of `clock`.
        let deadline = self.clock.deadline(next_event_at - self.clock_offset - LOOKAHEAD);
        let _ = tokio::time::timeout_at(deadline, self.messages.recv_many(messages, usize::MAX)).await;
    }

    /// Sets the cluster's clock to the present, and returns that time. If the system's wall clock has jumped, as it
    /// does after a laptop's sleep, the cluster's wall clock is made to jump too.
    fn follow_clocks(&mut self) -> Instant {
        let real = self.clock.now();
        let now = real.mono + self.clock_offset;
        self.cluster.set_clock(now);

        let start_time_ms = real.wall_ms.saturating_sub_unsigned(now.since(Instant::ZERO).as_ms());
        if start_time_ms.abs_diff(self.start_time_ms) > CLOCK_TOLERANCE_MS {
            self.start_time_ms = start_time_ms;
            self.cluster.set_start_time(start_time_ms);
        }
        now
    }

    fn handle_message(&mut self, message: Message) {
        match message {
            Message::Accepted { broker, stream, permit } => {
                let id = self.next_socket;
                self.next_socket += 1;
                let (sender, events) = mpsc::unbounded_channel();
                self.sockets.insert(id, sender);
                self.cluster.socket_input(id, SocketInput::Open { broker });
                tokio::spawn(socket::serve(id, stream, events, self.sender.clone(), permit));
            }
            Message::Socket(id, input) => {
                if input == SocketInput::Close {
                    self.sockets.remove(&id);
                }
                self.cluster.socket_input(id, input);
            }
            Message::Call(call) => call(&mut self.cluster),
        }
    }

    fn handle_event(&mut self, event: Event) {
        match event {
            Event::Socket(id, event) => {
                if let Some(socket) = self.sockets.get(&id) {
                    // Its task may have ended already.
                    let _ = socket.send(event);
                }
            }
            Event::BrokersChanged => {
                for broker in self.cluster.brokers() {
                    if let Err((Address { port, .. }, error)) = self.update_listener(broker) {
                        warn(&format!(
                            "Broker {} cannot listen on port {port}: {error}. Free the port and restart it.",
                            broker.id
                        ));
                    }
                }
            }
            // Most clients show only the standard text of POLICY_VIOLATION, so the reason is printed here, once.
            Event::MemoryFull(reason) => {
                if !self.has_warned_of_memory {
                    self.has_warned_of_memory = true;
                    warn(&format!("Rejecting records with POLICY_VIOLATION. {reason}"));
                }
            }
            Event::LimitReached(reason) => warn(reason),
            Event::RecordingStopped(reason) => warn(&reason),
            // Old records need no warning here: the cluster's clock is the system's, so the producer chose their
            // timestamps.
            Event::OldRecords { .. } | Event::Reply(..) => {}
        }
    }

    /// Closes a broker's port while the broker is down or starting, so that connections are refused. In every other
    /// state the port is open. That includes a power cut, because a machine without power does not refuse connections.
    fn update_listener(&mut self, BrokerStatus { id, state, .. }: BrokerStatus) -> Result<(), (Address, io::Error)> {
        if matches!(state, BrokerState::Down | BrokerState::Starting) {
            if let Some(listener) = self.listeners.remove(&id) {
                listener.abort();
            }
        } else if !self.listeners.contains_key(&id) {
            let address = self.ports.bound_address(id, Role::Broker);
            let listener = Listener::bind(&address.host, address.port).map_err(|error| (address, error))?;
            let accept = socket::accept(id, listener, Arc::clone(&self.socket_permits), self.sender.clone());
            self.listeners.insert(id, tokio::spawn(accept));
        }
        Ok(())
    }
}

fn warn(message: &str) {
    // `eprintln!` would panic if the terminal is gone.
    let _ = writeln!(io::stderr(), "steplog: warning: {message}");
}
