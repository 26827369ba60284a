//! The KRaft quorum as the cluster view draws it: each voter's role in the election, and the end of its metadata log.

use serde::Serialize;

use crate::kafka::raft::{Quorum, VoterRole};
use crate::lab::simulation::Lab;
use crate::presentation::history::state::servers;

/// How many offsets of the metadata log are drawn.
const TAIL_OFFSETS: i64 = 6;

/// A voter of the metadata quorum. A node that is down has its last state.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct VoterView {
    pub node: i32,
    pub role: VoterRole,
    /// The node that this voter has voted for in its current epoch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub voted_for: Option<i32>,
    /// The votes or pre-votes that this voter has received as a candidate, including its own vote.
    pub votes: usize,
    /// The first offset that is drawn, which is the same for every voter.
    pub first_offset: i64,
    /// The epoch of each record from `first_offset` on.
    pub log: Vec<i32>,
    pub high_watermark: i64,
}

pub(super) fn voters(lab: &Lab) -> Vec<VoterView> {
    let quorum_states = || servers(lab).filter_map(|(node, server)| Some((node, server.quorum()?)));
    let end = quorum_states()
        .map(|(_, quorum)| quorum.end_offset())
        .max()
        .unwrap_or(0);
    let first_offset = (end - TAIL_OFFSETS).max(0);

    let view = |(node, quorum): (i32, &Quorum)| {
        let state = quorum.voter_state()?;
        Some(VoterView {
            node,
            role: state.role,
            voted_for: state.voted_for,
            votes: state.votes,
            first_offset,
            log: (first_offset..quorum.end_offset())
                .map_while(|offset| quorum.epoch_at(offset))
                .collect(),
            high_watermark: quorum.high_watermark(),
        })
    };
    quorum_states().filter_map(view).collect()
}
