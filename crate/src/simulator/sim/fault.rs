//! Fault injection. Every fault here can also occur in a real cluster.
//!
//! [`World::inject_fault`] records a [`Fault`] as an event, and applies it. This file handles the faults of processes,
//! which move between the values of [`ProcessState`]. Each start of a process begins a new *run*.
//!
//! ```text
//! Down --spawn--> Booting --boot--> Running --pause--> Paused --resume--> Running
//! ```
//!
//! `kill` leads from any state to `Down`. Faults on frames are in `frame_fault`, and those on links in `partition`.

use super::frame_fault::{FrameAction, FrameId};
use super::machine::{DiskLoss, Machine};
use super::process::{ProcessId, ProcessRun, ProcessState};
use super::queue::{Item, QueuedCommand};
use super::trace::{Cause, EventKind, FrameLossReason, Trace};
use super::world::{Change, Stepped, World};
use crate::protocol::node::{CallId, Command, Duration, EventId, Input};

#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Fault {
    /// SIGKILL. Data in flight to the process is lost. Data that it has sent may still arrive, followed by RST.
    Kill(ProcessId),
    /// SIGSTOP, then SIGKILL after `dying`, like a container that is killed under load. Its kernel accepts data in
    /// between.
    Die { process: ProcessId, dying: Duration },
    /// Spawns the process. After `boot`, a new node starts on the existing disk. Connections are refused until it
    /// listens.
    Start { process: ProcessId, boot: Duration },
    /// SIGSTOP. The kernel still accepts connections and buffers data, and the clock keeps running.
    Pause(ProcessId),
    /// SIGCONT. The process handles its pending inputs, and overdue timers fire.
    Resume(ProcessId),
    /// Applies `action` to one frame in flight. Has no effect if the frame has already arrived.
    Frame { write: FrameId, action: FrameAction },
    /// SIGTERM: requests a controlled shutdown. A `Start` during the shutdown is deferred until the process exits.
    Shutdown(ProcessId),
    /// The host loses power. Its peers receive nothing, not even RST, until it restarts. Unflushed data is lost; see
    /// [`DiskLoss`].
    PowerCut { process: ProcessId, batches: Option<u32> },
    /// SIGKILL, and the disk is erased.
    DiskLost(ProcessId),
    /// A network partition: blocks traffic from the first process to the second, and in reverse unless `one_way` is
    /// set.
    CutLink { between: (ProcessId, ProcessId), one_way: bool },
    /// Restores the link. Data sent during the partition arrives with the sender's next retransmission.
    HealLink { between: (ProcessId, ProcessId), one_way: bool },
    /// Reads and writes fail in the log directory with this zero-based index. It is repaired before the next start.
    LogDirFails { process: ProcessId, log_dir: u32 },
    /// A power cut that can leave part of a batch; see [`DiskLoss::Tail`].
    TornWrite { process: ProcessId, bytes: u32 },
    /// Blocks all traffic between this process and every other, including those that are added later.
    Isolate(ProcessId),
    /// Ends an isolation. A link that [`Fault::CutLink`] has cut stays cut.
    Reconnect(ProcessId),
}

impl Fault {
    /// The affected process. `None` for a fault of a frame or of the network.
    pub fn process(&self) -> Option<ProcessId> {
        match self {
            Fault::Kill(process)
            | Fault::Die { process, .. }
            | Fault::Start { process, .. }
            | Fault::Pause(process)
            | Fault::Resume(process)
            | Fault::Shutdown(process)
            | Fault::PowerCut { process, .. }
            | Fault::TornWrite { process, .. }
            | Fault::DiskLost(process)
            | Fault::LogDirFails { process, .. } => Some(*process),
            Fault::Frame { .. }
            | Fault::CutLink { .. }
            | Fault::HealLink { .. }
            | Fault::Isolate(_)
            | Fault::Reconnect(_) => None,
        }
    }

