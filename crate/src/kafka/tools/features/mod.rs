//! kafka-features (FeatureCommand).

mod update;

use super::admin::{Admin, check};
use super::console::{Invocation, Step, Stop, rethrow};
use super::java;
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, Options, Subcommand, Usage};
use crate::basics::ordered::BTreeSet;
use crate::kafka::metadata::METADATA_VERSION;
use crate::protocol::wire::messages::api_versions::{ApiVersionsRequest, ApiVersionsResponse};

pub(crate) const USAGE: Usage = Usage {
    name: "features",
    about: "Describe or change the cluster's feature levels.",
    subcommands: &[
        Subcommand {
            name: "describe",
            flags: &["node-id"],
            help: "Show the supported and finalized level of each feature.",
        },
        Subcommand { name: "upgrade", flags: &["feature", "dry-run"], help: "Raise the level of features." },
        Subcommand {
            name: "downgrade",
            flags: &["feature", "dry-run", "unsafe"],
            help: "Lower the level of features.",
        },
        Subcommand {
            name: "disable",
            flags: &["feature", "dry-run", "unsafe"],
            help: "Set the level of features to 0.",
        },
    ],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("node-id", "ID", "The broker to query. Default: any."),
        Flag("feature", "NAME=LEVEL...", "A feature and its new level. With disable, only its name."),
        Flag("dry-run", "", "Only validate the change."),
        Flag("unsafe", "", "Allow a downgrade that loses metadata."),
        COMMAND_CONFIG,
    ],
    unsupported: &["bootstrap-controller", "metadata", "release-version", "version-mapping", "feature-dependencies"],
};

/// Each release with its first level of `metadata.version`, which Kafka names IV0 (MetadataVersion).
const RELEASES: [(&str, i16); 12] = [
    ("3.3", 4),
    ("3.4", 8),
    ("3.5", 9),
    ("3.6", 12),
    ("3.7", 15),
    ("3.8", 20),
    ("3.9", 21),
    ("4.0", 22),
    ("4.1", 26),
    ("4.2", 28),
    ("4.3", 30),
    ("4.4", 31),
];
const KNOWN_METADATA_LEVELS: std::ops::RangeInclusive<i16> = 7..=31;

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    let subcommand = options
        .subcommand
        .ok_or("Missing command: describe, upgrade, downgrade or disable")?;
    match subcommand {
        "describe" => describe(options, admin),
        verb => update::update(verb, options, admin),
    }
}

fn describe(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let node_id: Option<i32> = options.number("node-id")?;
    if let Some(id @ ..0) = node_id {
        return Err(format!("Invalid node id {id}: must be non-negative.").into());
    }

    let response = admin.call("describeFeatures", |attempt| {
        let broker = node_id.map(|id| attempt.broker(id)).transpose()?;
        let request = ApiVersionsRequest {
            client_software_name: "steplog".to_owned(),
            client_software_version: env!("CARGO_PKG_VERSION").to_owned(),
            ..Default::default()
        };
        let response: ApiVersionsResponse = attempt.send(broker.as_ref(), request)?;
        check(response.error_code, None)?;
        Ok(response)
    });
    let response = rethrow(response, |exception| Stop::error(java::to_string(&exception)))?;

    let epoch = response.finalized_features_epoch;
    let epoch = if epoch < 0 { "-".to_owned() } else { epoch.to_string() };

    let mut lines = BTreeSet::new();
    for feature in &response.supported_features {
        let name = &feature.name;
        let finalized = response
            .finalized_features
            .iter()
            .find(|finalized| finalized.name == *name);
        let finalized = finalized.map_or(0, |finalized| finalized.max_version_level);
        let [min, max, finalized] = [feature.min_version, feature.max_version, finalized].map(|n| level_name(name, n));
        lines.insert(format!(
            "Feature: {name:40}  SupportedMinVersion: {min:15}  SupportedMaxVersion: {max:15}  \
             FinalizedVersionLevel: {finalized:15}  Epoch: {epoch}"
        ));
    }
    for line in &lines {
        admin.console.println(line);
    }
    Ok(())
}

/// A level as Kafka prints it. Those of `metadata.version` have names: level 23 is `4.0-IV1`.
fn level_name(feature: &str, level: i16) -> String {
    if feature != METADATA_VERSION {
        return level.to_string();
    }
    match RELEASES.iter().rfind(|(_, first)| *first <= level) {
        Some((release, first)) if KNOWN_METADATA_LEVELS.contains(&level) => format!("{release}-IV{}", level - first),
        _ => format!("UNKNOWN {level}"),
    }
}
