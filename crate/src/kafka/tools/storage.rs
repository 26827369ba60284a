//! kafka-storage (StorageTool). It has only `random-uuid`, because steplog's broker formats its directories itself.

use super::admin::Admin;
use super::console::{Invocation, Step};
use super::options::{Subcommand, Usage};
use crate::kafka::broker::log_manager::random_uuid;
use crate::protocol::node::Rng;

pub(crate) const USAGE: Usage = Usage {
    name: "storage",
    about: "Generate a cluster id.",
    subcommands: &[Subcommand { name: "random-uuid", flags: &[], help: "Print a random id." }],
    flags: &[],
    unsupported: &["format", "info", "version-mapping", "feature-dependencies"],
};

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    invocation.options.subcommand.ok_or("Missing command: random-uuid")?;
    admin
        .console
        .println(random_uuid(&mut Rng::new(invocation.environment.seed).fork("uuid")));
    Ok(())
}