    /// Whether the fault ends its process at once.
    pub(crate) fn is_crash(&self) -> bool {
        matches!(self, Fault::Kill(_) | Fault::PowerCut { .. } | Fault::TornWrite { .. } | Fault::DiskLost(_))
    }

    /// What the fault does to its process's disk.
    pub(crate) fn disk_loss(&self) -> Option<DiskLoss> {
        match *self {
            Fault::PowerCut { batches, .. } => Some(DiskLoss::Unflushed { batches }),
            Fault::TornWrite { bytes, .. } => Some(DiskLoss::Tail { bytes }),
            Fault::DiskLost(_) => Some(DiskLoss::Everything),
            Fault::LogDirFails { log_dir, .. } => Some(DiskLoss::LogDir(log_dir)),
            _ => None,
        }
    }
}

/// The state of a host after its process has been killed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum HostPower {
    On,
    Off,
}

impl<M: Machine> World<M> {
    /// Records a fault as an event, and applies it. `cause` is the event's direct cause, and `earlier` has the earlier
    /// events that also led to it.
    pub(super) fn inject_fault(
        &mut self,
        fault: Fault,
        cause: Option<Cause>,
        mut earlier: Vec<EventId>,
        trace: &mut dyn Trace,
    ) -> Stepped {
        if let Fault::Frame { write, .. } = fault {
            // The event that wrote the frame is a cause of the fault.
            earlier.extend(self.in_transit(write).map(|write| write.cause.event));
        }

        let mut stepped = self.record_event(cause, earlier, EventKind::Fault(fault), trace);
        stepped.change = Some(Change::Fault(fault));

        let fault_cause = Cause::from(stepped.event);
        match fault {
            Fault::Kill(process) | Fault::DiskLost(process) => self.kill(process, HostPower::On, fault_cause),
            Fault::Die { process, dying } => {
                self.pause(process);
                let kill = Item::Fault { fault: Fault::Kill(process), earlier: Vec::new() };
                self.queue.push(self.now + dying, Some(fault_cause), kill);
            }
            Fault::Start { process, boot } => self.spawn(process, boot, stepped.event),
            Fault::Pause(process) => self.pause(process),
            Fault::Resume(process) => self.resume(process),
            Fault::Frame { write, action } => self.mark_frame_for_fault(write, action, stepped.event),
            Fault::Shutdown(process) => self.shut_down(process, fault_cause),
            Fault::PowerCut { process, .. } | Fault::TornWrite { process, .. } => {
                self.kill(process, HostPower::Off, fault_cause)
            }
            Fault::CutLink { between: (from, to), one_way } => {
                self.cut_link(from, to);
                if !one_way {
                    self.cut_link(to, from);
                }
            }
            Fault::HealLink { between: (from, to), one_way } => {
                self.restore_link(from, to, stepped.event);
                if !one_way {
                    self.restore_link(to, from, stepped.event);
                }
            }
            Fault::Isolate(process) => self.isolate(process),
            Fault::Reconnect(process) => self.reconnect(process, stepped.event),
            // This fault affects only the disk, which is handled below.
            Fault::LogDirFails { .. } => {}
        }

        if let Some((process, loss)) = fault.process().zip(fault.disk_loss())
            && let Some(owner) = self.process_mut(process)
        {
            owner.machine.lose(loss);
        }
        stepped
    }

