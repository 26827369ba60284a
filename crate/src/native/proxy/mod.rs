//! TCP proxies that apply frame faults and cut links between real processes.
//!
//! There are two kinds of proxy, and `connection` forwards the frames of both. [`ClientProxy`] is in front of the
//! brokers, for any client. [`Proxies`] is between our own clients and nodes. It has a listener for each pair of a
//! connecting party and a target, so the listener identifies who connects. Each party gets [`Routes`], which make it
//! connect to its listeners in place of the nodes.

mod clients;
mod connection;
mod cut_links;
mod in_flight;
mod interception;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::io;
use std::rc::Rc;
use std::sync::Arc;

use bytes::Bytes;
use tokio::sync::mpsc;

pub(crate) use self::clients::{BrokerPort, ClientProxy, Listening};
use self::connection::{Hooks, Target};
pub(crate) use self::cut_links::{CutLinks, Directions};
use self::in_flight::InFlight;
pub(crate) use self::interception::Interception;
use crate::lab::gateway::LOOPBACK;
use crate::native::listener::Listener;
use crate::native::shell::{Clock, Routes};
use crate::protocol::node::{Address, Instant};
use crate::simulator::experiment::{Direction, Experiment, FaultKind, FrameFault, Role};
use crate::simulator::intercept::Action;
use crate::simulator::script::Party;

/// Kafka's default `socket.request.max.bytes`. A larger size means that the peer does not speak Kafka's protocol.
const REQUEST_BYTES_MAX: u32 = 100 * 1024 * 1024;

/// A frame fault, by its index in the experiment, has matched a frame.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FaultTriggered {
    pub at: Instant,
    pub index: usize,
}

pub(crate) struct Proxies {
    injector: Rc<FaultInjector>,
    pub cut_links: Rc<CutLinks>,
    pub triggered: mpsc::UnboundedReceiver<FaultTriggered>,
    /// The routes of each client or node that connects through a proxy.
    routes: BTreeMap<Party, Routes>,
}

/// The experiment's frame faults, shared by all connections.
struct FaultInjector {
    faults: RefCell<Vec<FaultState>>,
    clock: Clock,
    triggered: mpsc::UnboundedSender<FaultTriggered>,
}

struct FaultState {
    /// The fault's index in the experiment.
    index: usize,
    fault: FrameFault,
    /// Whether the fault counts frames yet.
    armed: bool,
    /// How many matching frames it has counted.
    seen: u64,
}

/// The connecting party, the target node, and the target's listener.
type Link = (Party, i32, Role);

impl Proxies {
    /// Proxies every pair that a fault of the experiment names. `address` returns where a node listens in one of its
    /// roles.
    pub(crate) async fn for_faults(
        experiment: &Experiment,
        address: impl Fn(i32, Role) -> Option<Address>,
        clock: Clock,
    ) -> io::Result<Proxies> {
        let faults = experiment
            .faults
            .iter()
            .enumerate()
            .filter_map(|(index, fault)| match &fault.what {
                FaultKind::Frame(fault) => Some(FaultState { index, fault: fault.clone(), armed: false, seen: 0 }),
                _ => None,
            });
        Proxies::listen(affected_links(experiment), faults.collect(), address, clock).await
    }

    /// Proxies all traffic between nodes.
    pub(crate) async fn between_nodes(
        nodes: &BTreeMap<i32, Vec<Role>>,
        address: impl Fn(i32, Role) -> Address,
    ) -> io::Result<Proxies> {
        let mut links = BTreeSet::new();
        for id in nodes.keys() {
            for (other, roles) in nodes.iter().filter(|(other, _)| *other != id) {
                links.extend(roles.iter().map(|role| (Party::Node(*id), *other, *role)));
            }
        }
        Proxies::listen(links, Vec::new(), |id, role| Some(address(id, role)), Clock::starting_now()).await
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
        let permits = connection::permits();

        let mut routes: BTreeMap<Party, Routes> = BTreeMap::new();
        for (client, node, role) in links {
            let Some(target) = address(node, role) else { continue };
            let socket = Listener::bind(LOOPBACK, 0)?;
            let proxy = Address { host: LOOPBACK.to_owned(), port: socket.port };
            routes
                .entry(client.clone())
                .or_default()
                .insert(target.clone(), proxy);

            let injector = Rc::clone(&injector);
            let cut_links = Rc::clone(&cut_links);
            let target = Target { address: target, request_bytes_max: REQUEST_BYTES_MAX };
            tokio::task::spawn_local(connection::serve(socket, target, Arc::clone(&permits), move || LinkHooks {
                link: (client.clone(), node, role),
                injector: Rc::clone(&injector),
                cut_links: Rc::clone(&cut_links),
                in_flight: RefCell::default(),
            }));
        }
        Ok(Proxies { injector, cut_links, triggered, routes })
    }

