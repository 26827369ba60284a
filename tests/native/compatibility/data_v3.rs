//! Data directories written by releases be55118 and 0.6.0 open with their share group, its settings and the state of
//! each record.

use super::{extract, start, tool};

/// The first two are those of the releases' brokers. The others shorten the wait for an assignment.
const SETTINGS: [&str; 4] = [
    "offsets.topic.num.partitions=2",
    "share.coordinator.state.topic.num.partitions=2",
    "group.share.min.heartbeat.interval.ms=100",
    "group.share.heartbeat.interval.ms=100",
];

#[test]
fn a_released_directory_delivers_only_the_unfinished_records_of_its_share_group() {
    for (release, archive) in [
        ("0.2.0-be55118", "data-clean-shutdown"),
        ("0.2.0-be55118", "data-killed"),
        ("0.6.0", "data-clean-shutdown"),
        ("0.6.0", "data-killed"),
    ] {
        let name = format!("{release} {archive}");
        let directory = extract(release, archive);
        let broker = start(&directory, &SETTINGS);
        let offsets = tool(&broker, "share-groups --describe --group workers");
        let row: Vec<_> = offsets
            .split_whitespace()
            .skip_while(|word| *word != "workers")
            .collect();
        assert_eq!(row, ["workers", "jobs", "0", "0", "3"], "{name}: the start offset and the lag");
        assert!(tool(&broker, "configs --describe --group workers").contains(" share.delivery.count.limit=9 "));

        // The client accepted 0, 1 and 4, rejected 3, released 2 and 5, and never fetched 6.
        let consumer = "console-share-consumer --group workers --topic jobs --max-messages 3 --timeout-ms 60000 \
                        --formatter-property print.delivery=true";
        assert_eq!(tool(&broker, consumer), "Delivery:2\tjob-2\nDelivery:2\tjob-5\nDelivery:1\tjob-6\n", "{name}");
    }
}
