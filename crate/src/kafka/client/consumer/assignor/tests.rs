//! Compares the assignors with results recorded from Kafka's, and checks them on random groups.
//!
//! A recorded *case* has topics, racks and a list of *rounds*. Each round gives the group's members, and may replace
//! the topics. For each assignor, the case has one result per round: a single assignment, or a list of `rebalances`.

use serde_json::Value;

use super::*;
use crate::kafka::client::topics::display;
use crate::protocol::node::Rng;

const ALL: [Assignor; 4] = [Assignor::Range, Assignor::RoundRobin, Assignor::Sticky, Assignor::CooperativeSticky];
const TOPICS: [&str; 3] = ["a", "b", "c"];

fn strings(list: &Value) -> Vec<String> {
    list.as_array()
        .into_iter()
        .flatten()
        .map(|item| item.as_str().unwrap().to_owned())
        .collect()
}

/// Partition n has one replica, in rack n modulo the number of racks.
fn partitions(topics: &Value, racks: &[String], members: &[Member]) -> Partitions {
    let mut partitions = Partitions::new();
    for topic in members.iter().flat_map(|member| &member.topics) {
        for index in 0..topics[topic].as_u64().unwrap_or(0) as usize {
            let rack = racks.iter().cycle().nth(index).cloned();
            partitions
                .insert(TopicPartition { topic: topic.clone(), partition: index as i32 }, rack.into_iter().collect());
        }
    }
    partitions
}

/// A member of a recorded round, before it owns any partition.
fn recorded_member(id: &str, given: &Value) -> Member {
    Member {
        id: id.to_owned(),
        instance_id: given["instance"].as_str().map(str::to_owned),
        rack: given["rack"].as_str().map(str::to_owned),
        topics: strings(&given["topics"]).into_iter().collect(),
        owned: Vec::new(),
        generation: -1,
    }
}

/// What the members own after the rebalances so far.
#[derive(Default)]
struct GroupState {
    /// The number of rebalances so far.
    generation: i32,
    /// The partitions of each member, by its id.
    owned: BTreeMap<String, Vec<TopicPartition>>,
}

impl GroupState {
    /// A recorded member as it joins the next rebalance, with the partitions that it owns.
    fn joining_member(&self, id: &str, given: &Value, assignor: Assignor) -> Member {
        let mut member = recorded_member(id, given);
        if let Some(previous) = self.owned.get(&member.id) {
            member.generation = self.generation;
            member.owned = previous.clone();
        }

        // Only StickyAssignor reports partitions of topics that the member no longer subscribes to.
        if assignor != Assignor::Sticky {
            member
                .owned
                .retain(|partition| member.topics.contains(&partition.topic));
        }
        member
    }

    fn rebalance(&mut self, assignor: Assignor, recorded_members: &Value, topics: &Value, racks: &[String]) {
        let members: Vec<Member> = recorded_members
            .as_object()
            .unwrap()
            .iter()
            .map(|(id, given)| self.joining_member(id, given, assignor))
            .collect();

        let assigned = assign(assignor, &members, &partitions(topics, racks, &members));
        self.generation += 1;
        self.owned = members.into_iter().map(|member| member.id).zip(assigned).collect();
    }
}

/// The recorded rebalances of one round's result.
fn rebalances(result: &Value) -> &[Value] {
    match result["rebalances"].as_array() {
        Some(rebalances) => rebalances,
        None => std::slice::from_ref(result),
    }
}

/// Replays the rounds of a recorded case. Returns the number of assignments compared.
fn replay(case: &Value, assignor: Assignor) -> usize {
    let Some(results) = case["result"][assignor.name()].as_array() else { return 0 };
    let racks = strings(&case["racks"]);

    let mut topics = &case["topics"];
    let mut group = GroupState::default();
    for (round, result) in case["rounds"].as_array().unwrap().iter().zip(results) {
        topics = round.get("topics").unwrap_or(topics);
        for expected in rebalances(result) {
            group.rebalance(assignor, &round["members"], topics, &racks);

            let generation = group.generation;
            for (id, owned) in &group.owned {
                let ours: BTreeSet<String> = owned.iter().map(display).collect();
                let kafkas: BTreeSet<String> = strings(&expected["assignment"][id]).into_iter().collect();
                assert_eq!(ours, kafkas, "{} with {assignor:?}, generation {generation}, member {id}", case["case"]);
            }
        }
    }
    group.generation as usize
}

#[test]
fn assignments_equal_those_recorded_from_kafkas_assignors() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/client/assignors.json.gz");
    let cases: Vec<Value> =
        serde_json::from_reader(flate2::read::GzDecoder::new(std::fs::File::open(path).unwrap())).unwrap();

    let compared: usize = cases
        .iter()
        .flat_map(|case| ALL.map(|assignor| replay(case, assignor)))
        .sum();
    assert_eq!((cases.len(), compared), (26, 182));
}

fn random_topics(rng: &mut Rng) -> BTreeSet<String> {
    let mut topics = BTreeSet::new();
    for topic in TOPICS {
        if rng.below(2) == 0 {
            topics.insert(topic.to_owned());
        }
    }
    topics
}

#[test]
fn every_partition_gets_one_subscribed_owner_whatever_members_claim() {
    let racks = ["r0", "r1", "r2"].map(str::to_owned);
    for seed in 0..300 {
        let mut rng = Rng::new(seed);
        let topics = serde_json::json!({ "a": rng.below(7), "b": rng.below(7), "c": 4 });
        let count = 1 + rng.below(5);

        let member = |id: u64| Member {
            id: id.to_string(),
            instance_id: None,
            rack: racks.get(rng.below(5) as usize).cloned(),
            topics: if seed % 2 == 0 { TOPICS.map(str::to_owned).into() } else { random_topics(&mut rng) },
            owned: (0..4)
                .map(|_| TopicPartition { topic: "a".to_owned(), partition: rng.below(9) as i32 })
                .collect(),
            generation: rng.below(3) as i32 - 1,
        };

        let members: Vec<Member> = (0..count).map(member).collect();
        let partitions = partitions(&topics, &racks, &members);

        for assignor in [Assignor::Range, Assignor::RoundRobin, Assignor::Sticky] {
            let assigned = assign(assignor, &members, &partitions);
            for (member, assigned) in members.iter().zip(&assigned) {
                assert!(
                    assigned
                        .iter()
                        .all(|partition| member.topics.contains(&partition.topic)),
                    "seed {seed}"
                );
            }

            let mut all = assigned.concat();
            all.sort();
            assert!(all.iter().eq(partitions.keys()), "seed {seed}, {assignor:?}");
        }
    }
}
