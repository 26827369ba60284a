//! kafka-cluster (ClusterTool).

use super::admin::Admin;
use super::console::{Invocation, Step};
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, Subcommand, Usage};
use super::table::{Width, row, spaced};
use crate::protocol::wire::messages::describe_cluster::DescribeClusterBroker;

pub(crate) const USAGE: Usage = Usage {
    name: "cluster",
    about: "Print the cluster's id or its brokers.",
    subcommands: &[
        Subcommand { name: "cluster-id", flags: &[], help: "Print the cluster's id." },
        Subcommand { name: "list-endpoints", flags: &["include-fenced-brokers"], help: "List the brokers." },
    ],
    flags: &[BOOTSTRAP_SERVER, Flag("include-fenced-brokers", "", "Also list fenced brokers."), COMMAND_CONFIG],
    unsupported: &["bootstrap-controller", "config", "unregister"],
};

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    let subcommand = options
        .subcommand
        .ok_or("Missing command: cluster-id or list-endpoints")?;

    let cluster = admin.describe_cluster(options.has("include-fenced-brokers"))?;
    admin.console.println(match subcommand {
        "cluster-id" => format!("Cluster ID: {}", cluster.cluster_id),
        _ => endpoints(&cluster.brokers),
    });
    Ok(())
}

fn endpoints(brokers: &[DescribeClusterBroker]) -> String {
    let host_width = brokers.iter().map(|broker| broker.host.len()).max().unwrap_or(0);
    let rack_width = brokers
        .iter()
        .filter_map(|broker| Some(broker.rack.as_ref()?.len()))
        .max()
        .unwrap_or(10);

    let columns =
        [("ID", 10), ("HOST", host_width), ("PORT", 10), ("RACK", rack_width), ("STATE", 10), ("ENDPOINT_TYPE", 15)];

    let mut rows = Vec::new();
    for broker in brokers {
        let state = if broker.is_fenced { "fenced" } else { "unfenced" };
        let rack = broker.rack.as_deref().unwrap_or("null");
        rows.push(row![broker.broker_id, broker.host, broker.port, rack, state, "broker"]);
    }
    spaced(&columns.map(|(header, width)| (header, Width::Fixed(width))), &rows)
}
