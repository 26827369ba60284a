//! TCP proxies that apply frame faults and cut links between real processes.
//!
//! In: the pairs to proxy, the frame faults and the nodes' addresses. Out: the [`Routes`] of each client and node, and which
//! faults have fired. Every pair has its own listener, which identifies the connecting side. Frames are forwarded whole.

mod cut_links;
mod in_flight;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::io;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Notify, Semaphore, mpsc};

pub use self::cut_links::CutLinks;
use self::in_flight::InFlight;
use crate::experiment::{Direction, Experiment, FaultKind, FrameFault, Party, Role};
use crate::native::logging::{NETWORK, Throttle};
use crate::native::nodes::HOST;
use crate::native::os;
use crate::native::server_settings::sockets_max;
use crate::native::shell::{Clock, Routes};
use crate::node::{Address, Instant};
use crate::sim::FrameAction;

/// Kafka's default `socket.request.max.bytes`. A larger size means that the peer does not speak Kafka's protocol.
const FRAME_BYTES_MAX: usize = 100 * 1024 * 1024;

/// How long to wait for both peers to close a connection that was cut.
const LINGER: Duration = Duration::from_secs(5);

/// How long to wait when accepting fails, as it does while the process has no file descriptor left.
const ACCEPT_RETRY: Duration = Duration::from_millis(100);

/// A frame fault, by its index in the experiment, has matched a frame.
#[derive(Debug, Clone, Copy)]
pub struct FaultTriggered {
    pub at: Instant,
    pub index: usize,
}

pub struct Proxies {
    injector: Rc<FaultInjector>,
    pub cut_links: Rc<CutLinks>,
    pub triggered: mpsc::UnboundedReceiver<FaultTriggered>,
    /// By connecting client or node.
    routes: BTreeMap<Party, Routes>,
}

/// The experiment's frame faults, shared by all connections.
struct FaultInjector {
    faults: RefCell<Vec<FaultState>>,
    clock: Clock,
    triggered: mpsc::UnboundedSender<FaultTriggered>,
}

struct FaultState {
    index: usize,
    fault: FrameFault,
    armed: bool,
    seen: u64,
}

/// The connecting party, the target node, and the target's listener.
type Link = (Party, i32, Role);

impl Proxies {
    /// Proxies every pair that a fault of the experiment names. `address` returns where a node listens in one of its
    /// roles.
    pub async fn for_faults(
        experiment: &Experiment,
        address: impl Fn(i32, Role) -> Option<Address>,
        clock: Clock,
    ) -> io::Result<Proxies> {
        let faults = experiment.faults.iter().enumerate().filter_map(|(index, fault)| match &fault.what {
            FaultKind::Frame(fault) => Some(FaultState { index, fault: fault.clone(), armed: false, seen: 0 }),
            _ => None,
        });
        Proxies::listen(affected_links(experiment), faults.collect(), address, clock).await
    }

    /// Proxies all traffic between nodes.
    pub async fn between_nodes(
        nodes: &BTreeMap<i32, Vec<Role>>,
        address: impl Fn(i32, Role) -> Address,
    ) -> io::Result<Proxies> {
        let others = |id| nodes.iter().filter(move |(other, _)| **other != id);
        let links = nodes.keys().flat_map(|id| {
            others(*id).flat_map(|(other, roles)| roles.iter().map(|role| (Party::Node(*id), *other, *role)))
        });
        Proxies::listen(links.collect(), Vec::new(), |id, role| Some(address(id, role)), Clock::starting_now()).await
    }

