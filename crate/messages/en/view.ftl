## Mistakes in a lesson that only a run shows

narration-step = step { $number }: { $problem }
narration-key = `{ $key }`: { $problem }
narration-never-reached = never reached: its `when` does not hold at any event after the previous step
narration-check-part = part { $number } of `check`
narration-comparison-false = { $part } does not hold: left is { $left }, right is { $right }, in `{ $text }`
narration-check-false = { $part } does not hold: it is { $value }
narration-no-value = no value
narration-empty-placeholder = placeholder { $number } of `text.{ $language }` has no value
narration-no-answer = the question's `answer` has no value
narration-answer-not-a-choice = the question's `answer` is { $value }, which is not one of its choices
narration-no-line = cannot show line { $line }: the output has { $count } so far, counted from 1, and must have at most { $max }
narration-no-partition = the broker has no such partition
narration-no-file = there is no file `{ $name }`
narration-no-batch = no batch holds offset { $offset }
narration-no-field = there is no field `{ $name }`
narration-request = { $api } request
narration-response = { $api } response
narration-no-frame = no such { $name } has been sent between clients and nodes in focus
narration-no-bytes = the bytes of the { $name } are not available
narration-no-frame-field = the { $name } has no field `{ $path }`

## A value in a step's text

narration-empty-list = none

## Runs

run-program-cut-off = it did not finish within the time limit of { $seconds } s
run-logs-too-large = The simulation stopped because the brokers' logs exceed { $megabytes } MB. To continue, lower retention.bytes or delete a topic, or start a new playground.
run-too-many-files = The simulation stopped because the brokers have more than { $limit } files. To continue, use fewer partitions or larger segments, or start a new playground.
run-too-many-sends = The simulation stopped because more than { $limit } sends are waiting for a response. To continue, send fewer records, or start a new playground.

## Sessions, their settings and share links

session-not-ready = the run is not ready: call work() until it reports `ready`
session-unknown-branch = there is no branch { $id }: use an id from branches()
session-unknown-file = there is no file `{ $name }`: use a name from files()
session-unknown-frame = this run has no frame `{ $name }` that a fault can affect
session-span-too-long = a frame fault of { $span } µs is too long: the limit is { $limit } µs
session-no-bytes = there are no bytes to show
session-too-many-actions = a scenario is limited to { $limit } actions: undo some, or start again
session-action-too-late = actions are limited to the first { $hours } hours of a run: rewind, or start again
session-no-recording = this session has no recording
session-recording-read-only = a recording cannot be changed
session-recording-damaged = this recording is damaged, or was made by another build of steplog than this page
setting-of-brokers = brokers
setting-unknown-topic = there is no such topic
setting-unknown-node = there is no such node
link-unknown-action = it is not an action that this version knows for this experiment
link-no-counterpart = it has no counterpart in this run

## `steplog explain`

explain-problems = { $count ->
    [one] { $count } problem
   *[other] { $count } problems
    }
explain-program-failed = the program of { $client } failed: { $reason }

## `steplog run`. A place is `report-at-line`, or empty.

report-warning = warning: { $warning }
report-more-lines = … { $count } more lines (--full shows them)
report-unsupported-mode = { $name } does not support the run mode `{ $mode }`: { $reason }
report-at-line = {" "}at line { $line } of its program (`{ $text }`)
report-client-failed = client { $client } failed{ $place }: { $reason }
report-client-unfinished = client { $client } did not finish: it is still{ $place }
report-java-endless = if client { $client } never ends by itself, give it a `stop_at`, or `endless = true`
report-time-limit = the run was cut off at the time limit of { $limit }; if it needs longer, raise the limit, e.g. --time-limit { $longer }s
report-starts-at-latest = client { $client } gets no record from before its group's first fetch; for those, run `alter_config(group { $group }, share.auto.offset.reset=earliest)` in an admin client
report-missing-flush = client { $client } still had { $pending } of { $total } sends pending when the run ended, which are neither `ok` nor `failed`; end its program with `flush`
report-early-drain = client { $client } drains { $topic } without waiting for client { $sender }, so records that arrive later count as `lost`; add `wait for { $sender }` before `drain`
report-fault-missed = fault { $number } never began: { $why }
report-fault-too-late = it is due at { $due }, but the run ended at { $end }; add a `wait` to a program
report-fault-no-frame = no frame matched it
report-fault-no-node = its `node` did not name a node of the cluster
report-fault-never-true = its `when` was not true before the programs finished, or its `node` had no value
report-fact-omits-sends = fact `{ $name }` leaves out the sends of `repeat forever`; to measure them, give the loop a count or an `until`
report-fact-no-value = fact `{ $name }` has no value: { $why }
report-ambiguous-sends = several sends to { $topic } have the value { $value }, and their records cannot be told apart; use distinct values, e.g. v{"{"}i{"}"}
report-needs-drain = it needs the log's records; add a consumer whose program calls drain(TOPIC)
report-no-sends = no send was measured
report-did-not-happen = it uses something that did not happen, such as the first of an empty list
replay-diverged = the replay differs from its first run before event { $event }
stall-blocked = { $why } The call blocks for up to { $ms } ms (`max.block.ms`), and then fails.
stall-topic = The topic `{ $topic }` does not exist, and the broker has not created it. Create it, or check its name.
stall-partition = The topic `{ $topic }` has no partition { $partition }: its last is { $last }. Add partitions, or send to another one.
stall-metadata = The producer has not received the metadata of `{ $topic }`.
stall-no-broker = The producer cannot fetch the metadata of `{ $topic }`: { $why }.
stall-buffer = The producer's `buffer.memory` is full of unacknowledged records.
stall-callback = A callback is blocking the producer's only I/O thread, which sends nothing and fetches no metadata until it returns. Do that work in another thread.
stall-linger = The producer waits up to { $ms } ms (`linger.ms`) for its batch to fill. `flush()` sends it at once.
stall-unacknowledged = Records for `{ $partition }` are not acknowledged: { $why }. The producer tries for up to { $ms } ms (`delivery.timeout.ms`).
stall-no-response = the producer has had no response yet
stall-unsent = the producer has not sent them yet
stall-no-producer-id = the producer has no producer id yet
stall-stale-leader = the producer does not know yet that broker { $node } is the leader
stall-partitioner = the partitioner chose it, but the topic's last partition is { $last }
stall-error = the last error was { $error }
stall-min-isr = with `acks=all`, the leader needs { $needed } replicas in the ISR (`min.insync.replicas`), but has { $count }
stall-follower = with `acks=all`, the leader waits for broker { $node }, which is in the ISR but is { $state }

