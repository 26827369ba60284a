//! Seeded random actions. `STEPLOG_RANDOM_ACTIONS=1000` and `STEPLOG_RANDOM_SEEDS=5` make the test longer.

use steplog::internals::experiment::Signal;
use steplog::node::Rng;

use super::*;

const TOPICS: [&str; 4] = ["orders", "a", "b.c", "bad name"];
const CLIENTS: [&str; 7] = ["Producer", "c1", "c2", "p", "事务", "c3", "c4"];
const LINES: [&str; 14] = [
    "kafka-topics.sh --bootstrap-server localhost:9092 --describe",
    "kafka-topics.sh --bootstrap-server localhost:9092 --delete --topic a",
    "kafka-console-producer.sh --bootstrap-server localhost:9092 --topic orders",
    "kafka-console-consumer.sh --bootstrap-server localhost:9092 --topic orders --from-beginning",
    "kafka-consumer-groups.sh --bootstrap-server localhost:9092 --describe --group billing",
    "kafka-dump-log.sh --files /tmp/kafka-logs/orders-0/00000000000000000000.log",
    "docker exec broker-2 ls -l /tmp/kafka-logs/*",
    "docker start broker-1 broker-2",
    "docker ps",
    "for i in 1 2; do echo $i | kcat -b a -t a; sleep 0.3; done > f; vi f",
    "X=$(kcat -b a -t orders -C -q | head -1) && cat f | tee -a g",
    "docker restart broker-2; kill -9 1003; kafka-server-start.sh server-4.properties",
    "kafka-topics.sh --zookeeper a:1 --list 2>&1 | sort",
    "一行 \"text",
];

pub(super) fn pick<T: Clone>(rng: &mut Rng, items: &[T]) -> T {
    items[(rng.next_u64() % items.len() as u64) as usize].clone()
}

fn random_control(rng: &mut Rng) -> Control {
    let topic = pick(rng, &TOPICS);
    let name = pick(rng, &CLIENTS);
    let id = pick(rng, &[1, 2, 3, 4]);
    let producer = pick(rng, &["Producer", "p", "事务"]);
    match rng.next_u64() % 20 {
        0 if id == 4 => Control::AddBroker,
        0 | 1 => create_topic(topic, id, pick(rng, &[1, 2, 3])),
        2 => Control::AddPartitions { topic: topic.into(), total: id + 1 },
        3 if producer == "p" => add_producer("p", &[("acks", "1")]),
        3 => add_producer(producer, &[("transactional.id", "x")]),
        4 => {
            let setting = pick(rng, &[("group.protocol", "consumer"), ("enable.auto.commit", "false")]);
            add_consumer(pick(rng, &["c3", "c4"]), topic, pick(rng, &["billing", "g"]), &[setting])
        }
        5 | 6 => client(name, pick(rng, ClientCommand::ALL)),
        7 | 8 => send(producer, topic, &format!("\"{{值}}\"\n{}", rng.next_u64())),
        9 => stream(producer, topic, pick(rng, &[0, 1, 5])),
        10 => Control::ProcessingTime { client: name.into(), ms: pick(rng, &[0, 50, 500]) },
        11 => transaction("事务", pick(rng, TransactionControl::ALL)),
        12 => node(id, pick(rng, NodeCommand::ALL)),
        13..=15 => node(id, pick(rng, &[NodeCommand::Start, NodeCommand::Resume, NodeCommand::Reconnect])),
        16 => {
            let (target, key, value) = pick(
                rng,
                &[
                    (Target::Client { name: name.into() }, "request.timeout.ms", "5000"),
                    (Target::Client { name: name.into() }, "enable.auto.commit", "false"),
                    (Target::Topic { name: topic.into() }, "min.insync.replicas", "1"),
                    (Target::Node { id }, "num.partitions", "2"),
                    (Target::Brokers, "log.retention.ms", "10000"),
                ],
            );
            configure(target, key, value)
        }
        17 | 18 => line(id as usize - 1, pick(rng, &LINES)),
        _ => Control::Signal { terminal: id as usize - 1, signal: pick(rng, Signal::ALL) },
    }
}

#[allow(clippy::disallowed_methods, reason = "a longer run is chosen from outside")]
pub(super) fn setting(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |value| value.parse().unwrap())
}

#[test]
fn random_actions_replay_from_their_link_and_export_to_a_valid_file() {
    for seed in 1..=setting("STEPLOG_RANDOM_SEEDS", 2) {
        let mut rng = Rng::new(seed);
        let mut playground = Playground::open("playground");
        let mut taken = 0;
        while taken < setting("STEPLOG_RANDOM_ACTIONS", 80) {
            match rng.next_u64() % 40 {
                0 => playground.0.seek(playground.us() - 300_000).unwrap(),
                1 => {
                    playground.0.undo().unwrap();
                    playground.0.work(&mut || false).unwrap();
                }
                _ => {}
            }
            if playground
                .0
                .apply(UserAction::Control(random_control(&mut rng)))
                .is_ok()
            {
                taken += 1;
                playground.wait(pick(&mut rng, &[0, 1, 100, 1_000]));
                assert!(playground.scene().nodes.len() >= 3);
            }
        }
        playground.wait(1).assert_link_replays("playground");
        super::export::compile(&playground.0.export_toml().unwrap());
    }
}
