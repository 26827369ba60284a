//! Data directories written by releases 0.2.0 and 0.6.0 open with their groups, transactions, compacted logs and
//! retention marker.

use super::{consume, extract, produce_in_transaction, start, tool};
use crate::broker_process::{Broker, wait_until};

/// The fixtures age, so nothing in the internal topics may expire.
const SETTINGS: [&str; 4] = [
    "offsets.retention.minutes=2147483647",
    "transaction.abort.timed.out.transaction.cleanup.interval.ms=2147483647",
    "log.initial.task.delay.ms=0",
    "log.retention.check.interval.ms=100",
];

fn committed_offset(broker: &Broker, group: &str) -> String {
    let table = tool(broker, &format!("consumer-groups --describe --group {group}"));
    let row = table
        .lines()
        .find(|row| row.starts_with(group))
        .unwrap_or_else(|| panic!("{group}: {table}"));
    row.split_whitespace().nth(3).unwrap().to_owned()
}

#[test]
fn a_released_directory_keeps_its_groups_transactions_and_compacted_records() {
    for (release, archive) in [
        ("0.2.0", "data-clean-shutdown"),
        ("0.2.0", "data-killed"),
        ("0.6.0", "data-clean-shutdown"),
        ("0.6.0", "data-killed"),
    ] {
        let name = format!("{release} {archive}");
        let directory = extract(release, archive);
        let broker = start(&directory, &SETTINGS);
        let read = |topic, level| consume(&broker, &["-C", "-t", topic, "-X", &format!("isolation.level={level}")]);

        let orders: Vec<_> = (0..6)
            .map(|offset| format!("0 {offset} k{offset}  order-{offset}"))
            .collect();
        assert_eq!(read("orders", "read_committed"), orders, "{name}");
        assert_eq!(read("prices", "read_committed"), ["0 2 tea  3", "0 3 milk  4", "0 4 coffee  5", "0 5 tea  6"]);
        assert_eq!(read("payments", "read_uncommitted"), ["0 0 k  committed", "0 2 k  aborted", "0 4 k  open"]);
        assert_eq!(read("payments", "read_committed"), ["0 0 k  committed"], "{name}");

        // The next producer with this transactional id aborts the open transaction, whose marker takes offset 5.
        produce_in_transaction(&broker, "payments", "0", "new");
        assert_eq!(read("payments", "read_committed"), ["0 0 k  committed", "0 6   new"], "{name}");
        for (group, offset) in [("classic-group", "2"), ("consumer-group", "3"), ("pipeline-group", "4")] {
            assert_eq!(committed_offset(&broker, group), offset, "{name}: {group}");
        }
        wait_until("retention applies without an opt-in", || read("expiring", "read_committed").is_empty());
    }
}
