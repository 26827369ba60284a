//! Applies injected faults and lost frames to the [`History`]: which links are cut, how each process went down, and
//! which leaders have lost data.

use super::History;
use crate::lab::simulation::Lab;
use crate::presentation::history::event_log::EventLog;
use crate::presentation::history::fault::{Appearance, cuts_link_between, is_repair_of};
use crate::presentation::history::state::{client_of, node_of};
use crate::presentation::history::status::ProcessStatus;
use crate::simulator::sim::{Cause, Event, EventKind, Fault, FrameAction, FrameId, FrameLossReason, ProcessId};

impl History {
    /// Whether the network between two processes is cut, in either direction.
    pub(crate) fn is_cut(&self, one: ProcessId, other: ProcessId) -> bool {
        self.network_faults
            .iter()
            .any(|fault| cuts_link_between(fault, one, other))
    }

    /// Applies the loss of the frame that the effect `sent_by` has sent.
    pub(super) fn apply_lost_frame(&mut self, sent_by: Cause, why: &FrameLossReason) {
        let Some(frame) = FrameId::of(sent_by) else { return };
        self.sends.end_transit(frame);

        // The page reports `faulted_frames` as network faults of their client. A loss without a cut, for example at a
        // broker that is down, is reported only if records were lost with the frame.
        if *why == FrameLossReason::Cut || self.sends.is_produce_request(frame) {
            self.faulted_frames.insert(frame);
        }
    }

    pub(super) fn apply_fault(&mut self, event: &Event, fault: Fault, lab: &Lab, event_log: &EventLog) {
        match fault {
            Fault::Start { process, .. } => {
                // A client that has been down before is restarting.
                if let Some(client) = client_of(lab, process)
                    && self.last_down_status.contains_key(&process)
                {
                    self.apply_client_restart(client);
                }
            }
            Fault::CutLink { between: (from, to), one_way: false } => {
                let directions = [(from, to), (to, from)].map(|between| Fault::CutLink { between, one_way: true });
                self.network_faults.extend(directions);
            }
            Fault::CutLink { .. } | Fault::Isolate(_) => self.network_faults.push(fault),
            Fault::HealLink { .. } | Fault::Reconnect(_) => {
                self.network_faults.retain(|cut| !is_repair_of(&fault, cut))
            }
            Fault::Frame { write: frame, action: FrameAction::Hold(_) } => _ = self.faulted_frames.insert(frame),
            _ => {}
        }

        if let Some(process) = fault.process()
            && let Some(status) = down_status(&fault)
        {
            self.last_down_status.insert(process, status);
            if let Some(client) = client_of(lab, process).and_then(|index| self.clients.get_mut(index)) {
                client.crash_line = causing_program_line(event, event_log);
            }
            if let Some(node) = node_of(lab, process) {
                self.shares.apply_broker_down(node);
                if fault.disk_loss().is_some() {
                    self.apply_data_loss(node);
                }
            }
        }
    }

    /// Flags each partition that `node` was the last to lead, because its log may now lack acknowledged records.
    fn apply_data_loss(&mut self, node: i32) {
        for partition in self.partitions.values_mut() {
            if let Some(leader) = &mut partition.last_leader
                && leader.node == node
            {
                leader.has_lost_data = true;
            }
        }
    }
}

/// The status in which a fault such as a kill leaves its process, or `None` if the fault takes no process down.
fn down_status(fault: &Fault) -> Option<ProcessStatus> {
    Appearance::of(fault).status
}

/// The number of the program line whose execution has caused `event`, if a line has.
fn causing_program_line(event: &Event, event_log: &EventLog) -> Option<u32> {
    match &event_log.event(event.cause?.event.ordinal)?.what {
        EventKind::Line { line, .. } => Some(*line),
        _ => None,
    }
}
