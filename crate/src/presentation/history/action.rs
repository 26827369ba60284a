//! What a reader of the page can do to a run. An action names things by meaning, never by event number, so that a share
//! link can replay it on another version of the engine.
//!
//! An action applies either from the start, so that the experiment runs again, or at the *position*, which is the point
//! of the run that the reader looks at.

use serde::{Deserialize, Serialize};

use crate::lab::simulation::Setting;
use crate::protocol::node::Duration;
use crate::simulator::experiment::Control;
pub(crate) use crate::simulator::experiment::Target;
use crate::simulator::sim::{FrameAction, Verb};

/// The longest delay of a frame fault: one hour, which is longer than any run.
pub(crate) const SPAN_US_MAX: u64 = 3_600_000_000;

/// The most actions during one run.
pub(crate) const TIMED_ACTIONS_MAX: usize = 2_000;

/// The latest time of an action: six hours. Opening a share link simulates everything up to its last action.
pub(crate) const ACTION_US_MAX: i64 = 6 * 3_600_000_000;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
// tsify cannot derive the type of an untagged variant.
#[cfg_attr(
    target_arch = "wasm32",
    tsify(type = r#"{ kind: "knob"; name: string; value: string }
        | { kind: "setting"; target: Target; key: string; value: string }
        | { kind: "reconfigure"; client: string; key: string; value: string }
        | { kind: "frame-fault"; frame: string; fault: FrameFaultKind; spanUs: number }
        | { kind: "frame-error"; frame: string; code: number }
        | { kind: "program"; client: string; text: string }
        | Control"#)
)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum UserAction {
    /// Chooses the value of a knob, which is a choice that the lesson offers, from the start.
    Knob { name: String, value: String },
    /// Sets a configuration key, from the start.
    Setting { target: Target, key: String, value: String },
    /// Sets a client's configuration key, from the position on.
    Reconfigure { client: String, key: String, value: String },
    /// Affects one frame: at the position if it is in flight, otherwise just after it was sent. `frame` is a name such
    /// as `producer.1.Produce_3.1`. `span_us` is the delay of a hold, or the time from a cut until the connection
    /// closes.
    #[serde(rename_all = "camelCase")]
    FrameFault { frame: String, fault: FrameFaultKind, span_us: u64 },
    /// Makes a broker respond to one request with this error code, instead of handling it.
    FrameError { frame: String, code: i16 },
    /// Replaces the text of a client's Java program, from the start.
    Program { client: String, text: String },
    /// A direct command to the cluster, such as killing a broker, at the position. From then on the run has no end.
    #[serde(untagged)]
    Control(Control),
}

impl UserAction {
    /// Whether the action reruns the experiment, instead of acting at a position.
    pub(crate) fn is_initial(&self) -> bool {
        matches!(self, UserAction::Knob { .. } | UserAction::Setting { .. } | UserAction::Program { .. })
    }

    pub(crate) fn client_setting(Setting { client, key, value }: Setting) -> UserAction {
        UserAction::Setting { target: Target::Client { name: client }, key, value }
    }
}

/// A [`FrameAction`] without its delay.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum FrameFaultKind {
    /// Delays the frame.
    Hold,
    /// Cuts the connection, and loses the frame.
    CutBefore,
    /// Delivers the frame, and then cuts the connection.
    CutAfter,
    /// Delivers the frame twice.
    SendAgain,
}

impl FrameFaultKind {
    /// The kind with this name, such as `cut-after`. Its alias in experiment files, `lost-response`, is not accepted,
    /// because that is right only for a request, and the frame may be a response.
    pub(crate) fn named(name: &str) -> Option<FrameFaultKind> {
        [Self::Hold, Self::CutBefore, Self::CutAfter, Self::SendAgain]
            .into_iter()
            .find(|kind| kind.verb().name() == name)
    }

    pub(crate) fn verb(self) -> Verb {
        match self {
            Self::Hold => Verb::Hold,
            Self::CutBefore => Verb::CutBefore,
            Self::CutAfter => Verb::CutAfter,
            Self::SendAgain => Verb::SendAgain,
        }
    }

    /// The action with this delay, unless the delay is longer than [`SPAN_US_MAX`].
    pub(crate) fn action(self, span_us: u64) -> Option<FrameAction> {
        if span_us > SPAN_US_MAX {
            return None;
        }
        self.verb().on_frame(Duration::from_us(span_us))
    }
}

/// A position in a run that does not depend on event numbers, and so stays valid in another version of the engine.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct TimePosition {
    /// Microseconds since t = 0.
    pub us: i64,
    /// How many events of that microsecond have happened.
    pub events: usize,
}

/// An action and where it was taken. An action that applies from the start has the default position.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ActionEntry {
    pub position: TimePosition,
    pub action: UserAction,
}

impl ActionEntry {
    pub(crate) fn from_start(action: UserAction) -> ActionEntry {
        ActionEntry { position: TimePosition::default(), action }
    }
}
