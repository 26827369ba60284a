//! DescribeClientQuotas: lists the quotas whose entity matches a filter (`ClientQuotasImage.describe`, KIP-546).
//!
//! An entity has one or more components, each with a type and a name, such as `user=alice, client-id=app`.

use crate::basics::ordered::BTreeMap;
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::metadata::QuotaEntityKey;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::administration::client_quotas::{
    DescribeClientQuotasRequest, DescribeClientQuotasResponse, QuotaEntity, QuotaEntry, QuotaFilterComponent,
    QuotaValue,
};

const MATCH_TYPE_EXACT: i8 = 0;
const MATCH_TYPE_DEFAULT: i8 = 1;
const MATCH_TYPE_SPECIFIED: i8 = 2;

/// The filter for one component of a quota entity: an exact name (null for the default), or any.
enum Wanted<'a> {
    Exactly(Option<&'a str>),
    Any,
}

pub(crate) fn handle_describe_client_quotas(
    metadata: &MetadataCache,
    body: &DescribeClientQuotasRequest,
) -> DescribeClientQuotasResponse {
    match wanted_parts(&body.components) {
        Ok(wanted) => quotas_that_match(metadata, &wanted, body.strict),
        Err((error, text)) => DescribeClientQuotasResponse {
            error_code: error.0,
            error_message: Some(text),
            entries: None,
            ..Default::default()
        },
    }
}

fn quotas_that_match(
    metadata: &MetadataCache,
    wanted: &BTreeMap<&str, Wanted<'_>>,
    strict: bool,
) -> DescribeClientQuotasResponse {
    let all_quotas = metadata.image.client_quotas.iter();
    let found = all_quotas.filter(|(entity, _)| matches_filter(entity, wanted, strict));
    let entries = found.map(|(entity, quotas)| QuotaEntry {
        entity: entity
            .iter()
            .map(|(kind, name)| QuotaEntity {
                entity_type: kind.clone(),
                entity_name: name.clone(),
                ..Default::default()
            })
            .collect(),
        values: quotas
            .iter()
            .map(|(key, bits)| QuotaValue { key: key.clone(), value: f64::from_bits(*bits), ..Default::default() })
            .collect(),
        ..Default::default()
    });

    DescribeClientQuotasResponse { entries: Some(entries.collect()), ..Default::default() }
}

/// Whether `entity` has every wanted component. With `strict`, it must have no others.
fn matches_filter(entity: &QuotaEntityKey, wanted: &BTreeMap<&str, Wanted<'_>>, strict: bool) -> bool {
    if strict && entity.len() != wanted.len() {
        return false;
    }

    wanted.iter().all(|(kind, filter)| match (entity.get(*kind), filter) {
        (Some(_), Wanted::Any) => true,
        (Some(name), Wanted::Exactly(wanted_name)) => name.as_deref() == *wanted_name,
        (None, _) => false,
    })
}

/// Validates the request's filter, and returns its components by entity type.
fn wanted_parts(components: &[QuotaFilterComponent]) -> Result<BTreeMap<&str, Wanted<'_>>, (ErrorCode, String)> {
    let invalid = |text: String| Err((ErrorCode::INVALID_REQUEST, text));
    let mut wanted = BTreeMap::new();
    for component in components {
        let kind = component.entity_type.as_str();
        if kind.is_empty() {
            return invalid("Invalid empty entity type.".to_string());
        }
        if wanted.contains_key(kind) {
            return invalid(format!("Entity type {kind} cannot appear more than once in the filter."));
        }
        if !matches!(kind, "ip" | "user" | "client-id") {
            return Err((ErrorCode::UNSUPPORTED_VERSION, format!("Unsupported entity type {kind}")));
        }

        let part = match (component.match_type, component.match_.as_deref()) {
            (MATCH_TYPE_EXACT, Some(name)) => Wanted::Exactly(Some(name)),
            (MATCH_TYPE_EXACT, None) => {
                return invalid("Request specified MATCH_TYPE_EXACT, but set match string to null.".to_string());
            }
            (MATCH_TYPE_DEFAULT, None) => Wanted::Exactly(None),
            (MATCH_TYPE_SPECIFIED, None) => Wanted::Any,
            (given @ (MATCH_TYPE_DEFAULT | MATCH_TYPE_SPECIFIED), Some(_)) => {
                let name = if given == MATCH_TYPE_DEFAULT { "MATCH_TYPE_DEFAULT" } else { "MATCH_TYPE_SPECIFIED" };
                return invalid(format!("Request specified {name}, but also specified a match string."));
            }
            (other, _) => return invalid(format!("Unknown match type {other}")),
        };
        wanted.insert(kind, part);
    }

    if wanted.contains_key("ip") && wanted.len() > 1 {
        let text = "Invalid entity filter component combination. IP filter component should not be used with user or \
                    clientId filter component.";
        return invalid(text.to_string());
    }

    Ok(wanted)
}
