//! The cards of *tools*, which are the producers and consumers that run in a terminal, such as
//! `kafka-console-consumer`. A *card* is the box that shows a client in the cluster view.

use super::card::{CardBuilder, acks_text};
use super::network::latest_frame_fault;
use super::selection::TopicFilter;
use super::types::{ClientView, SceneOptions};
use crate::kafka::client::{Client, ConsumerState};
use crate::presentation::history::accumulated::ToolClient;
use crate::presentation::history::diagram::us_between;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::status::ProcessStatus;

pub(super) struct DrawnTool<'a> {
    pub name: String,
    pub tool: &'a ToolClient,
    /// The state of the tool's consumer, until the tool has ended.
    pub consumer: Option<ConsumerState>,
    /// The column of the tool's terminal in the sequence view.
    lane: usize,
}

/// The tools that are running, and the ended ones that started at or after `options.tools_since_us`.
pub(super) fn drawn_tools<'a>(observer: &Observer<'a>, options: &SceneOptions) -> Vec<DrawnTool<'a>> {
    let lab = observer.snapshot.lab;
    let lanes = &observer.snapshot.diagram.lanes;
    let to_drawn_tool = |tool: &'a ToolClient| {
        let client = observer.running_client(tool.client_ref());
        let started_us = us_between(lab.begun()?, tool.started);
        let is_recent = options.tools_since_us.is_some_and(|us| started_us >= us);
        let lane = lanes.iter().position(|lane| lane.process == tool.terminal)?;
        let name = card_name(tool, &lanes[lane].name);
        let consumer = client.and_then(Client::any_consumer_state);
        (client.is_some() || is_recent).then_some(DrawnTool { name, tool, consumer, lane })
    };
    observer.history.tools.iter().filter_map(to_drawn_tool).collect()
}

/// The name of a tool's card. A terminal's latest consumer has the terminal's name, which is also its name in other
/// views. Its earlier consumers, which have `is_replaced`, are numbered.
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
        topics: TopicFilter<'_>,
        options: &SceneOptions,
    ) -> Option<ClientView> {
        let DrawnTool { name, tool, consumer, lane } = self;
        let client_ref = tool.client_ref();
        let is_running = observer.running_client(client_ref).is_some();

        let member_id = consumer.as_ref().and_then(|consumer| consumer.member_id.as_ref());
        let group_id = tool.group.as_ref();
        let group_at_coordinator = group_id.and_then(|id| observer.group(id));
        // With `--partition`, the tool has a group id but never joins. So the card names the group only if the tool has
        // joined it, or if the coordinator knows it, as it still does after a member has left.
        let shows_group = member_id.is_some() || group_at_coordinator.is_some();

        let mut members = group_at_coordinator.into_iter().flat_map(|group| &group.members);
        let member = members.find(|member| Some(&member.id) == member_id);
        // A consumer outside a group is assigned the partitions in which it has a position.
        let assigned = consumer
            .iter()
            .flat_map(|consumer| &consumer.positions)
            .map(|(partition, _)| partition.clone());

        Some(ClientView {
            status: if is_running { ProcessStatus::Running } else { ProcessStatus::Closed },
            acks: tool.acks.map(acks_text),
            group: if shows_group { group_id.cloned() } else { None },
            is_member: member.is_some(),
            read_committed: tool.is_read_committed,
            assignment: member.map_or_else(|| assigned.collect(), |member| member.assignment.clone()),
            network: if is_running { latest_frame_fault(observer, *lane, tool.acks == Some(0)) } else { None },
            ..CardBuilder { observer, client_ref, history: observer.history_of(client_ref)?, topics, options }
                .base_view(name, tool.kind)
        })
    }
}