    async fn listen(
        links: BTreeSet<Link>,
        faults: Vec<FaultState>,
        address: impl Fn(i32, Role) -> Option<Address>,
        clock: Clock,
    ) -> io::Result<Proxies> {
        let (sender, triggered) = mpsc::unbounded_channel();
        let injector = Rc::new(FaultInjector { faults: RefCell::new(faults), clock, triggered: sender });
        let cut_links = Rc::new(CutLinks::default());
        os::raise_open_file_limit();
        // A proxied connection has two sockets.
        let connections = Arc::new(Semaphore::new((sockets_max() / 2).min(Semaphore::MAX_PERMITS)));
        let mut routes: BTreeMap<Party, Routes> = BTreeMap::new();
        for (client, node, listener) in links {
            let Some(target) = address(node, listener) else { continue };
            let socket = TcpListener::bind((HOST, 0)).await?;
            let port = socket.local_addr()?.port();
            let proxy = Address { host: HOST.to_owned(), port };
            routes.entry(client.clone()).or_default().insert(target.clone(), proxy);
            let (injector, cut_links) = (Rc::clone(&injector), Rc::clone(&cut_links));
            let pair = Rc::new(Pair { client, node, listener, target, injector, cut_links });
            tokio::task::spawn_local(pair.serve(socket, Arc::clone(&connections)));
        }
        Ok(Proxies { injector, cut_links, triggered, routes })
    }

    /// The proxy addresses that a client or node must connect to.
    pub fn routes(&self, who: &Party) -> Routes {
        self.routes.get(who).cloned().unwrap_or_default()
    }

    /// The same routes as arguments of `steplog broker`.
    pub fn arguments(&self, node: i32) -> impl Iterator<Item = OsString> {
        let routes = self.routes.get(&Party::Node(node)).into_iter().flatten();
        routes.map(|(to, proxy)| format!("--route={to}={proxy}").into())
    }

    /// Starts counting frames for the fault with this index.
    pub fn arm(&self, index: usize) {
        for state in self.injector.faults.borrow_mut().iter_mut().filter(|state| state.index == index) {
            state.armed = true;
        }
    }
}

/// The links that the experiment's faults affect.
fn affected_links(experiment: &Experiment) -> BTreeSet<Link> {
    let mut pairs = BTreeSet::new();
    for fault in &experiment.faults {
        match &fault.what {
            FaultKind::Frame(fault) => _ = pairs.insert((fault.client.clone(), fault.node, fault.listener)),
            FaultKind::CutLink { between: [one, other], .. } => {
                for (client, server) in [(one, other), (other, one)] {
                    let Party::Node(id) = server else { continue };
                    let roles =
                        experiment.cluster.nodes.iter().filter(|node| node.id == *id).flat_map(|node| &node.roles);
                    pairs.extend(roles.map(|role| (client.clone(), *id, *role)));
                }
            }
            _ => {}
        }
    }
    pairs
}

/// The proxy between a connecting party and one listener of a node.
struct Pair {
    client: Party,
    node: i32,
    listener: Role,
    target: Address,
    injector: Rc<FaultInjector>,
    cut_links: Rc<CutLinks>,
}

/// What both directions of one connection share.
#[derive(Default)]
struct Shared {
    in_flight: RefCell<InFlight>,
    /// For each duplicated request, whether its first response has been forwarded.
    duplicated: RefCell<BTreeMap<i32, bool>>,
    stop: StopFlag,
}

/// Stops forwarding in both directions of a connection.
#[derive(Default)]
struct StopFlag {
    is_stopped: Cell<bool>,
    notify: Notify,
}

impl StopFlag {
    fn set(&self) {
        self.is_stopped.set(true);
        self.notify.notify_waiters();
    }

    async fn wait(&self) {
        let notified = self.notify.notified();
        if !self.is_stopped.get() {
            notified.await;
        }
    }
}

/// Why forwarding ended in one direction. The greater of the two values decides how the connection is closed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum End {
    /// The sender closed the connection normally.
    Finished,
    /// The other direction stopped the connection.
    Stopped,
    /// A fault cut the connection. The peers see the close only after this delay.
    Cut(Duration),
    /// Reading from the sender or writing to the receiver failed.
    Reset,
}

impl Pair {
    async fn serve(self: Rc<Self>, listener: TcpListener, connections: Arc<Semaphore>) {
        let mut full = Throttle::once_a_minute();
        loop {
            match listener.accept().await {
                Ok((stream, _)) => match Arc::clone(&connections).try_acquire_owned() {
                    Ok(permit) => {
                        let pair = Rc::clone(&self);
                        tokio::task::spawn_local(async move {
                            pair.connect(stream).await;
                            drop(permit);
                        });
                    }
                    Err(_) => full.run(self.injector.clock.now().mono, |suppressed| {
                        tracing::warn!(target: NETWORK, suppressed, "The proxy rejected a connection. Raise the limit on open files with ulimit -n");
                    }),
                },
                Err(_) => tokio::time::sleep(ACCEPT_RETRY).await,
            }
        }
    }

