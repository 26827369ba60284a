//! `kafka-features upgrade`, `downgrade` and `disable`.

use crate::kafka::tools::admin::{Admin, check, result};
use crate::kafka::tools::console::{Step, Stop, catch};
use crate::kafka::tools::options::Options;
use crate::protocol::wire::messages::administration::update_features::{
    FeatureUpdateKey, UpdateFeaturesRequest, UpdateFeaturesResponse,
};

// The ids of Kafka's FeatureUpdate.UpgradeType.
const UPGRADE: i8 = 1;
const SAFE_DOWNGRADE: i8 = 2;
const UNSAFE_DOWNGRADE: i8 = 3;

pub(crate) fn update(verb: &str, options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let updates = updates(verb, options)?;
    let validate_only = options.has("dry-run");
    let results = catch(admin.call("updateFeatures", |attempt| {
        let request = UpdateFeaturesRequest { feature_updates: updates.clone(), validate_only, ..Default::default() };
        let response: UpdateFeaturesResponse = attempt.send(None, request)?;
        check(response.error_code, response.error_message.as_deref())?;
        Ok(response.results)
    }))?;

    // The words of the result lines, as in "group.version was upgraded to 1." and "Could not upgrade group.version".
    let (success, failure) = if validate_only { ("can be", "Can not") } else { ("was", "Could not") };
    let mut failures = 0;
    for FeatureUpdateKey { feature, max_version_level, .. } in &updates {
        let outcome = match &results {
            Ok(results) => match results.iter().find(|entry| entry.feature == *feature) {
                Some(entry) => result(entry.error_code, entry.error_message.as_deref()),
                // From version 2 on, a response has no result for each feature, and only its top-level error counts.
                None => Ok(()),
            },
            Err(exception) => Err(exception.clone()),
        };
        if outcome.is_err() {
            failures += 1;
        }

        let level = if verb == "disable" { String::new() } else { format!(" to {max_version_level}") };
        admin.console.println(match outcome {
            Ok(()) => format!("{feature} {success} {verb}d{level}."),
            Err(exception) => format!("{failure} {verb} {feature}{level}. {}", exception.message),
        });
    }

    if failures > 0 {
        return Err(Stop::error(format!("{failures} out of {} operation(s) failed.", updates.len())));
    }
    Ok(())
}

/// The updates that the `--feature` flags request, sorted by name.
fn updates(verb: &str, options: &Options) -> Result<Vec<FeatureUpdateKey>, String> {
    let upgrade_type = match verb {
        "upgrade" => UPGRADE,
        _ if options.has("unsafe") => UNSAFE_DOWNGRADE,
        _ => SAFE_DOWNGRADE,
    };

    let mut updates: Vec<FeatureUpdateKey> = Vec::new();
    for argument in options.values("feature") {
        let (name, max_version_level) = if verb == "disable" { (argument, 0) } else { name_and_level(argument)? };
        if max_version_level < 0 {
            return Err("Cannot specify a negative version level.".into());
        }
        if max_version_level == 0 && upgrade_type == UPGRADE {
            return Err("The upgradeType flag should be set to SAFE_DOWNGRADE or UNSAFE_DOWNGRADE when the provided \
                        maxVersionLevel:0 is < 1."
                .into());
        }

        let Err(index) = updates.binary_search_by(|update| update.feature.as_str().cmp(name)) else {
            return Err(format!("Feature {name} was specified more than once."));
        };
        let feature = name.to_owned();
        updates.insert(index, FeatureUpdateKey { feature, max_version_level, upgrade_type, ..Default::default() });
    }

    if updates.is_empty() { Err(format!("You must specify at least one feature to {verb}")) } else { Ok(updates) }
}

fn name_and_level(argument: &str) -> Result<(&str, i16), String> {
    let invalid = |why: &str| format!("Can't parse feature=level string {argument}: {why}.");
    let (name, level) = argument
        .split_once('=')
        .ok_or_else(|| invalid("equals sign not found"))?;
    let level = level.trim();
    let level = level
        .parse()
        .map_err(|_| invalid(&format!("unable to parse {level} as a short")))?;
    Ok((name.trim(), level))
}
