//! The cards of console producers and consumers.

use super::TopicFilter;
use super::clients::{Card, acks_text};
use super::network::network;
use super::types::{ClientView, SceneOptions};
use crate::kafka::client::Client;
use crate::kafka::client::ConsumerState;
use crate::presentation::history::accumulated::ToolClient;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::status::Status;
use crate::presentation::history::story::since;

pub(super) struct DrawnTool<'a> {
    pub name: String,
    pub tool: &'a ToolClient,
    /// The state of the tool's consumer, until the tool has ended.
    pub consumer: Option<ConsumerState>,
    lane: usize,
}

/// The tools that are running, or have started since the time in the options.
pub(super) fn drawn<'a>(observer: &Observer<'a>, options: &SceneOptions) -> Vec<DrawnTool<'a>> {
    let lab = observer.snapshot.lab;
    let lanes = &observer.snapshot.story.lanes;
    let draw = |tool: &'a ToolClient| {
        let client = observer.running(tool.sender());
        let started_us = since(lab.begun()?, tool.started);
        let is_recent = options.tools_since_us.is_some_and(|us| started_us >= us);
        let lane = lanes.iter().position(|lane| lane.process == tool.terminal)?;
        let name = card_name(tool, &lanes[lane].name);
        let consumer = client.and_then(Client::any_consumer_state);
        (client.is_some() || is_recent).then_some(DrawnTool { name, tool, consumer, lane })
    };
    observer.history.tools.iter().filter_map(draw).collect()
}

/// The latest consumer has the name of its terminal, which is also the name of its lane in other views.
fn card_name(tool: &ToolClient, terminal: &str) -> String {
    if !tool.kind.is_consumer() {
        format!("{terminal}/producer")
    } else if tool.is_replaced {
        format!("{terminal}/consumer-{}", tool.number)
    } else {
        terminal.to_owned()
    }
}

impl DrawnTool<'_> {
    pub(crate) fn card(
        &self,
        observer: &Observer<'_>,
        is_drawn: TopicFilter<'_>,
        options: &SceneOptions,
    ) -> Option<ClientView> {
        let DrawnTool { name, tool, consumer, lane } = self;
        let sender = tool.sender();
        let is_running = observer.running(sender).is_some();
        let member_id = consumer.as_ref().and_then(|consumer| consumer.member_id.as_ref());
        let group = tool.group.as_ref().and_then(|id| observer.group(id));
        let mut members = group.into_iter().flat_map(|group| &group.members);
        let member = members.find(|member| Some(&member.id) == member_id);
        let assigned = consumer
            .iter()
            .flat_map(|consumer| &consumer.positions)
            .map(|(partition, _)| partition.clone());

        Some(ClientView {
            status: if is_running { Status::Running } else { Status::Closed },
            acks: tool.acks.map(acks_text),
            // With `--partition`, the tool has a group id but never joins that group, so the card omits it.
            group: if member_id.is_some() || group.is_some() { tool.group.clone() } else { None },
            is_member: member.is_some(),
            read_committed: tool.is_read_committed,
            assignment: member.map_or_else(|| assigned.collect(), |member| member.assignment.clone()),
            network: if is_running { network(observer, *lane, tool.acks == Some(0)) } else { None },
            ..Card { observer, sender, history: observer.history_of(sender)?, is_drawn, options }
                .records(name, tool.kind)
        })
    }
}
