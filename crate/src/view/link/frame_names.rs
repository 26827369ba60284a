//! Names for frames that do not depend on event ordinals, correlation ids or timing. Share links hold them, so the
//! format must not change.
//!
//! A request is `FROM.TO.API[_SUBJECT].N`: the n-th request between those two lanes with that API and subject. The
//! subject of a Produce is its records and that of a Fetch its offsets. A response is its request's name and `.response`.

use crate::ordered::BTreeMap;
use crate::sim::WriteId;
use crate::view::{FrameKind, FrameRow, Viewer};
use crate::wire::messages::fetch::FetchRequest;
use crate::wire::{ApiKey, RequestFrame, Uuid};

impl Viewer {
    /// The name of every frame of the current branch that a fault can affect.
    pub(super) fn frame_names(&self) -> BTreeMap<WriteId, String> {
        let story = self.story();
        let mut names = BTreeMap::new();
        let mut counts: BTreeMap<String, u32> = BTreeMap::new();
        let mut requests: BTreeMap<(u64, i32), String> = BTreeMap::new();
        // By connection. An incremental Fetch omits the offsets that have not changed.
        let mut fetch_subjects: BTreeMap<u64, String> = BTreeMap::new();
        let frames = story.frames.iter().filter_map(|frame| Some((WriteId::of(frame.write()?)?, frame)));
        for (write, frame) in frames.collect::<BTreeMap<_, _>>() {
            if frame.kind == FrameKind::Response {
                if let Some(name) = requests.get_mut(&(frame.conn, frame.correlation_id)) {
                    // A request that was sent twice has two responses; the second gets the suffix twice.
                    name.push_str(".response");
                    names.insert(write, name.clone());
                }
                continue;
            }
            let api = ApiKey(frame.api_key);
            let subject = if api == ApiKey::FETCH {
                fetch_subjects.extend(self.fetch_subject(frame).map(|subject| (frame.conn, subject)));
                fetch_subjects.get(&frame.conn).cloned().unwrap_or_default()
            } else {
                match frame.records {
                    (-1, _) => String::new(),
                    (first, last) if first == last => format!("_{first}"),
                    (first, last) => format!("_{first}-{last}"),
                }
            };
            // Counted separately, so that a change to the warm-up renames nothing after t = 0.
            let phase = if frame.sent < 0 { "_warm-up" } else { "" };
            let (from, to) = (&story.lanes[frame.from].name, &story.lanes[frame.to].name);
            let prefix = format!("{from}.{to}.{}{subject}{phase}", api.name());
            let count = counts.entry(prefix.clone()).or_default();
            *count += 1;
            let name = format!("{prefix}.{count}");
            requests.insert((frame.conn, frame.correlation_id), name.clone());
            names.insert(write, name);
        }
        names
    }

    /// `None` if the request lists no partition.
    fn fetch_subject(&self, frame: &FrameRow) -> Option<String> {
        let bytes = self.frame_bytes(frame)?;
        let request: FetchRequest = RequestFrame::new(bytes.slice(4.min(bytes.len())..)).ok()?.read()?;
        if request.topics.first()?.topic_id == Uuid::METADATA_TOPIC {
            return Some("_metadata".to_owned());
        }
        let partitions = request.topics.iter().flat_map(|topic| &topic.partitions);
        Some(format!("_{}", partitions.map(|partition| partition.fetch_offset).max()?))
    }
}
