//! What the page shows, tested without a browser.

mod challenges;
mod endless;
mod files;
mod groups;
mod labels_and_frames;
mod lessons;
pub(crate) mod links;
mod pictures;
mod producer;
mod replicas;
mod scenes;
mod session;
mod shares;
mod time_travel;
mod transactions;

use serde_json::json;
use steplog::experiment::Experiment;
use steplog::internals::session::{FactValue, Session, UserAction};
use steplog::internals::view::{
    ClientView, ListItem, MarkKind, RecordList, RecordStatus, RecordView, ReplicaView, Scene, SceneOptions, WhyQuery,
    WhyStep,
};
use steplog::native::experiment;

/// Computes the run to its end, and moves to its opening instant.
fn open_experiment(experiment: Experiment) -> Session {
    let opening_us = experiment.opening.at.0 as i64;
    let mut session = session::start(experiment.into());
    session.seek(opening_us).unwrap();
    session
}

fn open(name: &str) -> Session {
    open_experiment(experiment::find(name).unwrap())
}

fn at_end(name: &str) -> Session {
    let mut session = open(name);
    session.seek(i64::MAX).unwrap();
    session
}

fn reconfigure(client: &str, key: &str, value: &str) -> UserAction {
    UserAction::Reconfigure { client: client.into(), key: key.into(), value: value.into() }
}

/// Wide enough to have no gaps.
fn scene(session: &Session) -> Scene {
    session.scene(&SceneOptions::new(1000, 1000)).unwrap()
}

fn final_scene(session: &mut Session) -> Scene {
    session.seek(i64::MAX).unwrap();
    scene(session)
}

/// The scene right after each of these events.
fn scenes_after(session: &mut Session, events: Vec<u64>) -> Vec<Scene> {
    let scenes = events.into_iter().map(|event| {
        session.seek_event(event).unwrap();
        scene(session)
    });
    scenes.collect()
}

/// The scene right after each visible mark of a kind.
fn scenes_at_visible(session: &mut Session, kind: MarkKind) -> Vec<Scene> {
    let marks = session
        .diagram()
        .unwrap()
        .marks
        .iter()
        .filter(|mark| mark.what.kind() == kind && !mark.background);
    let events = marks.map(|mark| mark.event).collect();
    scenes_after(session, events)
}

/// These fields of each visible mark of a kind in the whole run, as the page gets them.
fn fields_of(session: &Session, kind: MarkKind, pointers: &[&str]) -> serde_json::Value {
    let marks = session.diagram().unwrap().marks.iter();
    let visible = marks.filter(|mark| mark.what.kind() == kind && !mark.background);
    let fields = |what: serde_json::Value| -> serde_json::Value {
        let field = |pointer| what.pointer(pointer).unwrap_or_else(|| panic!("{what}")).clone();
        pointers.iter().copied().map(field).collect()
    };
    visible.map(|mark| fields(json!(mark.what))).collect()
}

/// The chain of causes of a record's state.
fn why_of(session: &Session, record: usize) -> Vec<WhyStep> {
    let query = WhyQuery { record: Some(record), ..Default::default() };
    session.why(&query).unwrap().steps
}

/// The value of a numeric fact at the end of the run.
fn fact(session: &Session, name: &str) -> i64 {
    let fact = session
        .checks()
        .unwrap()
        .facts
        .into_iter()
        .find(|fact| fact.name == name)
        .unwrap();
    let Some(FactValue::Number(number)) = fact.value else { panic!("{fact:?}") };
    number
}

fn client<'a>(scene: &'a Scene, name: &str) -> &'a ClientView {
    scene.clients.iter().find(|client| client.name == name).unwrap()
}

fn records(list: &RecordList) -> impl Iterator<Item = &RecordView> {
    list.items.iter().filter_map(|item| match item {
        ListItem::Record { record } => Some(&**record),
        _ => None,
    })
}

fn cells(replica: &ReplicaView) -> impl Iterator<Item = &RecordView> {
    replica.cells.iter().flatten()
}

fn offsets<'a>(records: impl Iterator<Item = &'a RecordView>, mark: RecordStatus) -> Vec<i64> {
    records
        .filter(|record| record.mark == Some(mark))
        .filter_map(|record| record.offset)
        .collect()
}

/// The ids of a producer's acknowledged records that have this mark.
fn acknowledged(scene: &Scene, producer: &str, mark: Option<RecordStatus>) -> Vec<usize> {
    let marked = records(&client(scene, producer).acknowledged).filter(|record| record.mark == mark);
    marked.map(|record| record.record.unwrap()).collect()
}
