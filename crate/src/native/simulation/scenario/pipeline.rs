//! Transactional workloads: an exactly-once pipeline, a producer that commits and aborts, and read_committed consumers.
//!
//! The clients are written in the script language of experiments:
//!
//! - Each *worker* is a member of a consumer group, and has a transactional producer. It writes one output record for
//!   each input record.
//! - The *ledger writer* writes transactions to a topic of its own. Only some seeds have it.
//! - `tail` reads one of those topics during the run.
//! - The *supervisor* ends the run by reaching the label `done`. The *auditor* then reads the topics in full.

use super::administration::SCRATCH_TOPIC;
use super::groups::{Group, LISTENER, POLL, Service, try_catch, wait_for_commits};
use super::{AUDITOR, OUTPUT_TOPIC, Scenario, TOPIC};

/// Written by transactions that are not part of the pipeline.
const LEDGER_TOPIC: &str = "ledger";
/// The number of partitions of the output topic and of the ledger.
pub(super) const PARTITIONS: u64 = 2;
const READ_COMMITTED: &str = "\"isolation.level\" = \"read_committed\"\n";

impl Scenario {
    /// Adds the pipeline's workers, sometimes the ledger's writer, a consumer that follows one of their topics, and the
    /// audit.
    pub(super) fn pipeline(&mut self, input_partitions: u64, min_isr: u64) {
        let version = self.one_of(&[0, 1, 2, 2, 2]);
        self.add(format_args!("[cluster.features]\n\"transaction.version\" = {version}\n\n"));

        // The names of the clients that write transactions.
        let mut writers = Vec::new();
        let group = self.group();
        for index in 1..=self.one_of(&[1, 2, 2]) {
            let name = format!("worker{index}");
            self.worker(&name, group, version);
            writers.push(name);
        }

        let mut topics = vec![OUTPUT_TOPIC];
        if self.rng.below(3) == 0 {
            self.ledger_writer("writer", version);
            writers.push("writer".to_owned());
            topics.push(LEDGER_TOPIC);
        }
        for topic in &topics {
            self.topic(topic, PARTITIONS, min_isr);
        }

        let tailed = self.one_of(&topics);
        let tail = format!("assign({tailed}-0, earliest)\nrepeat until reached(done):\n  poll 1 s\nclose\n");
        let fetch_bytes = self.one_of(&[1, 1_048_576]);
        let config = format!("{READ_COMMITTED}\"max.partition.fetch.bytes\" = {fetch_bytes}\n");
        self.client("tail", "consumer", &tail, &config);

        self.audit(input_partitions, &writers, &topics);
        self.inter_broker_faults(&["WriteTxnMarkers", "AddPartitionsToTxn"]);
    }

    /// Adds a worker, which writes the partition and offset of each input record to the output topic. `version` is the
    /// cluster's `transaction.version`.
    fn worker(&mut self, name: &str, group: Group, version: u64) {
        let sends = format!("for each record:\n  send({OUTPUT_TOPIC}, \"{{offset}}\", \"{{partition}}@{{offset}}\")\n");
        let begin = format!("{POLL}begin_transaction\n");
        let abort = "abort_transaction\nseek_to_committed\n";
        let transaction = |steps: &str| begin.clone() + &try_catch(&format!("{steps}commit_transaction\n"), abort);
        let iteration = transaction(&format!("{sends}send_offsets\n"));
        let stall = self.stall();

        let endings = [
            "close\n",
            // A crash with an open transaction, before and after its offsets are sent.
            &format!("{begin}{sends}flush\n"),
            &format!("{begin}{sends}send_offsets\n"),
            // An abort, and then another transaction.
            &format!("{begin}{sends}send_offsets\n{abort}{iteration}"),
            // A stall inside the transaction, before and after its sends.
            &(transaction(&format!("{stall}{sends}send_offsets\n")) + &iteration),
            &(transaction(&format!("{sends}send_offsets\n{stall}")) + &iteration),
        ];

        let setup = format!("init_transactions\nsubscribe({TOPIC})\n{LISTENER}");
        let program = self.service(&Service { until: "done", setup: &setup, iteration: &iteration, endings: &endings });

        // The worker's program runs on the consumer, and borrows the producer with `use`. So the producer has no program.
        let producer = format!("{name}_output");
        let no_program = "";
        let config = format!("{READ_COMMITTED}\"enable.auto.commit\" = false\n");
        self.member(name, group, &format!("use {producer}\n{program}"), &config);
        self.transactional_producer(&producer, no_program, version);
    }

