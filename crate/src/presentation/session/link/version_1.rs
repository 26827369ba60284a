//! Opens the share links of release 0.1.0, which name frames and positions by *ordinals*, the numbers of events in that
//! release's run.
//!
//! Normally today's engine numbers the events of an unchanged experiment as the release did, so the ordinals can be
//! used as they are. To verify that, the experiment is run and compared with a [`ReleaseTrace`], a stored table of its
//! run in the release.
//!
//! If they differ, the trace is used to replace ordinals with times and frame names. That works only for the link's
//! first action, and only if the link has the trace's seed, because the trace is of a run without any action.

use std::ops::ControlFlow;

use super::parse_client_setting;
use crate::presentation::history::action::{ActionEntry, FrameFaultKind, TIMED_ACTIONS_MAX, TimePosition};
use crate::presentation::history::run::{ResolvedAction, Run, ScheduledAction, WarmUp};
use crate::simulator::experiment::Experiment;
use crate::simulator::sim::{FrameId, TraceHash};

/// The release's run of an experiment, without any action of a reader.
struct ReleaseTrace {
    /// The hash of the experiment in the release, in hexadecimal.
    hash: String,
    seed: u64,
    first_ordinal: u64,
    /// The time of each event from `first_ordinal` on, in microseconds since t = 0.
    event_times_us: Vec<i64>,
    /// The id and the name of each frame that the run sent.
    frames: Vec<(FrameId, String)>,
}

impl ReleaseTrace {
    /// Parses a file of `www/public/links-v1`.
    ///
    /// The first line is `HASH SEED ORDINAL`. One line per event follows, from that ordinal on: the microseconds since
    /// the previous event, then `EFFECT:NAME` for each frame that the event sent. `EFFECT` is the index of the sending
    /// effect among the event's effects. Together with the event's ordinal, it is the frame's [`FrameId`].
    fn parse(text: &str) -> Option<ReleaseTrace> {
        let mut lines = text.lines();
        let mut header = lines.next()?.split(' ');
        let hash = header.next()?;
        let seed = header.next()?.parse().ok()?;
        let first_ordinal = header.next()?.parse().ok()?;

        let mut trace =
            ReleaseTrace { hash: hash.to_owned(), seed, first_ordinal, event_times_us: Vec::new(), frames: Vec::new() };
        let mut us = 0_i64;
        for (ordinal, line) in (first_ordinal..u64::MAX).zip(lines) {
            let mut words = line.split(' ');
            us = us.checked_add(words.next()?.parse().ok()?)?;
            trace.event_times_us.push(us);
            for word in words {
                let (effect, name) = word.split_once(':')?;
                trace
                    .frames
                    .push((FrameId { ordinal, effect: effect.parse().ok()? }, name.to_owned()));
            }
        }
        Some(trace)
    }

    /// The position after `ordinal` events: the time of the last of them, and how many of them happened at that time.
    fn position(&self, ordinal: u64) -> Option<TimePosition> {
        let count = usize::try_from(ordinal.checked_sub(self.first_ordinal)?).ok()?;
        let times_so_far = self.event_times_us.get(..count)?;
        let us = *times_so_far.last()?;
        let events = times_so_far
            .iter()
            .rev()
            .take_while(|event_us| **event_us == us)
            .count();
        Some(TimePosition { us, events })
    }

    /// Whether `run` sends each of the trace's frames in the same event as the release did.
    fn matches(&self, run: &Run) -> bool {
        self.frames
            .iter()
            .all(|(frame_id, name)| run.frame_name(*frame_id).as_ref() == Some(name))
    }

    fn frame_name(&self, frame_id: FrameId) -> Option<String> {
        let (_, name) = self.frames.iter().find(|(known, _)| *known == frame_id)?;
        Some(name.clone())
    }

    /// Replaces the ordinals of an action with a time and a frame's name.
    fn translate(&self, scheduled: &ScheduledAction) -> Option<ScheduledAction> {
        let ScheduledAction::AtOrdinal(ordinal, resolved) = scheduled else { return None };
        let action = resolved.user_action(|frame_id| self.frame_name(frame_id))?;
        Some(ScheduledAction::AtTime(ActionEntry { position: self.position(*ordinal)?, action }))
    }
}

