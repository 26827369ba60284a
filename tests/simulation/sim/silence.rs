use steplog::internals::sim::*;
use steplog::node::*;

use super::toy::*;

fn cut(lab: &Lab, one_way: bool) -> Fault {
    Fault::CutLink { between: (lab.client, lab.server), one_way }
}

fn restore(lab: &Lab, one_way: bool) -> Fault {
    Fault::HealLink { between: (lab.client, lab.server), one_way }
}

#[test]
fn frames_sent_over_a_cut_link_are_retransmitted_in_order() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10_000, b"before");
    lab.fault_at(20_000, cut(&lab, false));
    let first = lab.send_at(100_000, b"first");
    lab.send_at(400_000, b"second");
    lab.fault_at(500_000, restore(&lab, false));
    lab.send_at(600_000, b"third");
    let events = lab.run_until(1_000_000);
    assert_eq!(lab.stored(), ["before", "first", "second", "third"]);
    // Sent at 100 ms, and retransmitted after 200 ms and another 400 ms. The third attempt succeeds.
    let arrived = inputs_at(&events, lab.server, |input| matches!(input, Input::Bytes { .. }));
    assert_eq!(arrived, [13_000, 701_000, 701_000, 701_000]);
    assert_eq!(lab.done_at(first), Some(100_000), "the send buffer accepted it");
    assert!(lab.client().closes.is_empty(), "the connection stays open");
}

#[test]
fn a_link_can_be_cut_in_one_direction() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10_000, b"before");
    lab.fault_at(20_000, Fault::CutLink { between: (lab.server, lab.client), one_way: true });
    lab.send_at(100_000, b"heard");
    lab.run_until(200_000);
    assert_eq!(lab.stored(), ["before", "heard"]);
    assert_eq!(lab.client().received.len(), 1, "the response is delayed");
    lab.fault_at(250_000, Fault::HealLink { between: (lab.server, lab.client), one_way: true });
    lab.run_until(1_000_000);
    assert_eq!(lab.client().received.len(), 2);
}

#[test]
fn a_connect_is_retried_until_the_link_is_restored() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.fault_at(5_000, cut(&lab, false));
    lab.send_at(10_000, b"x");
    lab.fault_at(1_500_000, restore(&lab, false));
    let events = lab.run_until(10_000_000);
    assert_eq!(lab.stored(), ["x"]);
    let accepted = inputs_at(&events, lab.server, |input| matches!(input, Input::Opened { .. }));
    assert_eq!(accepted, [3_011_000], "after 1 s and 2 s more");
}

#[test]
fn a_power_cut_loses_unflushed_data_and_sends_no_reset() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10_000, b"a");
    lab.send_at(20_000, b"b");
    lab.send_at(30_000, b"c");
    lab.fault_at(50_000, Fault::PowerCut { process: lab.server, batches: Some(2) });
    let events = lab.run_until(10_000_000);
    assert_eq!(lab.stored(), ["a"]);
    assert!(lab.client().closes.is_empty() && lost(&events).is_empty());
    lab.send_at(10_000_000, b"in vain");
    let events = lab.run_until(10_100_000);
    assert_eq!(lost(&events), [(LostIn::Flight, FrameLossReason::ReceiverDied)]);
    assert!(lab.client().closes.is_empty());
    lab.fault_at(10_100_000, Fault::Start { process: lab.server, boot: Duration::ZERO });
    lab.run_until(20_000_000);
    assert_eq!(
        lab.client().closes,
        [(CloseReason::Reset, Instant(10_201_000))],
        "the next retransmission gets a reset"
    );
}

#[test]
fn a_host_without_power_does_not_retransmit() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10_000, b"before");
    lab.fault_at(20_000, Fault::CutLink { between: (lab.server, lab.client), one_way: true });
    lab.send_at(100_000, b"heard");
    lab.fault_at(200_000, Fault::PowerCut { process: lab.server, batches: None });
    lab.fault_at(250_000, Fault::HealLink { between: (lab.server, lab.client), one_way: true });
    let events = lab.run_until(10_000_000);
    assert_eq!(lab.client().received.len(), 1);
    assert_eq!(lost(&events), [(LostIn::SendBuffer, FrameLossReason::SenderDied)]);
}

#[test]
fn after_a_power_cut_a_peer_gets_a_reset_on_its_next_write() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10_000, b"a");
    lab.fault_at(50_000, Fault::PowerCut { process: lab.server, batches: None });
    lab.fault_at(60_000, Fault::Start { process: lab.server, boot: Duration::ZERO });
    lab.send_at(90_000, b"b");
    lab.run_until(1_000_000);
    assert_eq!(lab.stored(), Vec::<String>::new());
    assert_eq!(lab.client().closes, [(CloseReason::Reset, Instant(92_000))]);
}

#[test]
fn a_lost_disk_is_empty_at_the_next_start() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.send_at(10_000, b"a");
    lab.fault_at(50_000, Fault::DiskLost(lab.server));
    lab.fault_at(60_000, Fault::Start { process: lab.server, boot: Duration::ZERO });
    lab.send_at(90_000, b"b");
    lab.run_until(1_000_000);
    assert_eq!(lab.stored(), ["b"]);
    assert_eq!(lab.client().closes, [(CloseReason::Reset, Instant(51_000))]);
}

#[test]
fn a_start_waits_for_the_end_of_a_shutdown() {
    let mut lab = Lab::new(Server::default(), fixed_link());
    lab.fault_at(20_000, Fault::Pause(lab.server));
    lab.fault_at(30_000, Fault::Shutdown(lab.server));
    lab.fault_at(40_000, Fault::Start { process: lab.server, boot: Duration(5_000) });
    lab.fault_at(100_000, Fault::Resume(lab.server));
    lab.run_until(1_000_000);
    let lives = lab.world.runs(lab.server);
    assert_eq!((lives[0].dead_at, lives[0].exit_code), (Some(Instant(100_000)), Some(0)));
    assert_eq!((lives[1].spawned_at, lives[1].started_at), (Instant(100_000), Some(Instant(105_000))));
}
