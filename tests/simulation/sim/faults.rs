use steplog::internals::sim::*;
use steplog::node::*;
use steplog::sim::*;

use super::toy::*;

#[test]
fn a_kill_loses_inbound_frames_and_resets_connections() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10_000, b"lands");
    lab.send_at(20_000, b"flies");
    lab.fault_at(20_500, Fault::Kill(lab.server));
    let events = lab.run_until(100_000);
    assert_eq!(lab.stored(), ["lands"]);
    assert_eq!(lost(&events), [(LostIn::Flight, FrameLossReason::ReceiverDied)]);
    assert_eq!(lab.client().closes, [(CloseReason::Reset, Instant(21_500))]);
    assert_eq!(lab.world.runs(lab.server)[0].dead_at, Some(Instant(20_500)));
}

#[test]
fn frames_sent_before_a_kill_arrive_before_the_reset() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10_000, b"x");
    // The server responds at 13 ms.
    lab.fault_at(13_500, Fault::Kill(lab.server));
    let events = lab.run_until(100_000);
    assert_eq!(lost(&events), []);
    assert_eq!(lab.client().received.len(), 1);
    assert_eq!(lab.client().closes, [(CloseReason::Reset, Instant(14_500))]);
}

#[test]
fn a_crashing_process_buffers_bytes_but_never_handles_them() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10_000, b"lands");
    lab.fault_at(20_000, Fault::Die { process: lab.server, dying: Duration(100_000) });
    let swallowed = lab.send_at(30_000, b"swallowed");
    let flying = lab.send_at(119_500, b"flying");
    let late = lab.send_at(130_000, b"late");
    let events = lab.run_until(200_000);
    assert_eq!(lab.stored(), ["lands"]);
    // Both writes succeeded, which is all that an acks=0 producer observes.
    assert_eq!(lab.done_at(swallowed), Some(30_000));
    assert_eq!(lab.done_at(flying), Some(119_500));
    assert_eq!(lab.done_at(late), None);
    assert_eq!(
        lost(&events),
        [(LostIn::ReceiveBuffer, FrameLossReason::ReceiverDied), (LostIn::Flight, FrameLossReason::ReceiverDied)]
    );
    assert_eq!(lab.client().closes, [(CloseReason::Reset, Instant(121_000)), (CloseReason::Refused, Instant(132_000))]);
    assert_eq!(lab.world.runs(lab.server)[0].dead_at, Some(Instant(120_000)));
}

#[test]
fn a_lost_frame_is_traced_to_its_fault_and_its_sender() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10_000, b"lands");
    lab.fault_at(20_000, Fault::Die { process: lab.server, dying: Duration(100_000) });
    lab.send_at(30_000, b"swallowed");
    let mut store = Store::default();
    while lab.world.step_until(Instant(200_000), &mut store).is_some() {}
    let lost = store
        .events()
        .iter()
        .find(|event| matches!(event.what, EventKind::Lost { .. }))
        .expect("a loss");
    let causes_of = |event| causes(&store, store.get(event).expect("recorded"), |_| true);
    let what = |id: EventId| &store.get(id).expect("recorded").what;
    let [kill, write] = causes_of(lost.id)[..] else { panic!("{:?}", causes_of(lost.id)) };
    assert_eq!(*what(kill), EventKind::Fault(Fault::Kill(lab.server)));
    assert!(matches!(what(causes_of(kill)[0]), EventKind::Fault(Fault::Die { .. })));
    assert!(matches!(
        what(write),
        EventKind::Handled { input: Input::Command(_, Command::Send(record)), .. } if record.value.as_deref() == Some(b"swallowed")
    ));
}

#[test]
fn a_restarted_process_refuses_connections_while_it_boots_and_keeps_its_disk() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10_000, b"before");
    lab.fault_at(20_000, Fault::Kill(lab.server));
    lab.fault_at(50_000, Fault::Start { process: lab.server, boot: Duration(30_000) });
    lab.send_at(60_000, b"while it boots");
    lab.send_at(90_000, b"after");
    lab.run_until(200_000);
    assert_eq!(lab.stored(), ["before", "after"]);
    assert!(lab.client().closes.contains(&(CloseReason::Refused, Instant(62_000))));
    let run = lab.world.runs(lab.server)[1];
    assert_eq!((run.spawned_at, run.started_at), (Instant(50_000), Some(Instant(80_000))));
    assert_eq!(run.serving_at, Some(Instant(80_000)));
}

