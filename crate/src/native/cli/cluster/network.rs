//! A cluster's ports, and the proxies that `--links` and `--intercept` add.

use super::Outcome;
use crate::native::nodes::Ports;
use crate::native::nodes::topology::{Roles, with_role};
use crate::native::proxy::{ClientProxy, Proxies};
use crate::native::shell::Routes;
use crate::simulator::experiment::Role;
use crate::simulator::script::Party;

pub(crate) struct Network {
    /// The proxies between nodes, with `--links`.
    pub links: Option<Proxies>,
    /// The proxy between clients and brokers, with `--intercept`.
    pub clients: Option<ClientProxy>,
    pub ports: Ports,
}

impl Network {
    pub(crate) async fn start(roles: &Roles, ports: Ports, links: bool, intercept: bool) -> Result<Network, Outcome> {
        let mut network = Network { links: None, clients: None, ports };

        if links {
            let proxies = Proxies::between_nodes(roles, |id, role| network.ports.direct_address(id, role)).await;
            network.links =
                Some(proxies.map_err(|error| Outcome::failed("cannot start the proxies for --links", error))?);
        }

        if intercept {
            let proxy = ClientProxy::start(with_role(roles, Role::Broker).collect());
            network.clients =
                Some(proxy.map_err(|error| Outcome::failed("cannot start the proxy for --intercept", error))?);
        }
        Ok(network)
    }

    /// The addresses that `node` connects to in place of the other nodes' addresses. A node connects through the
    /// proxies of `--links`, and never through the proxy of `--intercept`.
    pub(crate) fn routes(&self, node: i32) -> Routes {
        let mut routes = self
            .links
            .as_ref()
            .map(|links| links.routes(&Party::Node(node)))
            .unwrap_or_default();

        // With `--intercept`, a broker advertises the proxy's address. Replace that with the broker's direct address,
        // or with the link proxy in front of the direct address.
        for (advertised, direct) in self.ports.direct_routes() {
            let via = routes.remove(&direct).unwrap_or(direct);
            routes.insert(advertised, via);
        }
        routes
    }
}
