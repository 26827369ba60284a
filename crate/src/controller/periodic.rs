//! What the active controller does again and again (`org.apache.kafka.controller.PeriodicTaskControlManager`).

use crate::config::{ServerConfig, broker_key};
use crate::metadata::MetadataRecord;
use crate::node::{Duration, Instant};
use crate::wire::messages::metadata_records::NoOpRecord;

use super::brokers::BrokerSessions;
use super::replication::ReplicationControl;

/// How soon a task goes on that could not do everything at once (`PeriodicTask.DEFAULT_IMMEDIATE_PERIOD_NS`).
const IMMEDIATE: Duration = Duration::from_ms(10);
/// How often sessions are looked at while one lasts (`QuorumController.maybeFenceStaleBrokerPeriodNs`).
const LOOKS_PER_SESSION: u64 = 8;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Task {
    /// Keeps the log moving while nothing happens.
    WriteNoOp,
    /// One broker at a time, so that what fencing one leads to counts for the next.
    FenceStaleBroker,
    ElectPreferred,
    ElectUnclean,
}

#[derive(Debug, Clone, Copy)]
struct Turn {
    task: Task,
    period: Duration,
    next: Instant,
}

/// The tasks that are switched on, and when each has its next turn.
#[derive(Debug, Clone)]
pub struct PeriodicTasks(Vec<Turn>);

impl PeriodicTasks {
    pub fn new(config: &ServerConfig, now: Instant) -> PeriodicTasks {
        let number = |key| u64::try_from(config.get::<i64>(key)).unwrap_or(0);
        let rebalances = config.get(broker_key!("auto.leader.rebalance.enable" as bool));
        let rebalance_ms = number(broker_key!("leader.imbalance.check.interval.seconds" as i64)).saturating_mul(1000);
        let session = Duration::from_ms(number(broker_key!("broker.session.timeout.ms" as i64)));
        let tasks = [
            (Task::WriteNoOp, Duration::from_ms(number(broker_key!("metadata.max.idle.interval.ms" as i64)))),
            (Task::FenceStaleBroker, Duration(session.0 / LOOKS_PER_SESSION)),
            (Task::ElectPreferred, Duration::from_ms(if rebalances { rebalance_ms } else { 0 })),
            (Task::ElectUnclean, Duration::from_ms(number(broker_key!("unclean.leader.election.interval.ms" as i64)))),
        ];
        let on = tasks.into_iter().filter(|(_, period)| *period > Duration::ZERO);
        PeriodicTasks(on.map(|(task, period)| Turn { task, period, next: now + period }).collect())
    }

    pub fn next_timeout(&self, sessions: &BrokerSessions) -> Option<Instant> {
        self.0.iter().filter_map(|turn| turn.due(sessions)).min()
    }

    /// Runs one task that is due; false if there is none.
    pub fn run(
        &mut self,
        control: ReplicationControl<'_>,
        sessions: &mut BrokerSessions,
        now: Instant,
        records: &mut Vec<MetadataRecord>,
    ) -> bool {
        let is_due = |turn: &&mut Turn| turn.due(sessions).is_some_and(|due| due <= now);
        let Some(turn) = self.0.iter_mut().find(is_due) else { return false };
        let more = match turn.task {
            Task::WriteNoOp => {
                records.push(NoOpRecord::default().into());
                false
            }
            Task::FenceStaleBroker => {
                let expired = sessions.expired(now).next();
                expired.inspect(|life| control.end_session(*life, sessions, records)).is_some()
            }
            Task::ElectPreferred => control.balance_leaders(records),
            Task::ElectUnclean => control.elect_unclean_leaders(records),
        };
        turn.next = now + if more { IMMEDIATE } else { turn.period };
        true
    }
}

impl Turn {
    /// When there is something to do: looks at sessions that are all valid are left out.
    fn due(&self, sessions: &BrokerSessions) -> Option<Instant> {
        if self.task != Task::FenceStaleBroker {
            return Some(self.next);
        }
        let valid_until = sessions.valid_until()?;
        let idle = if valid_until < self.next { 0 } else { valid_until.since(self.next).0 / self.period.0 + 1 };
        Some(self.next + Duration(idle * self.period.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::metadata::MetadataImage;
    use crate::node::Address;

    #[test]
    fn a_silent_broker_is_found_by_the_first_look_after_its_session() {
        let address = Address { host: "127.0.0.1".to_string(), port: 9092 };
        let config = ServerConfig::from_properties(&ServerConfig::standalone_properties(1, &address)).expect("valid");
        let mut tasks = PeriodicTasks::new(&config, Instant::ZERO);
        tasks.0.retain(|turn| turn.task == Task::FenceStaleBroker);
        let mut sessions = BrokerSessions::new(Duration::from_ms(9000));
        assert_eq!(tasks.next_timeout(&sessions), None);
        sessions.hear_of((2, 7), Instant::ZERO);
        // Looks are 1125 ms apart; at the eighth the session has lasted exactly 9 s, which is not too long.
        assert_eq!(tasks.next_timeout(&sessions), Some(Instant(10_125_000)));
        let control = ReplicationControl { image: &MetadataImage::default(), config: &config };
        let mut records = Vec::new();
        assert!(!tasks.run(control, &mut sessions, Instant(10_124_999), &mut records));
        assert!(tasks.run(control, &mut sessions, Instant(10_125_000), &mut records));
        assert_eq!(tasks.next_timeout(&sessions), None);
    }
}
