//! The built-in challenges: each solution solves its challenge, and neither waiting nor a shortcut does.

use std::collections::BTreeMap;

use steplog::internals::session::{ChallengeState, Session};
use steplog::native::experiment;

use super::session::finish;

const SECOND: i64 = 1_000_000;

/// How often the state is read.
const INTERVAL_US: i64 = SECOND / 4;

/// The time within which a solution must reach its goal.
const LIMIT_US: i64 = 60 * SECOND;

/// How long a challenge must stay solved.
const STABLE_US: i64 = 3 * SECOND;

/// A session at t = 0 that has these link actions ahead of it, as after "Show a solution".
fn open(name: &str, actions: &[String]) -> Session {
    let mut session = Session::new(experiment::find_lesson(name).unwrap(), None, &BTreeMap::new()).unwrap();
    session.run_until(0);
    session.open_link(actions).unwrap();
    assert_eq!(finish(&mut session).unapplied, [""; 0], "{name}");
    session
}

fn state_at(session: &mut Session, us: i64) -> ChallengeState {
    session.run_until(us);
    finish(session);
    session.seek(us).unwrap();
    session.challenge().unwrap().unwrap().state
}

fn solved_at(session: &mut Session, until_us: i64) -> Option<i64> {
    (0..=until_us)
        .step_by(INTERVAL_US as usize)
        .find(|us| state_at(session, *us) == ChallengeState::Solved)
}

/// Returns a time at which the challenge is still solved.
fn check_solution(name: &str, solution: &[String]) -> i64 {
    let mut session = open(name, solution);
    assert_eq!(session.link_actions().len(), solution.len());
    let solved_us = solved_at(&mut session, LIMIT_US).unwrap_or_else(|| panic!("not solved by {solution:?}"));
    let until_us = solved_us + STABLE_US;
    assert_eq!(state_at(&mut session, until_us), ChallengeState::Solved, "{solution:?} after {solved_us} us");
    assert!(session.actions().iter().all(|action| action.error.is_none()), "{:?}", session.actions());
    assert!(session.actions().iter().all(|action| action.us <= solved_us), "solved early, at {solved_us} us");
    until_us
}

/// Plays the solution, then no actions, then each shortcut, which must end in its given state.
fn check(name: &str, shortcuts: &[(&[&str], ChallengeState)]) {
    let until_us = check_solution(name, &open(name, &[]).challenge().unwrap().unwrap().solution);
    assert_eq!(solved_at(&mut open(name, &[]), until_us), None, "without actions");
    for (actions, state) in shortcuts {
        let mut session = open(name, &actions.iter().map(ToString::to_string).collect::<Vec<_>>());
        assert_eq!(solved_at(&mut session, until_us), None, "{actions:?}");
        assert_eq!(state_at(&mut session, until_us), *state, "{actions:?}");
    }
}

/// Each line of `shortcuts.txt` beside an experiment is the expected state and link actions, separated by ` | `.
/// Each line of `solutions.txt` is the link actions of another solution.
fn check_with_shortcuts(name: &str) {
    let directory = format!("{}/book/experiments/{name}", env!("CARGO_MANIFEST_DIR"));
    let solutions = std::fs::read_to_string(format!("{directory}/solutions.txt")).unwrap();
    for line in solutions.lines().filter(|line| !line.starts_with('#')) {
        check_solution(name, &line.split(" | ").map(String::from).collect::<Vec<_>>());
    }
    let text = std::fs::read_to_string(format!("{directory}/shortcuts.txt")).unwrap();
    let lines: Vec<Vec<&str>> = text
        .lines()
        .filter(|line| !line.starts_with('#'))
        .map(|line| line.split(" | ").collect())
        .collect();
    let state = |word| match word {
        "open" => ChallengeState::Open,
        "failed" => ChallengeState::Failed,
        _ => panic!("{name}: `{word}` is neither open nor failed"),
    };
    assert!(!lines.is_empty());
    check(
        name,
        &lines
            .iter()
            .map(|line| (&line[1..], state(line[0])))
            .collect::<Vec<_>>(),
    );
}

#[test]
fn lag() {
    check_with_shortcuts("challenge-1-lag");
}

#[test]
fn process_twice() {
    check_with_shortcuts("challenge-2-process-twice");
}

#[test]
fn blocked_consumer() {
    check_with_shortcuts("challenge-3-blocked-consumer");
}

#[test]
fn replay() {
    check_with_shortcuts("challenge-4-replay");
}

#[test]
fn rolling_restart() {
    check_with_shortcuts("challenge-5-rolling-restart");
}

#[test]
fn loss_with_acks_1() {
    check_with_shortcuts("challenge-6-loss-with-acks-1");
}

#[test]
fn exactly_once() {
    check_with_shortcuts("challenge-7-exactly-once");
}

#[test]
fn loss_with_acks_all() {
    check_with_shortcuts("challenge-8-loss-with-acks-all");
}

#[test]
fn batching() {
    check_with_shortcuts("challenge-9-batching");
}

#[test]
fn duplicates() {
    check_with_shortcuts("challenge-10-duplicates");
}

#[test]
fn poison_record() {
    check_with_shortcuts("challenge-11-poison-record");
}

#[test]
fn other_experiments_have_no_challenge() {
    assert_eq!(open("hello", &[]).challenge().unwrap(), None);
}
