//! A lab that a host drives, and its replay: both apply the same inputs at the same positions.

use super::Lab;
use crate::experiment::{CONTROL_TOKEN, Member};
use crate::gateway::real_client::{FrameObserver, RealClient, shown_client_id};
use crate::gateway::{Cursor, EntryKind, GATEWAY_LISTENER, Gateway, HostInput, SharedJournal, SocketId};
use crate::node::{Address, CallId, Command, Duration, Instant};
use crate::ordered::BTreeMap;
use crate::sim::{Change, Fault, ProcessId, ProcessSpec, Stepped, Trace};

#[derive(Clone, Default)]
pub(crate) struct Hosted {
    advertised: BTreeMap<i32, Address>,
    /// The host's own.
    clients: Vec<ProcessId>,
    /// Only in a replay.
    cursor: Option<Cursor>,
    has_diverged: bool,
}

impl Lab {
    /// Accepts a host's inputs. With a journal, it takes them from there, starting at this byte.
    pub(crate) fn hosted(mut self, journal: Option<(SharedJournal, usize)>) -> Lab {
        let cursor = journal.map(|(journal, position)| Cursor::new(journal, position));
        self.hosted = Some(Box::new(Hosted { cursor, ..Hosted::default() }));
        self
    }

    /// For a host that does not record.
    pub(crate) fn skip_hashing(&mut self) {
        self.world.skip_hashing();
    }

    pub(crate) fn is_hosted(&self) -> bool {
        self.hosted.is_some()
    }

    /// Whether a replay has stopped because its trace differs from the host's.
    pub(crate) fn has_diverged(&self) -> bool {
        self.hosted.as_ref().is_some_and(|hosted| hosted.has_diverged)
    }

    /// The call of the [`HostInput::Wake`] that has this token. A hosted experiment has no faults, which use the same.
    pub(crate) fn woken_call(&self, token: u64) -> Option<CallId> {
        token.checked_sub(1).filter(|_| self.is_hosted() && token != CONTROL_TOKEN).map(CallId)
    }

    /// The index of one of the host's own clients.
    pub(crate) fn host_client(&self, process: ProcessId) -> Option<usize> {
        self.hosted.as_ref()?.clients.iter().position(|client| *client == process)
    }

    /// `None` unless the process stands for the real clients with one `client.id`.
    pub(crate) fn frame_observer(&self, process: ProcessId) -> Option<&FrameObserver> {
        self.world.machine(process)?.as_gateway()?.observer.as_ref()
    }

    pub(crate) fn real_client(&self, process: ProcessId, client: usize) -> Option<&RealClient> {
        self.frame_observer(process)?.clients().get(client)
    }

    pub(crate) fn frame_observers(&self) -> impl Iterator<Item = &FrameObserver> {
        self.world.process_ids().filter_map(|process| self.frame_observer(process))
    }

    pub(crate) fn has_real_client(&self, client_id: &str) -> bool {
        let shown = shown_client_id(client_id);
        self.frame_observers().any(|frames| frames.client_id() == shown)
    }

    pub(crate) fn gateway_mut(&mut self, process: ProcessId) -> Option<&mut Gateway> {
        self.world.machine_mut(process)?.as_gateway_mut()
    }

    /// The bytes of a socket's responses that the host may not have written yet.
    pub(crate) fn unread_bytes(&self, gateway: ProcessId, socket: SocketId) -> Option<u64> {
        let (conn, at_host) = self.world.machine(gateway)?.as_gateway()?.connection(socket)?;
        Some(at_host + self.world.undelivered_bytes(conn)?)
    }

    /// The world's next event. A replay goes no further than its journal.
    pub(crate) fn step_world(&mut self, limit: Instant, trace: &mut dyn Trace) -> Option<Stepped> {
        loop {
            let Some(Hosted { cursor: Some(cursor), has_diverged, .. }) = self.hosted.as_deref_mut() else {
                return self.world.step_until(limit, trace);
            };
            let executed = cursor.peek().filter(|_| !*has_diverged)?.executed;
            let stepped = self.world.step_within(limit, executed, trace);
            if stepped.is_some() || self.world.executed() < executed {
                return stepped;
            }
            let entry = cursor.take()?;
            match entry.kind {
                EntryKind::Input(input) => _ = self.apply_input(entry.at, input),
                EntryKind::Status { trace_hash, .. } => *has_diverged = trace_hash != self.world.trace_hash().value(),
            }
        }
    }

