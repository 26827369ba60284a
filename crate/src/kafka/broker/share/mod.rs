//! A partition leader's part of share groups (KIP-932, `SharePartitionManager`).
//!
//! A share partition is one group's delivery state of one partition. The persister stores it in the share coordinator.
//!
//! In: ShareFetch and ShareAcknowledge, results of the persister, leadership changes and closed connections. Out:
//! responses, reads and writes for the persister, and a note for each transition.
//!
//! Locks exist only in memory. An acknowledgement takes effect, and gets its response, once it is stored.

mod acknowledge;
mod acquire;
mod fetch;
mod partition;
mod persistence;
mod ranges;
mod request;
mod response;
mod sessions;

use std::sync::Arc;

use self::partition::SharePartition;
use self::ranges::Lock;
use self::request::ShareRequest;
use self::sessions::{SessionKey, Sessions};
use super::Broker;
use super::coordinators::Persister;
use super::metadata_cache::MetadataCache;
use super::replica::{PartitionKey, ReplicaManager};
use crate::basics::ordered::BTreeMap;
use crate::kafka::network::Context;
use crate::kafka::network::connections::Connections;
use crate::protocol::config::ShareConfig;
use crate::protocol::node::{ConnId, Instant, TransitionCause, earliest};

/// A partition and a group.
type ShareKey = (PartitionKey, Arc<str>);

#[derive(Clone, Default)]
pub(crate) struct Shares {
    /// The loaded share partitions, all of which this broker leads.
    partitions: BTreeMap<ShareKey, SharePartition>,
    sessions: Sessions,
    /// The requests in progress, by the token that they use with the persister and the purgatory.
    requests: BTreeMap<u64, ShareRequest>,
    last_token: u64,
    /// No lock expires before this.
    expiry_check: Option<Instant>,
}

impl Shares {
    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.expiry_check
    }

    /// Makes sure that locks are checked no later than `expiry`.
    fn check_expiry_by(&mut self, expiry: Option<Instant>) {
        self.expiry_check = earliest(&[self.expiry_check, expiry]);
    }

    fn next_token(&mut self) -> u64 {
        self.last_token += 1;
        self.last_token
    }

    fn keys_where(&self, matches: &dyn Fn(&SharePartition) -> bool) -> Vec<ShareKey> {
        self.partitions
            .iter()
            .filter(|(_, partition)| matches(partition))
            .map(|(key, _)| key.clone())
            .collect()
    }

    /// Unloads a partition's state unless this broker has led it without interruption.
    pub(crate) fn on_partition_change(&mut self, replicas: &ReplicaManager, key: PartitionKey) {
        let epoch = replicas
            .led_partition(key)
            .ok()
            .map(|partition| partition.leader_epoch());

        let mut stale = Vec::new();
        // The empty group name sorts first, so this range starts at the partition's first group.
        let cached = self.partitions.range_mut((key, Arc::from(""))..);
        for (share_key, partition) in cached.take_while(|(other, _)| other.0 == key) {
            // The state stays valid if this broker leads in the same or the next epoch. If an epoch was skipped,
            // another broker may have led in it and changed the stored state.
            match epoch.filter(|epoch| *epoch <= partition.leader_epoch.saturating_add(1)) {
                Some(epoch) => partition.leader_epoch = epoch,
                None => stale.push(share_key.clone()),
            }
        }

        for share_key in stale {
            self.partitions.remove(&share_key);
        }
    }

    /// Drops all sessions and partitions if `share.version` is 0.
    pub(crate) fn on_metadata_change(&mut self, metadata: &MetadataCache) {
        if !metadata.image.supports_share_groups() {
            self.sessions = Sessions::default();
            self.partitions.clear();
        }
    }
}

/// The parts of the broker that share partitions need.
pub(crate) struct ShareHandler<'a> {
    metadata: &'a MetadataCache,
    replicas: &'a mut ReplicaManager,
    connections: &'a mut Connections,
    persister: &'a mut Persister,
    shares: &'a mut Shares,
}

