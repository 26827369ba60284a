//! When a [`NodeCommand`] applies, and which faults implement it.

use crate::experiment::NodeCommand;
use crate::ordered::BTreeSet;
use crate::sim::{Fault, ProcessId, ProcessState, Verb};

impl NodeCommand {
    const fn verb(self) -> Verb {
        match self {
            NodeCommand::Kill => Verb::Kill,
            NodeCommand::ShutDown => Verb::Shutdown,
            NodeCommand::Pause => Verb::Pause,
            NodeCommand::Resume => Verb::Resume,
            NodeCommand::CutPower => Verb::PowerCut,
            NodeCommand::Isolate => Verb::Isolate,
            NodeCommand::Reconnect => Verb::Heal,
            NodeCommand::Start => Verb::Restart,
        }
    }

    /// Why it does not apply to a node in this state, such as `is down`.
    pub(crate) fn obstacle(
        self,
        state: ProcessState,
        is_shutting_down: bool,
        is_isolated: bool,
    ) -> Option<&'static str> {
        let obstacle = match (self, state) {
            (NodeCommand::Isolate, _) if is_isolated => "is already isolated",
            (NodeCommand::Reconnect, _) if !is_isolated => "is not isolated",
            (NodeCommand::Isolate | NodeCommand::Reconnect, _) | (NodeCommand::Start, ProcessState::Down) => "",
            (_, ProcessState::Down) => "is down",
            (NodeCommand::Kill | NodeCommand::CutPower, _) | (NodeCommand::Resume, ProcessState::Stopped) => "",
            (_, ProcessState::Stopped) => "is paused",
            (_, ProcessState::Booting) => "is starting",
            (NodeCommand::Resume, _) => "is not paused",
            (NodeCommand::Start | NodeCommand::ShutDown, _) if is_shutting_down => "is shutting down",
            (NodeCommand::Start, _) => "is already running",
            (NodeCommand::Pause | NodeCommand::ShutDown, _) => "",
        };
        (!obstacle.is_empty()).then_some(obstacle)
    }

    /// The faults to inject. `all` are the processes of the world. Updates the set of `isolated` ones.
    pub(crate) fn faults(
        self,
        process: ProcessId,
        all: impl Iterator<Item = ProcessId>,
        isolated: &mut BTreeSet<ProcessId>,
    ) -> Vec<Fault> {
        let verb = self.verb();
        match verb {
            Verb::Isolate => isolated.insert(process),
            Verb::Heal => isolated.remove(&process),
            _ => return Vec::from_iter(verb.on_process(process)),
        };
        // The link to another isolated node is cut already, and stays so.
        let links = all.filter(|other| *other != process && !isolated.contains(other)).map(|other| (process, other));
        let fault = |between| match verb {
            Verb::Isolate => Fault::CutLink { between, one_way: false },
            _ => Fault::MendLink { between, one_way: false },
        };
        links.map(fault).collect()
    }
}
