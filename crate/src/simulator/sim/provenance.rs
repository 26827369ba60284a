//! The recorded causes of an event.

use super::trace::{Event, EventKind, Events};
use crate::protocol::node::{EffectKind, EventId, Note};

/// The direct causes of `event`, without duplicates, in this order:
///
/// 1. the event that scheduled it;
/// 2. the additional causes recorded on `event`;
/// 3. the additional causes recorded on the effect that scheduled it;
/// 4. for lost or buffered data, the event that wrote the data;
/// 5. the targets of its `FollowsFrom` notes, and the causes of those of its effects that `followed` accepts.
///
/// Every cause precedes `event`, so a traversal always terminates.
pub fn causes(events: &impl Events, event: &Event, followed: impl Fn(&EffectKind) -> bool) -> Vec<EventId> {
    let mut causes: Vec<EventId> = event.cause.iter().map(|cause| cause.event).collect();
    causes.extend(&event.earlier);

    if let Some(cause) = event.cause
        && let Some(index) = cause.effect
        && let Some(causing) = events.get(cause.event)
        && let Some(effect) = causing.effects().get(index as usize)
    {
        causes.extend(&effect.because.earlier);
    }
    if let EventKind::Lost { write, .. } | EventKind::Buffered { write, .. } = &event.what {
        causes.push(write.event);
    }

    for effect in event.effects() {
        match &effect.kind {
            EffectKind::Note(Note::FollowsFrom { event }) => causes.push(*event),
            kind if followed(kind) => causes.extend(&effect.because.earlier),
            _ => {}
        }
    }

    let mut seen = Vec::with_capacity(causes.len());
    for cause in causes {
        if cause.ordinal < event.id.ordinal && !seen.contains(&cause) {
            seen.push(cause);
        }
    }
    seen
}
