//! The playground: direct control, the console, links and export.

mod actions;
mod console;
mod edited_programs;
mod export;
mod java;
mod java_settings;
mod journal;
mod offers;
mod own_file;
mod random;
mod reasons;
mod shares;
mod shell;
#[cfg(target_os = "linux")]
mod shell_words;
mod tool_files;
mod tutorials;

use std::collections::BTreeMap;

use steplog::experiment::Lesson;
use steplog::internals::experiment::{ClientCommand, Control, NodeCommand, Target, TransactionControl};
use steplog::internals::session::{ClientControls, Session, UserAction};
use steplog::internals::view::{ClientView, Scene, SceneOptions};
use steplog::native::experiment;

/// A live session, driven as the page drives it.
struct Playground(Session);

impl Playground {
    fn open(name: &str) -> Playground {
        Playground::of(experiment::find_lesson(name).unwrap())
    }

    fn of(lesson: Lesson) -> Playground {
        let mut playground = Playground(Session::new(lesson, None, &BTreeMap::new()).unwrap());
        playground.go_to(0);
        playground
    }

    fn go_to(&mut self, us: i64) {
        self.0.run_until(us);
        let progress = self.0.work(&mut || false).unwrap();
        assert!(progress.ready && progress.stopped.is_none(), "{progress:?}");
        self.0.seek(us).unwrap();
    }

    fn us(&self) -> i64 {
        self.0.position().unwrap().us
    }

    fn wait(&mut self, ms: i64) -> &mut Playground {
        self.go_to(self.us() + ms * 1_000);
        self
    }

    #[track_caller]
    fn act(&mut self, control: Control) -> &mut Playground {
        self.0.apply(UserAction::Control(control)).unwrap();
        self
    }

    /// The message with which a control is refused.
    #[track_caller]
    fn refusal(&mut self, control: Control) -> String {
        let before = (self.0.link_actions(), self.0.hash().unwrap());
        let message = self.0.apply(UserAction::Control(control)).unwrap_err().to_string();
        assert_eq!((self.0.link_actions(), self.0.hash().unwrap()), before);
        message
    }

    fn scene(&self) -> Scene {
        self.0.scene(&SceneOptions::new(100, 100)).unwrap()
    }

    fn client(&self, name: &str) -> ClientView {
        self.scene()
            .clients
            .into_iter()
            .find(|client| client.name == name)
            .unwrap()
    }

    fn processed(&self, name: &str) -> usize {
        self.client(name).processed.unwrap().total
    }

    fn menu(&self, name: &str) -> ClientControls {
        self.0
            .controls()
            .unwrap()
            .clients
            .into_iter()
            .find(|client| client.name == name)
            .unwrap()
    }

    /// The keys and values in a topic's partitions, on their leaders.
    fn log(&self, topic: &str) -> Vec<(Option<String>, Option<String>)> {
        let partitions = self
            .scene()
            .partitions
            .into_iter()
            .filter(|partition| partition.topic == topic);
        let leaders = partitions.flat_map(|one| {
            one.replicas
                .into_iter()
                .find(|replica| Some(replica.node) == one.leader)
        });
        leaders
            .flat_map(|replica| replica.cells)
            .flatten()
            .map(|record| (record.key, record.value))
            .collect()
    }

    fn values(&self, topic: &str) -> Vec<String> {
        let mut values: Vec<String> = self.log(topic).into_iter().filter_map(|(_, value)| value).collect();
        values.sort();
        values
    }

    fn errors(&self) -> Vec<String> {
        self.0
            .actions()
            .into_iter()
            .filter_map(|entry| Some(entry.error?.to_string()))
            .collect()
    }

    /// Opens the link in a new session, which must reach the same trace.
    #[track_caller]
    fn assert_link_replays(&self, name: &str) {
        let mut copy = Session::new(experiment::find_lesson(name).unwrap(), None, &BTreeMap::new()).unwrap();
        copy.open_link(&self.0.link_actions()).unwrap();
        let mut copy = Playground(copy);
        copy.go_to(self.us());
        assert_eq!(copy.0.link_error(), None);
        assert_eq!(copy.0.actions(), self.0.actions());
        assert_eq!(copy.0.hash().unwrap(), self.0.hash().unwrap());
    }
}

fn config(pairs: &[(&str, &str)]) -> BTreeMap<String, String> {
    pairs
        .iter()
        .map(|(key, value)| (key.to_string(), value.to_string()))
        .collect()
}

fn node(node: i32, command: NodeCommand) -> Control {
    Control::Node { node, command }
}

fn client(name: &str, command: ClientCommand) -> Control {
    Control::Client { name: name.into(), command }
}

fn create_topic(name: &str, partitions: i32, replication_factor: i16) -> Control {
    Control::CreateTopic { name: name.into(), partitions, replication_factor, config: config(&[]) }
}

fn add_producer(name: &str, pairs: &[(&str, &str)]) -> Control {
    Control::AddProducer { name: name.into(), config: config(pairs) }
}

fn add_consumer(name: &str, topic: &str, group: &str, pairs: &[(&str, &str)]) -> Control {
    let config = config(&[&[("auto.offset.reset", "earliest")], pairs].concat());
    Control::AddConsumer { name: name.into(), topics: vec![topic.into()], group: group.into(), config }
}

fn send(client: &str, topic: &str, value: &str) -> Control {
    Control::Send { client: client.into(), topic: topic.into(), key: None, value: Some(value.into()), partition: None }
}

fn stream(client: &str, topic: &str, per_second: u32) -> Control {
    Control::Stream { client: client.into(), topic: topic.into(), per_second, keys: 5 }
}

fn transaction(client: &str, command: TransactionControl) -> Control {
    Control::Transaction { client: client.into(), command }
}

fn configure(target: Target, key: &str, value: &str) -> Control {
    Control::Configure { target, key: key.into(), value: value.into() }
}

fn line(terminal: usize, line: &str) -> Control {
    Control::Console { terminal, line: line.into() }
}
