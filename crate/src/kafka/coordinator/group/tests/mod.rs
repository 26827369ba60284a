//! Tests of one shard on the runtime, without a broker.

mod failures;
mod recorded;

use bytes::Bytes;

use super::{GroupRequest, GroupResponse, GroupShard, GroupSnapshot, Operation, Shared};
use crate::basics::ordered::BTreeMap;
use crate::kafka::coordinator::{Environment, Output, RequestToken, Runtime};
use crate::kafka::metadata::{MetadataImage, MetadataRecord};
use crate::protocol::config::ServerConfig;
use crate::protocol::node::{Address, At, Duration, EventId, Instant, Note, Now, Rng};
use crate::protocol::record::Batches;
use crate::protocol::wire::ErrorCode;

const START_MS: i64 = 1_700_000_000_000;
const COMMIT_TIMEOUT: Duration = Duration::from_ms(5000);

type Outcome = Result<GroupResponse, ErrorCode>;

#[derive(Clone, Default)]
struct Log {
    bytes: Vec<u8>,
    end_offset: i64,
}

impl Log {
    fn append(&mut self, batch: &[u8]) {
        // The first field of a batch is its base offset.
        let placed = Bytes::from([&self.end_offset.to_be_bytes(), &batch[size_of::<i64>()..]].concat());
        self.end_offset = Batches::new(placed.clone()).next().unwrap().unwrap().next_offset();
        self.bytes.extend_from_slice(&placed);
    }
}

struct Coordinator {
    runtime: Runtime<GroupShard>,
    config: ServerConfig,
    image: MetadataImage,
    now: Instant,
    log: Log,
    append_limit: Result<usize, ErrorCode>,
    /// Whether the high watermark follows the end of the log.
    replicates: bool,
    responses: BTreeMap<u64, Outcome>,
    notes: Vec<Note>,
}

impl Coordinator {
    fn new(settings: BTreeMap<String, String>) -> Coordinator {
        let mut properties = ServerConfig::standalone_properties(1, &Address { host: "localhost".into(), port: 9092 });
        properties.extend(settings);
        let config = ServerConfig::from_properties(&properties).unwrap();
        let mut coordinator = Coordinator {
            runtime: Runtime::new(Shared::new(&config), COMMIT_TIMEOUT, Rng::new(1)),
            config,
            image: MetadataImage::default(),
            now: Instant::ZERO,
            log: Log::default(),
            append_limit: Ok(1 << 20),
            replicates: true,
            responses: BTreeMap::new(),
            notes: Vec::new(),
        };
        coordinator.load(Log::default());
        coordinator
    }

    /// Calls the runtime and carries out its outputs.
    fn drive(&mut self, call: impl FnOnce(&mut Runtime<GroupShard>, Environment<'_>)) {
        let now = Now { mono: self.now, wall_ms: START_MS + self.now.0 as i64 / 1000 };
        let at = At { event: EventId::default(), now };
        let env = Environment { at, config: &self.config, image: &self.image, append_limits: &|_| self.append_limit };
        call(&mut self.runtime, env);

        loop {
            if self.replicates {
                self.runtime.on_high_watermark(env, 0, self.log.end_offset);
            }
            match self.runtime.poll_output() {
                Some((_, Output::Append { batch, .. })) => self.log.append(&batch),
                Some((_, Output::Response { token, result })) => {
                    self.responses.insert(token.0, result);
                }
                Some((_, Output::Note(note))) => self.notes.push(note),
                Some((_, Output::DeleteRecords { .. })) => unreachable!("the topic is compacted"),
                None => return,
            }
        }
    }

    /// Fails over to a replica with this log.
    fn load(&mut self, log: Log) {
        self.log = log.clone();
        self.drive(|runtime, env| {
            runtime.unload(env.at.event, 0);
            runtime.on_election(env.at.event, 0, 0, 0);
            if log.end_offset > 0 {
                runtime.replay(0, log.bytes.into()).unwrap();
            }
            runtime.finish_load(env, 0, log.end_offset);
        });
    }

    fn send(&mut self, token: u64, client_id: &str, api_version: i16, operation: Operation) {
        let request =
            GroupRequest { api_version, client_id: client_id.into(), client_host: "/127.0.0.1".into(), operation };
        self.drive(|runtime, env| runtime.handle(env, 0, RequestToken(token), request));
    }

    fn wait(&mut self, ms: u64) {
        let until = self.now + Duration::from_ms(ms);
        while let Some(due) = self.runtime.next_timeout().filter(|due| *due <= until) {
            self.now = due;
            self.drive(Runtime::tick);
        }
        self.now = until;
    }

    fn change_metadata(&mut self, record: impl Into<MetadataRecord>) {
        self.image.replay(self.image.end_offset, &record.into());
        self.drive(Runtime::on_metadata_update);
    }

    fn groups(&self) -> Vec<GroupSnapshot> {
        self.runtime.shard(0).unwrap().snapshots(&self.image)
    }
}
