//! Decides for which group a connection fetches, if several groups read its partition with one `client.id`.
//!
//! A Fetch request names no group, so the gateway leaves the group of such a fetch open. Here each connection gets a
//! [`Stream`] in the partition, with the members that it can belong to. One of them is its *owner*, for whose group the
//! other rules count its fetches. The owner is a guess until one of these has excluded the other members:
//!
//! - The other members' connections are known.
//! - The connection begins at an offset at which the other groups would not resume.
//! - The group commits a record that only this connection has fetched.
//!
//! A wrong guess is corrected then. Until then it does no harm, as long as each connection reads the records in order.
//! A finding that would rest on a guess makes the findings incomplete instead.

use super::commits::Commits;
use super::ranges::Ranges;
use super::reads::Reads;
use crate::basics::ordered::BTreeMap;
use crate::lab::gateway::real_client::FrameObserver;
use crate::lab::simulation::Lab;
use crate::protocol::node::{ConnId, Input, Note, Observation, TopicPartition};
use crate::simulator::sim::{Event, EventKind, ProcessId};

#[derive(Default)]
pub(super) struct Fetchers {
    streams: BTreeMap<TopicPartition, Vec<Stream>>,
}

/// The fetches of one connection from one partition.
struct Stream {
    process: ProcessId,
    conn: ConnId,
    owner: Member,
    /// The members that the connection can belong to. The owner is certain if there is only one.
    candidates: Vec<Member>,
    /// The offset of the first fetch.
    start: i64,
    fetched: Ranges,
}

#[derive(Clone, PartialEq, Eq)]
struct Member {
    /// The index among the clients with the connection's `client.id`.
    client: usize,
    group: String,
}

impl Stream {
    fn is_guessed(&self) -> bool {
        self.candidates.len() > 1
    }
}

/// The streams of one partition, and the rules that have counted their fetches.
struct Attribution<'a> {
    partition: &'a TopicPartition,
    streams: &'a mut Vec<Stream>,
    reads: &'a mut Reads,
    commits: &'a mut Commits,
}

impl Fetchers {
    /// Learns from a note of `event`. For a fetch without a group, it returns the note with the connection's owner.
    pub(crate) fn attribute(
        &mut self,
        event: &Event,
        lab: &Lab,
        note: &Note,
        reads: &mut Reads,
        commits: &mut Commits,
    ) -> Option<Note> {
        match note {
            Note::Observed(Observation::Fetched { client, group, partition, fetch_offset, next_offset, .. }) => {
                let EventKind::Handled { process, input: Input::Bytes { conn, .. }, .. } = event.what else {
                    return None;
                };
                // A consumer that assigns partitions itself is no member.
                lab.real_client(process, *client)?.member_id.as_ref()?;

                let streams = self.streams.entry(partition.clone()).or_default();
                let mut attribution = Attribution { partition, streams, reads, commits };
                let index = match attribution.streams.iter().position(|stream| stream.conn == conn) {
                    Some(index) => index,
                    None => {
                        attribution.add(process, conn, lab.frame_observer(process)?, group.as_deref(), *fetch_offset)?
                    }
                };

                let stream = streams.get_mut(index)?;
                stream.fetched.insert(*fetch_offset..*next_offset);
                if group.is_none() {
                    return Some(with_owner(note, &stream.owner));
                }
            }
            Note::OffsetCommitted { group, partition, offset: offset @ 1.., .. } => {
                let streams = self.streams.get_mut(partition)?;
                Attribution { partition, streams, reads, commits }.learn_from_commit(group, *offset);
            }
            // The consumers move to connections to the new leader.
            Note::BecameLeader { partition, .. } => {
                self.streams.remove(partition);
            }
            _ => {}
        }

        None
    }

    /// Whether the fetches that count for this group in this partition may be those of another group.
    pub(crate) fn is_guessed(&self, group: &str, partition: &TopicPartition) -> bool {
        let mut streams = self.streams.get(partition).into_iter().flatten();
        streams.any(|stream| stream.owner.group == group && stream.is_guessed())
    }
}

fn with_owner(fetch: &Note, owner: &Member) -> Note {
    let mut fetch = fetch.clone();
    if let Note::Observed(Observation::Fetched { client, group, .. }) = &mut fetch {
        *client = owner.client;
        *group = Some(owner.group.clone());
    }
    fetch
}

