//! The recorded causes of an event.

use super::trace::{Event, EventKind, Events};
use crate::node::{EffectKind, EventId, Note};

/// The direct causes of `event`, without duplicates. The event that scheduled it comes first. Then come the additional
/// causes recorded on the event and on the effect that scheduled it, the write that it concerns, and the causes of its
/// own effects for which `followed` returns true.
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