    /// Kills the process immediately. Its kernel resets the open connections, unless the host has lost power.
    fn kill(&mut self, process: ProcessId, power: HostPower, cause: Cause) {
        let powered_off = power == HostPower::Off;
        let now = self.now;
        let Some(owner) = self.process_mut(process) else { return };
        owner.powered_off |= powered_off;
        if owner.state == ProcessState::Down {
            return;
        }

        let run = owner.run_number();
        owner.go_down(now);

        let mut open_ends = Vec::new();
        for (connection, tcp) in self.connections.iter() {
            for (side, end) in tcp.ends.iter().enumerate() {
                // Only open ends are aborted. The kernel still completes a graceful close that has begun, and a
                // handshake in progress is rejected when its next segment arrives.
                if end.open && end.process == process && end.run == run {
                    open_ends.push((*connection, side));
                }
            }
        }
        for (connection, side) in open_ends {
            if let Some(tcp) = self.connections.get_mut(&connection) {
                tcp.ends[side].has_lost_power = powered_off;
            }
            self.abort_end(connection, side, FrameLossReason::ReceiverDied, cause);
        }
    }

    fn shut_down(&mut self, process: ProcessId, cause: Cause) {
        let Some(owner) = self.process_mut(process).filter(|owner| owner.is_alive()) else { return };
        owner.shutting_down = true;
        let queued = QueuedCommand { process, call: CallId::NONE, command: Command::Shutdown, earlier: Vec::new() };
        self.queue
            .push(self.now, Some(cause), Item::Command(Box::new(queued)));
    }

    fn pause(&mut self, process: ProcessId) {
        if let Some(owner) = self.process_mut(process)
            && owner.state == ProcessState::Running
        {
            owner.state = ProcessState::Paused;
        }
    }

    /// Resumes a paused process. Items that became due during the pause are requeued in their original order.
    fn resume(&mut self, process: ProcessId) {
        let Some(owner) = self.process_mut(process) else { return };
        if owner.state != ProcessState::Paused {
            return;
        }

        owner.state = ProcessState::Running;
        for (item, cause) in std::mem::take(&mut owner.stalled) {
            self.queue.push(self.now, cause, item);
        }
    }

    /// Starts a process, whose node boots after `boot`.
    ///
    /// It does nothing if the process is up, since a second instance would fail on the directory lock. If the process
    /// is shutting down, the start is deferred until it exits.
    fn spawn(&mut self, process: ProcessId, boot: Duration, fault_event: EventId) {
        let now = self.now;
        let Some(owner) = self.process_mut(process) else { return };
        if owner.state != ProcessState::Down {
            if owner.shutting_down {
                owner.next_boot = Some(boot);
            }
            return;
        }

        if owner.powered_off {
            owner.powered_off = false;
            self.restore_power(process, fault_event);
        }

        let Some(owner) = self.process_mut(process) else { return };
        owner.state = ProcessState::Booting;
        owner.runs.push(ProcessRun {
            spawned_at: now,
            started_at: None,
            serving_at: None,
            dead_at: None,
            exit_code: None,
        });

        let run = owner.run_number();
        self.queue
            .push(now + boot, Some(fault_event.into()), Item::Boot { process, run });
    }

    /// Creates the node of a booting process, unless that run has been killed in the meantime.
    pub(super) fn boot(
        &mut self,
        process: ProcessId,
        run: u32,
        cause: Option<Cause>,
        trace: &mut dyn Trace,
    ) -> Option<Stepped> {
        let now = self.now;
        let owner = self.process(process)?;
        if owner.state != ProcessState::Booting || owner.run_number() != run {
            return None;
        }

        // The seed depends only on the world's seed, the process name and the run number, not on event order. The label
        // is part of the seed: changing it changes every trace.
        let seed = self
            .rng
            .fork(&owner.spec.name)
            .fork(&format!("life {run}"))
            .next_u64();

        let owner = self.process_mut(process)?;
        owner.machine.boot(seed);
        owner.state = ProcessState::Running;
        if let Some(latest) = owner.runs.last_mut() {
            latest.started_at = Some(now);
        }

        let mut stepped = self.record_event(cause, Vec::new(), EventKind::Booted { process }, trace);
        stepped.change = Some(Change::Booted(process));
        let started = Item::Input { process, run, input: Box::new(Input::Started) };
        self.queue.push(now, Some(stepped.event.into()), started);
        Some(stepped)
    }
}
