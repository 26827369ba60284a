use bytes::Bytes;
use steplog::disk::Slice;
use steplog::internals::sim::*;
use steplog::node::*;
use steplog::sim::*;

use super::toy::*;

/// An outage under load, with jitter and random notes.
fn busy(seed: u64) -> Lab {
    let server = Server { random_notes: true, every: Some(Duration(3_000)), ..Server::default() };
    let mut lab = Lab::seeded(seed, server, LinkSpec::default());
    for n in 0..100u64 {
        lab.send_at(10_000 + 2_000 * n, format!("record {n}").as_bytes());
    }
    lab.fault_at(100_000, Fault::Die { process: lab.server, dying: Duration(20_000) });
    lab.fault_at(130_000, Fault::Start { process: lab.server, boot: Duration(5_000) });
    lab
}

fn finish(mut world: World<Toy>) -> (TraceHash, u64) {
    while world.step_until(Instant(300_000), &mut NoTrace).is_some() {}
    (world.trace_hash(), world.state_hash())
}

fn hash_of(events: &[Event]) -> TraceHash {
    let mut hash = TraceHash::default();
    for event in events {
        hash.event(event);
    }
    hash
}

#[test]
fn one_seed_gives_one_trace() {
    let mut one = busy(7);
    let mut other = busy(7);
    let events = one.run_until(300_000);
    let again = other.run_until(300_000);
    assert!(events.len() > 500);
    assert_eq!(events, again);
    assert_eq!(one.world.trace_hash(), other.world.trace_hash());
}

#[test]
fn another_seed_gives_another_trace() {
    assert_ne!(finish(busy(7).world).0, finish(busy(8).world).0);
}

#[test]
fn recording_a_trace_does_not_change_the_run() {
    let mut kept = busy(7);
    kept.run_until(300_000);
    assert_eq!((kept.world.trace_hash(), kept.world.state_hash()), finish(busy(7).world));
}

#[test]
fn a_clone_taken_at_any_step_gives_the_same_result() {
    let mut lab = busy(7);
    let expected = finish(lab.world.clone());
    let mut steps = 0u64;
    while lab.world.step_until(Instant(300_000), &mut NoTrace).is_some() {
        steps += 1;
        if steps.is_multiple_of(37) {
            assert_eq!(finish(lab.world.clone()), expected, "cloned after {steps} steps");
        }
    }
    assert!(steps > 500);
}

#[test]
fn the_hash_can_be_computed_again_from_the_recorded_events() {
    let mut lab = busy(7);
    let events = lab.run_until(300_000);
    assert_eq!(hash_of(&events), lab.world.trace_hash());
}

#[test]
fn one_flipped_byte_of_any_frame_changes_the_hash() {
    let mut lab = busy(7);
    let mut events = lab.run_until(60_000);
    let expected = hash_of(&events);
    let flip = |bytes: &Bytes, at: usize| {
        let mut flipped = bytes.to_vec();
        flipped[at] ^= 1;
        Bytes::from(flipped)
    };
    let mut flipped = 0;
    for index in 0..events.len() {
        let original = events[index].clone();
        let EventKind::Handled { process, input, effects } = &original.what else { continue };
        let mut variants = Vec::new();
        if let Input::Bytes { conn, bytes } = input {
            for at in 0..bytes.len() {
                let input = Input::Bytes { conn: *conn, bytes: flip(bytes, at) };
                variants.push(EventKind::Handled { process: *process, input, effects: effects.clone() });
            }
        }
        for (number, effect) in effects.iter().enumerate() {
            let EffectKind::Send { conn, chunks } = &effect.kind else { continue };
            let [Slice::Bytes(bytes)] = &chunks[..] else { continue };
            for at in 0..bytes.len() {
                let mut effects = effects.clone();
                effects[number].kind = EffectKind::Send { conn: *conn, chunks: vec![Slice::Bytes(flip(bytes, at))] };
                variants.push(EventKind::Handled { process: *process, input: input.clone(), effects });
            }
        }
        for what in variants {
            events[index].what = what;
            assert_ne!(hash_of(&events), expected);
            flipped += 1;
        }
        events[index] = original;
    }
    assert!(flipped > 1_000, "{flipped} bytes were flipped");
}

#[test]
fn a_changed_note_an_instant_and_a_cause_each_change_the_hash() {
    let mut lab = busy(7);
    let events = lab.run_until(60_000);
    let expected = hash_of(&events);
    let changed = |change: &dyn Fn(&mut Event)| {
        let mut events = events.clone();
        let noted = |event: &Event| {
            event
                .effects()
                .iter()
                .any(|it| matches!(it.kind, EffectKind::Note(_)))
        };
        let index = events.iter().position(noted).expect("a note");
        change(&mut events[index]);
        hash_of(&events)
    };
    assert_ne!(changed(&|event| event.at += Duration(1)), expected);
    assert_ne!(changed(&|event| event.cause = None), expected);
    let other_note = changed(&|event| {
        let EventKind::Handled { effects, .. } = &mut event.what else { return };
        for effect in effects {
            if let EffectKind::Note(Note::Serving { broker_epoch }) = &mut effect.kind {
                *broker_epoch += 1;
            }
        }
    });
    assert_ne!(other_note, expected);
    assert_eq!(changed(&|_| {}), expected);
}

#[test]
fn an_idle_extra_process_does_not_change_the_trace() {
    let mut lab = busy(7);
    let expected = lab.run_until(300_000).len();
    let mut more = busy(7);
    more.world.add(ProcessSpec::named("bystander"), Toy::client());
    assert_eq!(more.run_until(300_000).len(), expected);
    assert_eq!(more.world.trace_hash(), lab.world.trace_hash());
}
