//! Validates client metrics subscriptions (`org.apache.kafka.server.metrics.ClientMetricsConfigs`, KIP-714).

use super::key::CLIENT_METRICS_KEYS;
use super::value;
use crate::basics::ordered::BTreeMap;
use crate::protocol::wire::ErrorCode;

/// The client attributes that a `match` pattern can select on.
const MATCHED_BY: [&str; 6] = [
    "client_instance_id",
    "client_id",
    "client_software_name",
    "client_software_version",
    "client_source_address",
    "client_source_port",
];

/// Validates a subscription's configs. As in Kafka, some errors are INVALID_REQUEST rather than INVALID_CONFIG.
pub(crate) fn check_client_metrics(
    subscription: &str,
    configs: &BTreeMap<String, String>,
) -> Result<(), (ErrorCode, String)> {
    let invalid_request = |text: String| Err((ErrorCode::INVALID_REQUEST, text));
    let invalid_config = |text: String| Err((ErrorCode::INVALID_CONFIG, text));

    if subscription.is_empty() {
        return invalid_request("Subscription name can't be empty".to_string());
    }
    if let Some(name) = configs.keys().find(|name| CLIENT_METRICS_KEYS.find(name).is_none()) {
        return invalid_request(format!("Unknown client metrics configuration: {name}"));
    }
    if let Err(error) = value::check_all(CLIENT_METRICS_KEYS, configs) {
        return invalid_config(error.to_string());
    }

    let interval = configs
        .get("interval.ms")
        .and_then(|value| value.trim().parse::<i32>().ok());
    if let Some(interval) = interval
        && !(100..=3_600_000).contains(&interval)
    {
        return invalid_request(format!(
            "Invalid value {interval} for interval.ms, interval must be between 100 and 3600000 (1 hour)"
        ));
    }

    // Each pattern is `attribute=value`, such as `client_id=app-.*`.
    for pattern in value::list(configs.get("match").map(String::as_str).unwrap_or_default()) {
        let is_legal = pattern.split_once('=').is_some_and(|(name, value)| {
            MATCHED_BY.contains(&name.trim()) && !value.is_empty() && !value.contains('=')
        });
        if !is_legal {
            return invalid_config(format!("Illegal client matching pattern: {pattern}"));
        }
    }
    Ok(())
}