    /// Adds a producer that alternates between aborts and commits. Its transactions may include a topic that is being
    /// deleted.
    fn ledger_writer(&mut self, name: &str, version: u64) {
        let send = |partition| format!("send({LEDGER_TOPIC}, entry, partition {partition})\n");
        let mut sends: String = (0..PARTITIONS).map(send).collect();
        if self.has_scratch_topic {
            sends += &format!("send({SCRATCH_TOPIC}, entry)\n");
        }
        let commit = try_catch(&format!("{sends}commit_transaction\n"), "abort_transaction\n");
        let before_abort = self.one_of(&["flush", "wait 1 ms", "wait 30 ms"]);
        let open = format!("begin_transaction\n{sends}{before_abort}\n");
        let iteration = format!("{open}abort_transaction\nbegin_transaction\n{commit}wait 400 ms\n");

        // A run ends with a crash in an open transaction, or with a stall before its commit.
        let endings = [open.as_str(), &format!("{open}{}{commit}{iteration}", self.stall())];
        let program = self.service(&Service {
            until: "done",
            setup: "init_transactions\n",
            iteration: &iteration,
            endings: &endings,
        });
        self.transactional_producer(name, &program, version);
    }

    fn transactional_producer(&mut self, name: &str, program: &str, version: u64) {
        // Below version 2, Kafka applies a request that arrives after its timeout to the next transaction (KIP-890).
        // The producers of those versions therefore wait for longer than any fault lasts.
        let (request, delivery) =
            if version < 2 { (30_000, 31_000) } else { self.one_of(&[(500, 1000), (500, 8000), (3000, 8000)]) };

        let timeout = self.one_of(&[2500, 8000]);
        let block = self.one_of(&[2000, 10_000]);
        let linger = self.one_of(&[0, 5]);
        let batch_size = self.one_of(&[120, 16_384]);
        let config = format!(
            r#""transactional.id" = "{name}"
"transaction.timeout.ms" = {timeout}
"request.timeout.ms" = {request}
"delivery.timeout.ms" = {delivery}
"max.block.ms" = {block}
"linger.ms" = {linger}
"batch.size" = {batch_size}
"#
        );
        self.client(name, "producer", program, &config);

        let mut apis = vec!["InitProducerId", "Produce", "Produce", "TxnOffsetCommit", "EndTxn", "EndTxn"];
        if version < 2 {
            apis.extend(["AddPartitionsToTxn", "AddOffsetsToTxn"]);
        }
        self.client_faults(name, &apis);
    }

    /// Adds the supervisor and the auditor. The supervisor stops the `writers` once the input is processed, and waits
    /// until no transaction is open. The auditor then reads the `topics`.
    fn audit(&mut self, input_partitions: u64, writers: &[String], topics: &[&str]) {
        let mut supervisor = format!("wait for reader\n{}reach done\n", wait_for_commits(input_partitions));
        supervisor.extend(writers.iter().map(|name| format!("wait for {name}\n")));
        for topic in topics {
            supervisor.extend((0..PARTITIONS).map(|index| {
                format!("ends = markers({topic}-{index}) until ends.last_stable_offset == ends.high_watermark\n")
            }));
        }
        self.client("supervisor", "admin", &(supervisor + "close\n"), "");

        let drains: String = topics.iter().map(|topic| format!("drain({topic})\n")).collect();
        self.client(AUDITOR, "consumer", &format!("wait for supervisor\n{drains}close\n"), READ_COMMITTED);
    }
}
