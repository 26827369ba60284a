//! Faults on a single frame: hold it, cut the connection before or after it, or send it again.

use steplog::internals::sim::*;
use steplog::node::*;

use super::toy::*;

const MS: u64 = 1_000;

/// Connected at 12 ms. Later requests are sent immediately, and their responses arrive 2 ms later.
fn connected() -> Lab {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10 * MS, b"first");
    lab
}

/// Applies `action` to the `nth` request or response from now on.
fn trap(lab: &mut Lab, nth: u64, response: bool, action: FrameAction) {
    let trap = Trap { client: lab.client, server: lab.server, api_key: 0, response, nth, action };
    let trap = lab.world.set_trap(trap);
    lab.world.arm(trap);
}

/// The times at which the client received responses.
fn received_at(events: &[Event], lab: &Lab) -> Vec<u64> {
    inputs_at(events, lab.client, |input| matches!(input, Input::Bytes { .. }))
}

fn only_fault(events: &[Event]) -> &Event {
    let mut faults = events
        .iter()
        .filter(|event| matches!(event.what, EventKind::Fault(Fault::Frame { .. })));
    let fault = faults.next().expect("a fault");
    assert_eq!(faults.next(), None);
    fault
}

#[test]
fn a_held_request_arrives_later_and_those_behind_it_wait_in_order() {
    let mut lab = connected();
    trap(&mut lab, 2, false, FrameAction::Hold(Duration::from_ms(50)));
    for (at, payload) in [(20, "held"), (25, "behind"), (100, "free")] {
        lab.send_at(at * MS, payload.as_bytes());
    }
    let events = lab.run_until(200 * MS);
    assert_eq!(lab.stored(), ["first", "held", "behind", "free"]);
    assert_eq!(received_at(&events, &lab), [14 * MS, 72 * MS, 72 * MS + 1, 102 * MS]);
    assert_eq!(lost(&events), []);
    assert_eq!(lab.client().closes, []);
}

#[test]
fn a_held_response_lets_requests_pass() {
    let mut lab = connected();
    trap(&mut lab, 1, true, FrameAction::Hold(Duration::from_ms(50)));
    lab.send_at(20 * MS, b"second");
    let events = lab.run_until(200 * MS);
    assert_eq!(lab.stored(), ["first", "second"]);
    assert_eq!(inputs_at(&events, lab.server, |input| matches!(input, Input::Bytes { .. })), [13 * MS, 21 * MS]);
    assert_eq!(received_at(&events, &lab), [64 * MS, 64 * MS + 1]);
}

#[test]
fn a_held_frame_arrives_before_the_reset_of_its_killed_sender() {
    let mut lab = connected();
    trap(&mut lab, 1, true, FrameAction::Hold(Duration::from_ms(50)));
    // The response is sent at 13 ms. The kill comes before the response is held, or while it is.
    for killed_at in [13_500, 30_000] {
        let mut lab = lab.clone();
        lab.fault_at(killed_at, Fault::Kill(lab.server));
        let events = lab.run_until(200 * MS);
        assert_eq!(received_at(&events, &lab), [64 * MS], "killed at {killed_at}");
        assert_eq!(lab.client().closes, [(CloseReason::Reset, Instant(64 * MS + 1))], "killed at {killed_at}");
    }
}

#[test]
fn a_cut_before_a_request_loses_it_and_all_later_ones_and_both_ends_see_the_connection_close() {
    let mut lab = connected();
    trap(&mut lab, 2, false, FrameAction::CutBefore(Duration::ZERO));
    let written = lab.send_at(20 * MS, b"lost");
    lab.send_at(20 * MS + 500, b"lost too");
    lab.send_at(50 * MS, b"on a new connection");
    let events = lab.run_until(100 * MS);
    assert_eq!(lab.stored(), ["first", "on a new connection"]);
    assert_eq!(lost(&events), [(LostIn::Flight, FrameLossReason::Cut); 2]);
    assert_eq!(lab.client().closes, [(CloseReason::Finished, Instant(22 * MS))]);
    let closed = |input: &Input| matches!(input, Input::Closed { why: CloseReason::Finished, .. });
    assert_eq!(inputs_at(&events, lab.server, closed), [22 * MS]);
    // The write still succeeded, because the send buffer accepted it.
    assert_eq!(lab.done_at(written), Some(20 * MS));
}

