//! The reader's commands to nodes as faults: each command that starts one is paired with the one that ends it.

use crate::experiment::{
    ADMIN, Experiment, Fault, FaultKind, NodeCommand, NodeSelector, Party, Restart, StopMode, Until, When,
};
use crate::node::Duration;

/// For a pause or an isolation that the reader did not end: longer than any run.
const UNENDED: Duration = Duration::from_ms(86_400_000);

/// A node cannot start at the instant at which it went down.
const DOWN_MIN: Duration = Duration::from_ms(1);

struct Outage {
    node: i32,
    command: NodeCommand,
    from: Duration,
    lasts: Option<Duration>,
}

#[derive(Default)]
pub(super) struct NodeFaults(Vec<Outage>);

impl NodeFaults {
    /// `None` if the command resumes a node that the reader did not pause.
    pub fn add(&mut self, at: Duration, node: i32, command: NodeCommand) -> Option<()> {
        use NodeCommand::{CutPower, Isolate, Kill, Pause, Reconnect, Resume, ShutDown, Start};
        match command {
            Resume => return self.end(at, node, &[Pause]),
            Reconnect => return self.end(at, node, &[Isolate]),
            // The experiment's own fault took it down. Killing it again has no effect, and gives the start a fault to end.
            Start if self.end(at, node, &[Kill, ShutDown, CutPower]).is_none() => {
                self.0.push(Outage { node, command: Kill, from: at, lasts: Some(DOWN_MIN) });
            }
            Start => {}
            Kill | CutPower | ShutDown | Pause | Isolate => {
                if matches!(command, Kill | CutPower) {
                    self.end(at, node, &[Pause]);
                }
                self.0.push(Outage { node, command, from: at, lasts: None });
            }
        }
        Some(())
    }

    fn end(&mut self, at: Duration, node: i32, begun_by: &[NodeCommand]) -> Option<()> {
        let outage = self.0.iter_mut().rfind(|outage| outage.node == node && begun_by.contains(&outage.command))?;
        outage.lasts.is_none().then(|| outage.lasts = Some(Duration(at.0.saturating_sub(outage.from.0)).max(DOWN_MIN)))
    }

    /// An isolation cuts the links to all other nodes and clients of the experiment.
    pub fn finish(self, experiment: &Experiment) -> Vec<Fault> {
        let mut faults = Vec::new();
        for Outage { node, command, from, lasts } in self.0 {
            let mut add = |what| faults.push(Fault { begins: When::At(from), what });
            let ends = || Until::After(lasts.unwrap_or(UNENDED));
            let restart = lasts.map(|lasts| Restart { when: Until::After(lasts), boot: Duration::ZERO });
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
                _ => add(down(StopMode::Kill { dying: Duration::ZERO })),
            }
        }
        faults
    }
}
