//! What the page shows, tested without a browser.

mod challenges;
mod endless;
mod files;
mod groups;
mod lessons;
mod links;
mod producer;
mod replicas;
mod scenes;
mod session;
mod transactions;

use steplog::native::experiment;
use steplog::view::{MarkKind, StateView, Viewer};

fn open(name: &str) -> Viewer {
    Viewer::open(experiment::find(name).unwrap(), None).unwrap()
}

fn final_state(viewer: &mut Viewer) -> StateView {
    viewer.seek(i64::MAX).unwrap();
    viewer.state()
}

/// The state right after each visible mark of a kind.
fn states_at(viewer: &mut Viewer, kind: MarkKind) -> Vec<StateView> {
    let marks = viewer.story().marks.clone();
    let states = marks.iter().filter(|mark| mark.kind == kind && !mark.background).map(|mark| {
        viewer.seek_event(mark.event).unwrap();
        viewer.state()
    });
    states.collect()
}

/// The texts of the visible marks of a kind.
fn texts(viewer: &Viewer, kind: MarkKind) -> Vec<&str> {
    let marks = viewer.story().marks.iter().filter(|mark| mark.kind == kind && !mark.background);
    marks.map(|mark| viewer.story().strings[mark.b as usize].as_str()).collect()
}