    /// The host has checked the input.
    pub(crate) fn apply_input(&mut self, at: Instant, input: HostInput) -> Option<()> {
        let next_process = ProcessId(self.world.process_ids().count() as u32);
        let hosted = self.hosted.as_mut()?;
        match input {
            HostInput::StartTime(epoch_ms) => self.world.set_epoch_ms(epoch_ms),
            HostInput::Wake(call) => self.world.wake(at, call.0.wrapping_add(1), None),
            HostInput::AddClient(process, client) => {
                let member = Member::client(self.programs.experiment(), &client).ok()?;
                if process == next_process {
                    hosted.clients.push(process);
                    // The name selects the client's random seeds, so it does not depend on other processes.
                    let name = format!("client-{}", self.servers.len() + hosted.clients.len());
                    self.add_process(ProcessSpec::named(&name), member, None);
                } else {
                    self.world.replace_machine(process, member);
                }
                self.world.fault(at, Fault::Start { process, boot: Duration::ZERO }, None);
            }
            HostInput::RemoveClient(process) => self.world.fault(at, Fault::Kill(process), None),
            HostInput::Call(process, call, command) => self.call(at, process, call, command),
            HostInput::Control(json) => self.queue_control(at, serde_json::from_str(&json).ok()?),
            HostInput::Advertise(addresses) => {
                hosted.advertised = addresses;
                self.servers.clone().into_values().for_each(|process| self.advertise_at(process));
            }
            HostInput::AddGateway(client_id) => {
                let member = Member::gateway(Gateway::new(client_id, hosted.cursor.is_none()));
                let spec =
                    ProcessSpec { name: format!("gateway-{}", next_process.0), ..ProcessSpec::named("127.0.0.1") };
                let process = self.add_process(spec, member, None);
                self.world.fault(at, Fault::Start { process, boot: Duration::ZERO }, None);
            }
            HostInput::Reset(process, socket) => {
                let (conn, _) = self.gateway_mut(process)?.connection(socket)?;
                self.world.reset_connection(conn);
            }
            HostInput::Socket(process, socket, input) => {
                self.update_topic_names(process);
                self.gateway_mut(process)?.push(socket, input);
                self.call(at, process, CallId::NONE, Command::Flush);
            }
        }
        Some(())
    }

    fn call(&mut self, at: Instant, process: ProcessId, call: CallId, command: Command) {
        // The limit is a dynamic setting, and any call may lead to an append.
        for server in self.servers.values() {
            if let Some(Member::Server(server)) = self.world.machine_mut(*server) {
                server.apply_memory_limit();
            }
        }
        // A process that was just added starts first.
        self.world.command(at + Duration::from_us(1), process, call, command, None);
    }

    fn update_topic_names(&mut self, gateway: ProcessId) -> Option<()> {
        let names = self.frame_observer(gateway)?.topics.missing(self.metadata()?)?;
        self.gateway_mut(gateway)?.observer.as_mut()?.topics.merge(names);
        Some(())
    }

    fn advertise_at(&mut self, process: ProcessId) {
        if let (Some(hosted), Some(Member::Server(server))) = (&self.hosted, self.world.machine_mut(process)) {
            server.set_forwarded_addresses(GATEWAY_LISTENER, &hosted.advertised);
        }
    }

    pub(crate) fn follow_gateways(&mut self, stepped: &Stepped) {
        if let Some(Change::Serving(process)) = stepped.change {
            self.advertise_at(process);
        }
        for (process, ..) in &stepped.replies {
            for request in self.gateway_mut(*process).map(Gateway::take_faults).unwrap_or_default() {
                self.inject(Fault::Frame { write: request.write, action: request.action.kind }, stepped.event);
                if !request.action.failing.is_empty()
                    && let Some((broker, conn)) = self.world.peer(request.conn)
                    && let Some(Member::Server(server)) = self.world.machine_mut(broker)
                    && let Some(connections) = server.broker_connections()
                {
                    connections.limit_injected_error(conn, request.correlation_id, request.action.failing);
                }
            }
        }
    }
}
