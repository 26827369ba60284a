//! AlterClientQuotas (`ClientQuotaControlManager`, KIP-546). Quotas are validated and stored, but not enforced.

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::metadata::{MetadataImage, MetadataRecord, QuotaEntityKey};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::administration::client_quotas::{
    AlterClientQuotasRequest, AlterClientQuotasResponse, QuotaAlteration, QuotaAlterationResult,
};
use crate::protocol::wire::messages::metadata_records::{ClientQuotaRecord, QuotaEntityData};

use super::{ApiError, refused};

/// A quota that can be set (`QuotaConfig`).
struct QuotaKey {
    name: &'static str,
    may_be_fractional: bool,
}

const USER_AND_CLIENT_KEYS: &[QuotaKey] = &[
    QuotaKey { name: "producer_byte_rate", may_be_fractional: false },
    QuotaKey { name: "consumer_byte_rate", may_be_fractional: false },
    QuotaKey { name: "request_percentage", may_be_fractional: true },
    QuotaKey { name: "controller_mutation_rate", may_be_fractional: true },
];
const IP_KEYS: &[QuotaKey] = &[QuotaKey { name: "connection_creation_rate", may_be_fractional: false }];

/// Applies the valid entries. An invalid entity fails without affecting the others.
pub(super) fn alter(
    image: &MetadataImage,
    body: &AlterClientQuotasRequest,
    records: &mut Vec<MetadataRecord>,
) -> AlterClientQuotasResponse {
    let mut seen = BTreeSet::new();
    let mut entries = Vec::new();
    for alteration in &body.entries {
        let entity = entity_of(alteration);
        let altered = if seen.insert(entity.clone()) {
            alter_entity(image, &entity, alteration)
        } else {
            Err(invalid(format!("Ignoring duplicate entity {}", format_entity(&entity))))
        };
        let (error, text) = match altered {
            Ok(more) => {
                if !body.validate_only {
                    records.extend(more);
                }
                (ErrorCode::NONE, None)
            }
            Err(refusal) => refusal,
        };
        entries.push(QuotaAlterationResult {
            error_code: error.0,
            error_message: text,
            entity: alteration.entity.clone(),
            ..Default::default()
        });
    }

    AlterClientQuotasResponse { entries, ..Default::default() }
}

fn invalid(text: impl Into<String>) -> ApiError {
    refused(ErrorCode::INVALID_REQUEST, text)
}

fn entity_of(alteration: &QuotaAlteration) -> QuotaEntityKey {
    alteration
        .entity
        .iter()
        .map(|part| (part.entity_type.clone(), part.entity_name.clone()))
        .collect()
}

/// Formats an entity like Java's `ClientQuotaEntity.toString`.
fn format_entity(entity: &QuotaEntityKey) -> String {
    let parts: Vec<String> = entity
        .iter()
        .map(|(kind, name)| format!("{kind}={}", name.as_deref().unwrap_or("null")))
        .collect();
    format!("ClientQuotaEntity(entries={{{}}})", parts.join(", "))
}

fn alter_entity(
    image: &MetadataImage,
    entity: &QuotaEntityKey,
    alteration: &QuotaAlteration,
) -> Result<Vec<MetadataRecord>, ApiError> {
    // The new value of each quota, or `None` to remove the quota.
    let mut wanted: BTreeMap<&str, Option<f64>> = BTreeMap::new();
    for op in &alteration.ops {
        if wanted.insert(&op.key, (!op.remove).then_some(op.value)).is_some() {
            let text =
                format!("Duplicate quota key {} not updating quota for this entity {}", op.key, format_entity(entity));
            return Err(invalid(text));
        }
    }

    let keys = keys_for(entity)?;
    let current = image.client_quotas.get(entity);
    let mut records = Vec::new();
    for (key, value) in wanted {
        // The image stores each value as the bits of its `f64`.
        let current_bits = current.and_then(|quotas| quotas.get(key)).copied();
        match value {
            None if current_bits.is_some() => records.push(quota_record(entity, key, None)),
            None => {}
            Some(value) => {
                check_value(keys, key, value)?;
                if current_bits != Some(value.to_bits()) {
                    records.push(quota_record(entity, key, Some(value)));
                }
            }
        }
    }

    Ok(records)
}

/// The record that sets a quota to `value`, or removes it if `value` is `None`.
fn quota_record(entity: &QuotaEntityKey, key: &str, value: Option<f64>) -> MetadataRecord {
    let parts = entity.iter().map(|(kind, name)| QuotaEntityData {
        entity_type: kind.clone(),
        entity_name: name.clone(),
        ..Default::default()
    });
    MetadataRecord::from(ClientQuotaRecord {
        entity: parts.collect(),
        key: key.to_string(),
        value: value.unwrap_or(0.0),
        remove: value.is_none(),
        ..Default::default()
    })
}

/// Validates an entity and returns the quota keys that it allows.
fn keys_for(entity: &QuotaEntityKey) -> Result<&'static [QuotaKey], ApiError> {
    if entity.is_empty() {
        return Err(invalid("Invalid empty client quota entity"));
    }

    for (kind, name) in entity {
        if !matches!(kind.as_str(), "user" | "client-id" | "ip") {
            return Err(invalid(format!("Unhandled client quota entity type: {kind}")));
        }
        if name.as_deref() == Some("") {
            return Err(invalid(format!("Empty {kind} not supported")));
        }
    }

    match entity.get("ip") {
        None => Ok(USER_AND_CLIENT_KEYS),
        Some(_) if entity.len() > 1 => {
            Err(invalid("Invalid quota entity combination, IP entity shouldnot be combined with User or ClientId"))
        }
        // Kafka also resolves host names; steplog accepts only IP addresses.
        Some(Some(ip)) if ip.parse::<std::net::IpAddr>().is_err() => {
            Err(invalid(format!("{ip} is not a valid IP or resolvable host.")))
        }
        Some(_) => Ok(IP_KEYS),
    }
}

fn check_value(keys: &[QuotaKey], key: &str, value: f64) -> Result<(), ApiError> {
    let Some(quota) = keys.iter().find(|quota| quota.name == key) else {
        return Err(invalid(format!("Invalid configuration key {key}")));
    };
    if value <= 0.0 {
        return Err(invalid(format!("Quota {key} must be greater than 0")));
    }
    if !quota.may_be_fractional && (value % 1.0).abs() > 1e-6 {
        return Err(invalid(format!("{key} cannot be a fractional value.")));
    }
    Ok(())
}
