//! Past a limit, no check passes on the part of a run that it has seen.

use std::collections::BTreeMap;

use steplog::internals::experiment::RunVerdict;
use steplog::internals::session::{ChallengeState, Session};
use steplog::native::experiment;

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
    assert_eq!(in_english(&checks.failures), ["P0: it did not finish within the time limit of 600 s"]);
    assert_exit("explain", &text, 1, "did not finish within the time limit");
}

#[test]
fn a_run_whose_fault_never_began_is_incomplete_everywhere() {
    let lab = |keys: &str| {
        let fault = format!("fault = [{{ kind = 'kill', node = 1, when = 'count(failed) > 0'{keys} }}]");
        file(&["await send(t, v)"], &format!("{fault}\n{}", fact("count(ok)", 1)))
    };
    let checks = |text: &str| {
        let mut session = session(text);
        session.work(&mut || false).unwrap();
        session.checks().unwrap()
    };

    let missed = checks(&lab(""));
    assert_eq!((missed.verdict, missed.facts[0].holds), (Some(RunVerdict::Incomplete), None));
    assert_eq!(in_english(&missed.failures), ["fault 1 of the lab never began, so the program has not met it"]);
    assert_exit("run", &lab(""), 1, "INCOMPLETE: no fact can hold without its faults; 1 of 1 faults never began");
    assert_exit("run --json", &lab(""), 1, r#""ok":false,"verdict":"incomplete""#);
    assert_exit("simulate --seeds 2", &lab(""), 1, "0 passed, 0 failed, 2 incomplete");

    let optional = lab(", optional = true");
    assert_eq!(checks(&optional).verdict, Some(RunVerdict::Passed));
    assert_exit("run", &optional, 0, "1 of 1 structural facts hold");
    assert_exit("simulate --seeds 2", &optional, 0, "2 passed, 0 failed\n");
}

#[test]
fn until_is_incomplete_only_if_something_was_left_to_check() {
    assert_exit("run --until 1s", &file(&["wait 2 s"], &fact("count(ok)", 1)), 1, "INCOMPLETE: stopped by --until");
    assert_exit("run --json --until 1s", &file(&["wait 2 s"], ""), 0, r#""verdict":"not-checked""#);
}

#[test]
fn simulate_finds_a_lost_transaction_in_any_file_and_names_what_it_cannot_check() {
    // With transaction.version 1, an abort that arrives late ends the producer's next transaction.
    let text = |version: i16| {
        format!(
            "cluster.features = {{ 'transaction.version' = {version} }}
            topic = [{{ name = 'orders' }}, {{ name = 'bills' }}]
            fault = [{{ kind = 'frame', client = 'P', node = 1, api = 'EndTxn', action = 'hold', for = '2 s' }}]
            [[client]]
            name = 'P'
            kind = 'producer'
            config = {{ 'transactional.id' = 'p', 'request.timeout.ms' = 1000 }}
            program = '''\ninit_transactions\nbegin_transaction\nawait send(orders, a)\nabort_transaction\n\
            begin_transaction\nawait send(orders, b)\nwait 2 s\nawait send(bills, c)\ncommit_transaction'''"
        )
    };
    assert_exit("simulate --seeds 1", &text(1), 1, "lost write: P committed offset 2, which cannot be read");
    assert_exit("simulate --seeds 1", &text(2), 0, "not checked: each input has exactly one output\n1 passed");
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
        ("total_sent() > 2000 and count(processed(C)) < 2000", "total_failed() > 0", ChallengeState::Failed),
    ] {
        let challenge = format!("challenge = {{ task = 't', goal = '{goal}', failed = '{failed}' }}\n{consumer}");
        let mut session = session(&file(&[STREAM], &challenge));
        session.run_until(END_US);
        session.work(&mut || false).unwrap();
        session.seek(END_US).unwrap();
        assert_eq!(session.challenge().unwrap().unwrap().state, state, "{goal}, {failed}");
    }
}

fn in_english(messages: &[steplog::Message]) -> Vec<String> {
    messages.iter().map(ToString::to_string).collect()
}