#[test]
fn a_process_killed_while_it_boots_never_starts() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.fault_at(20_000, Fault::Kill(lab.server));
    lab.fault_at(50_000, Fault::Start { process: lab.server, boot: Duration(30_000) });
    lab.fault_at(60_000, Fault::Kill(lab.server));
    lab.run_until(200_000);
    let lives = lab.world.runs(lab.server);
    assert_eq!((lives.len(), lives[1].started_at, lives[1].dead_at), (2, None, Some(Instant(60_000))));
    assert_eq!(lab.world.state(lab.server), ProcessState::Down);
}

#[test]
fn a_paused_process_accepts_connections_and_handles_its_input_on_resume() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.fault_at(5_000, Fault::Pause(lab.server));
    let first = lab.send_at(10_000, b"one");
    lab.send_at(20_000, b"two");
    lab.fault_at(500_000, Fault::Resume(lab.server));
    lab.run_until(499_999);
    assert_eq!(lab.done_at(first), Some(12_000));
    assert_eq!(lab.stored().len(), 0);
    let events = lab.run_until(600_000);
    assert_eq!(lab.stored(), ["one", "two"]);
    assert_eq!(inputs_at(&events, lab.server, |input| matches!(input, Input::Bytes { .. })), [500_000, 500_000]);
}

#[test]
fn overdue_timers_fire_once_on_resume() {
    let mut lab = Lab::new(Server { every: Some(Duration(10_000)), ..Server::default() }, fixed_link());
    lab.fault_at(25_000, Fault::Pause(lab.server));
    lab.fault_at(77_000, Fault::Resume(lab.server));
    lab.run_until(100_000);
    let ticks: Vec<u64> = lab.server().ticks.iter().map(|at| at.0).collect();
    assert_eq!(ticks, [10_000, 20_000, 77_000, 87_000, 97_000]);
}

#[test]
fn an_exit_closes_connections_gracefully_and_refuses_new_ones() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10_000, b"x");
    lab.command_at(20_000, lab.server, Command::Shutdown);
    lab.send_at(30_000, b"y");
    lab.run_until(100_000);
    assert_eq!(
        lab.client().closes,
        [(CloseReason::Finished, Instant(21_000)), (CloseReason::Refused, Instant(32_000))]
    );
    let run = lab.world.runs(lab.server)[0];
    assert_eq!((run.dead_at, run.exit_code), (Some(Instant(20_000)), Some(0)));
}

#[test]
fn a_command_to_a_killed_process_is_reported_as_lost() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.fault_at(5_000, Fault::Kill(lab.client));
    let call = lab.send_at(10_000, b"x");
    let mut change = None;
    while let Some(stepped) = lab.world.step(&mut NoTrace) {
        change = stepped.change.or(change);
        assert_eq!(stepped.replies, []);
    }
    assert_eq!(change, Some(Change::CommandLost { process: lab.client, call }));
}

#[test]
fn killing_a_client_resets_its_connection() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10_000, b"x");
    lab.fault_at(20_000, Fault::Kill(lab.client));
    let events = lab.run_until(100_000);
    let reset = |input: &Input| matches!(input, Input::Closed { why: CloseReason::Reset, .. });
    assert_eq!(inputs_at(&events, lab.server, reset), [21_000]);
}

#[test]
fn a_client_killed_between_syn_and_accept_leaves_no_half_open_connection() {
    for killed_at in [10_500, 11_500] {
        let mut lab = Lab::new(Server::default(), fixed_link());
        lab.send_at(10_000, b"x");
        lab.fault_at(killed_at, Fault::Kill(lab.client));
        let events = lab.run_until(100_000);
        let opened = inputs_at(&events, lab.server, |input| matches!(input, Input::Opened { .. }));
        let closed = inputs_at(&events, lab.server, |input| matches!(input, Input::Closed { .. }));
        assert_eq!(opened.len(), closed.len());
    }
}

#[test]
fn killing_a_server_during_the_handshake_resets_the_client() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10_000, b"x");
    lab.fault_at(11_500, Fault::Kill(lab.server));
    lab.run_until(100_000);
    assert_eq!(lab.client().closes, [(CloseReason::Reset, Instant(12_500))]);
    assert_eq!(lab.stored().len(), 0);
}