#[test]
fn a_cut_can_delay_the_close() {
    let mut lab = connected();
    trap(&mut lab, 2, false, FrameAction::CutBefore(Duration::from_ms(300)));
    for at in [20, 100, 200] {
        lab.send_at(at * MS, b"lost");
    }
    let events = lab.run_until(600 * MS);
    assert_eq!(lab.stored(), ["first"]);
    assert_eq!(lost(&events), [(LostIn::Flight, FrameLossReason::Cut); 3]);
    assert_eq!(lab.client().closes, [(CloseReason::Finished, Instant(322 * MS))]);
}

#[test]
fn a_cut_after_a_request_delivers_it_and_loses_its_response() {
    let mut lab = connected();
    trap(&mut lab, 2, false, FrameAction::CutAfter(Duration::ZERO));
    lab.send_at(20 * MS, b"lands");
    let events = lab.run_until(100 * MS);
    assert_eq!(lab.stored(), ["first", "lands"]);
    assert_eq!(received_at(&events, &lab), [14 * MS]);
    assert_eq!(lost(&events), [(LostIn::Flight, FrameLossReason::Cut)]);
    assert_eq!(lab.client().closes, [(CloseReason::Finished, Instant(22 * MS))]);
}

#[test]
fn a_cut_before_a_response_loses_it_and_one_after_it_does_not() {
    for (action, responses, losses) in
        [(FrameAction::CutBefore(Duration::ZERO), 1, 1), (FrameAction::CutAfter(Duration::ZERO), 2, 0)]
    {
        let mut lab = connected();
        trap(&mut lab, 2, true, action);
        lab.send_at(20 * MS, b"second");
        let events = lab.run_until(100 * MS);
        assert_eq!(lab.stored(), ["first", "second"]);
        assert_eq!(lab.client().received.len(), responses, "{action:?}");
        assert_eq!(lost(&events).len(), losses, "{action:?}");
        assert_eq!(lab.client().closes, [(CloseReason::Finished, Instant(23 * MS))], "{action:?}");
    }
}

#[test]
fn a_frame_in_flight_in_the_other_direction_survives_a_cut() {
    let mut lab = connected();
    // The second request is cut at 14.5 ms, after the response to the first has been sent.
    trap(&mut lab, 2, false, FrameAction::CutBefore(Duration::ZERO));
    lab.send_at(12 * MS + 500, b"lost");
    let events = lab.run_until(100 * MS);
    assert_eq!(received_at(&events, &lab), [14 * MS]);
    assert_eq!(lab.client().closes, [(CloseReason::Finished, Instant(14 * MS + 500))]);
}

#[test]
fn a_repeated_request_is_handled_twice_and_the_client_gets_one_response() {
    let mut lab = connected();
    trap(&mut lab, 2, false, FrameAction::SendAgain);
    lab.send_at(20 * MS, b"twice");
    lab.send_at(30 * MS, b"after");
    let events = lab.run_until(100 * MS);
    assert_eq!(lab.stored(), ["first", "twice", "twice", "after"]);
    assert_eq!(received_at(&events, &lab), [14 * MS, 22 * MS, 32 * MS]);
    assert_eq!(lost(&events), [(LostIn::Flight, FrameLossReason::Swallowed)]);
    assert_eq!(lab.client().closes, []);

    let frames = Frames::of(&events);
    let fault = only_fault(&events);
    let copy = frames
        .by_write(fault.id.into())
        .expect("a frame of its own for the copy");
    assert!(matches!(copy.outcome, FrameDelivery::Delivered { at: Instant(21_000), .. }), "{copy:?}");
    let responses = frames.all().iter().filter(|frame| {
        frame
            .header
            .is_some_and(|header| header.request_write == Some(copy.write))
    });
    assert_eq!(responses.count(), 1, "the copy gets a response, which is the lost frame");
    let Some(Cause { event, .. }) = fault.cause else { panic!("{fault:?}") };
    let original = frames
        .all()
        .iter()
        .find(|frame| frame.write.event == event)
        .expect("the original frame");
    assert_eq!(
        (copy.size, copy.header, copy.from, copy.to),
        (original.size, original.header, original.from, original.to)
    );
}

