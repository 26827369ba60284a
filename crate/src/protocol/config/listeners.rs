//! Parses a server's listeners and voters, and checks them against each other and against `process.roles`
//! (`KafkaConfig`).
//!
//! A listener is *bound* if it is in `listeners`. Its *advertised* address is the one to which others are told to
//! connect. A *controller listener* is one that `controller.listener.names` names. A *voter* is a controller of the
//! metadata quorum.

use super::typed::{BrokerKey, broker_key};
use super::value::{ConfigError, malformed};
use super::{Listener, ProcessRoles, Values};
use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::Address;

const WILDCARD_HOST: &str = "0.0.0.0";

/// Parses the entries of `controller.quorum.voters`, each `id@host:port`.
pub(super) fn parse_voters(entries: &[String]) -> Result<BTreeMap<i32, Address>, ConfigError> {
    let mut voters = BTreeMap::new();
    for entry in entries {
        let invalid = |why| malformed("controller.quorum.voters", entry, why);
        let form = message!("server-config-voter-form");
        let voter = entry
            .split_once('@')
            .and_then(|(id, address)| Some((id.trim().parse().ok()?, address)));
        let (id, address) = voter.ok_or_else(|| invalid(form.clone()))?;
        let address =
            Address::parse(address).map_err(|why| invalid(message!("server-config-voter-address", form, why)))?;
        voters.insert(id, address);
    }
    Ok(voters)
}

/// Validates `controller.quorum.bootstrap.servers`, and checks that the node can find its quorum.
pub(super) fn check_bootstrap_servers(
    values: &Values<'_>,
    roles: ProcessRoles,
    voters: &BTreeMap<i32, Address>,
) -> Result<(), ConfigError> {
    let bootstrap = values.get(broker_key!("controller.quorum.bootstrap.servers" as Vec<String>));
    for entry in &bootstrap {
        Address::parse(entry).map_err(|why| malformed("controller.quorum.bootstrap.servers", entry, why))?;
    }
    if !voters.is_empty() {
        return Ok(());
    }

    // Without voters, a controller can only be a quorum by itself, and a broker needs a bootstrap server.
    if roles.controller && bootstrap.len() > 1 {
        return Err(ConfigError::NotYet(message!("server-config-dynamic-quorum")));
    }
    if !roles.controller && bootstrap.is_empty() {
        let text = "If using process.roles, either controller.quorum.bootstrap.servers must contain the set of bootstrap \
                    controllers or controller.quorum.voters must contain a parseable set of controllers.";
        return Err(ConfigError::Conflict(text.to_string()));
    }
    Ok(())
}

/// The advertised address of each controller listener (`KafkaConfig.effectiveAdvertisedControllerListeners`).
///
/// It is the listener's entry in `advertised`, if there is one, and otherwise its bind address. The exception is a
/// first listener that binds every interface, which advertises the node's address in `controller.quorum.voters`.
pub(super) fn advertised_by_controller(
    listeners: &[Listener],
    advertised: &[Listener],
    voter: Option<&Address>,
) -> Vec<Listener> {
    let mut effective = Vec::new();
    for (index, listener) in listeners.iter().enumerate() {
        let address = if let Some(given) = advertised.iter().find(|given| given.name == listener.name) {
            &given.address
        } else if index == 0 && listener.address.host == WILDCARD_HOST {
            voter.unwrap_or(&listener.address)
        } else {
            &listener.address
        };
        effective.push(Listener { name: listener.name.clone(), address: address.clone() });
    }
    effective
}

/// Checks that the voters and listeners are consistent with `process.roles` (`KafkaConfig.validateValues`).
pub(super) fn check_roles(
    roles: ProcessRoles,
    node_id: i32,
    voters: &BTreeMap<i32, Address>,
    controller_listeners: &[Listener],
    listeners: &[Listener],
) -> Result<(), ConfigError> {
    let reject = |text: String| Err(ConfigError::Conflict(text));

    if roles.controller && !voters.contains_key(&node_id) {
        return reject(format!(
            "If process.roles contains the 'controller' role, the node id {node_id} must be included in the set of \
             voters controller.quorum.voters={:?}",
            voters.keys().collect::<Vec<_>>()
        ));
    }
    if !roles.controller && voters.contains_key(&node_id) {
        return reject(format!(
            "If process.roles contains just the 'broker' role, the node id {node_id} must not be included in the set of \
             voters controller.quorum.voters={:?}",
            voters.keys().collect::<Vec<_>>()
        ));
    }

    if !roles.controller && !controller_listeners.is_empty() {
        return reject(
            "controller.listener.names must not contain a value appearing in the 'listeners' configuration when running \
             KRaft with just the broker role"
                .to_string(),
        );
    }
    if !roles.broker && !listeners.is_empty() {
        return reject(
            "The listeners config must only contain KRaft controller listeners from controller.listener.names when \
             process.roles=controller"
                .to_string(),
        );
    }
    Ok(())
}

/// Checks that the advertised listeners include the inter-broker listener, and that each of them is bound.
pub(super) fn check_advertised(
    roles: ProcessRoles,
    listeners: &[Listener],
    advertised: &[Listener],
    inter_broker_listener_name: &str,
) -> Result<(), ConfigError> {
    let has_name = |listeners: &[Listener], name: &str| listeners.iter().any(|listener| listener.name == name);
    let advertised = if advertised.is_empty() { listeners } else { advertised };

    if roles.broker && !has_name(advertised, inter_broker_listener_name) {
        return Err(ConfigError::Conflict(format!(
            "inter.broker.listener.name must be a listener name defined in advertised.listeners. The valid options \
             based on currently configured listeners are {}",
            names(advertised)
        )));
    }
    if !advertised.iter().all(|listener| has_name(listeners, &listener.name)) {
        return Err(ConfigError::Conflict(format!(
            "advertised.listeners listener names must be equal to or a subset of the ones defined in listeners. Found \
             {}. The valid options based on the current configuration are {}",
            names(advertised),
            names(listeners)
        )));
    }
    Ok(())
}

fn names(listeners: &[Listener]) -> String {
    listeners
        .iter()
        .map(|listener| listener.name.as_str())
        .collect::<Vec<_>>()
        .join(",")
}

/// Parses a list of listeners, each `NAME://host:port`. An empty host means every interface.
pub(super) fn parse_listeners(
    values: &Values<'_>,
    key: BrokerKey<Option<Vec<String>>>,
) -> Result<Vec<Listener>, ConfigError> {
    let mut listeners: Vec<Listener> = Vec::new();
    for entry in values.get(key).unwrap_or_default() {
        let invalid = |why| malformed(key.name(), &entry, why);
        let parts = entry.split_once("://").filter(|(_, address)| address.contains(':'));
        let (name, address) = parts.ok_or_else(|| invalid(message!("server-config-listener-form")))?;
        let Address { host, port } = Address::parse(address).map_err(invalid)?;
        let host = if host.is_empty() { WILDCARD_HOST } else { &host };

        let name = name.to_ascii_uppercase();
        if listeners.iter().any(|listener| listener.name == name) {
            return Err(invalid(Message::verbatim("Each listener must have a different name")));
        }
        let has_same_address = |listener: &Listener| listener.address.port == port && listener.address.host == host;
        // Port 0 stands for any free port, so several listeners may have it.
        if port != 0 && listeners.iter().any(has_same_address) {
            return Err(invalid(Message::verbatim("Each listener must have a different port")));
        }

        listeners.push(Listener { name, address: Address { host: host.to_string(), port } });
    }
    Ok(listeners)
}