impl Attribution<'_> {
    /// Adds the stream of a connection that first fetches at `start`, and returns its index. `known_group` is the group
    /// that the gateway has named. Returns `None` if every member that has the partition has a stream already.
    fn add(
        &mut self,
        process: ProcessId,
        conn: ConnId,
        frames: &FrameObserver,
        known_group: Option<&str>,
        start: i64,
    ) -> Option<usize> {
        let mut candidates: Vec<Member> = frames
            .owners_of(self.partition)
            .filter_map(|(client, member)| Some(Member { client, group: member.group.clone()? }))
            .collect();
        self.remove_ended(process, frames, &candidates);

        let stream_of = |member: &Member| {
            self.streams
                .iter()
                .find(|stream| stream.process == process && stream.owner == *member)
        };
        candidates.retain(|member| stream_of(member).is_none_or(Stream::is_guessed));

        let is_likely = |member: &Member| match known_group {
            Some(group) => member.group == group,
            None => self.reads.may_resume_at(&member.group, self.partition, start),
        };
        let free = candidates.iter().filter(|member| stream_of(member).is_none());
        let owner = free
            .max_by_key(|member| (is_likely(member), self.reads.continues_at(&member.group, self.partition, start)))?
            .clone();
        if candidates.iter().any(is_likely) {
            candidates.retain(is_likely);
        }

        let index = self.streams.len();
        self.streams
            .push(Stream { process, conn, owner, candidates, start, fetched: Ranges::default() });
        self.settle(index);
        Some(index)
    }

    /// Removes the streams whose connection has closed, or whose owner is no longer among the partition's `members`.
    fn remove_ended(&mut self, process: ProcessId, frames: &FrameObserver, members: &[Member]) {
        let has_ended = |stream: &Stream| {
            stream.process == process && !(frames.is_open(stream.conn) && members.contains(&stream.owner))
        };
        // If the owner of an ended stream was a guess, the stream that has really ended can be any other guessed one.
        let ends_guesses = self
            .streams
            .iter()
            .any(|stream| has_ended(stream) && stream.is_guessed());
        self.streams
            .retain(|stream| !(has_ended(stream) || (ends_guesses && stream.is_guessed())));
    }

    /// Gives `group` the stream that has fetched the last record below its commit, if exactly one has.
    fn learn_from_commit(&mut self, group: &str, offset: i64) -> Option<()> {
        let last = offset - 1..offset;
        let mut sources = self.streams.iter_mut().enumerate().filter(|(_, stream)| {
            stream.candidates.iter().any(|member| member.group == group) && stream.fetched.count_in(last.clone()) > 0
        });
        let (index, stream) = sources.next()?;
        if sources.next().is_some() || !stream.is_guessed() {
            return None;
        }

        // The group may have fetched that record on an earlier connection.
        let has_fetched = self
            .reads
            .fetched_records(group, self.partition, last.clone())
            .count()
            > 0;
        if stream.owner.group == group || !has_fetched {
            stream.candidates.retain(|member| member.group == group);
            self.settle(index);
        }
        Some(())
    }

    /// If a stream has one candidate left, makes that member its owner, and excludes the member from the other streams.
    fn settle(&mut self, index: usize) -> Option<()> {
        let stream = self.streams.get_mut(index)?;
        let [owner] = stream.candidates.as_slice() else { return None };
        let owner = owner.clone();
        let process = stream.process;
        let start = stream.start;

        let guess = std::mem::replace(&mut stream.owner, owner.clone());
        let mut rivals: Vec<(usize, &mut Stream)> = self
            .streams
            .iter_mut()
            .enumerate()
            .filter(|(_, other)| other.process == process && other.is_guessed())
            .collect();

        if guess != owner {
            let mut from = start;
            match rivals.iter_mut().find(|(_, rival)| rival.owner == owner) {
                Some((_, rival)) => {
                    rival.owner = guess.clone();
                    from = from.min(rival.start);
                }
                None => self.commits.forget_fetches(&guess.group),
            }
            self.reads
                .swap_fetches(self.partition, &guess.group, &owner.group, from);
        }

        let mut narrowed = Vec::new();
        for (index, rival) in rivals {
            rival.candidates.retain(|member| *member != owner);
            narrowed.push(index);
        }
        for index in narrowed {
            self.settle(index);
        }
        Some(())
    }
}
