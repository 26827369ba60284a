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
replay-diverged = the replay of branch { $branch } differs from its first run before event { $event }
idle-no-topic = No topic matches its subscription yet. Run a producer.
idle-no-records = There are no records in { $topics } yet. Run a producer, or check the topic's name.
idle-joining = It is waiting for the group `{ $group }` to assign partitions. If a member has ended without `close()`, that takes until its session times out.
idle-no-partition = The group `{ $group }` has given it no partition. Each partition has one reader in a group, so add partitions or use another `group.id`.
idle-paused = All its partitions are paused. Call `resume`.
idle-open-transaction = A transaction is still open, and with `isolation.level=read_committed` it reads no further until that ends.
idle-empty-partitions = Its partitions have no records. The topic's records are in other partitions.
idle-latest = It started after the existing records, because `auto.offset.reset` is `latest`. Send new records, or set that to `earliest` and use a new `group.id`.
idle-committed = The group `{ $group }` has already committed the end of each partition. Send new records, or use a new `group.id` to read them again.
idle-at-end = Its position is at the end of each partition. Send new records, or call `seekToBeginning`.
idle-share-start = The share group `{ $group }` starts after the existing records: it has acknowledged them, or its `share.auto.offset.reset` is `latest`. Send new records.

## The checker of exercises

check-passed = Passed { $count } { $count ->
        [one] run
       *[other] runs
    }: { $kinds }. That is no proof: other faults and timings were not tried.
check-passed-untried = { $passed } This program has no step for { $faults }.
check-no-steps = The program does nothing: it never sends, handles, writes or commits a record.
check-no-handle = A record counts as handled only through the supplied `handle(record)`, which this program does not call.
check-failed = Failed in run { $number }.
check-runs-without-faults = 1 without faults
check-runs-crash = { $count } with a crash
check-runs-lost-response = { $count } with a lost response
check-runs-retriable-error = { $count } with a retriable error
check-runs-reject = { $count } with a rejected batch
check-runs-outage = { $count } with an outage
check-runs-hang = { $count } with a hanging call
check-runs-failover = { $count } with a failover
check-runs-rebalance = { $count } with a rebalance
check-runs-pairs = { $count } with two faults
check-no-exercise = { $name } is not an exercise. `steplog list exercise` lists the built-in ones.
check-exercise-first = expected an exercise and a Java file, as in `steplog grade lose-no-order Billing.java`
check-no-solution = { $name } has no `solution`
check-never-idle = The program never finishes its work. After { $seconds } s it still receives, sends or writes, or its group still rebalances.
check-too-many-events = The program loops without waiting, so its run cannot be finished. Give `poll` a timeout such as 100 ms, or sleep between attempts.
check-unmet-and-stopped = { $unmet } That was so when the run reached its limit of events.
check-busy = it computes without waiting. Block in `poll`, `get` or `sleep` instead of spinning.
check-stopped = The program cannot be checked: { $why }
check-offline = { $partition } has no leader, so its records cannot be checked.
check-no-fault = No fault was needed for that.
check-crash-between = The process crashed after { $after }, before { $before }.
check-crash-before = The process crashed before { $before }.
check-crash-after = The process crashed right after { $after }.
check-lost-response = The response was lost when { $step }.
check-retriable-error = A Produce request failed once with NOT_ENOUGH_REPLICAS, an injected error that the producer retries.
check-reject = The broker rejected a batch with INVALID_RECORD, an injected error that the producer does not retry.
check-later = A second fault followed. { $cause }
check-again = Then the same happened again.
check-outage = The broker crashed just before the producer sent a batch, and was down for { $seconds } s.
check-hang = `handle` did not return for { $record }, and { $seconds } s later the process crashed.
check-connection-closed = The connection closed right after { $step }.
check-repeats = Without any fault, { $step } at least { $count } times.
check-task-failed = A task of an executor threw this exception. Only its `Future` reports that: { $exception }
check-failover = The leader crashed while its followers were behind.
check-rebalance = A second instance of the program started, and the group rebalanced, just before { $step }.
check-line = line { $line }
check-the-program = the program
check-it = it
check-item = { $item }
check-offsets = offsets
check-step-handle = { $who } handled { $what }
check-step-write = { $who } wrote { $what } to the table { $table }
check-step-delete = { $who } deleted { $what } from the table { $table }
check-step-commit-database = { $who } committed the database transaction
check-step-send = { $who } passed { $what } to the producer
check-step-produce = the producer sent its batch to the broker
check-step-commit = { $who } committed { $what }
check-step-auto-commit = the consumer committed { $what } automatically
check-step-send-offsets = { $who } added offsets to the transaction
check-step-commit-transaction = { $who } committed the transaction
check-step-abort-transaction = { $who } aborted the transaction
