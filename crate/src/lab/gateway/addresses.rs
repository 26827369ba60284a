//! Where the brokers of a local cluster accept clients, and which addresses they advertise.

use std::net::{IpAddr, Ipv6Addr};

use serde::{Deserialize, Serialize};

use crate::basics::ordered::BTreeSet;
use crate::protocol::node::Address;

/// What every listener binds, unless the user chooses another address for clients.
pub(crate) const LOOPBACK: &str = "127.0.0.1";

/// The addresses for clients, after [`AddressOptions::check`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct ClientAddresses {
    /// The first broker's port. `None` selects free ports.
    pub first_port: Option<u16>,
    pub bound_host: String,
    advertised_host: Option<String>,
    /// A port for each broker. If the list is empty, the bound ports are advertised.
    advertised_ports: Vec<u16>,
}

/// What the user gave.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct AddressOptions {
    pub port: Option<u16>,
    pub bind: Option<String>,
    pub advertise: Option<String>,
}

impl AddressOptions {
    /// Checks the options for a cluster of this many brokers. `names` says how the caller spells the port, bind and
    /// advertise options in error messages, for example `["--port", "--bind", "--advertise"]`.
    pub(crate) fn check(&self, brokers: u16, names: [&str; 3]) -> Result<ClientAddresses, String> {
        let [port_name, bind_name, advertise_name] = names;
        let parse_bind = |text: &str| {
            text.parse::<IpAddr>().map_err(|_| {
                format!("{bind_name} {text}: expected an IP address of this machine, or 0.0.0.0 for all of them")
            })
        };
        let bind = self.bind.as_deref().map(parse_bind).transpose()?;

        let mut bound = ClientAddresses::on_loopback(self.port);
        if let Some(ip) = bind {
            bound.bound_host = ip.to_string();
        }

        let Some(text) = &self.advertise else {
            return match bind.filter(IpAddr::is_unspecified) {
                Some(ip) => Err(format!(
                    "{bind_name} {ip} needs {advertise_name}, with the name or address by which clients reach this machine"
                )),
                None => Ok(bound),
            };
        };

        let invalid = |why: &str| format!("{advertise_name} {text}: {why}");
        let (host, ports) = split_host_and_ports(text).ok_or_else(|| {
            invalid("expected HOST or HOST:PORT[,PORT…], e.g. kafka:19092. An IPv6 address needs brackets")
        })?;
        if host.parse().is_ok_and(|ip: IpAddr| ip.is_unspecified()) {
            return Err(invalid("expected the name or address by which clients reach this machine"));
        }

        let advertised_ports = port_for_each(&ports, brokers).ok_or_else(|| {
            invalid(&format!(
                "expected the first broker's port, or one for each broker. The cluster needs {brokers}, all different \
                 and from 1 to 65535"
            ))
        })?;
        if !ports.is_empty() && bound.first_port.is_none() {
            return Err(invalid(&format!("a proxy needs fixed ports to forward to. Choose them with {port_name}")));
        }

        Ok(ClientAddresses { advertised_host: Some(host.to_owned()), advertised_ports, ..bound })
    }
}

impl ClientAddresses {
    /// Addresses that are advertised as they are bound. Like `None`, port 0 selects free ports.
    pub(crate) fn on_loopback(first_port: Option<u16>) -> ClientAddresses {
        ClientAddresses {
            first_port: first_port.filter(|port| *port != 0),
            bound_host: LOOPBACK.to_owned(),
            advertised_host: None,
            advertised_ports: Vec::new(),
        }
    }

    /// The address that clients get for a broker. Broker ids start at 1.
    pub(crate) fn advertised(&self, broker: i32, bound: Address) -> Address {
        let index = usize::try_from(broker).ok().and_then(|id| id.checked_sub(1));
        let port = index.and_then(|index| self.advertised_ports.get(index)).copied();
        Address { host: self.advertised_host.clone().unwrap_or(bound.host), port: port.unwrap_or(bound.port) }
    }
}

/// Splits `HOST[:PORT[,PORT…]]` into the host, without brackets, and the ports. `[::1]:19092,29092` gives `::1` with
/// `19092` and `29092`.
fn split_host_and_ports(text: &str) -> Option<(&str, Vec<&str>)> {
    let (host, rest) = if let Some(bracketed) = text.strip_prefix('[') {
        bracketed
            .split_once(']')
            .filter(|(host, _)| host.parse::<Ipv6Addr>().is_ok())?
    } else {
        let is_in_host = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
        let host_end = text.find(|c| !is_in_host(c)).unwrap_or(text.len());
        text.split_at(host_end)
    };

    let ports: Vec<&str> = if rest.is_empty() { Vec::new() } else { rest.strip_prefix(':')?.split(',').collect() };
    let is_number = |port: &&str| !port.is_empty() && port.bytes().all(|byte| byte.is_ascii_digit());
    (!host.is_empty() && ports.iter().all(is_number)).then_some((host, ports))
}

/// A port for each broker. A single given port is the first of consecutive ones, and an empty list stays empty.
fn port_for_each(given: &[&str], brokers: u16) -> Option<Vec<u16>> {
    let parsed = given
        .iter()
        .map(|port| port.parse::<u16>().ok().filter(|port| *port != 0));
    let given = parsed.collect::<Option<Vec<u16>>>()?;
    match *given.as_slice() {
        [] => Some(given),
        [first] => (0..brokers).map(|offset| first.checked_add(offset)).collect(),
        _ => {
            let distinct_count = given.iter().collect::<BTreeSet<_>>().len();
            let is_one_for_each = given.len() == usize::from(brokers) && distinct_count == given.len();
            is_one_for_each.then_some(given)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The address of the second of two brokers.
    fn advertised(bind: Option<&str>, advertise: Option<&str>) -> Result<String, String> {
        let options =
            AddressOptions { port: Some(9092), bind: bind.map(str::to_owned), advertise: advertise.map(str::to_owned) };
        let addresses = options.check(2, ["port", "bind", "advertise"])?;
        Ok(addresses
            .advertised(2, Address { host: addresses.bound_host.clone(), port: 9093 })
            .to_string())
    }

    #[test]
    fn what_is_not_advertised_explicitly_is_the_bound_host_or_port() {
        assert_eq!(advertised(None, None).unwrap(), "127.0.0.1:9093");
        assert_eq!(advertised(Some("::1"), None).unwrap(), "[::1]:9093");
        assert_eq!(advertised(Some("0.0.0.0"), Some("kafka")).unwrap(), "kafka:9093");
        assert_eq!(advertised(None, Some("[::1]:19092")).unwrap(), "[::1]:19093");
        assert_eq!(advertised(None, Some("kafka:19092,29092")).unwrap(), "kafka:29092");
    }

    #[test]
    fn a_wildcard_is_never_advertised() {
        assert!(
            advertised(Some("0.0.0.0"), None)
                .unwrap_err()
                .starts_with("bind 0.0.0.0 needs advertise")
        );
        assert!(
            advertised(None, Some("[::]"))
                .unwrap_err()
                .contains("by which clients reach")
        );
    }
}
