//! Tells apart the producers and consumers that share a `client.id`: by producer id, transactional id and member id.
//!
//! [`Clients`] has a [`RealClient`] for each of them, and its methods return indexes into that list. A request is
//! attributed by the ids in it. Those ids can be absent or can change, so a client is also recognized by a connection
//! that it has used before.

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::client::POLL_TIMEOUT_REASON;
use crate::lab::gateway::process::ClosedBy;
use crate::protocol::node::{ConnId, TopicPartition};
use crate::protocol::wire::messages::offset_commit::OffsetCommitRequest;
use crate::protocol::wire::schema::Kind;
use crate::protocol::wire::tree::{self, Label, Leaf};
use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame, messages};
use crate::simulator::script::ClientKind;

/// The most clients of each kind. A further client is merged with an earlier one, if possible one that has
/// disconnected.
const CLIENTS_MAX: usize = 32;
const CLIENT_ID_CHARS_MAX: usize = 200;
/// The name of the assignor that Kafka Streams sends in JoinGroup.
const KAFKA_STREAMS: &str = "stream";

pub(crate) fn shown_client_id(client_id: &str) -> String {
    let client_id = if client_id.is_empty() { "(no client.id)" } else { client_id };
    client_id.chars().take(CLIENT_ID_CHARS_MAX).collect()
}

/// What the frames have shown of one producer or consumer.
#[derive(Debug, Clone)]
pub(crate) struct RealClient {
    pub name: String,
    pub kind: ClientKind,
    pub acks: Option<i16>,
    pub producer_id: Option<i64>,
    pub transactional_id: Option<String>,
    pub group: Option<String>,
    /// The member id, which is empty while the client is joining. A consumer that assigns partitions itself has `None`.
    pub member_id: Option<String>,
    /// Whether the client has left the group because `max.poll.interval.ms` had passed.
    pub has_poll_timeout: bool,
    pub is_read_committed: bool,
    pub assignment: BTreeSet<TopicPartition>,
    /// The offsets of its successful commits.
    pub committed: BTreeMap<TopicPartition, i64>,
    /// The offsets that the client has sent to its open transaction.
    pub(super) pending_offsets: BTreeMap<TopicPartition, i64>,
    /// The last error, until a request of the same API succeeds.
    pub error: Option<(ApiKey, ErrorCode)>,
    pub connections: Vec<ConnId>,
    /// Whether the client has closed its last connection itself.
    pub has_exited: bool,
    /// Whether the client sends no LeaveGroup when it closes, as is the case for a static member and for Kafka Streams.
    stays_in_group: bool,
    /// Whether the last Fetch continued a session. The Java consumer ends its sessions when it closes.
    pub(super) has_fetch_session: bool,
}

impl RealClient {
    pub(crate) fn new(name: String, kind: ClientKind) -> RealClient {
        RealClient {
            name,
            kind,
            acks: None,
            producer_id: None,
            transactional_id: None,
            group: None,
            member_id: None,
            has_poll_timeout: false,
            is_read_committed: false,
            assignment: BTreeSet::new(),
            committed: BTreeMap::new(),
            pending_offsets: BTreeMap::new(),
            error: None,
            connections: Vec::new(),
            has_exited: false,
            stays_in_group: false,
            has_fetch_session: false,
        }
    }

    /// Whether the client closed in an orderly way without LeaveGroup. The expiry of its session is then normal.
    ///
    /// A killed process closes its connections too, but does not end its fetch session first.
    pub(crate) fn has_closed_without_leaving(&self) -> bool {
        self.stays_in_group && self.has_exited && !self.has_fetch_session
    }

    /// Learns from a member's request how the member leaves its group. `text_field` looks up a field of the request.
    fn observe_group_request(&mut self, api: ApiKey, text_field: &dyn Fn(&str) -> Option<String>) {
        let is_static = text_field("instance_id").is_some();
        // The first `name` in a JoinGroup is that of the member's preferred assignor.
        let is_streams = api == ApiKey::JOIN_GROUP && text_field("name").as_deref() == Some(KAFKA_STREAMS);
        self.stays_in_group |= is_static || is_streams;

        if api == ApiKey::JOIN_GROUP {
            self.has_poll_timeout = false;
        } else if api == ApiKey::LEAVE_GROUP {
            self.has_poll_timeout = text_field("reason").as_deref() == Some(POLL_TIMEOUT_REASON);
        }
    }

    pub(super) fn connect(&mut self, conn: ConnId) {
        self.has_exited = false;
        if !self.connections.contains(&conn) {
            self.connections.push(conn);
        }
    }
}

#[derive(Clone)]
pub(super) struct Clients {
    pub client_id: String,
    pub all: Vec<RealClient>,
    /// Whether two connected clients are shown as one.
    pub has_merged: bool,
}

impl Clients {
    /// The index of the first client of this kind that matches, or else of a new one. The client gets the connection.
    fn find_or_add(&mut self, conn: ConnId, kind: ClientKind, matches: &dyn Fn(&RealClient) -> bool) -> usize {
        let index = match self
            .all
            .iter()
            .position(|client| client.kind == kind && matches(client))
        {
            Some(index) => index,
            None => self.add_or_reuse(kind),
        };

        self.all[index].connect(conn);
        index
    }

