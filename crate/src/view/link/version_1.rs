//! Share links of release 0.1.0, which name frames and positions by that release's event ordinals.
//!
//! One table per experiment, generated from the release, translates them (`www/public/links-v1`). Its first line is
//! `HASH SEED ORDINAL`. One line per event follows, from that ordinal on: the microseconds since the previous event,
//! then `EFFECT:NAME` for each frame that the event sent.

use super::{ACTIONS_MAX, Position, frame_action};
use crate::ordered::BTreeMap;
use crate::sim::{FrameAction, TraceHash, WriteId};
use crate::view::Viewer;

/// The release's run of an experiment, without any action of a reader.
struct Table<'a> {
    hash: &'a str,
    seed: u64,
    first_ordinal: u64,
    /// Of each event from `first_ordinal` on, in microseconds since t = 0.
    instants: Vec<i64>,
    frames: BTreeMap<WriteId, &'a str>,
}

impl<'a> Table<'a> {
    fn parse(text: &'a str) -> Option<Table<'a>> {
        let mut lines = text.lines();
        let mut header = lines.next()?.split(' ');
        let (hash, seed, first_ordinal) = (header.next()?, header.next()?.parse().ok()?, header.next()?.parse().ok()?);
        let mut table = Table { hash, seed, first_ordinal, instants: Vec::new(), frames: BTreeMap::new() };
        let mut us = 0_i64;
        for (ordinal, line) in (first_ordinal..u64::MAX).zip(lines) {
            let mut words = line.split(' ');
            us = us.checked_add(words.next()?.parse().ok()?)?;
            table.instants.push(us);
            for word in words {
                let (effect, name) = word.split_once(':')?;
                table.frames.insert(WriteId { ordinal, effect: effect.parse().ok()? }, name);
            }
        }
        Some(table)
    }

    /// The position after `ordinal` events.
    fn position(&self, ordinal: u64) -> Option<Position> {
        let happened = self.instants.get(..usize::try_from(ordinal.checked_sub(self.first_ordinal)?).ok()?)?;
        let us = *happened.last()?;
        Some(Position { us, events: happened.iter().rev().take_while(|at| **at == us).count() })
    }

    /// Whether today's run sends every frame in the event with the same ordinal.
    fn has_ordinals_of(&self, viewer: &Viewer) -> bool {
        let today = viewer.frame_names();
        self.frames.iter().all(|(write, name)| today.get(write).is_some_and(|today| today == name))
    }
}

enum Action<'a> {
    /// `set.ORDINAL.CLIENT.KEY=VALUE`
    Set { ordinal: u64, setting: &'a str },
    /// `FAULT.SPAN_US.ORDINAL.WRITE_ORDINAL.WRITE_EFFECT`
    Fault { ordinal: u64, write: WriteId, action: FrameAction },
}

impl<'a> Action<'a> {
    fn parse(text: &'a str) -> Option<Action<'a>> {
        let (kind, rest) = text.split_once('.')?;
        if kind == "set" {
            let (ordinal, setting) = rest.split_once('.')?;
            return Some(Action::Set { ordinal: ordinal.parse().ok()?, setting });
        }
        let numbers: Vec<u64> = rest.split('.').map(|number| number.parse().ok()).collect::<Option<_>>()?;
        let [span_us, ordinal, write, effect] = numbers[..] else { return None };
        let write = WriteId { ordinal: write, effect: effect.try_into().ok()? };
        Some(Action::Fault { ordinal, write, action: frame_action(kind, span_us)? })
    }

    fn apply_translated(self, table: &Table<'_>, viewer: &mut Viewer) -> Option<()> {
        match self {
            Action::Set { ordinal, setting } => viewer.set_at(table.position(ordinal)?, setting),
            Action::Fault { ordinal, write, action } => {
                viewer.fault_at(table.position(ordinal)?, table.frames.get(&write)?, action)
            }
        }
    }

    fn apply_by_ordinal(self, viewer: &mut Viewer) -> Option<()> {
        match self {
            Action::Set { ordinal, setting } => {
                viewer.seek_event(ordinal.checked_sub(1)?).ok()?;
                viewer.set(viewer.parse_setting(setting)?).ok()
            }
            Action::Fault { ordinal, write, action } => viewer.fault_at_ordinal(ordinal, write, action),
        }
    }
}

impl Viewer {
    /// As [`Viewer::apply_link`], for a link of release 0.1.0 on a newly opened viewer. `hash` is the link's experiment
    /// hash, and `table` the experiment's translation table, or empty if it has none.
    ///
    /// The engine numbers the events of an unchanged experiment as the release did, so ordinals apply directly. If the
    /// run no longer matches its table, only the first action can be translated: later ones count events on a branch
    /// that no table can list.
    pub fn apply_version_1_link(&mut self, table: &str, hash: &str, actions: &[String]) -> usize {
        let actions = actions.iter().take(ACTIONS_MAX).map_while(|text| Action::parse(text));
        let mut todays_hash = TraceHash::default();
        todays_hash.bytes(&self.experiment().to_bytes());
        match Table::parse(table).filter(|table| table.hash == hash && table.seed == self.lab().seed()) {
            Some(table) if !table.has_ordinals_of(self) => {
                actions.take(1).map_while(|action| action.apply_translated(&table, self)).count()
            }
            None if u64::from_str_radix(hash, 16) != Ok(todays_hash.value()) => 0,
            _ => actions.map_while(|action| action.apply_by_ordinal(self)).count(),
        }
    }
}
