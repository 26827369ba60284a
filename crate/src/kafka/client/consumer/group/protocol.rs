//! The subscriptions and assignments that classic members exchange through the coordinator (Kafka's ConsumerProtocol),
//! with the user data of the sticky assignors.

use bytes::{Buf, BufMut, Bytes};

use crate::kafka::client::config::Assignor;
use crate::kafka::client::consumer::assignor::Member;
use crate::kafka::client::topics::{flatten, indexes_by_topic};
use crate::protocol::node::TopicPartition;
use crate::protocol::wire::WireError;
use crate::protocol::wire::messages::consumer_protocol::{
    self, AssignmentTopicPartition, ConsumerProtocolAssignment, ConsumerProtocolSubscription,
};
use crate::protocol::wire::messages::join_group::JoinGroupResponseMember;
use crate::protocol::wire::prefixed::{decode_versioned, encode_versioned};

/// The version of the subscriptions and assignments that this client writes.
const VERSION: i16 = 3;

/// The assignment that a member last received.
#[derive(Debug, Clone)]
pub(super) struct LastAssignment {
    pub assignor: Assignor,
    pub generation: i32,
    pub partitions: Vec<TopicPartition>,
}

pub(super) fn encode_subscription(
    assignor: Assignor,
    member: &Member,
    last: Option<&LastAssignment>,
) -> Result<Bytes, WireError> {
    let user_data = match (assignor, last.filter(|last| last.assignor == assignor)) {
        (Assignor::Sticky, Some(last)) => encode_sticky_data(last),
        (Assignor::CooperativeSticky, last) => {
            // The user data is only the generation of the last assignment, or −1.
            let generation = last.map_or(-1, |last| last.generation);
            Some(Bytes::copy_from_slice(&generation.to_be_bytes()))
        }
        _ => None,
    };

    let owned = |topic, partitions| consumer_protocol::TopicPartition { topic, partitions, ..Default::default() };
    let subscription = ConsumerProtocolSubscription {
        topics: member.topics.iter().cloned().collect(),
        user_data,
        owned_partitions: indexes_by_topic(&member.owned, owned),
        generation_id: member.generation,
        rack_id: member.rack.clone(),
        ..Default::default()
    };
    encode_versioned(&subscription, VERSION)
}

/// Decodes a member of a JoinGroup response. Malformed user data counts as none, as in Kafka.
pub(super) fn decode_subscription(assignor: Assignor, member: JoinGroupResponseMember) -> Result<Member, WireError> {
    let subscription: ConsumerProtocolSubscription = decode_versioned(&member.metadata)?;
    let user_data = subscription.user_data.unwrap_or_default();

    let (owned, generation) = if assignor == Assignor::Sticky {
        decode_sticky_data(&user_data).unwrap_or((Vec::new(), -1))
    } else {
        // Subscriptions before version 2 carry the generation in the user data only.
        let generation = match user_data.first_chunk() {
            Some(bytes) if subscription.generation_id < 0 => i32::from_be_bytes(*bytes),
            _ => subscription.generation_id,
        };
        let topics = subscription.owned_partitions.into_iter();
        let owned = flatten(topics.map(|owned| (owned.topic, owned.partitions)));
        (owned, generation)
    };

    Ok(Member {
        id: member.member_id,
        instance_id: member.group_instance_id,
        rack: subscription.rack_id.filter(|rack| !rack.is_empty()),
        topics: subscription.topics.into_iter().collect(),
        owned,
        generation,
    })
}

/// An eager member owns nothing when it joins, so StickyAssignor sends its previous assignment and generation as user
/// data: `[topic, [partition]], generation`.
fn encode_sticky_data(last: &LastAssignment) -> Option<Bytes> {
    let topics = indexes_by_topic(&last.partitions, |name, indexes| (name, indexes));

    let mut data = Vec::new();
    data.put_i32(topics.len().try_into().ok()?);
    for (name, indexes) in topics {
        data.put_i16(name.len().try_into().ok()?);
        data.put_slice(name.as_bytes());
        data.put_i32(indexes.len().try_into().ok()?);
        for index in indexes {
            data.put_i32(index);
        }
    }
    data.put_i32(last.generation);
    Some(data.into())
}

