//! UpdateFeatures: changes finalized feature levels, atomically per request (`FeatureControlManager`, KIP-584,
//! KIP-1022).

use std::ops::RangeInclusive;

use crate::kafka::controller::active::Controller;
use crate::kafka::controller::configs::MIN_INSYNC_REPLICAS;
use crate::kafka::metadata::{
    BROKER_RESOURCE, ELIGIBLE_LEADER_REPLICAS_VERSION, KRAFT_VERSION, METADATA_VERSION, MetadataRecord,
    MetadataVersion, SUPPORTED_FEATURES, check_dependencies, served_features,
};
use crate::protocol::config::broker_key;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::administration::update_features::{
    FeatureUpdateKey, UpdatableFeatureResult, UpdateFeaturesRequest, UpdateFeaturesResponse,
};
use crate::protocol::wire::messages::broker_lifecycle::Feature;
use crate::protocol::wire::messages::metadata_records::{ConfigRecord, FeatureLevelRecord};

/// The first and last of the upgrade types (`FeatureUpdate.UpgradeType`).
const UPGRADE: i8 = 1;
const UNSAFE_DOWNGRADE: i8 = 3;

/// The levels of a feature that a node does not support.
const DISABLED: RangeInclusive<i16> = 0..=0;
/// The last version of the response that has a result for each feature.
const LAST_WITH_RESULTS: i16 = 1;

impl Controller {
    pub(super) fn update_features(
        &self,
        body: &UpdateFeaturesRequest,
        version: i16,
        records: &mut Vec<MetadataRecord>,
    ) -> UpdateFeaturesResponse {
        let version_update = body
            .feature_updates
            .iter()
            .find(|update| update.feature == METADATA_VERSION);
        let proposed_version =
            version_update.map_or(self.image.metadata_version(), |update| MetadataVersion(update.max_version_level));

        let mut updates = Vec::new();
        for update in &body.feature_updates {
            if let Err(text) = self.check_update(update, proposed_version) {
                return UpdateFeaturesResponse {
                    error_code: ErrorCode::INVALID_UPDATE_VERSION.0,
                    error_message: Some(format!(
                        "The update failed for all features since the following feature had an error: {text}"
                    )),
                    ..Default::default()
                };
            }
            // `check_update` lets kraft.version keep only its current level, so it needs no record.
            if update.feature != KRAFT_VERSION {
                let record = FeatureLevelRecord {
                    name: update.feature.clone(),
                    feature_level: update.max_version_level,
                    ..Default::default()
                };
                updates.push(record.into());
            }
        }

        if !body.validate_only {
            let needs_min_isr = |update: &FeatureUpdateKey| {
                update.feature == ELIGIBLE_LEADER_REPLICAS_VERSION && update.max_version_level > 0
            };
            if body.feature_updates.iter().any(needs_min_isr) {
                self.add_elr_safety_records(records);
            }
            records.append(&mut updates);
        }

        let mut results = Vec::new();
        if version <= LAST_WITH_RESULTS {
            results.extend(body.feature_updates.iter().map(|update| UpdatableFeatureResult {
                feature: update.feature.clone(),
                // Kafka sends the error's name here, not a message.
                error_message: Some("NONE".to_string()),
                ..Default::default()
            }));
        }
        UpdateFeaturesResponse { error_message: None, results, ..Default::default() }
    }

    /// Ensures a cluster-wide `min.insync.replicas` and removes per-broker overrides: ELR requires the controller and
    /// all brokers to use the same value (`ConfigurationControlManager.maybeGenerateElrSafetyRecords`).
    fn add_elr_safety_records(&self, records: &mut Vec<MetadataRecord>) {
        let set = |resource: &str, value: Option<String>| ConfigRecord {
            resource_type: BROKER_RESOURCE,
            resource_name: resource.to_string(),
            name: MIN_INSYNC_REPLICAS.to_string(),
            value,
            ..Default::default()
        };

        // The broker resources that set the key. The empty name stands for the whole cluster.
        let mut resources: Vec<&str> = Vec::new();
        for ((kind, name), configs) in &self.image.configs {
            if *kind == BROKER_RESOURCE && configs.contains_key(MIN_INSYNC_REPLICAS) {
                resources.push(name);
            }
        }

        if !resources.contains(&"") {
            let value = self.config.get(broker_key!("min.insync.replicas" as i32));
            records.push(set("", Some(value.to_string())).into());
        }
        for broker in resources.iter().filter(|name| !name.is_empty()) {
            records.push(set(broker, None).into());
        }
    }

