//! The part of the export that turns the reader's commands to nodes into the file's faults.
//!
//! A fault in a file has a start and a duration, so each command that begins an outage is paired with the command that
//! ends it. For example, `Kill` at 2 s and `Start` at 5 s become one fault at 2 s with a restart after 3 s.

use crate::protocol::node::Duration;
use crate::simulator::experiment::{
    ADMIN, Experiment, Fault, FaultKind, NodeCommand, NodeSelector, Restart, StopMode, Until, When,
};
use crate::simulator::script::Party;

/// The length of a pause or an isolation that the reader did not end, which is longer than any run.
const UNENDED: Duration = Duration::from_ms(86_400_000);

/// The shortest outage, because a node cannot start at the instant at which it went down.
const DOWN_MIN: Duration = Duration::from_ms(1);

struct Outage {
    node: i32,
    /// The command that began the outage.
    command: NodeCommand,
    from: Duration,
    /// How long the outage lasts, or `None` if the reader has not ended it.
    lasts: Option<Duration>,
    /// How long the node takes to exit.
    dying: Duration,
    /// How long the node takes to boot again.
    boot: Duration,
}

#[derive(Default)]
pub(super) struct NodeFaults {
    outages: Vec<Outage>,
}

impl NodeFaults {
    /// Begins or ends an outage. `delay` is how long the node takes to exit or to boot. The error describes a command
    /// that would end an outage which the reader did not begin.
    pub(crate) fn add(&mut self, at: Duration, node: i32, command: NodeCommand, delay: Duration) -> Result<(), String> {
        use NodeCommand::{CutPower, Isolate, Kill, Pause, Reconnect, Resume, ShutDown, Start};
        let unpaired = || format!("{} node {node}", command.name());
        let new = Outage { node, command, from: at, lasts: None, dying: Duration::ZERO, boot: Duration::ZERO };

        match command {
            Resume => {
                self.end(at, node, &[Pause]).ok_or_else(unpaired)?;
            }
            Reconnect => {
                self.end(at, node, &[Isolate]).ok_or_else(unpaired)?;
            }
            Start => match self.end(at, node, &[Kill, ShutDown, CutPower]) {
                Some(outage) => outage.boot = delay,
                // One of the experiment's faults took the node down, not the reader. A file can start a node only as
                // the end of a fault, so add a short kill, which has no effect on a node that is down.
                None => self
                    .outages
                    .push(Outage { command: Kill, lasts: Some(DOWN_MIN), boot: delay, ..new }),
            },
            Kill | CutPower | ShutDown | Pause | Isolate => {
                // A crash also ends a pause.
                if matches!(command, Kill | CutPower) {
                    self.end(at, node, &[Pause]);
                }
                self.outages.push(Outage { dying: delay, ..new });
            }
        }
        Ok(())
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.outages.is_empty()
    }

    /// Ends the node's last outage of one of these kinds, unless that has ended already.
    fn end(&mut self, at: Duration, node: i32, begun_by: &[NodeCommand]) -> Option<&mut Outage> {
        let last = self
            .outages
            .iter_mut()
            .rfind(|outage| outage.node == node && begun_by.contains(&outage.command));
        let outage = last.filter(|outage| outage.lasts.is_none())?;
        outage.lasts = Some(Duration(at.0.saturating_sub(outage.from.0)).max(DOWN_MIN));
        Some(outage)
    }

    /// The outages as faults. An isolation cuts the links to all other nodes and clients of the experiment.
    pub(crate) fn finish(self, experiment: &Experiment) -> Vec<Fault> {
        let mut faults = Vec::new();
        for Outage { node, command, from, lasts, dying, boot } in self.outages {
            let mut add = |what| faults.push(Fault { begins: When::At(from), what });
            let ends = || Until::After(lasts.unwrap_or(UNENDED));
            let restart = lasts.map(|lasts| Restart { when: Until::After(lasts), boot });
            let down = |how| FaultKind::Down { node: NodeSelector::Node(node), how, restart };

            match command {
                NodeCommand::Pause => add(FaultKind::Pause { node: NodeSelector::Node(node), ends: ends() }),
                NodeCommand::Isolate => {
                    let nodes = experiment.cluster.nodes.iter().filter(|other| other.id != node);
                    let clients = experiment.clients.iter().filter(|client| client.name != ADMIN);
                    let nodes = nodes.map(|other| Party::Node(other.id));
                    for other in nodes.chain(clients.map(|client| Party::Client(client.name.clone()))) {
                        add(FaultKind::CutLink { between: [Party::Node(node), other], one_way: false, ends: ends() });
                    }
                }
                NodeCommand::ShutDown => add(down(StopMode::Shutdown)),
                NodeCommand::CutPower => add(down(StopMode::PowerCut { batches: None })),
                // This is `Kill`. The remaining commands only end an outage.
                _ => add(down(StopMode::Kill { dying })),
            }
        }
        faults
    }
}
