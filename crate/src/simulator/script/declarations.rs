//! The topics and clients that an experiment declares, and that its scripts refer to.

use serde::{Deserialize, Serialize};

use crate::basics::ordered::BTreeMap;
use crate::protocol::node::NewTopic;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Topic {
    pub name: String,
    pub partitions: i32,
    pub replication_factor: i16,
    /// Each partition's replicas, the preferred leader first. If this is empty, the cluster chooses.
    pub assignment: Vec<Vec<i32>>,
    pub config: BTreeMap<String, String>,
}

impl Topic {
    pub(crate) fn created_as(
        NewTopic { name, partitions, replication_factor, assignment, configs }: NewTopic,
    ) -> Topic {
        Topic { name, partitions, replication_factor, assignment, config: configs.into_iter().collect() }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Client {
    /// The client's name, which is also its `client.id` unless the config says otherwise.
    pub name: String,
    pub kind: ClientKind,
    /// Kafka's own keys; the run mode sets `bootstrap.servers`.
    pub config: BTreeMap<String, String>,
}

impl Client {
    /// This client with some settings replaced, or removed where the value is `None`.
    pub(crate) fn with_overrides(&self, overrides: &BTreeMap<String, Option<String>>) -> Client {
        let mut client = self.clone();
        for (key, value) in overrides {
            match value {
                Some(value) => client.config.insert(key.clone(), value.clone()),
                None => client.config.remove(key),
            };
        }
        client
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClientKind {
    Producer,
    Consumer,
    Admin,
    /// Sends Produce requests as its program writes them.
    Raw,
    /// A member of a share group (KIP-932).
    ShareConsumer,
}

impl ClientKind {
    /// The value of `kind` in a file.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            ClientKind::Producer => "producer",
            ClientKind::Consumer => "consumer",
            ClientKind::Admin => "admin",
            ClientKind::Raw => "raw",
            ClientKind::ShareConsumer => "share-consumer",
        }
    }

    pub(crate) fn is_consumer(self) -> bool {
        matches!(self, ClientKind::Consumer | ClientKind::ShareConsumer)
    }
}

/// One end of a network link: a node by its id, or a client by its name.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Party {
    Node(i32),
    Client(String),
}