/// Parses `set.ORDINAL.CLIENT.KEY=VALUE` or `FAULT.SPAN_US.ORDINAL.WRITE_ORDINAL.WRITE_EFFECT`.
fn parse_action(text: &str, experiment: &Experiment) -> Option<ScheduledAction> {
    let (kind, rest) = text.split_once('.')?;
    if kind == "set" {
        let (ordinal, setting) = rest.split_once('.')?;
        let setting = parse_client_setting(setting, experiment)?;
        return Some(ScheduledAction::AtOrdinal(ordinal.parse().ok()?, ResolvedAction::Reconfigure(setting)));
    }

    let numbers: Vec<u64> = rest
        .split('.')
        .map(|number| number.parse().ok())
        .collect::<Option<_>>()?;
    let [span_us, ordinal, write_ordinal, write_effect] = numbers[..] else { return None };
    let frame_id = FrameId { ordinal: write_ordinal, effect: write_effect.try_into().ok()? };
    let action = FrameFaultKind::named(kind)?.action(span_us)?;
    Some(ScheduledAction::AtOrdinal(ordinal, ResolvedAction::FrameFault(frame_id, action)))
}

/// The run of today's engine that is compared with a trace.
struct Verification {
    trace: ReleaseTrace,
    warm_up: WarmUp,
    /// The run, once it has warmed up.
    run: Option<Run>,
}

/// How far a [`Verification`] has got.
enum VerificationState {
    /// There are more events to compute.
    Running,
    /// The cluster has failed to warm up.
    DoesNotStart,
    /// Every frame of the trace has the same ordinal today.
    Matches,
    Differs,
}

impl Verification {
    /// Computes one event: first of the warm-up, and then of the run up to the trace's last frame.
    fn advance(&mut self) -> VerificationState {
        let Some(run) = &mut self.run else {
            let Ok(run) = self.warm_up.advance() else { return VerificationState::DoesNotStart };
            self.run = run;
            return VerificationState::Running;
        };

        let last_frame_ordinal = self.trace.frames.last().map_or(0, |(frame_id, _)| frame_id.ordinal);
        if run.diagram().next_ordinal() <= last_frame_ordinal {
            let has_advanced = run.advance();
            if has_advanced {
                return VerificationState::Running;
            }
        }
        if self.trace.matches(run) { VerificationState::Matches } else { VerificationState::Differs }
    }
}

/// Turns a version 1 link into scheduled actions, one event of the verifying run at a time.
pub(crate) struct Translation {
    /// The link's actions by ordinal.
    scheduled: Vec<ScheduledAction>,
    /// The link's seed.
    seed: u64,
    /// The comparison with the trace. It is `None` if no trace has the link's hash, or its run cannot be created.
    verification: Option<Verification>,
}

impl Translation {
    /// Starts to translate a link with this `hash` and `seed`. No action applies unless the hash is the trace's, or
    /// that of the experiment as it is today.
    pub(crate) fn new(trace: &str, hash: &str, actions: &[String], experiment: &Experiment, seed: u64) -> Translation {
        let trace = ReleaseTrace::parse(trace).filter(|trace| trace.hash == hash);
        let verification = trace.and_then(|trace| {
            let warm_up = WarmUp::new(experiment.clone().into(), Some(trace.seed)).ok()?;
            Some(Verification { trace, warm_up, run: None })
        });

        let mut todays_hash = TraceHash::default();
        todays_hash.bytes(&experiment.to_bytes());
        let matches_today = u64::from_str_radix(hash, 16) == Ok(todays_hash.value());
        let matches_release = verification.is_some();

        let mut scheduled = Vec::new();
        if matches_release || matches_today {
            scheduled.extend(
                actions
                    .iter()
                    .take(TIMED_ACTIONS_MAX)
                    .map_while(|text| parse_action(text, experiment)),
            );
        }
        Translation { scheduled, seed, verification }
    }

    /// Computes one event of the verifying run. At the end, it returns `Break` with the actions that apply, and must
    /// not be called again.
    pub(crate) fn advance(&mut self) -> ControlFlow<Vec<ScheduledAction>> {
        let Some(verification) = &mut self.verification else {
            return ControlFlow::Break(std::mem::take(&mut self.scheduled));
        };

        let actions = match verification.advance() {
            VerificationState::Running => return ControlFlow::Continue(()),
            VerificationState::Matches => std::mem::take(&mut self.scheduled),
            // The ordinals no longer apply. The trace translates the first action, but only for its own seed.
            VerificationState::Differs if self.seed == verification.trace.seed => {
                let first = self
                    .scheduled
                    .first()
                    .and_then(|first| verification.trace.translate(first));
                Vec::from_iter(first)
            }
            VerificationState::Differs | VerificationState::DoesNotStart => Vec::new(),
        };
        ControlFlow::Break(actions)
    }
}
