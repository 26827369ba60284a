//! `steplog server-stop`: starts the controlled shutdown of the node that holds a log directory's lock.

use std::path::{Path, PathBuf};

use super::Outcome;
use crate::native::file_disk::LOCK_FILE;
use crate::native::os;
use crate::native::server_settings::Sources;

const NAME_THE_NODE: &str =
    "server-stop stops one node. Name it by its server.properties or its log directory: steplog server-stop PATH";

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// The node's server.properties file, or one of its log directories.
    path: Option<PathBuf>,
    /// Override a key of the file, as when the node was started.
    #[arg(long = "override", value_name = "KEY=VALUE")]
    overrides: Vec<String>,
    /// The node.id that the node must have.
    #[arg(long, value_name = "N")]
    node_id: Option<i32>,
}

pub(crate) fn execute(arguments: Arguments) -> Result<(), Outcome> {
    let directory = log_directory(&arguments).map_err(Outcome::Wrong)?;
    stop(&directory, arguments.node_id).map_err(Outcome::Failed)
}

fn log_directory(arguments: &Arguments) -> Result<PathBuf, String> {
    let path = arguments.path.as_deref().ok_or(NAME_THE_NODE)?;
    if path.is_dir() {
        return Ok(path.to_owned());
    }

    let sources = Sources { file: Some(path), overrides: &arguments.overrides, ..Sources::default() };
    let (config, _) = sources.load().map_err(|error| error.to_string())?;
    Ok(config.metadata_log_dir.into())
}

fn stop(directory: &Path, node_id: Option<i32>) -> Result<(), String> {
    let name = directory.display();
    // `steplog cluster` also locks a directory, but only a node's has this file.
    let identity = std::fs::read_to_string(directory.join("meta.properties"))
        .map_err(|error| format!("{name} is not a node's log directory: meta.properties: {error}"))?;
    if let Some(id) = node_id
        && !identity.lines().any(|line| line == format!("node.id={id}"))
    {
        return Err(format!("{name} does not belong to node {id}"));
    }

    match os::terminate_lock_holder(&directory.join(LOCK_FILE)) {
        Ok(true) => Ok(()),
        Ok(false) => Err(format!("no server to stop: no process is using {name}")),
        Err(error) => Err(format!("cannot stop the node in {name}: {error}")),
    }
}
