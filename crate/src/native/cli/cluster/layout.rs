//! The ports of a cluster's nodes, and a `server.properties` for each.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use super::Outcome;
use crate::lab::gateway::ClientAddresses;
use crate::native::cli::BIND_ADVICE;
use crate::native::nodes::topology::{MANAGED_KEYS, Roles, keys, listeners, with_role};
use crate::native::nodes::{ClientAccess, Ports};
use crate::native::server_settings::{Sources, UnknownKey};
use crate::native::user_file;
use crate::protocol::config::{ServerConfig, properties};
use crate::simulator::experiment::Role;

/// Reserves a port for every listener of every node.
pub(crate) fn ports(roles: &Roles, clients: ClientAddresses, access: ClientAccess) -> Result<Ports, Outcome> {
    let listeners = listeners(roles);
    // The listeners take consecutive ports, and the last of them must not exceed 65535.
    let highest_first = (usize::from(u16::MAX) + 1).saturating_sub(listeners.len());
    if let Some(first) = clients.first_port.filter(|first| usize::from(*first) > highest_first) {
        return Err(Outcome::Wrong(format!(
            "--port {first}: this cluster needs {} consecutive ports, and the highest port is 65535. Choose \
             {highest_first} or lower.",
            listeners.len()
        )));
    }

    Ports::reserve_for_clients(&listeners, clients, access).map_err(|(address, error)| {
        let why = match error.kind() {
            io::ErrorKind::AddrInUse => {
                "the port is in use. Choose another --port, or omit it to use free ports.".to_owned()
            }
            io::ErrorKind::AddrNotAvailable => format!("{error}. {BIND_ADVICE}"),
            _ => error.to_string(),
        };
        Outcome::Failed(format!("cannot listen on {address}: {why}"))
    })
}

/// A node's `server.properties` file, and the configuration in it.
pub(crate) struct Properties {
    pub file: PathBuf,
    pub config: ServerConfig,
    pub(super) unknown_keys: Vec<UnknownKey>,
    /// The id of the cluster that the directory already holds.
    pub cluster_id: Option<String>,
}

/// Writes every node's file, after checking its settings as the node itself will. `set` has the `--set` arguments.
pub(crate) fn write(
    roles: &Roles,
    ports: &Ports,
    set: &[String],
    directory: &Path,
) -> Result<BTreeMap<i32, Properties>, Outcome> {
    check_settings(set)?;

    let failed = |path: &Path, error: io::Error| Outcome::Failed(format!("cannot write {}: {error}", path.display()));
    let directory = std::path::absolute(directory).map_err(|error| failed(directory, error))?;

    let existing = ExistingCluster::read(&directory);
    if let Some(existing) = &existing {
        existing.check_same_controllers(roles, &directory)?;
    }
    let cluster_id = existing.map(|existing| existing.id);

    let file_of = |id: &i32| directory.join(format!("node-{id}.properties"));
    if let Some(id) = roles.keys().find(|id| is_foreign(&file_of(id), **id)) {
        return Err(Outcome::Wrong(format!(
            "{} was edited, or not written by `steplog cluster`, and would be overwritten. Move it, or choose another \
             --directory. Use --set to configure the nodes.",
            file_of(id).display()
        )));
    }

    let mut written = BTreeMap::new();
    for id in roles.keys() {
        // The settings are validated in the form of `--set` arguments, where the user's come last and so win.
        let mut keys = keys(roles, ports, *id, &directory);
        let generated = keys.iter().map(|(key, value)| format!("{key}={value}"));
        let arguments: Vec<String> = generated.chain(set.iter().cloned()).collect();
        let sources = Sources { set: &arguments, ..Sources::default() };
        let (config, unknown_keys) = sources.load().map_err(|error| Outcome::Wrong(error.to_string()))?;

        // The file gets the same settings, without the defaults that the validation has added to `config`.
        let settings = set.iter().filter_map(|argument| argument.split_once('='));
        keys.extend(settings.map(|(key, value)| (key.trim().to_owned(), value.to_owned())));

        let file = file_of(id);
        user_file::write(&file, properties::write(&keys).as_bytes()).map_err(|error| failed(&file, error))?;
        written.insert(*id, Properties { file, config, unknown_keys, cluster_id: cluster_id.clone() });
    }
    Ok(written)
}

/// Refuses a `--set` of a key that the cluster sets for each node.
fn check_settings(set: &[String]) -> Result<(), Outcome> {
    let mut keys = set
        .iter()
        .map(|argument| argument.split('=').next().unwrap_or_default().trim());
    let Some(key) = keys.find(|key| MANAGED_KEYS.contains(key)) else { return Ok(()) };

    let instead = if key.contains("log.dir") {
        "Use --directory instead."
    } else if key.ends_with("listeners") {
        "Use --port instead, or run each node with `steplog broker`."
    } else {
        "Use N and --controllers to choose the nodes."
    };
    Err(Outcome::Wrong(format!("--set: {key} is set per node. {instead}")))
}

/// Whether `file` exists and was edited, or was not written by [`write`] for this node. It must then not be
/// overwritten.
fn is_foreign(file: &Path, node: i32) -> bool {
    let Ok(bytes) = std::fs::read(file) else { return false };
    let text = String::from_utf8_lossy(&bytes);
    let entries = properties::parse(&text).unwrap_or_default();
    let keys: BTreeMap<_, _> = entries.into_iter().map(|entry| (entry.key, entry.value)).collect();
    let has_our_directory = keys
        .get("log.dirs")
        .is_some_and(|path| Path::new(path).ends_with(format!("node-{node}")));
    let is_generated = has_our_directory && properties::write(&keys) == text;

    // An empty file may be overwritten too, because a crash can leave a generated file empty.
    !is_generated && !text.is_empty()
}

/// The cluster that a directory already holds, according to its first node.
struct ExistingCluster {
    id: String,
    controllers: Vec<i32>,
}

impl ExistingCluster {
    fn read(directory: &Path) -> Option<ExistingCluster> {
        let voters = read_property(&directory.join("node-1.properties"), "controller.quorum.voters")?;
        let id = read_property(&directory.join("node-1/meta.properties"), "cluster.id")?;

        // A voter is written as `ID@HOST:PORT`.
        let controllers = voters.split(',').filter_map(|voter| {
            let (node_id, _address) = voter.split_once('@')?;
            node_id.parse().ok()
        });
        Some(ExistingCluster { id, controllers: controllers.collect() })
    }

    fn check_same_controllers(&self, roles: &Roles, directory: &Path) -> Result<(), Outcome> {
        if with_role(roles, Role::Controller).eq(self.controllers.iter().copied()) {
            return Ok(());
        }

        let controllers: Vec<String> = self.controllers.iter().map(i32::to_string).collect();
        Err(Outcome::Wrong(format!(
            "{} holds a cluster with controllers {}. Changing them would lose its metadata. Use the same controllers as \
             before, or choose another --directory.",
            directory.display(),
            controllers.join(", ")
        )))
    }
}

fn read_property(file: &Path, key: &str) -> Option<String> {
    let text = std::fs::read_to_string(file).ok()?;
    let entries = properties::parse(&text).ok()?;
    let found = entries.into_iter().find(|property| property.key == key)?;
    Some(found.value)
}
