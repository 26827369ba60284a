//! What the `programs` and `expressions` targets do with an experiment that has been read.

use std::collections::BTreeMap;

use steplog::experiment::{Experiment, Lesson};
use steplog::internals::script::ParseError;
use steplog::internals::session::Session;
use steplog::internals::view::SceneOptions;
use steplog::native::experiment::read;

/// Enough to start a node and run a short program.
const EVENTS_MAX: usize = 1500;

/// An error points into the text.
pub fn check_position(text: &str, error: &ParseError) {
    let line = text
        .split('\n')
        .nth(error.line as usize - 1)
        .unwrap_or_else(|| panic!("no such line: {error}"));
    let columns = if text.contains('\r') || error.line == 1 { text } else { line }
        .chars()
        .count();
    assert!((1..=columns + 1).contains(&(error.column as usize)), "no such column: {error}");
}

/// The experiment is read back as it is written, and its programs can be exported as Java.
pub fn check_export(experiment: &Experiment) {
    let text = experiment.to_toml();
    let again = read(&experiment.name, "written.toml", &text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    assert_eq!(again, *experiment, "{text}");
    for client in &experiment.clients {
        let Some(java) = experiment.java(&client.name) else { continue };
        assert!(java.line_of.iter().all(|line| *line < java.lines.len().max(1)));
        assert!(!java.lines.iter().any(|line| line.contains(['\n', '\r'])), "{:?}", java.lines);
    }
}

/// Runs the start of a lesson as the page does, after the actions of a share link, and draws it.
pub fn play(lesson: Lesson, link: &[String]) {
    let Ok(mut session) = Session::new(lesson, None, &BTreeMap::new()) else { return };
    if !link.is_empty() && session.open_link(link).is_err() {
        return;
    }
    let mut events = 0;
    let mut is_spent = || {
        events += 1;
        events > EVENTS_MAX
    };
    let Ok(mut progress) = session.work(&mut is_spent) else { return };
    if !link.is_empty() && progress.ready {
        session.run_until(progress.computed_us.saturating_add(1_000_000));
        let Ok(later) = session.work(&mut is_spent) else { return };
        progress = later;
    }
    if session.seek(progress.computed_us).is_ok() {
        let _ = (session.scene(&SceneOptions::new(20, 20)), session.checks(), session.challenge());
        let _ = (session.link_actions(), session.export_toml());
    }
}
