//! Tells apart the producers and consumers that share a `client.id`: by producer id, transactional id and member id.

use crate::client::POLL_TIMEOUT_REASON;
use crate::experiment::ClientKind;
use crate::node::{ConnId, TopicPartition};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::wire::messages::offset_commit::OffsetCommitRequest;
use crate::wire::schema::Kind;
use crate::wire::tree::{self, Label, Leaf};
use crate::wire::{ApiKey, ErrorCode, RequestFrame, messages};

/// For each kind. Further ones are shown as an earlier one, if possible one that has disconnected.
const CLIENTS_MAX: usize = 32;
const CLIENT_ID_CHARS_MAX: usize = 200;
/// The name of its assignor in JoinGroup.
const KAFKA_STREAMS: &str = "stream";

pub(crate) fn shown_client_id(client_id: &str) -> String {
    if client_id.is_empty() { "(no client.id)" } else { client_id }
        .chars()
        .take(CLIENT_ID_CHARS_MAX)
        .collect()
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
    /// Empty while it is joining. `None` for a consumer that assigns partitions itself.
    pub member_id: Option<String>,
    /// It has left the group because `max.poll.interval.ms` had passed.
    pub has_poll_timeout: bool,
    pub is_read_committed: bool,
    pub assignment: BTreeSet<TopicPartition>,
    /// The offsets of its successful commits.
    pub committed: BTreeMap<TopicPartition, i64>,
    /// Those that it has sent to its open transaction.
    pub(super) pending_offsets: BTreeMap<TopicPartition, i64>,
    /// The last one, until a request of the same API succeeds.
    pub error: Option<(ApiKey, ErrorCode)>,
    pub connections: Vec<ConnId>,
    /// It has closed its last connection itself.
    pub has_exited: bool,
    /// A static member and Kafka Streams send no LeaveGroup when they close.
    stays_in_group: bool,
    /// Its last Fetch continued a session. The Java consumer ends its sessions when it closes.
    pub(super) has_fetch_session: bool,
}