outage-down = down
outage-starting = still starting
outage-paused = paused
outage-unreachable = unreachable
outage-broker = broker { $node } is { $state }
outage-no-broker = no broker is running
outage-leader = the leader, broker { $node }, is { $state }
outage-no-leader = the partition has no leader
outage-no-replica = the partition has no leader, because every broker that stores it is down
outage-coordinator = its coordinator, broker { $node }, is { $state }
outage-no-coordinator = the group has no coordinator

idle-no-topic = No topic matches its subscription yet. Run a producer.
idle-no-records = There are no records in { $topics } yet. Run a producer, or check the topic's name.
idle-deleted = The records in { $topics } have been deleted. Run a producer.
idle-unreplicated = The records of `{ $partition }` are above the high watermark, so no consumer can read them yet.
idle-unavailable = It cannot read `{ $partition }`: { $why }.
idle-joining = It is waiting for the group `{ $group }` to assign partitions.
idle-assignment-pending = The group `{ $group }` lists partitions for it, but it has not taken them yet.
idle-no-coordinator = It cannot get partitions from the group `{ $group }` now: { $why }.
idle-departed-member = A member of the group `{ $group }` has gone without leaving it. The group waits for that member until its session times out.
idle-no-partition = The group `{ $group }` has given it no partition. Each partition has one reader in a group, so add partitions or use another `group.id`.
idle-paused = All its partitions are paused. Call `resume`.
idle-open-transaction = A transaction is still open, and with `isolation.level=read_committed` it reads no further until that ends.
idle-empty-partitions = Its partitions have no records. The topic's records are in other partitions.
idle-latest = It started after the existing records, because `auto.offset.reset` is `latest`. Send new records, or set that to `earliest` and use a new `group.id`.
idle-committed = The group `{ $group }` has already committed all existing records. Send new records, or read them again with a new `group.id` and `auto.offset.reset=earliest`.
idle-out-of-range = Its offset was out of range, so `auto.offset.reset=latest` has moved it to the end of the log.
idle-aborted = The existing records belong to aborted transactions, and with `isolation.level=read_committed` it skips those.
idle-reached-end = It has reached the end of each partition.
idle-at-end = Its position is at the end of each partition. Send new records, or call `seekToBeginning`.
idle-share-start = The share group `{ $group }` has started after the existing records. Send new records, or use a new group with `share.auto.offset.reset=earliest`.
idle-share-finished = The share group `{ $group }` has already finished the existing records. Send new records.
idle-undiscovered = It has not found the topic `{ $topic }` yet. It looks for new topics only when it refreshes its metadata.
idle-no-broker = It cannot reach the cluster: { $why }. It keeps trying to connect.
idle-tool-latest = A new group starts at the end of the log, so it gets only new records. For the earlier ones, use `--from-beginning` with a new group.
idle-tool-committed = The group `{ $group }` has already committed all existing records. To read them again, use `--from-beginning` with a new group.
idle-tool-at-end = It started at the end of the log, so it gets only new records.
reason-ended = Before it ended: { $why }
reason-unassigned = No member reads `{ $partitions }` yet. The group finds a new partition only when the member that assigns them refreshes its metadata.
reason-fetch-wait = The broker holds its fetch until there are `fetch.min.bytes`, or `fetch.max.wait.ms` has passed.
reason-stale-producer = `{ $topic }` has { $count } partitions now, but it uses only { $known } until it refreshes its metadata.
reason-sticky = Records without a key stay on one sticky partition, here `{ $partition }`, until that has got `batch.size` bytes.
reason-retention-check = Records are past their retention, but stay until the broker's next retention check.
reason-retention-age = Retention deletes whole segments, once the newest record of one is older than `retention.ms`.
reason-retention-size = Retention deletes only whole segments, and only if `retention.bytes` remain without them. `segment.bytes` or `segment.ms` starts a new segment.
reason-active-segment = Compaction leaves the active segment alone, so a key's older values stay until `segment.ms` or `segment.bytes` starts a new one.
run-fault-missed = fault { $number } of the lab never began, so the program has not met it