#[test]
fn every_effect_of_a_frame_fault_is_traced_to_the_fault_and_the_sender() {
    let actions = [
        FrameAction::Hold(Duration::from_ms(5)),
        FrameAction::CutBefore(Duration::ZERO),
        FrameAction::CutAfter(Duration::ZERO),
        FrameAction::SendAgain,
    ];
    for action in actions {
        let mut lab = connected();
        trap(&mut lab, 2, false, action);
        lab.send_at(20 * MS, b"this");
        let mut store = Store::default();
        while lab.world.step_until(Instant(100 * MS), &mut store).is_some() {}
        let fault = only_fault(store.events());
        let consequences: Vec<&Event> = store
            .events()
            .iter()
            .filter(|event| match &event.what {
                EventKind::Lost { .. } => true,
                EventKind::Handled { input: Input::Closed { .. }, .. } => true,
                EventKind::Handled { input: Input::Bytes { .. }, .. } => {
                    matches!(action, FrameAction::Hold(_)) && event.at > Instant(20 * MS)
                }
                _ => false,
            })
            .collect();
        assert!(!consequences.is_empty(), "{action:?}");
        for event in consequences {
            assert!(all_causes(&store, event).contains(&fault), "{action:?}: {event:?}");
        }
        let chain = all_causes(&store, fault);
        let sent = |event: &&Event| matches!(&event.what, EventKind::Handled { input: Input::Command(_, Command::Send(record)), .. } if record.value.as_deref() == Some(b"this"));
        assert!(chain.iter().any(sent), "{action:?}: {chain:?}");
    }
}

#[test]
fn a_fault_affects_a_frame_only_while_it_is_in_flight() {
    let mut lab = connected();
    lab.send_at(20 * MS, b"this");
    let events = lab.run_until(20 * MS + 500);
    let sent = Frames::of(&events)
        .all()
        .last()
        .and_then(|frame| FrameId::of(frame.write))
        .expect("a message");
    assert!(lab.world.is_in_flight(sent));
    let mut untouched = lab.clone();
    lab.world.fault(
        Instant(20 * MS + 500),
        Fault::Frame { write: sent, action: FrameAction::CutBefore(Duration::ZERO) },
        None,
    );
    lab.run_until(100 * MS);
    assert_eq!(lab.stored(), ["first"]);

    untouched.run_until(50 * MS);
    assert!(!untouched.world.is_in_flight(sent));
    untouched.world.fault(
        Instant(50 * MS),
        Fault::Frame { write: sent, action: FrameAction::CutBefore(Duration::ZERO) },
        None,
    );
    let events = untouched.run_until(100 * MS);
    assert_eq!(untouched.stored(), ["first", "this"]);
    assert_eq!(only_fault(&events).at, Instant(50 * MS));
    assert_eq!(untouched.client().closes, []);
}

#[test]
fn the_same_fault_leaves_the_same_trace() {
    let run = || {
        let link = LinkSpec { jitter: Duration(300), ..fixed_link() };
        let mut lab = Lab::seeded(7, Server::default(), link);
        trap(&mut lab, 3, false, FrameAction::SendAgain);
        trap(&mut lab, 5, true, FrameAction::Hold(Duration::from_ms(9)));
        trap(&mut lab, 9, false, FrameAction::CutAfter(Duration::from_ms(4)));
        for n in 0..20 {
            lab.send_at(10 * MS + n * 700, b"payload");
        }
        let events = lab.run_until(100 * MS);
        let mut again = TraceHash::default();
        events.iter().for_each(|event| again.event(event));
        assert_eq!(again, lab.world.trace_hash());
        (lab.world.trace_hash(), lab.world.state_hash())
    };
    assert_eq!(run(), run());
}

/// An event, its causes, their causes, and so on.
fn all_causes<'a>(store: &'a Store, event: &'a Event) -> Vec<&'a Event> {
    let direct = causes(store, event, |_| true)
        .into_iter()
        .filter_map(|id| store.get(id));
    direct
        .flat_map(|cause| all_causes(store, cause))
        .chain([event])
        .collect()
}