    /// Waits while the link is cut in this direction.
    async fn wait_for_link(&self, direction: Direction) {
        let node = Party::Node(self.node);
        match direction {
            Direction::Request => self.cut_links.wait_until_connected(&self.client, &node).await,
            Direction::Response => self.cut_links.wait_until_connected(&node, &self.client).await,
        }
    }

    async fn connect(self: Rc<Self>, client: TcpStream) {
        // The TCP handshake needs both directions.
        self.wait_for_link(Direction::Request).await;
        self.wait_for_link(Direction::Response).await;
        let Ok(server) = TcpStream::connect((self.target.host.as_str(), self.target.port)).await else {
            return reset(&client);
        };
        for stream in [&client, &server] {
            // This fails only on a broken socket, which the first read reports.
            let _ = stream.set_nodelay(true);
        }
        let (mut from_client, mut to_client) = client.into_split();
        let (mut from_server, mut to_server) = server.into_split();
        let shared = Shared::default();
        let requests = self.forward(Direction::Request, &mut from_client, &mut to_server, &shared);
        let responses = self.forward(Direction::Response, &mut from_server, &mut to_client, &shared);
        let (requests, responses) = tokio::join!(requests, responses);
        let delay = match requests.max(responses) {
            End::Finished | End::Stopped => return,
            End::Reset => {
                reset(to_client.as_ref());
                return reset(to_server.as_ref());
            }
            End::Cut(delay) => delay,
        };
        // Forward nothing, and close both ends normally after the delay. Keep reading: with unread data the kernel
        // would send a reset instead, which can discard data that was already delivered.
        let _ = tokio::time::timeout(delay, async {
            tokio::join!(discard(&mut from_client), discard(&mut from_server));
            std::future::pending::<()>().await;
        })
        .await;
        let _ = tokio::join!(to_client.shutdown(), to_server.shutdown());
        let ends = async { tokio::join!(discard(&mut from_client), discard(&mut from_server)) };
        let _ = tokio::time::timeout(LINGER, ends).await;
    }

    /// Forwards frames in one direction until it ends.
    async fn forward(
        &self,
        direction: Direction,
        from: &mut OwnedReadHalf,
        to: &mut OwnedWriteHalf,
        shared: &Shared,
    ) -> End {
        loop {
            let frame = tokio::select! {
                biased;
                () = shared.stop.wait() => return End::Stopped,
                frame = read_frame(from) => frame,
            };
            tokio::select! {
                biased;
                () = shared.stop.wait() => return End::Stopped,
                () = self.wait_for_link(direction) => {}
            }
            let forwarded = match frame {
                Ok(Some(frame)) => {
                    let action = self.action_for(direction, &frame, shared);
                    if action.is_none() && direction == Direction::Response && is_duplicate_response(&frame, shared) {
                        continue;
                    }
                    forward_frame(&frame, action, to, shared).await
                }
                Ok(None) => {
                    let _ = to.shutdown().await;
                    return End::Finished;
                }
                Err(_) => Err(End::Reset),
            };
            if let Err(end) = forwarded {
                shared.stop.set();
                return end;
            }
        }
    }

    /// Tracks the frame's correlation id, and returns the action of the fault that it triggers, if any.
    fn action_for(&self, direction: Direction, frame: &[u8], shared: &Shared) -> Option<FrameAction> {
        let (key, correlation_id) = match direction {
            Direction::Request => {
                let key = i16::from_be_bytes(*frame.get(4..)?.first_chunk()?);
                let correlation_id = int_at(frame, 8)?;
                shared.in_flight.borrow_mut().push(correlation_id, key);
                (key, correlation_id)
            }
            Direction::Response => {
                let correlation_id = int_at(frame, 4)?;
                (shared.in_flight.borrow_mut().complete(correlation_id)?, correlation_id)
            }
        };
        let action = self.injector.count(|fault| {
            (&fault.client, fault.node, fault.listener, fault.api_key, fault.direction)
                == (&self.client, self.node, self.listener, key, direction)
        })?;
        if action == FrameAction::SendAgain {
            shared.duplicated.borrow_mut().insert(correlation_id, false);
        }
        Some(action)
    }
}

