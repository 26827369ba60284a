//! Infers which kinds of fault a share link contains, from its actions. Such a link replays the run in which a program
//! failed an exercise's check. Links made by older releases do not list the kinds.

use crate::presentation::history::action::{FrameFaultKind, UserAction};
use crate::protocol::wire::ErrorCode;
use crate::simulator::experiment::exercise::ExerciseFault;
use crate::simulator::experiment::{ClientCommand, Control, JavaFault, NodeCommand};

/// The kinds of fault that an action may belong to, the likeliest first.
///
/// Only the kill of a broker has several. An expiry is an outage that lasts until a send expires, so a kill may begin
/// either. An action that identifies no fault, such as a restart, has none.
pub(crate) fn kinds_of(action: &UserAction) -> &'static [ExerciseFault] {
    match action {
        UserAction::FrameFault { fault: FrameFaultKind::CutAfter, .. } => &[ExerciseFault::LostResponse],
        UserAction::FrameFault { fault: FrameFaultKind::Hold, .. } => &[ExerciseFault::Slow],
        UserAction::FrameError { code, .. } => match ErrorCode(*code) {
            ErrorCode::INVALID_RECORD => &[ExerciseFault::Reject],
            ErrorCode::NOT_ENOUGH_REPLICAS => &[ExerciseFault::RetriableError],
            _ => &[],
        },
        UserAction::Control(control) => match control {
            Control::Client { command: ClientCommand::Crash, .. } => &[ExerciseFault::Crash],
            Control::Client { command: ClientCommand::Close, .. } => &[ExerciseFault::Shutdown],
            // A hang is injected by making the processing of one record slow.
            Control::ProcessingTime { .. } => &[ExerciseFault::Hang],
            Control::AddInstance { .. } => &[ExerciseFault::Rebalance],
            Control::Java { fault: JavaFault::Throw | JavaFault::ThrowOnce, .. } => &[ExerciseFault::Throw],
            Control::Java { fault: JavaFault::Pause, .. } => &[ExerciseFault::Pause],
            // A failover begins by isolating the followers, so that they fall behind.
            Control::Node { command: NodeCommand::Isolate, .. } => &[ExerciseFault::Failover],
            Control::Node { command: NodeCommand::Kill, .. } => &[ExerciseFault::Outage, ExerciseFault::Expiry],
            _ => &[],
        },
        _ => &[],
    }
}