impl Broker {
    pub(super) fn share_handler(&mut self) -> ShareHandler<'_> {
        let Broker { metadata, replicas, connections, coordinators, shares, .. } = self;
        ShareHandler { metadata, replicas, connections, persister: &mut coordinators.persister, shares }
    }
}

impl ShareHandler<'_> {
    /// Handles one result of the persister or one closed connection. Returns false if there was none.
    pub(crate) fn advance(&mut self, cx: &mut Context<'_>) -> bool {
        if let Some(done) = self.persister.next_completion() {
            let key = ((done.key.topic_id, done.key.partition), done.key.group.into());
            self.on_completion(&mut cx.because([done.cause]), done.token, &key, done.result);
        } else if let Some(conn) = self.connections.next_closed() {
            self.on_disconnect(cx, conn);
        } else {
            return false;
        }
        true
    }

    pub(crate) fn expire_locks(&mut self, cx: &mut Context<'_>) {
        let now = cx.now();
        if self.shares.expiry_check.is_none_or(|due| due > now) {
            return;
        }

        for key in self
            .shares
            .keys_where(&|partition| partition.next_expiry().is_some_and(|expiry| expiry <= now))
        {
            self.release(cx, &key, TransitionCause::LockExpired, &|lock| lock.expiry <= now);
            self.replicas.purgatory.touch(key.0);
        }

        self.shares.expiry_check = self
            .shares
            .partitions
            .values()
            .filter_map(SharePartition::next_expiry)
            .min();
    }

    fn config(&self, group: &str) -> ShareConfig {
        self.metadata
            .image
            .group_configs(group, &self.metadata.config)
            .share()
    }

    /// Releases the records of a share partition whose lock `which` selects, and writes their new states.
    fn release(&mut self, cx: &mut Context<'_>, key: &ShareKey, cause: TransitionCause, which: &dyn Fn(&Lock) -> bool) {
        let token = self.shares.next_token();
        let limit = self.config(&key.1).delivery_count_limit;
        if let Some(partition) = self.shares.partitions.get_mut(key) {
            let states = partition.release(&mut cx.out, token, limit, cause, which);
            self.write(token, key, states, cx.event());
        }
    }

    /// Closes a session and releases its member's records. As in Kafka, records stay locked in partitions that the
    /// member had already removed from the session.
    fn close_session(&mut self, cx: &mut Context<'_>, session: &SessionKey) {
        let Some(closed) = self.shares.sessions.open.remove(session) else { return };
        for key in closed.partitions {
            let key = (key, Arc::clone(&session.group));
            self.release(cx, &key, TransitionCause::SessionClosed, &|lock| lock.member == session.member);
        }
    }

    /// Closes the connection's sessions. The partitions of a group without sessions are unloaded, so that its next
    /// member sees offsets that were altered in between.
    fn on_disconnect(&mut self, cx: &mut Context<'_>, conn: ConnId) {
        let waiting = self
            .shares
            .requests
            .iter_mut()
            .find(|(_, request)| request.id.conn == conn);
        if let Some((&token, request)) = waiting {
            // The connection's delayed fetch is given up. Acknowledgements that are being stored still complete.
            request.fetch = None;
            self.respond_if_complete(cx, token);
        }

        for session in self.shares.sessions.opened_by(conn) {
            self.close_session(cx, &session);
        }

        // These groups have no session left on this broker.
        let groups = self.shares.sessions.remove_connection(conn);
        for key in self
            .shares
            .keys_where(&|partition| groups.contains(&*partition.name.group))
        {
            self.release(cx, &key, TransitionCause::SessionClosed, &|_| true);
            // A partition with a read or write in progress is only marked, and is unloaded when those are complete.
            match self.shares.partitions.get_mut(&key) {
                Some(partition) if !partition.operations.is_empty() => partition.is_unused = true,
                _ => {
                    self.shares.partitions.remove(&key);
                }
            }
        }
    }
}
