//! Builds a [`Scene`]: everything that the page's cluster view draws at one point of a run. That is the nodes, each
//! partition with its replicas' logs, and a box for each client, which is called its *card*.
//!
//! [`RunSnapshot::scene`] assembles it from the simulator's state, and each submodule builds one part. No code here is
//! specific to one experiment.

mod card;
mod clients;
mod counters;
mod elision;
mod gauges;
mod key_paths;
mod network;
mod nodes;
mod partitions;
mod quorum;
mod real_clients;
mod reasons;
mod record_lists;
mod selection;
pub(crate) mod shares;
mod tools;
mod totals;
pub(crate) mod types;

use self::partitions::PartitionViewBuilder;
pub(super) use self::partitions::batch_view;
use self::selection::TopicFilter;
use self::tools::DrawnTool;
pub(crate) use self::types::*;
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::RunSnapshot;
use crate::presentation::history::state;
use crate::simulator::experiment::{Detail, Presentation};
use crate::simulator::script::expression::{Expr, Value};

/// How many of the lines that programs have printed a scene has.
pub(super) const OUTPUT_LINES_MAX: usize = 200;

impl RunSnapshot<'_> {
    /// `presentation` is what the lesson shows, and `options` are the screen's limits and the user's filters.
    pub(crate) fn scene(&self, presentation: &Presentation, options: &SceneOptions) -> Scene {
        let partition_names = partitions::names(self);
        let mut observer = Observer::new(*self);
        // In a long run, the observer reads only the end of each log. Records that the user has expanded are read too.
        observer.opened_gap = options
            .around
            .and_then(|gap| Some((partition_names.get(gap.partition)?.clone(), gap.offset)));
        let observer = &observer;

        let drawn_topics = TopicFilter::for_partitions(self, presentation, options);
        let drawn_tools = tools::drawn_tools(observer, options);
        let mut drawn_clients = selection::presented_clients(observer, presentation);
        if !options.with_replaced_clients {
            drawn_clients.retain(|client| !selection::is_replaced(observer, *client));
        }

        // Only a run without a fixed end, as in the playground, explains what its clients and logs are waiting for.
        let wait_reasons = if self.is_live() {
            reasons::wait_reasons(observer, &self.card_owners(&drawn_clients, &drawn_tools, options), drawn_topics)
        } else {
            Vec::new()
        };
        let partition_builder =
            PartitionViewBuilder { observer, presentation, clients: &drawn_clients, tools: &drawn_tools, options };
        let summary = observer.outcome(presentation);

        Scene {
            reasons: wait_reasons,
            nodes: nodes::node_views(observer),
            partitions: partition_builder.build_all(&partition_names, drawn_topics),
            clients: cards(observer, &drawn_clients, &drawn_tools, presentation, options),
            cut_links: nodes::cut_links(observer),
            groups: observer.groups().to_vec(),
            transactions: state::transactions(self.lab),
            begun_transactions: observer.history.begun_transactions.iter().cloned().collect(),
            database: state::committed_rows(self.lab),
            output: self.newest_output(),
            counters: summary.counters,
            bars: counters::bars(observer, presentation),
            totals: summary.totals,
            voters: if presentation.shows(Detail::Quorum) { quorum::voters(self.lab) } else { Vec::new() },
            lag_charts: if presentation.shows(Detail::LagChart) { counters::lag_charts(observer) } else { Vec::new() },
        }
    }

    /// The last lines that the programs have printed.
    fn newest_output(&self) -> Vec<OutputLine> {
        let lines = self.lab.programs().output();
        let older_count = lines.len().saturating_sub(OUTPUT_LINES_MAX);
        lines
            .skip(older_count)
            .map(|(at, text)| OutputLine { us: at.0, text: text.to_string() })
            .collect()
    }

    /// The name and the identity of each of the experiment's clients and each console tool that has a card.
    fn card_owners<'b>(
        &'b self,
        clients: &[usize],
        tools: &'b [DrawnTool<'_>],
        options: &SceneOptions,
    ) -> Vec<(&'b String, ClientRef)> {
        let declared = &self.lab.experiment().clients;
        let clients = clients
            .iter()
            .map(|client| (&declared[*client].name, ClientRef::Declared(*client)));
        let tools = tools.iter().map(|drawn| (&drawn.name, drawn.tool.client_ref()));
        clients
            .chain(tools)
            .filter(|(name, _)| options.has_card(name))
            .collect()
    }

    /// The lesson's counters and the record totals, without the rest of the scene.
    pub(crate) fn outcome(&self, presentation: &Presentation) -> RunSummary {
        Observer::new(*self).outcome(presentation)
    }

    pub(crate) fn evaluate(&self, expression: &Expr) -> Option<Value> {
        expression.evaluate(&Observer::new(*self))
    }
}

/// The cards of the experiment's clients, then of the Kafka clients outside the simulator, then of the console tools.
fn cards(
    observer: &Observer<'_>,
    drawn_clients: &[usize],
    drawn_tools: &[DrawnTool<'_>],
    presentation: &Presentation,
    options: &SceneOptions,
) -> Vec<ClientView> {
    let topics = TopicFilter::for_cards(&observer.snapshot, presentation, options);
    let declared_cards = drawn_clients
        .iter()
        .filter_map(|client| clients::declared_client_card(observer, *client, presentation, topics, options));
    let real_cards = real_clients::cards(observer, topics, options);
    let tool_cards = drawn_tools
        .iter()
        .filter_map(|tool| tool.card(observer, topics, options));

    let all_cards = declared_cards.chain(real_cards).chain(tool_cards);
    all_cards.filter(|card| options.has_card(&card.name)).collect()
}
