//! The effects that a node requests from its shell.

use super::{Address, CallId, ConnId, ConnectToken, EventId, FlushToken, ListenerId, Note, Reply, SliceToken};
use crate::protocol::disk::{FileId, Slice};

/// The causes of an effect: the event being handled and, for delayed work (purgatory, timers, retries), the earlier
/// events that it also depends on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Causes {
    pub now: EventId,
    /// The earlier events, in chronological order.
    pub earlier: Vec<EventId>,
}

impl Causes {
    /// Sorts `earlier`, and removes duplicates and `now` from it.
    pub fn new(now: EventId, earlier: impl IntoIterator<Item = EventId>) -> Causes {
        let mut causes = Causes::from(now);
        for event in earlier {
            // The list is short, so insertion is as fast as a sort and compiles to a tenth of the code.
            if event != now
                && let Err(at) = causes.earlier.binary_search(&event)
            {
                causes.earlier.insert(at, event);
            }
        }
        causes
    }
}

impl From<EventId> for Causes {
    fn from(now: EventId) -> Causes {
        Causes { now, earlier: Vec::new() }
    }
}

/// An action for the shell, with the events that caused it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Effect {
    pub because: Causes,
    pub kind: EffectKind,
}

/// The actions that a node can request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum EffectKind {
    /// Starts accepting connections on `address`. If the bind fails, the shell exits with its error.
    Listen {
        listener: ListenerId,
        address: Address,
    },
    /// Completed by [`super::Input::Opened`] or [`super::Input::ConnectFailed`].
    Connect {
        token: ConnectToken,
        address: Address,
    },
    /// Completed by [`super::Input::Written`] once the send buffer has accepted the bytes.
    Send {
        conn: ConnId,
        chunks: Vec<Slice>,
    },
    /// Stops delivering data from this connection, as Kafka mutes a connection while it handles a request.
    PauseReads(ConnId),
    ResumeReads(ConnId),
    /// Sends the buffered data, then FIN.
    Close(ConnId),
    /// An fsync, completed by [`super::Input::Flushed`].
    Flush {
        file: FileId,
        token: FlushToken,
    },
    /// Yields: the shell delivers [`super::Input::Slice`] after the inputs that are already pending.
    Slice(SliceToken),
    /// A reply to a [`super::Input::Command`]. One call may get several; see [`Reply`].
    Reply(CallId, Reply),
    /// The node has stopped and receives no more inputs.
    Exit {
        code: i32,
        why: ExitReason,
    },
    /// A diagnostic event. Notes are not delivered to programs.
    Note(Note),
}

/// Why a node exited.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ExitReason {
    /// A controlled shutdown completed.
    Shutdown,
    /// The data directory is not valid for this node. The message gives the location and what was expected.
    BadDirectory(String),
    /// A write or fsync failed and the node cannot continue. Kafka also halts in this case.
    StorageFailed(String),
}
