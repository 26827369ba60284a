//! Finds the topics, partitions and groups that a request refers to.
//!
//! It walks the decoded request and recognizes them by the field names of Kafka's message schemas, so no API needs code
//! of its own.

use super::TopicNames;
use super::log::Entry;
use crate::basics::ordered::BTreeSet;
use crate::kafka::network::error_injection::Partitions;
use crate::protocol::wire::schema::{Kind, Type};
use crate::protocol::wire::tree::{self, Label, Leaf};
use crate::protocol::wire::{ApiKey, RequestFrame, Uuid, messages};

/// The values of Kafka's `ConfigResource.Type`.
const TOPIC_CONFIG: i64 = 2;
const GROUP_CONFIG: i64 = 32;
/// FindCoordinator's `key_type` for a group.
const GROUP_KEY: i64 = 0;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ResourceType {
    Topic,
    Partition,
    Group,
}

impl ResourceType {
    /// What `field` identifies. `parent` is the field that contains it, and is empty at the top level. `config_type` is
    /// the value of the last `resource_type` field before it.
    fn of(parent: &str, field: &str, config_type: i64) -> Option<ResourceType> {
        match (parent, field, config_type) {
            // These are the topics that a fetch removes from its session.
            ("forgotten_topics_data", ..) => None,
            (_, "topic" | "topic_id" | "topic_name" | "topic_names" | "subscribed_topic_names", _)
            | ("topics" | "topic_data" | "v3_and_below_topics", "name", _)
            | ("resources", "resource_name", TOPIC_CONFIG) => Some(ResourceType::Topic),
            // The partitions of a new topic's `assignments` do not exist yet, and a `cursor` only says where a listing
            // continues. Neither counts as a partition of the request.
            ("assignments" | "cursor", ..) => None,
            (_, "index" | "partition" | "partition_index" | "partition_indexes" | "partitions", _) => {
                Some(ResourceType::Partition)
            }
            (_, "group_id" | "group_ids" | "groups" | "groups_names", _)
            | ("", "key" | "coordinator_keys", _)
            | ("resources", "resource_name", GROUP_CONFIG) => Some(ResourceType::Group),
            _ => None,
        }
    }

    /// Whether a request of `api` can refer to such a resource.
    pub(crate) fn occurs_in(self, api: ApiKey) -> bool {
        messages::schema(Kind::Request(api.0))
            .is_some_and(|schema| self.occurs_in_field("", "", &Type::Struct(schema.root)))
    }

    fn occurs_in_field(self, parent: &str, field: &str, ty: &Type) -> bool {
        match ty {
            Type::Array(item) => self.occurs_in_field(parent, field, item),
            Type::Struct(table) => table
                .fields
                .iter()
                .any(|child| self.occurs_in_field(field, child.name, &child.ty)),
            // A `resource_name` field can be a topic or a group, so both config types are tried.
            _ => [TOPIC_CONFIG, GROUP_CONFIG]
                .iter()
                .any(|config| Self::of(parent, field, *config) == Some(self)),
        }
    }
}

pub(crate) struct Resources {
    pub topics: Partitions,
    pub groups: BTreeSet<String>,
}

/// The name of a topic that a request gives by id or by name. An unknown id is returned as text.
pub(super) fn topic_name((id, name): &(Uuid, String), topic_names: TopicNames<'_>) -> String {
    if id.is_zero() { name.clone() } else { topic_names(*id).unwrap_or_else(|| id.to_string()) }
}

impl Resources {
    /// The resources of a logged request, including the partitions of its fetch session.
    pub(super) fn of(entry: &Entry) -> Resources {
        Resources::read(&entry.request, entry.session_partitions.as_deref().cloned().unwrap_or_default())
    }

    pub(crate) fn of_request(request: &RequestFrame) -> Resources {
        Resources::read(request, Partitions::default())
    }

    pub(crate) fn topic_names(&self, names: TopicNames<'_>) -> BTreeSet<String> {
        self.topics.0.keys().map(|topic| topic_name(topic, names)).collect()
    }

    /// The resources that the request names, together with those in `topics`.
    fn read(request: &RequestFrame, topics: Partitions) -> Resources {
        let mut resources = Resources { topics, groups: BTreeSet::new() };
        // The partitions of the topic that was named last, to which any following partition index belongs.
        let mut last_topic_partitions = None;
        // The names of the fields from the root down to the current node, each with its depth.
        let mut path: Vec<(u8, &str)> = Vec::new();
        // The last values of the fields `resource_type` and `key_type`, which say what the names after them refer to.
        let mut config_type = 0;
        let mut key_type = GROUP_KEY;

        for node in tree::request(request.bytes()).0.nodes {
            path.retain(|(depth, _)| *depth < node.depth);
            if let Label::Field(name) = node.label {
                path.push((node.depth, name));
            }
            let mut names_upwards = path.iter().rev().map(|(_, name)| *name);
            let field = names_upwards.next().unwrap_or("");
            let parent = names_upwards.next().unwrap_or("");

            match (node.value, ResourceType::of(parent, field, config_type)) {
                (Leaf::Int(value), _) if field == "resource_type" => config_type = value,
                (Leaf::Int(value), _) if field == "key_type" => key_type = value,
                (Leaf::Text(name), Some(ResourceType::Group)) => {
                    resources.groups.insert(name);
                }
                (Leaf::Text(name), Some(ResourceType::Topic)) if !name.is_empty() => {
                    last_topic_partitions = Some(resources.topics.0.entry((Uuid::ZERO, name)).or_default());
                }
                (Leaf::Uuid(id), Some(ResourceType::Topic)) if !id.is_zero() => {
                    last_topic_partitions = Some(resources.topics.0.entry((id, String::new())).or_default());
                }
                (Leaf::Int(index), Some(ResourceType::Partition)) => {
                    if let Some(partitions) = &mut last_topic_partitions {
                        partitions.insert(index as i32);
                    }
                }
                _ => {}
            }
        }

        // FindCoordinator's keys can also be those of transactions or share state.
        if key_type != GROUP_KEY {
            resources.groups.clear();
        }
        resources
    }
}
