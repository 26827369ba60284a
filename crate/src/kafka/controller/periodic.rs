//! The active controller's periodic tasks (`org.apache.kafka.controller.PeriodicTaskControlManager`).

use crate::kafka::metadata::MetadataRecord;
use crate::protocol::config::{ServerConfig, broker_key};
use crate::protocol::node::{Duration, Instant};
use crate::protocol::wire::messages::metadata_records::NoOpRecord;

use super::brokers::BrokerSessions;
use super::replication::ReplicationControl;

/// The delay before a task with remaining work runs again (`PeriodicTask.DEFAULT_IMMEDIATE_PERIOD_NS`).
const IMMEDIATE: Duration = Duration::from_ms(10);
/// Expiry checks per session timeout (`QuorumController.maybeFenceStaleBrokerPeriodNs`).
const CHECKS_PER_SESSION: u64 = 8;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Task {
    /// Advances the log while the cluster is idle.
    WriteNoOp,
    /// Fences one broker per run, so that the next run sees the resulting leader and ISR changes.
    FenceStaleBroker,
    ElectPreferred,
    ElectUnclean,
}

#[derive(Debug, Clone, Copy)]
struct ScheduledTask {
    task: Task,
    period: Duration,
    next: Instant,
}

/// The enabled tasks and their schedules.
#[derive(Debug, Clone)]
pub(crate) struct PeriodicTasks {
    scheduled: Vec<ScheduledTask>,
}

impl PeriodicTasks {
    pub(crate) fn new(config: &ServerConfig, now: Instant) -> PeriodicTasks {
        let number = |key| u64::try_from(config.get::<i64>(key)).unwrap_or(0);
        let rebalances = config.get(broker_key!("auto.leader.rebalance.enable" as bool));
        let rebalance_ms = number(broker_key!("leader.imbalance.check.interval.seconds" as i64)).saturating_mul(1000);
        let session = Duration::from_ms(number(broker_key!("broker.session.timeout.ms" as i64)));

        let tasks = [
            (Task::WriteNoOp, Duration::from_ms(number(broker_key!("metadata.max.idle.interval.ms" as i64)))),
            (Task::FenceStaleBroker, Duration(session.0 / CHECKS_PER_SESSION)),
            (Task::ElectPreferred, Duration::from_ms(if rebalances { rebalance_ms } else { 0 })),
            (Task::ElectUnclean, Duration::from_ms(number(broker_key!("unclean.leader.election.interval.ms" as i64)))),
        ];

        // A period of zero disables a task.
        let enabled = tasks.into_iter().filter(|(_, period)| *period > Duration::ZERO);
        let scheduled = enabled.map(|(task, period)| ScheduledTask { task, period, next: now + period });
        PeriodicTasks { scheduled: scheduled.collect() }
    }

    pub(crate) fn next_timeout(&self, sessions: &BrokerSessions) -> Option<Instant> {
        self.scheduled
            .iter()
            .filter_map(|scheduled| scheduled.due(sessions))
            .min()
    }

    /// Runs one task that is due; false if there is none.
    pub(crate) fn run(
        &mut self,
        control: ReplicationControl<'_>,
        sessions: &mut BrokerSessions,
        now: Instant,
        records: &mut Vec<MetadataRecord>,
    ) -> bool {
        let is_due = |scheduled: &&mut ScheduledTask| scheduled.due(sessions).is_some_and(|due| due <= now);
        let Some(scheduled) = self.scheduled.iter_mut().find(is_due) else { return false };

        let has_more_work = match scheduled.task {
            Task::WriteNoOp => {
                records.push(NoOpRecord::default().into());
                false
            }
            Task::FenceStaleBroker => {
                let expired = sessions.expired(now).next();
                if let Some(session) = expired {
                    control.end_session(session, sessions, records);
                }
                expired.is_some()
            }
            Task::ElectPreferred => control.balance_leaders(records),
            Task::ElectUnclean => control.elect_unclean_leaders(records),
        };

        scheduled.next = now + if has_more_work { IMMEDIATE } else { scheduled.period };
        true
    }
}

impl ScheduledTask {
    /// When the task must next run. The check for expired sessions skips the runs at which all sessions would still be
    /// valid, and does not run at all while there are no sessions.
    fn due(&self, sessions: &BrokerSessions) -> Option<Instant> {
        if self.task != Task::FenceStaleBroker {
            return Some(self.next);
        }

        let valid_until = sessions.valid_until()?;
        if valid_until < self.next {
            return Some(self.next);
        }

        // Skip the check at `self.next`, and one more for each whole period between it and `valid_until`.
        let skipped_checks = 1 + valid_until.since(self.next).0 / self.period.0;
        Some(self.next + Duration(skipped_checks * self.period.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kafka::metadata::MetadataImage;
    use crate::protocol::node::Address;

    #[test]
    fn expired_session_is_detected_by_the_next_check() {
        let address = Address { host: "127.0.0.1".to_string(), port: 9092 };
        let config = ServerConfig::from_properties(&ServerConfig::standalone_properties(1, &address)).expect("valid");
        let mut tasks = PeriodicTasks::new(&config, Instant::ZERO);
        tasks
            .scheduled
            .retain(|scheduled| scheduled.task == Task::FenceStaleBroker);
        let mut sessions = BrokerSessions::new(Duration::from_ms(9000));
        assert_eq!(tasks.next_timeout(&sessions), None);
        sessions.record_heartbeat((2, 7), Instant::ZERO);
        // Checks are 1125 ms apart. At the eighth, the session is exactly 9 s old and still valid.
        assert_eq!(tasks.next_timeout(&sessions), Some(Instant(10_125_000)));
        let control = ReplicationControl { image: &MetadataImage::default(), config: &config };
        let mut records = Vec::new();
        assert!(!tasks.run(control, &mut sessions, Instant(10_124_999), &mut records));
        assert!(tasks.run(control, &mut sessions, Instant(10_125_000), &mut records));
        assert_eq!(tasks.next_timeout(&sessions), None);
    }
}