fn decode_sticky_data(mut data: &[u8]) -> Option<(Vec<TopicPartition>, i32)> {
    let mut topics = Vec::new();
    for _ in 0..data.try_get_i32().ok()? {
        let length = usize::from(data.try_get_u16().ok()?);
        let name = String::from_utf8(data.split_off(..length)?.to_vec()).ok()?;
        let count = data.try_get_i32().ok()?;
        let indexes = (0..count).map(|_| data.try_get_i32().ok()).collect::<Option<_>>()?;
        topics.push((name, indexes));
    }
    // Version 0 has no generation.
    Some((flatten(topics), data.try_get_i32().unwrap_or(-1)))
}

pub(super) fn encode_assignment(partitions: &[TopicPartition]) -> Result<Bytes, WireError> {
    let topic = |topic, partitions| AssignmentTopicPartition { topic, partitions, ..Default::default() };
    let assigned_partitions = indexes_by_topic(partitions, topic);
    encode_versioned(&ConsumerProtocolAssignment { assigned_partitions, ..Default::default() }, VERSION)
}

/// Decodes a member's assignment. It has no bytes if the leader left the member out.
pub(crate) fn decode_assignment(bytes: &Bytes) -> Result<Vec<TopicPartition>, WireError> {
    if bytes.is_empty() {
        return Ok(Vec::new());
    }

    let topics = decode_versioned::<ConsumerProtocolAssignment>(bytes)?.assigned_partitions;
    Ok(flatten(
        topics
            .into_iter()
            .map(|assigned| (assigned.topic, assigned.partitions)),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    // Serialized by kafka-clients 4.3.0 for a member in rack "r" that was assigned t-1 and t-3 in generation 7.
    const RANGE: &str = "000300000001000174ffffffff0000000000000007000172";
    const STICKY: &str =
        "0003000000010001740000001700000001000174000000020000000100000003000000070000000000000007000172";
    const COOPERATIVE: &str = "00030000000100017400000004000000070000000100017400000002000000010000000300000007000172";
    const ASSIGNMENT: &str = "000300000001000174000000020000000100000003ffffffff";

    fn partitions() -> Vec<TopicPartition> {
        flatten([("t".to_owned(), vec![1, 3])])
    }

    #[test]
    fn subscriptions_have_the_java_clients_bytes() {
        for (assignor, javas, owned, claimed) in [
            (Assignor::Range, RANGE, vec![], vec![]),
            (Assignor::Sticky, STICKY, vec![], partitions()),
            (Assignor::CooperativeSticky, COOPERATIVE, partitions(), partitions()),
        ] {
            let member = Member {
                rack: Some("r".into()),
                topics: ["t".into()].into(),
                owned,
                generation: 7,
                ..Member::default()
            };
            let last = LastAssignment { assignor, generation: 7, partitions: partitions() };
            let metadata = encode_subscription(assignor, &member, Some(&last)).unwrap();
            assert_eq!(format!("{metadata:x}"), javas);
            let decoded =
                decode_subscription(assignor, JoinGroupResponseMember { metadata, ..Default::default() }).unwrap();
            assert_eq!((decoded.owned, decoded.generation, decoded.rack), (claimed, 7, member.rack));
        }
    }

    #[test]
    fn an_assignment_has_the_java_clients_bytes() {
        let bytes = encode_assignment(&partitions()).unwrap();
        assert_eq!(format!("{bytes:x}"), ASSIGNMENT);
        assert_eq!(decode_assignment(&bytes).unwrap(), partitions());
    }

    #[test]
    fn sticky_user_data_with_counts_beyond_its_size_is_ignored() {
        assert_eq!(decode_sticky_data(b"\x7f\xff\xff\xff\x00\x01t\x7f\xff\xff\xff"), None);
    }
}
