//! The warm-up before t = 0: creates the experiment's topics, then makes the producers fetch the metadata of those
//! topics.

use super::Order;
use super::process::Processes;
use crate::basics::ordered::BTreeSet;
use crate::protocol::node::{AdminCommand, CallId, Command, Exception, NewTopic, Reply};
use crate::simulator::experiment::{ADMIN, Experiment};
use crate::simulator::script::suffix::Suffix;

#[derive(Debug, Clone, Default)]
pub(super) struct WarmUp {
    has_started: bool,
    /// The calls that have no reply yet, each with its client.
    pending: BTreeSet<(usize, CallId)>,
    /// Each producer with a topic whose metadata it has not requested yet.
    metadata: Vec<(usize, String)>,
}

impl WarmUp {
    pub(crate) fn start(
        experiment: &Experiment,
        suffix: &Suffix,
        metadata: Vec<(usize, String)>,
        processes: &mut Processes,
        out: &mut Vec<Order>,
    ) -> WarmUp {
        let mut warm_up = WarmUp { has_started: true, pending: BTreeSet::new(), metadata };
        match experiment.clients.iter().position(|client| client.name == ADMIN) {
            Some(admin) => warm_up.order(admin, create_topics(experiment, suffix), processes, out),
            None => warm_up.fetch_metadata(processes, out),
        }
        warm_up
    }

    pub(crate) fn is_complete(&self) -> bool {
        self.has_started && self.pending.is_empty()
    }

    pub(crate) fn reply<'a>(
        &mut self,
        client: usize,
        call: CallId,
        reply: &'a Reply,
        processes: &mut Processes,
        out: &mut Vec<Order>,
    ) -> Result<(), &'a Exception> {
        if self.pending.remove(&(client, call)) {
            match reply {
                // `TopicExistsException` is no failure. Topic names are unique to this run, so an earlier attempt of
                // the same request has created the topics.
                Reply::Failed(exception) if exception.class != "TopicExistsException" => return Err(exception),
                _ => self.fetch_metadata(processes, out),
            }
        }
        Ok(())
    }

    fn fetch_metadata(&mut self, processes: &mut Processes, out: &mut Vec<Order>) {
        for (producer, topic) in std::mem::take(&mut self.metadata) {
            self.order(producer, Command::PartitionsFor { topic }, processes, out);
        }
    }

    fn order(&mut self, client: usize, command: Command, processes: &mut Processes, out: &mut Vec<Order>) {
        self.pending
            .insert((client, processes.order_without_line(client, command, out)));
    }
}

fn create_topics(experiment: &Experiment, suffix: &Suffix) -> Command {
    let topics = experiment.topics.iter().map(|topic| NewTopic {
        name: suffix.topic(&topic.name),
        partitions: topic.partitions,
        replication_factor: topic.replication_factor,
        assignment: topic.assignment.clone(),
        configs: topic
            .config
            .iter()
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect(),
    });
    Command::Admin(AdminCommand::create_topics(topics.collect()))
}