    /// Checks one update of a request. `proposed_version` is the `metadata.version` that the whole request leads to.
    fn check_update(&self, update: &FeatureUpdateKey, proposed_version: MetadataVersion) -> Result<(), String> {
        let name = update.feature.as_str();
        let level = update.max_version_level;
        let upgrade_type = update.upgrade_type;
        let invalid = |why: String| Err(format!("Invalid update version {level} for feature {name}. {why}"));
        if !(UPGRADE..=UNSAFE_DOWNGRADE).contains(&upgrade_type) {
            return invalid("The controller does not support the given upgrade type.".to_string());
        }
        if level < 0 {
            return invalid("A feature version cannot be less than 0.".to_string());
        }

        if let Err(why) = self.check_support(name, level) {
            return invalid(why);
        }

        let current = self.image.feature_level(name);
        if level < current && upgrade_type == UPGRADE {
            let text = "Can't downgrade the version of this feature without setting the upgrade type to either safe or \
                        unsafe downgrade.";
            return invalid(text.to_string());
        }
        if level > current && upgrade_type != UPGRADE {
            return invalid("Can't downgrade to a newer version.".to_string());
        }

        if name == METADATA_VERSION && level < current {
            return check_metadata_downgrade(current, level, upgrade_type);
        }
        check_dependencies(name, level, proposed_version).or_else(invalid)
    }

    /// Checks that this controller and every registered node support a level (`reasonNotSupported`). A node of an older
    /// Kafka would stop at a level that it does not know.
    fn check_support(&self, name: &str, level: i16) -> Result<(), String> {
        let controller = format!("Local controller {}", self.config.node_id);
        if !SUPPORTED_FEATURES.iter().any(|feature| feature.name == name) {
            return Err(format!("{controller} does not support this feature."));
        }
        let served = served_features().find(|feature| feature.name == name);
        check_range(&controller, served.map_or(DISABLED, |feature| feature.min..=feature.max), level)?;

        let range_of = |features: &[Feature]| {
            let feature = features.iter().find(|feature| feature.name == name);
            feature.map_or(DISABLED, |feature| feature.min_supported_version..=feature.max_supported_version)
        };
        for (id, registration) in &self.image.brokers {
            check_range(&format!("Broker {id}"), range_of(&registration.features), level)?;
        }
        for (id, registration) in &self.image.controllers {
            if *id != self.config.node_id {
                check_range(&format!("Controller {id}"), range_of(&registration.features), level)?;
            }
        }
        Ok(())
    }
}

fn check_range(node: &str, supported: RangeInclusive<i16>, level: i16) -> Result<(), String> {
    if supported.contains(&level) {
        Ok(())
    } else if supported == DISABLED {
        Err(format!("{node} does not support this feature."))
    } else {
        Err(format!("{node} only supports versions {}-{}", supported.start(), supported.end()))
    }
}

fn check_metadata_downgrade(current: i16, level: i16, upgrade_type: i8) -> Result<(), String> {
    if !MetadataVersion(current).downgrade_loses_metadata(MetadataVersion(level)) {
        return Ok(());
    }

    let why = if upgrade_type == UNSAFE_DOWNGRADE {
        "Unsafe metadata downgrade is not supported in this version."
    } else {
        "Refusing to perform the requested downgrade because it might delete metadata information."
    };
    Err(format!("Unsupported metadata.version downgrade from {current} to {level}. {why}"))
}
