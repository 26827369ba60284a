//! Past a limit, no check passes on the part of a run that it has seen.

use std::collections::BTreeMap;

use steplog::native::experiment;
use steplog::view::session::{ChallengeState, Session};

use crate::broker_process::{stderr, steplog};

const STREAM: &str = "repeat forever every 1 ms:\n  send(t, v{i})";

/// The producers are called `P0`, `P1` and so on.
fn file(programs: &[&str], rest: &str) -> String {
    let client = |(n, program)| format!("[[client]]\nname = 'P{n}'\nkind = 'producer'\nprogram = '''{program}'''\n");
    format!("topic = [{{ name = 't' }}]\n{rest}\n{}", programs.iter().enumerate().map(client).collect::<String>())
}

fn fact(is: &str, expected: u32) -> String {
    format!("fact = [{{ name = 'f', is = '{is}', expected = {expected} }}]")
}

#[track_caller]
fn assert_exit(command: &str, text: &str, code: i32, message: &str) {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("own.toml");
    std::fs::write(&path, text).unwrap();
    let output = steplog(&command.split(' ').chain(path.to_str()).collect::<Vec<_>>());
    let printed = stderr(&output) + &String::from_utf8_lossy(&output.stdout);
    assert!(output.status.code() == Some(code) && printed.contains(message), "{command}: {output:?}");
}

fn session(text: &str) -> Session {
    Session::new(experiment::read_lesson("own", "own.toml", text).unwrap(), None, &BTreeMap::new()).unwrap()
}

#[test]
fn a_fact_sees_every_printed_line_beside_an_endless_loop() {
    let text = file(&[STREAM, "repeat 300:\n  print \"line\"\nwait 100 ms"], &fact("count(printed)", 300));
    assert_exit("run", &text, 0, "1 of 1 structural facts hold");
}

#[test]
fn a_fact_about_sends_fails_if_none_was_measured_and_warns_if_some_were_not() {
    let beside_stream = |program| file(&[STREAM, program], &fact("count(failed)", 0));
    for command in ["run", "run --real"] {
        assert_exit(command, &beside_stream("wait 100 ms"), 1, "fact `f` has no value: no send was measured");
    }
    assert_exit("simulate --seeds 1", &beside_stream("wait 100 ms"), 1, "0 passed, 1 failed");
    assert_exit("run", &beside_stream("await send(t, x)"), 0, "fact `f` leaves out the sends of `repeat forever`");
}

#[test]
fn the_page_and_explain_report_a_run_that_the_time_limit_cut_off() {
    let text = file(&["wait 11 min\nawait send(t, v)"], &fact("count(sent)", 0));
    let mut session = session(&text);
    session.work(&mut || false).unwrap();
    let checks = session.checks().unwrap();
    assert_eq!(checks.facts[0].holds, None);
    assert_eq!(checks.failures, ["P0: it did not finish within the time limit of 600 s"]);
    assert_exit("explain", &text, 1, "did not finish within the time limit");
}

#[test]
fn simulate_runs_exactly_the_seeds_that_it_counts() {
    let text = file(&["await send(t, v)"], &fact("count(ok)", 2));
    let last = u64::MAX;
    assert_exit("simulate --seeds 0", &text, 2, "--seeds 0 checks nothing");
    assert_exit(&format!("simulate --from {last} --seeds 2"), &text, 2, "lower --from or --seeds");
    assert_exit(&format!("simulate --from {last} --seeds 1"), &text, 1, "0 passed, 1 failed");
}

#[test]
fn a_challenge_is_not_solved_once_the_records_that_it_needs_are_discarded() {
    const END_US: i64 = 3_000_000;
    let consumer = "[[client]]\nname = 'C'\nkind = 'consumer'\n\
                    program = '''assign(t-0, earliest)\nrepeat forever:\n  poll 100 ms\n  handle all\n  for each record:\n    print \"{offset}\"'''";
    for (goal, failed, state) in [
        ("total_sent() > 2000", "total_failed() > 0", ChallengeState::Solved),
        ("requests(Produce) > 0", "total_failed() > 0", ChallengeState::Solved),
        ("total_sent() > 2000", "count(log) > 3", ChallengeState::Failed),
        ("total_sent() > 2000", "log_bytes(t-0) > 100", ChallengeState::Failed),
        ("total_sent() > 2000", "count(received(C)) > 2000", ChallengeState::Failed),
        ("handled.count > 2000", "last(handled.offsets) < 0", ChallengeState::Solved),
        ("handled.count > 2000", "first(handled.offsets) == 0", ChallengeState::Failed),
        ("count(printed) < 500", "total_failed() > 0", ChallengeState::Failed),
        ("count(processed(C)) < 2000", "total_failed() > 0", ChallengeState::Failed),
    ] {
        let challenge = format!("challenge = {{ task = 't', goal = '{goal}', failed = '{failed}' }}\n{consumer}");
        let mut session = session(&file(&[STREAM], &challenge));
        session.run_until(END_US);
        session.work(&mut || false).unwrap();
        session.seek(END_US).unwrap();
        assert_eq!(session.challenge().unwrap().unwrap().state, state, "{goal}, {failed}");
    }
}
