//! The features of Kafka 4.3.0 and the levels that a freshly formatted cluster has (KIP-584).

use crate::basics::ordered::BTreeMap;

use super::MetadataVersion;

/// A feature and the range of levels that this server supports.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SupportedFeature {
    pub name: &'static str,
    pub min: i16,
    pub max: i16,
}

const fn feature(name: &'static str, min: i16, max: i16) -> SupportedFeature {
    SupportedFeature { name, min, max }
}

pub(crate) const METADATA_VERSION: &str = "metadata.version";
pub(crate) const KRAFT_VERSION: &str = "kraft.version";
pub(crate) const ELIGIBLE_LEADER_REPLICAS_VERSION: &str = "eligible.leader.replicas.version";

/// The levels at which a node can open a directory or join a cluster, in the order in which Kafka's ApiVersions lists
/// them. [`served_features`] has those that a client can use.
pub const SUPPORTED_FEATURES: [SupportedFeature; 7] = [
    feature("group.version", 0, 1),
    feature(KRAFT_VERSION, 0, 1),
    feature(METADATA_VERSION, MetadataVersion::MINIMUM.0, MetadataVersion::LATEST.0),
    feature("share.version", 0, 1),
    feature("streams.version", 0, 1),
    feature("transaction.version", 0, 2),
    feature(ELIGIBLE_LEADER_REPLICAS_VERSION, 0, 1),
];

/// The levels that `kafka-storage format` of 4.3.0 finalizes, in the order of its bootstrap records. With static
/// voters, kraft.version stays 0 and has no record.
pub(crate) const FINALIZED_AT_FORMAT: [(&str, i16); 6] = [
    (METADATA_VERSION, MetadataVersion::LATEST.0),
    (ELIGIBLE_LEADER_REPLICAS_VERSION, 1),
    ("group.version", 1),
    ("share.version", 1),
    ("streams.version", 1),
    ("transaction.version", 2),
];

/// The features that steplog offers to clients, with the levels to which UpdateFeatures can set them.
///
/// Streams groups and changes of the voters are not implemented. Their levels are still kept in the metadata log and
/// listed in registrations, so that a directory or a cluster can be shared with Apache Kafka.
pub(crate) fn served_features() -> impl Iterator<Item = SupportedFeature> {
    SUPPORTED_FEATURES
        .into_iter()
        .filter_map(|supported| match supported.name {
            "streams.version" => None,
            KRAFT_VERSION => Some(feature(KRAFT_VERSION, 0, 0)),
            _ => Some(supported),
        })
}

/// The levels of a new cluster, in the order of its bootstrap records. As with `kafka-storage format`, a feature that
/// is not among the `given` ones is off if it is newer than the cluster's `metadata.version`.
pub(crate) fn levels_at_format(given: &BTreeMap<String, i16>) -> impl Iterator<Item = (&'static str, i16)> {
    let version = given
        .get(METADATA_VERSION)
        .copied()
        .unwrap_or(MetadataVersion::LATEST.0);
    FINALIZED_AT_FORMAT.into_iter().map(move |(name, latest)| {
        let default = if version >= first_default_version(name) { latest } else { 0 };
        (name, given.get(name).copied().unwrap_or(default))
    })
}

/// The level of `metadata.version` from which a feature is on by default (`FeatureVersion.bootstrapMetadataVersion`).
fn first_default_version(name: &str) -> i16 {
    match name {
        "group.version" => 22,
        "transaction.version" => 24,
        ELIGIBLE_LEADER_REPLICAS_VERSION => 26,
        "share.version" => 28,
        "streams.version" => 29,
        _ => MetadataVersion::MINIMUM.0,
    }
}

/// Checks that a feature can have this level at `version` (`Feature.validateVersion`). The error has Kafka's text.
pub(crate) fn check_dependencies(name: &str, level: i16, version: MetadataVersion) -> Result<(), String> {
    if name == ELIGIBLE_LEADER_REPLICAS_VERSION && level > 0 && version < MetadataVersion::ELR {
        let needed = MetadataVersion::ELR.0;
        return Err(format!(
            "{name} could not be set to {level} because it depends on metadata.version level {needed}"
        ));
    }
    Ok(())
}