    /// Adds a client, and returns its index. At [`CLIENTS_MAX`], it reuses the client with the fewest connections.
    fn add_or_reuse(&mut self, kind: ClientKind) -> usize {
        let of_kind = self.all.iter().enumerate().filter(|(_, client)| client.kind == kind);
        if of_kind.clone().count() >= CLIENTS_MAX
            && let Some((index, reused)) = of_kind.min_by_key(|(_, client)| client.connections.len())
        {
            self.has_merged |= !reused.connections.is_empty();
            return index;
        }

        let index = self.all.len();
        let name = if index == 0 { self.client_id.clone() } else { format!("{} #{}", self.client_id, index + 1) };
        self.all.push(RealClient::new(name, kind));
        index
    }

    /// Finds or adds a producer. One that gets a new producer id is recognized by its connection.
    pub(crate) fn producer(
        &mut self,
        conn: ConnId,
        transactional_id: Option<String>,
        producer_id: Option<i64>,
    ) -> usize {
        let index = self.find_or_add(conn, ClientKind::Producer, &|known| {
            if known.transactional_id != transactional_id {
                return false;
            }
            // A transactional id alone identifies a producer.
            transactional_id.is_some() || known.producer_id == producer_id || known.connections.contains(&conn)
        });

        let client = &mut self.all[index];
        client.transactional_id = transactional_id;
        client.producer_id = producer_id.or(client.producer_id);
        index
    }

    /// Finds or adds the consumer that is not a member of a group. Several such consumers are shown as one, because
    /// their frames do not tell them apart.
    pub(crate) fn standalone_consumer(&mut self, conn: ConnId) -> usize {
        self.find_or_add(conn, ClientKind::Consumer, &|known| known.member_id.is_none())
    }

    /// Finds or adds a group's member. One that gets a new member id is recognized by its connection.
    fn member(&mut self, conn: ConnId, kind: ClientKind, group: String, member_id: String) -> usize {
        let index = self.find_or_add(conn, kind, &|known| {
            let has_id = !member_id.is_empty() && known.member_id.as_ref() == Some(&member_id);
            known.group.as_ref() == Some(&group) && (has_id || known.connections.contains(&conn))
        });

        let client = &mut self.all[index];
        client.group = Some(group);
        // A joining member sends an empty id, which must not replace a known one.
        if !member_id.is_empty() || client.member_id.is_none() {
            client.member_id = Some(member_id);
        }
        index
    }

    /// The sender of a commit without a member id: a consumer that assigns partitions itself, or librdkafka after it
    /// has left its group.
    fn committer(&mut self, conn: ConnId, group: String, has_generation: bool) -> usize {
        let members = self
            .all
            .iter()
            .enumerate()
            .filter(|(_, known)| known.member_id.is_some() && known.group.as_ref() == Some(&group));
        let mut sender = members.clone().find(|(_, member)| member.connections.contains(&conn));
        if sender.is_none() && has_generation {
            // Only a former member knows a generation, and a member that has left has no assignment.
            sender = members.clone().rfind(|(_, member)| member.assignment.is_empty());
        }

        let index = match sender {
            Some((index, _)) => index,
            None => self.standalone_consumer(conn),
        };

        self.all[index].group = Some(group);
        index
    }

    /// Whether the API's requests have a field for a transactional id or a member id. Fields are matched by the end of
    /// their names, since some have a prefix such as `v3_and_below_`.
    fn names_sender(api: ApiKey) -> bool {
        let is_sender_id = |field: &str| field.ends_with("transactional_id") || field.ends_with("member_id");
        messages::schema(Kind::Request(api.0)).is_some_and(|schema| schema.root.has_field(is_sender_id))
    }

    /// The client that sends a request of a group or a transaction. Other requests have `None`.
    pub(crate) fn sender_of(&mut self, conn: ConnId, request: &RequestFrame) -> Option<usize> {
        // Other requests are not decoded, because they can list thousands of topics.
        if !Self::names_sender(request.api_key()) {
            return None;
        }

        let (fields, _) = tree::request(request.bytes());
        // The first text field whose name ends in `name`. This serves all APIs and versions alike.
        let text_field = |name: &str| {
            fields.nodes.iter().find_map(|node| match (node.label, &node.value) {
                (Label::Field(field), Leaf::Text(text)) if field.ends_with(name) => Some(text.clone()),
                _ => None,
            })
        };

        if let Some(id) = text_field("transactional_id") {
            return Some(self.producer(conn, Some(id), None));
        }

        let group = text_field("group_id")?;
        let member_id = text_field("member_id")?;
        match request.api_key() {
            ApiKey::OFFSET_COMMIT if member_id.is_empty() => {
                let has_generation = request.read::<OffsetCommitRequest>()?.generation_id_or_member_epoch >= 0;
                Some(self.committer(conn, group, has_generation))
            }
            // From version 9 on this request has a `member_id`. But any client can fetch a group's offsets, so the
            // request does not show that its sender is a member.
            ApiKey::OFFSET_FETCH => None,
            ApiKey::SHARE_GROUP_HEARTBEAT | ApiKey::SHARE_FETCH | ApiKey::SHARE_ACKNOWLEDGE => {
                Some(self.member(conn, ClientKind::ShareConsumer, group, member_id))
            }
            api => {
                let index = self.member(conn, ClientKind::Consumer, group, member_id);
                self.all[index].observe_group_request(api, &text_field);
                Some(index)
            }
        }
    }

    pub(crate) fn disconnect(&mut self, conn: ConnId, closed_by: ClosedBy) {
        for client in &mut self.all {
            if client.connections.contains(&conn) {
                client.connections.retain(|other| *other != conn);
                client.has_exited = closed_by == ClosedBy::Client && client.connections.is_empty();
            }
        }
    }
}
