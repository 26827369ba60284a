//! A reader's actions as the text of a share link, and back.
//!
//! An action names its frame by content ([`frame_names`]) and its position by time, never by event ordinal, so a link
//! still applies after a release has added or reordered events.
//!
//! | text | action |
//! |---|---|
//! | `rerun.CLIENT.KEY=VALUE` | a setting from the start |
//! | `set.POSITION.CLIENT.KEY=VALUE` | a setting from that position on |
//! | `FAULT.SPAN_US.POSITION.FRAME` | `hold`, `cut-before`, `cut-after` or `send-again` |

mod frame_names;
mod version_1;

use super::{Acted, Deed, Viewer};
use crate::experiment::Setting;
use crate::node::Duration;
use crate::sim::{FrameAction, WriteId};

/// Each action computes a whole run, so a link is limited to this many.
const ACTIONS_MAX: usize = 100;

/// One hour: longer than any run.
const SPAN_US_MAX: u64 = 3_600_000_000;

/// Written `US_EVENTS`: microseconds since t = 0, and how many events of that microsecond have happened.
#[derive(Debug, Clone, Copy)]
struct Position {
    us: i64,
    events: usize,
}

impl Position {
    fn parse(text: &str) -> Option<Position> {
        let (us, events) = text.split_once('_')?;
        Some(Position { us: us.parse().ok()?, events: events.parse().ok()? })
    }
}

impl std::fmt::Display for Position {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}_{}", self.us, self.events)
    }
}

/// The fault with this name, as an experiment file spells it.
pub(crate) fn frame_action(name: &str, span_us: u64) -> Option<FrameAction> {
    let span = (span_us <= SPAN_US_MAX).then(|| Duration::from_us(span_us))?;
    let actions =
        [FrameAction::Hold(span), FrameAction::CutBefore(span), FrameAction::CutAfter(span), FrameAction::SendAgain];
    actions.into_iter().find(|action| action.name() == name)
}

impl Viewer {
    /// The actions that led to the current branch, as a share link holds them.
    pub fn link_actions(&self) -> Vec<String> {
        let names = self.frame_names();
        let text = |Acted { at, ordinal, deed }| {
            let position = Position { us: at, events: self.events_at(at, ordinal) };
            Some(match deed {
                Deed::Set(Setting { client, key, value }) if ordinal == 0 => format!("rerun.{client}.{key}={value}"),
                Deed::Set(Setting { client, key, value }) => format!("set.{position}.{client}.{key}={value}"),
                Deed::Frame { write, action, .. } => {
                    format!("{}.{}.{position}.{}", action.name(), action.span().0, names.get(&write)?)
                }
            })
        };
        self.journal().into_iter().filter_map(text).collect()
    }

    /// Applies the actions of a share link in order, at most 100, and returns how many were applied. It stops at the
    /// first that is malformed or has no counterpart in this run, because later ones depend on it.
    pub fn apply_link(&mut self, actions: &[String]) -> usize {
        actions.iter().take(ACTIONS_MAX).map_while(|action| self.apply_action(action)).count()
    }

    fn apply_action(&mut self, text: &str) -> Option<()> {
        let (kind, rest) = text.split_once('.')?;
        if kind == "rerun" {
            self.rerun_with(self.parse_setting(rest)?).ok()
        } else if kind == "set" {
            let (position, setting) = rest.split_once('.')?;
            self.set_at(Position::parse(position)?, setting)
        } else {
            let (span, rest) = rest.split_once('.')?;
            let (position, frame) = rest.split_once('.')?;
            self.fault_at(Position::parse(position)?, frame, frame_action(kind, span.parse().ok()?)?)
        }
    }

    fn set_at(&mut self, position: Position, setting: &str) -> Option<()> {
        let setting = self.parse_setting(setting)?;
        self.seek_position(position)?;
        self.set(setting).ok()
    }

    /// If the frame is not in flight at `position`, the fault applies right after it was sent, with the same effect.
    fn fault_at(&mut self, position: Position, frame: &str, action: FrameAction) -> Option<()> {
        let (write, _) = self.frame_names().into_iter().find(|(_, name)| name == frame)?;
        self.seek_position(position)?;
        match self.act_here(write, action).ok()? {
            Some(_) => Some(()),
            None => self.fault_at_ordinal(write.ordinal + 1, write, action),
        }
    }

    fn fault_at_ordinal(&mut self, ordinal: u64, write: WriteId, action: FrameAction) -> Option<()> {
        self.act_at(ordinal.max(self.last_action_ordinal()), write, action).ok()?.map(|_| ())
    }

    /// Acting before this ordinal would fork from an older branch and drop the previous action.
    fn last_action_ordinal(&self) -> u64 {
        self.journal().last().map_or(0, |acted| acted.ordinal)
    }

    fn seek_position(&mut self, Position { us, events }: Position) -> Option<()> {
        self.seek(us).ok()?;
        let surplus = self.events_at(us, self.ordinal()).saturating_sub(events);
        let ordinal = (self.ordinal() - surplus as u64).max(self.last_action_ordinal());
        if ordinal != self.ordinal() {
            self.seek_event(ordinal.checked_sub(1)?).ok()?;
        }
        Some(())
    }

    /// How many of the first `ordinal` events happen at `us`, which is not before the last of them.
    fn events_at(&self, us: i64, ordinal: u64) -> usize {
        (0..ordinal).rev().take_while(|event| self.at_event(*event) == us).count()
    }

    /// Parses `CLIENT.KEY=VALUE`. Both the client's name and the key may contain dots.
    fn parse_setting(&self, text: &str) -> Option<Setting> {
        let settings = self.experiment().clients.iter().filter_map(|client| {
            let (key, value) = text.strip_prefix(&client.name)?.strip_prefix('.')?.split_once('=')?;
            Some(Setting { client: client.name.clone(), key: key.to_owned(), value: value.to_owned() })
        });
        settings.max_by_key(|setting| setting.client.len())
    }
}