impl RealClient {
    pub fn new(name: String, kind: ClientKind) -> RealClient {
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

    /// Then the expiry of its session is the normal way to leave.
    pub fn has_closed_without_leaving(&self) -> bool {
        self.stays_in_group && self.has_exited && !self.has_fetch_session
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
    /// Two connected clients are shown as one.
    pub has_merged: bool,
}

impl Clients {
    /// The first client of this kind that matches, which is added if there is none.
    fn find_or_add(&mut self, conn: ConnId, kind: ClientKind, is_it: &dyn Fn(&RealClient) -> bool) -> usize {
        let of_kind = || self.all.iter().enumerate().filter(|(_, client)| client.kind == kind);
        let reused = || {
            of_kind()
                .nth(CLIENTS_MAX - 1)
                .and(of_kind().min_by_key(|(_, client)| client.connections.len()))
        };
        let index = of_kind()
            .find(|(_, client)| is_it(client))
            .or_else(reused)
            .map_or(self.all.len(), |found| found.0);
        if index == self.all.len() {
            let name = if index == 0 { self.client_id.clone() } else { format!("{} #{}", self.client_id, index + 1) };
            self.all.push(RealClient::new(name, kind));
        } else {
            self.has_merged |= !is_it(&self.all[index]) && !self.all[index].connections.is_empty();
        }
        self.all[index].connect(conn);
        index
    }

    /// A producer that gets a new producer id keeps its connections.
    pub fn producer(&mut self, conn: ConnId, transactional_id: Option<String>, producer_id: Option<i64>) -> usize {
        let index = self.find_or_add(conn, ClientKind::Producer, &|known| {
            known.transactional_id == transactional_id
                && (transactional_id.is_some() || known.producer_id == producer_id || known.connections.contains(&conn))
        });
        let client = &mut self.all[index];
        client.transactional_id = transactional_id;
        client.producer_id = producer_id.or(client.producer_id);
        index
    }

    /// The consumer that is no member of a group. The frames cannot tell several apart.
    pub fn standalone_consumer(&mut self, conn: ConnId) -> usize {
        self.find_or_add(conn, ClientKind::Consumer, &|known| known.member_id.is_none())
    }

    /// A member that gets a new member id keeps its connection.
    fn member(&mut self, conn: ConnId, kind: ClientKind, group: String, member_id: String) -> usize {
        let index = self.find_or_add(conn, kind, &|known| {
            let has_id = !member_id.is_empty() && known.member_id.as_ref() == Some(&member_id);
            known.group.as_ref() == Some(&group) && (has_id || known.connections.contains(&conn))
        });
        let client = &mut self.all[index];
        client.group = Some(group);
        if !member_id.is_empty() || client.member_id.is_none() {
            client.member_id = Some(member_id);
        }
        index
    }

    /// The sender of a commit without a member id: a consumer that assigns partitions itself, or librdkafka after it has
    /// left its group.
    fn committer(&mut self, conn: ConnId, group: String, has_generation: bool) -> usize {
        let members = self
            .all
            .iter()
            .enumerate()
            .filter(|(_, known)| known.member_id.is_some() && known.group.as_ref() == Some(&group));
        let on_connection = members.clone().find(|(_, member)| member.connections.contains(&conn));
        let former = || {
            members
                .clone()
                .rfind(|(_, member)| has_generation && member.assignment.is_empty())
        };
        let index = on_connection
            .or_else(former)
            .map(|(index, _)| index)
            .unwrap_or_else(|| self.standalone_consumer(conn));
        self.all[index].group = Some(group);
        index
    }

    /// The client that sends a request of a group or a transaction. `None` for any other.
    pub fn sender_of(&mut self, conn: ConnId, request: &RequestFrame) -> Option<usize> {
        // Some names have a prefix, such as `v3_and_below_`.
        let names_sender = |field: &str| field.ends_with("transactional_id") || field.ends_with("member_id");
        // The other requests can list thousands of topics.
        if !messages::schema(Kind::Request(request.api_key().0))?
            .root
            .has_field(names_sender)
        {
            return None;
        }
        let (fields, _) = tree::request(request.bytes());
        let text = |name: &str| {
            fields.nodes.iter().find_map(|node| match (node.label, &node.value) {
                (Label::Field(field), Leaf::Text(text)) if field.ends_with(name) => Some(text.clone()),
                _ => None,
            })
        };
        if let Some(id) = text("transactional_id") {
            return Some(self.producer(conn, Some(id), None));
        }
        let group = text("group_id")?;
        let member_id = text("member_id")?;
        match request.api_key() {
            ApiKey::OFFSET_COMMIT if member_id.is_empty() => Some(self.committer(
                conn,
                group,
                request.read::<OffsetCommitRequest>()?.generation_id_or_member_epoch >= 0,
            )),
            ApiKey::OFFSET_FETCH => None,
            ApiKey::SHARE_GROUP_HEARTBEAT | ApiKey::SHARE_FETCH | ApiKey::SHARE_ACKNOWLEDGE => {
                Some(self.member(conn, ClientKind::ShareConsumer, group, member_id))
            }
            api => {
                let index = self.member(conn, ClientKind::Consumer, group, member_id);
                let member = &mut self.all[index];
                member.stays_in_group |= text("instance_id").is_some()
                    || (api == ApiKey::JOIN_GROUP && text("name").is_some_and(|name| name == KAFKA_STREAMS));
                if matches!(api, ApiKey::JOIN_GROUP | ApiKey::LEAVE_GROUP) {
                    member.has_poll_timeout = api == ApiKey::LEAVE_GROUP
                        && text("reason").is_some_and(|reason| reason == POLL_TIMEOUT_REASON);
                }
                Some(index)
            }
        }
    }

    pub fn disconnect(&mut self, conn: ConnId, is_closed_by_client: bool) {
        for client in self
            .all
            .iter_mut()
            .filter(|client| client.connections.contains(&conn))
        {
            client.connections.retain(|own| *own != conn);
            client.has_exited = is_closed_by_client && client.connections.is_empty();
        }
    }
}