    /// The proxy addresses that a client or node must connect to.
    pub(crate) fn routes(&self, who: &Party) -> Routes {
        self.routes.get(who).cloned().unwrap_or_default()
    }

    /// Starts counting frames for the fault with this index.
    pub(crate) fn arm(&self, index: usize) {
        let mut faults = self.injector.faults.borrow_mut();
        for state in faults.iter_mut().filter(|state| state.index == index) {
            state.armed = true;
        }
    }
}

/// Routes as arguments of `steplog broker`.
pub(crate) fn route_arguments(routes: Routes) -> impl Iterator<Item = OsString> {
    routes
        .into_iter()
        .map(|(to, via)| format!("--route={to}={via}").into())
}

/// The links that the experiment's faults affect.
fn affected_links(experiment: &Experiment) -> BTreeSet<Link> {
    let mut pairs = BTreeSet::new();
    for fault in &experiment.faults {
        match &fault.what {
            FaultKind::Frame(fault) => _ = pairs.insert((fault.client.clone(), fault.node, fault.listener)),
            FaultKind::CutLink { between: [one, other], .. } => {
                // Either party may open the connection, but only a node has listeners.
                for (client, server) in [(one, other), (other, one)] {
                    let Party::Node(id) = server else { continue };
                    let nodes = experiment.cluster.nodes.iter();
                    let roles = nodes.filter(|node| node.id == *id).flat_map(|node| &node.roles);
                    pairs.extend(roles.map(|role| (client.clone(), *id, *role)));
                }
            }
            _ => {}
        }
    }
    pairs
}

/// One connection from a party to a listener of a node.
struct LinkHooks {
    link: Link,
    injector: Rc<FaultInjector>,
    cut_links: Rc<CutLinks>,
    in_flight: RefCell<InFlight>,
}

impl Hooks for LinkHooks {
    fn on_frame(&self, direction: Direction, frame: &Bytes) -> Option<Action> {
        let correlation_id = connection::correlation_id(direction, frame)?;
        // A response does not name its API, so the API key is remembered from the request.
        let key = match direction {
            Direction::Request => {
                let key = i16::from_be_bytes(*frame.first_chunk()?);
                self.in_flight.borrow_mut().push(correlation_id, key);
                key
            }
            Direction::Response => self.in_flight.borrow_mut().complete(correlation_id)?,
        };

        let (client, node, listener) = &self.link;
        self.injector.count(|fault| {
            let is_on_link = fault.client == *client && fault.node == *node && fault.listener == *listener;
            is_on_link && fault.api_key == key && fault.direction == direction
        })
    }

    async fn wait_for_link(&self, direction: Direction) {
        let (client, node, _) = &self.link;
        let node = Party::Node(*node);
        match direction {
            Direction::Request => self.cut_links.wait_until_connected(client, &node).await,
            Direction::Response => self.cut_links.wait_until_connected(&node, client).await,
        }
    }
}

impl FaultInjector {
    /// Counts a frame for every armed fault that matches it. If this is a fault's `nth` frame, reports that the fault
    /// has triggered, and returns its action.
    fn count(&self, is_match: impl Fn(&FrameFault) -> bool) -> Option<Action> {
        let mut faults = self.faults.borrow_mut();
        let mut action = None;
        for state in faults
            .iter_mut()
            .filter(|state| state.armed && is_match(&state.fault))
        {
            state.seen += 1;
            if state.seen == state.fault.nth {
                action = Some(state.fault.action.into());
                // It fails only after the run has ended.
                let _ = self
                    .triggered
                    .send(FaultTriggered { at: self.clock.now().mono, index: state.index });
            }
        }
        action
    }
}
