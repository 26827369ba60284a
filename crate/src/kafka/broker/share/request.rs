//! ShareFetch and ShareAcknowledge: validation, the session, and the acknowledgements of both (`KafkaApis`).

use std::sync::Arc;

use super::ShareHandler;
use super::acknowledge::{Acknowledger, is_well_formed};
use super::fetch::Fetch;
use super::ranges::Lock;
use super::sessions::{FINAL_EPOCH, INITIAL_EPOCH, SessionKey};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::broker::replica::PartitionKey;
use crate::kafka::coordinator::ApiError;
use crate::kafka::network::Context;
use crate::kafka::network::connections::RequestId;
use crate::protocol::config::{ShareConfig, broker_key};
use crate::protocol::node::Instant;
use crate::protocol::wire::messages::share::fetch::{
    AcknowledgementBatch, FetchTopic, PartitionData, ShareAcknowledgeRequest, ShareFetchRequest,
};
use crate::protocol::wire::{ApiKey, ErrorCode};

/// The length of a UUID with hyphens.
const MEMBER_ID_LENGTH_MAX: usize = 36;

/// A ShareFetch or ShareAcknowledge in progress. Acknowledgements are stored while the fetch waits for records, and the
/// response is sent when both are done.
#[derive(Clone)]
pub(super) struct ShareRequest {
    pub id: RequestId,
    pub api: ApiKey,
    pub token: u64,
    pub session: SessionKey,
    /// The session epoch in the request.
    pub epoch: i32,
    pub config: ShareConfig,
    /// The error of the request as a whole.
    pub error: Option<ErrorCode>,
    pub results: BTreeMap<PartitionKey, PartitionData>,
    /// The partitions whose acknowledgements are being stored.
    pub writes: BTreeSet<PartitionKey>,
    /// The fetch, while it waits for records.
    pub fetch: Option<Fetch>,
}

impl ShareRequest {
    pub(crate) fn new_lock(&self, now: Instant) -> Lock {
        Lock { member: Arc::clone(&self.session.member), expiry: now + self.config.record_lock_duration }
    }

    /// Records the result of a persister operation on a partition: either the write of this request's acknowledgements,
    /// or the read that loads the partition for its fetch.
    pub(crate) fn on_completion(&mut self, key: PartitionKey, error: Option<ApiError>) {
        if self.writes.remove(&key) {
            self.set_acknowledged(key, error);
        } else if let Some((fetch, error)) = self.fetch.as_mut().zip(error) {
            fetch.partitions.retain(|other| *other != key);
            fetch.fail(key, error.0);
        }
    }

    fn set_acknowledged(&mut self, key: PartitionKey, error: Option<ApiError>) {
        let data = self.results.entry(key).or_default();
        if let Some((code, message)) = error {
            data.acknowledge_error_code = code.0;
            data.acknowledge_error_message = message;
        }
    }
}