impl FaultInjector {
    /// Counts a frame for every armed fault that matches it. Returns the action of one whose `nth` frame it is.
    fn count(&self, is_match: impl Fn(&FrameFault) -> bool) -> Option<FrameAction> {
        let mut faults = self.faults.borrow_mut();
        let mut action = None;
        for state in faults.iter_mut().filter(|state| state.armed && is_match(&state.fault)) {
            state.seen += 1;
            if state.seen == state.fault.nth {
                action = Some(state.fault.action);
                // It fails only after the run has ended.
                let _ = self.triggered.send(FaultTriggered { at: self.clock.now().mono, index: state.index });
            }
        }
        action
    }
}

/// Forwards one frame, applying its fault if it has one.
async fn forward_frame(
    frame: &[u8],
    action: Option<FrameAction>,
    to: &mut OwnedWriteHalf,
    shared: &Shared,
) -> Result<(), End> {
    match action {
        Some(FrameAction::CutBefore(delay)) => return Err(End::Cut(std_duration(delay))),
        Some(FrameAction::CutAfter(delay)) => {
            // Stop first, so that the response cannot be forwarded during the write.
            shared.stop.set();
            let _ = to.write_all(frame).await;
            return Err(End::Cut(std_duration(delay)));
        }
        Some(FrameAction::Hold(span)) => {
            tokio::select! {
                () = tokio::time::sleep(std_duration(span)) => {}
                () = shared.stop.wait() => return Err(End::Stopped),
            }
        }
        Some(FrameAction::SendAgain) => to.write_all(frame).await.map_err(|_| End::Reset)?,
        None => {}
    }
    to.write_all(frame).await.map_err(|_| End::Reset)
}

/// Whether this is the second response to a duplicated request.
fn is_duplicate_response(frame: &[u8], shared: &Shared) -> bool {
    let Some(correlation_id) = int_at(frame, 4) else { return false };
    let mut duplicated = shared.duplicated.borrow_mut();
    match duplicated.get_mut(&correlation_id) {
        None => false,
        Some(has_response) if !*has_response => {
            *has_response = true;
            false
        }
        Some(_) => {
            duplicated.remove(&correlation_id);
            true
        }
    }
}

/// Reads one frame with its size prefix. `None` if the peer has closed the connection.
async fn read_frame(from: &mut OwnedReadHalf) -> io::Result<Option<Vec<u8>>> {
    let mut frame = vec![0; 4];
    match from.read_exact(&mut frame).await {
        Ok(_) => {}
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(None),
        Err(error) => return Err(error),
    }
    let size = int_at(&frame, 0).and_then(|size| usize::try_from(size).ok()).filter(|size| *size <= FRAME_BYTES_MAX);
    let size = size.ok_or_else(|| io::Error::new(io::ErrorKind::InvalidData, "invalid Kafka frame size"))?;
    frame.resize(4 + size, 0);
    from.read_exact(&mut frame[4..]).await?;
    Ok(Some(frame))
}

async fn discard(from: &mut OwnedReadHalf) {
    let mut sink = [0; 4096];
    while from.read(&mut sink).await.is_ok_and(|read| read > 0) {}
}

/// Makes the peer see a reset when the stream is dropped, as it would without the proxy.
fn reset(stream: &TcpStream) {
    let _ = stream.set_zero_linger();
}

fn int_at(bytes: &[u8], at: usize) -> Option<i32> {
    bytes.get(at..)?.first_chunk().map(|bytes| i32::from_be_bytes(*bytes))
}

fn std_duration(span: crate::node::Duration) -> Duration {
    Duration::from_micros(span.0)
}
