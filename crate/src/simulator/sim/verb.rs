//! The names of faults, and of the actions that undo them.
//!
//! Experiment files, exercises, links, sweeps, `--on`, `steplog cluster` and the page all take their words from this
//! table.

use super::{Fault, FrameAction};
use crate::protocol::node::Duration;

/// Declares `Verb` and the conversions to and from its names. Each row is `Variant = "name" | "alias" | ...`.
macro_rules! verbs {
    ($($variant:ident = $name:literal $(| $alias:literal)*,)*) => {
        /// A [`Fault`] without its target and parameters.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
        #[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
        #[non_exhaustive]
        pub enum Verb {
            $(#[serde(rename = $name)] $variant,)*
        }

        impl Verb {
            pub(crate) const fn name(self) -> &'static str {
                match self {
                    $(Verb::$variant => $name,)*
                }
            }

            /// The verb with this name or alias.
            pub(crate) fn named(word: &str) -> Option<Verb> {
                match word {
                    $($name $(| $alias)* => Some(Verb::$variant),)*
                    _ => None,
                }
            }
        }
    };
}

// The aliases are the other spellings of stored files and links, and are accepted wherever the name is.
verbs! {
    Kill = "kill" | "crash",
    Shutdown = "shutdown" | "shut-down" | "term",
    PowerCut = "power-cut" | "cut-power",
    DiskLost = "disk-lost",
    Restart = "restart" | "start",
    Pause = "pause",
    Resume = "resume" | "continue" | "cont",
    LogDirFails = "log-dir-fails",
    Isolate = "isolate",
    CutLink = "cut-link" | "cut",
    Heal = "heal" | "reconnect",
    Hold = "hold",
    CutBefore = "cut-before",
    CutAfter = "cut-after" | "lost-response",
    SendAgain = "send-again",
    Error = "error",
}

impl Verb {
    /// Whether two words are equal, or are names of one verb, as `kill` and `crash` are.
    pub(crate) fn are_synonyms(one: &str, other: &str) -> bool {
        one == other || Verb::named(one).is_some_and(|verb| Verb::named(other) == Some(verb))
    }

    /// The action on a frame. `None` if the verb does not apply to frames, or needs an error code.
    pub(crate) fn on_frame(self, span: Duration) -> Option<FrameAction> {
        Some(match self {
            Verb::Hold => FrameAction::Hold(span),
            Verb::CutBefore => FrameAction::CutBefore(span),
            Verb::CutAfter => FrameAction::CutAfter(span),
            Verb::SendAgain => FrameAction::SendAgain,
            _ => return None,
        })
    }
}

impl FrameAction {
    pub(crate) const fn verb(self) -> Verb {
        match self {
            FrameAction::Hold(_) => Verb::Hold,
            FrameAction::CutBefore(_) => Verb::CutBefore,
            FrameAction::CutAfter(_) => Verb::CutAfter,
            FrameAction::SendAgain => Verb::SendAgain,
            FrameAction::Error(_) => Verb::Error,
        }
    }
}

impl Fault {
    /// The fault's verb. [`Fault::Die`] counts as a pause, because its kill follows as a separate fault.
    pub(crate) const fn verb(&self) -> Verb {
        match self {
            Fault::Kill(_) => Verb::Kill,
            Fault::Shutdown(_) => Verb::Shutdown,
            Fault::PowerCut { .. } | Fault::TornWrite { .. } => Verb::PowerCut,
            Fault::DiskLost(_) => Verb::DiskLost,
            Fault::Start { .. } => Verb::Restart,
            Fault::Pause(_) | Fault::Die { .. } => Verb::Pause,
            Fault::Resume(_) => Verb::Resume,
            Fault::LogDirFails { .. } => Verb::LogDirFails,
            Fault::CutLink { .. } => Verb::CutLink,
            Fault::Isolate(_) => Verb::Isolate,
            Fault::HealLink { .. } | Fault::Reconnect(_) => Verb::Heal,
            Fault::Frame { action, .. } => action.verb(),
        }
    }
}