impl ShareHandler<'_> {
    pub(crate) fn handle_fetch(&mut self, cx: &mut Context<'_>, id: RequestId, body: &ShareFetchRequest) {
        let group = body.group_id.as_deref();
        let member = body.member_id.as_deref();
        let mut request = self.new_request(id, ApiKey::SHARE_FETCH, group, member, body.share_session_epoch);
        let mut partitions = body.topics.iter().flat_map(|topic| &topic.partitions);
        let acknowledges = partitions.any(|partition| !partition.acknowledgement_batches.is_empty());
        if request.error.is_none() {
            request.error = self.update_session(&request, body, acknowledges).err();
        }

        if request.error.is_none() && acknowledges {
            self.acknowledge_all(cx, &mut request, &body.topics, body.is_renew_ack);
        }

        match request.error {
            // A request that renews locks or closes the session fetches nothing.
            None if !body.is_renew_ack && request.epoch != FINAL_EPOCH => self.begin_fetch(cx, &mut request, body),
            // The delay keeps the client from retrying at once.
            Some(ErrorCode::SHARE_SESSION_LIMIT_REACHED) => self.delay(cx, &mut request, self.new_fetch(body)),
            _ => {}
        }
        self.respond_or_wait(cx, request);
    }

    pub(crate) fn handle_acknowledge(&mut self, cx: &mut Context<'_>, id: RequestId, body: &ShareAcknowledgeRequest) {
        let group = body.group_id.as_deref();
        let member = body.member_id.as_deref();
        let mut request = self.new_request(id, ApiKey::SHARE_ACKNOWLEDGE, group, member, body.share_session_epoch);
        if request.error.is_none() {
            request.error = match request.epoch {
                INITIAL_EPOCH => Some(ErrorCode::INVALID_SHARE_SESSION_EPOCH),
                epoch => self.shares.sessions.advance(&request.session, epoch).err(),
            };
        }

        if request.error.is_none() {
            self.acknowledge_all(cx, &mut request, &body.topics, body.is_renew_ack);
        }
        self.respond_or_wait(cx, request);
    }

    fn new_request(
        &mut self,
        id: RequestId,
        api: ApiKey,
        group: Option<&str>,
        member: Option<&str>,
        epoch: i32,
    ) -> ShareRequest {
        self.connections.watch(id.conn);
        let session = SessionKey { group: group.unwrap_or_default().into(), member: member.unwrap_or_default().into() };
        let is_valid = group.is_some() && (1..=MEMBER_ID_LENGTH_MAX).contains(&session.member.encode_utf16().count());
        let error = if !self.metadata.image.supports_share_groups() {
            Some(ErrorCode::UNSUPPORTED_VERSION)
        } else if !is_valid {
            Some(ErrorCode::INVALID_REQUEST)
        } else {
            None
        };

        ShareRequest {
            id,
            api,
            token: self.shares.next_token(),
            config: self.config(&session.group),
            session,
            epoch,
            error,
            results: BTreeMap::new(),
            writes: BTreeSet::new(),
            fetch: None,
        }
    }

    fn update_session(
        &mut self,
        request: &ShareRequest,
        body: &ShareFetchRequest,
        acknowledges: bool,
    ) -> Result<(), ErrorCode> {
        // A request that renews locks must have all fetch limits set to 0.
        if body.is_renew_ack && [body.max_bytes, body.min_bytes, body.max_records, body.max_wait_ms] != [0; 4] {
            return Err(ErrorCode::INVALID_REQUEST);
        }

        let sessions = &mut self.shares.sessions;
        let session = match request.epoch {
            FINAL_EPOCH => return sessions.advance(&request.session, FINAL_EPOCH).map(|_| ()),
            INITIAL_EPOCH if acknowledges => return Err(ErrorCode::INVALID_REQUEST),
            INITIAL_EPOCH => {
                let limit = self
                    .metadata
                    .config
                    .get(broker_key!("group.share.max.share.sessions" as i32));
                sessions.create(&request.session, request.id.conn, usize::try_from(limit).unwrap_or(0))?
            }
            epoch => sessions.advance(&request.session, epoch)?,
        };
        session.update(body)
    }

    fn acknowledge_all(
        &mut self,
        cx: &mut Context<'_>,
        request: &mut ShareRequest,
        topics: &[FetchTopic],
        is_renew_ack: bool,
    ) {
        let mut is_any_attempted = false;
        // If a partition is listed twice, its last entry counts. So the request is read backwards, and a partition that
        // already has a result is skipped.
        for topic in topics.iter().rev() {
            for partition in topic.partitions.iter().rev() {
                let key = (topic.topic_id, partition.partition_index);
                let batches = &partition.acknowledgement_batches;
                if request.results.contains_key(&key) {
                    continue;
                }

                let mut error = self.validate(key, batches, is_renew_ack).map(|code| (code, None));
                if error.is_none() && !batches.is_empty() {
                    is_any_attempted = true;
                    error = self.acknowledge(cx, request, key, batches).err();
                }
                request.set_acknowledged(key, error);
            }
        }

        // If no partition had valid acknowledgements, Kafka lists only the partitions that failed.
        if !is_any_attempted {
            request
                .results
                .retain(|_, data| data.acknowledge_error_code != ErrorCode::NONE.0);
        }

        // Renewed locks expire one lock duration from now.
        if is_renew_ack {
            self.shares
                .check_expiry_by(Some(cx.now() + request.config.record_lock_duration));
        }
    }

    fn validate(&self, key: PartitionKey, batches: &[AcknowledgementBatch], is_renew_ack: bool) -> Option<ErrorCode> {
        match self.metadata.image.topic_by_id(key.0) {
            None => Some(ErrorCode::UNKNOWN_TOPIC_ID),
            Some(_) if !is_well_formed(batches, is_renew_ack) => Some(ErrorCode::INVALID_REQUEST),
            Some(topic) => (!topic.partitions.contains_key(&key.1)).then_some(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION),
        }
    }

    fn acknowledge(
        &mut self,
        cx: &mut Context<'_>,
        request: &mut ShareRequest,
        key: PartitionKey,
        batches: &[AcknowledgementBatch],
    ) -> Result<(), ApiError> {
        let share_key = (key, Arc::clone(&request.session.group));
        let unknown = ErrorCode::UNKNOWN_TOPIC_OR_PARTITION;
        let Some(partition) = self.shares.partitions.get_mut(&share_key) else {
            return Err((unknown, Some(unknown.message().to_owned())));
        };

        let token = request.token;
        let event = request.id.cause;
        let by = Acknowledger { config: &request.config, lock: request.new_lock(cx.now()), token, event };
        let states = partition.acknowledge(&mut cx.out, &by, batches)?;
        if self.write(token, &share_key, states, event) {
            request.writes.insert(key);
        }
        Ok(())
    }
}
