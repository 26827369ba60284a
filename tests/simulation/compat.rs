//! The released interfaces that the page and the command line no longer use.

use std::cell::Cell;
use std::collections;
use std::rc::Rc;

use proptest::prelude::*;
use steplog::experiment::Setting;
use steplog::native::experiment;
use steplog::node::{EventId, Instant};
use steplog::sim::{Event, EventKind, FrameAction, Replayable, Store, Timeline, Trace, why};
use steplog::sorted;
use steplog::view::{MarkKind, RecordState, Viewer};

use crate::view::links::{assert_released_results, table};

fn open(name: &str, seed: Option<u64>) -> Viewer {
    Viewer::open(experiment::find(name).unwrap(), seed).unwrap()
}

#[test]
fn a_viewer_opens_the_links_of_release_0_1_0() {
    assert_released_results(|link| {
        let mut viewer = open(&link.lab, Some(link.seed));
        assert_eq!(viewer.apply_version_1_link(&table(&link.lab), &link.hash, &link.version_1), link.version_1.len());
        (viewer.link_actions(), viewer.story().clone())
    });
}

#[test]
fn a_viewer_compares_its_branches_and_replays_their_links() {
    let acks = |value: &str| Setting { client: "AcksLab".into(), key: "acks".into(), value: value.into() };
    let mut viewer = open("acks-0", None);
    viewer.set(acks("all")).unwrap();
    let branches: Vec<_> = viewer.branches().collect();
    let has_loss: Vec<_> = branches
        .iter()
        .map(|branch| branch.fates.contains(&Some(RecordState::Lost)))
        .collect();
    assert_eq!((has_loss, branches[1].parent), (vec![true, false], Some(0)));
    assert_eq!(branches[1].differs.map(|differs| (differs.mark.kind, differs.here)), Some((MarkKind::Ok, false)));

    viewer.switch(0).unwrap();
    viewer.seek(i64::MAX).unwrap();
    viewer.rerun_with(acks("1")).unwrap();
    assert!(viewer.at_end() && viewer.story().frames.is_sorted_by_key(|frame| frame.sent));
    let frame = viewer
        .story()
        .frames
        .iter()
        .position(|frame| frame.records.0 == 10)
        .unwrap();
    viewer.act(frame, FrameAction::SendAgain).unwrap().unwrap();
    let mut opened = open("acks-0", None);
    assert_eq!(opened.apply_link(&viewer.link_actions()), 2);
    let [written, read] = [viewer, opened].map(|mut viewer| {
        viewer.seek(i64::MAX).unwrap();
        viewer.lab().world().trace_hash()
    });
    assert_eq!(written, read);
}

#[test]
fn a_viewer_shows_the_state_of_logs_and_applications() {
    let final_state = |name| {
        let mut viewer = open(name, None);
        viewer.seek(i64::MAX).unwrap();
        viewer.state()
    };
    let log = final_state("transaction-visibility").logs.remove(0).unwrap();
    assert_eq!((log.markers.len(), log.aborted, log.open, log.last_stable_offset), (2, vec![3], vec![], 5));
    let processed = final_state("at-least-once")
        .applications
        .into_iter()
        .flat_map(|program| program.processed);
    let repeated = processed
        .filter(|record| record.repeated)
        .map(|record| (record.offset, record.restarts));
    assert_eq!(repeated.collect::<Vec<_>>(), [(3, 1), (4, 1)]);
}

/// Has one event per microsecond, caused by the previous one. Each adds the increment, which an action sets.
#[derive(Clone, Default)]
struct Counter {
    next: EventId,
    last: Option<EventId>,
    increment: u64,
    sum: u64,
    /// Shared between clones, so changing it makes replays diverge.
    noise: Rc<Cell<u64>>,
}

impl Replayable for Counter {
    type Action = u64;

    fn step(&mut self, trace: &mut dyn Trace) -> bool {
        let id = self.next;
        let what = EventKind::Woke { token: self.sum };
        self.next.ordinal = id.ordinal + 1;
        self.sum += self.increment;
        trace.event(Event { id, at: self.now(), cause: self.last.replace(id).map(Into::into), earlier: vec![], what });
        true
    }
    fn act(&mut self, _: Instant, increment: &u64) {
        self.increment = *increment;
    }
    fn next_ordinal(&self) -> u64 {
        self.next.ordinal
    }
    fn now(&self) -> Instant {
        Instant(self.next.ordinal)
    }
    fn state_hash(&self) -> u64 {
        self.sum ^ self.noise.get()
    }
    fn set_branch(&mut self, branch: u32) {
        self.next.branch = branch;
    }
}

#[test]
fn a_timeline_seeks_branches_and_steps_with_any_spacing_of_keyframes() {
    let sum_at = |timeline: &mut Timeline<Counter>, us: u64| {
        assert_eq!(timeline.seek(Instant(us)).unwrap().ordinal, us);
        timeline.state().sum
    };
    for every in [1, 7, 1_000_000] {
        let mut timeline =
            Timeline::new(3, "counter", Counter { increment: 1, ..Counter::default() }, Store::default());
        timeline.set_keyframe_every(every);
        for (us, increment) in [(100, 2), (200, 3)] {
            sum_at(&mut timeline, us);
            timeline.act(increment);
        }
        assert_eq!([300, 50, 150, 201].map(|us| sum_at(&mut timeline, us)), [600, 50, 200, 303]);
        let actions = timeline
            .journal(2)
            .actions
            .into_iter()
            .map(|taken| (taken.ordinal, taken.action));
        assert_eq!(actions.collect::<Vec<_>>(), [(100, 2), (200, 3)]);
        assert_eq!(timeline.parent(2), Some(EventId { branch: 1, ordinal: 200 }));
        let chain = why(&timeline, timeline.event_at(2, 200).unwrap().id, 1_000);
        assert_eq!((chain.len(), chain[0].event.branch, chain[200].event.branch), (201, 2, 0));

        let is_round = |event: &Event| event.at.0.is_multiple_of(100);
        assert_eq!(timeline.next(1_000, is_round).unwrap().unwrap().at, Instant(300));
        assert_eq!(timeline.previous(is_round).unwrap().unwrap().at, Instant(200));
        timeline.switch(0).unwrap();
        assert_eq!(timeline.state().sum, 200);
    }
}

#[test]
fn a_timeline_reports_a_diverging_replay() {
    let mut timeline = Timeline::new(3, "counter", Counter::default(), Store::default());
    timeline.compute(100);
    timeline.state().noise.set(1);
    assert_eq!(timeline.seek_ordinal(40).unwrap_err().ordinal, 32);
}

/// Applies one operation to either kind of map and set. Returns its result and all that can be read of both, as text.
macro_rules! apply {
    ($map:expr, $set:expr, $operation:expr, $key:expr, $value:expr) => {{
        let (map, set, key, value) = (&mut $map, &mut $set, $key, $value);
        let result = match $operation {
            0..4 => format!("{:?}", (map.insert(key, value), set.insert(key))),
            4 | 5 => format!("{:?}", (map.remove(&key), set.remove(&key))),
            6 | 7 => format!("{:?}", map.entry(key).and_modify(|old| *old /= 2).or_insert(value)),
            8 => {
                map.retain(|known, value| {
                    *value /= 3;
                    *known != key
                });
                String::new()
            }
            9 => format!("{:?}", map.split_off(&key)),
            10 => format!("{:?}", (map.pop_first(), set.pop_first())),
            _ => format!("{:?}", (map.last_entry().map(|mut last| *last.get_mut()), map.pop_last(), set.pop_last())),
        };
        map.values_mut().rev().take(2).for_each(|value| *value ^= 1);
        let ranges = (map.range(4..key + 4).next_back(), map.range(..=key).next_back(), map.range(key..).next());
        let ends = (map.len(), map.is_empty(), map.first_key_value(), map.last_key_value());
        let backwards: Vec<_> = map.keys().rev().zip(map.values().rev()).collect();
        let of_set = (set.len(), set.first(), set.last(), set.range(key..).next(), set.contains(&7));
        format!("{result} {map:?} {set:?} {:?}", (ranges, ends, backwards, map.get(&7), map.contains_key(&8), of_set))
    }};
}

proptest! {
    #[test]
    fn a_sorted_map_and_set_agree_with_the_standard_ones(
        steps in prop::collection::vec((0u8..12, 0u8..16, any::<u16>()), 0..60),
    ) {
        let (mut map, mut set) = (sorted::BTreeMap::<u8, u16>::new(), sorted::BTreeSet::<u8>::new());
        let (mut std_map, mut std_set) = (collections::BTreeMap::<u8, u16>::new(), collections::BTreeSet::<u8>::new());
        for (operation, key, value) in steps {
            prop_assert_eq!(apply!(map, set, operation, key, value), apply!(std_map, std_set, operation, key, value));
        }
        let bytes = postcard::to_vec(&std_map).unwrap();
        prop_assert_eq!(&postcard::to_vec(&map).unwrap(), &bytes);
        prop_assert_eq!(postcard::from_bytes::<sorted::BTreeMap<u8, u16>>(&bytes).unwrap(), map);
        prop_assert_eq!(std_set.into_iter().rev().collect::<sorted::BTreeSet<u8>>(), set);
    }
}
