## The checker of exercises

check-passed = Passed { $count } { $count ->
        [one] run
       *[other] runs
    }: { $kinds }. That is no proof: other faults and timings were not tried.
check-passed-untried = { $passed } This program has no step for { $faults }.
check-no-steps = The program does nothing: it never sends, handles, writes or commits a record.
check-no-handle = A record counts as handled only through the supplied `handle(record)`, which this program does not call.
check-failed = Failed in run { $number }.
check-incomplete = Incomplete. { $count ->
        [one] One run
       *[other] { $count } runs
    } found no mistake, but that is not a pass.
check-too-many-steps = The program takes more steps than the checker records, so the later ones get no faults. The limit is { $max } steps for a data set.
check-send-outside-transaction = A `send` threw because no transaction was open. Kafka's producer still buffers such a record, and the next transaction can commit it. The checker cannot try that, so call `send` only inside a transaction.
check-unfinished-backlog = The program did not work through about 200 numbered copies of its records, such as { $record }. So it may still commit too early after many records, or after some time.
check-unjudged-backlog = Among about 200 more records, the program worked on one whose offset it had already committed. A requirement does not apply to those records, so the checker cannot tell whether a crash there violates it.
check-no-exercise = { $name } is not an exercise. `steplog list exercise` lists the built-in ones.
check-exercise-first = expected an exercise and a Java file, as in `steplog grade lose-no-order Billing.java`
check-no-solution = { $name } has no `solution`
check-never-idle = The program never finishes its work. After { $seconds } s it still receives, sends or writes, or its group still rebalances.
check-too-many-events = The program loops without waiting, so its run cannot be finished. Give `poll` a timeout such as 100 ms, or sleep between attempts.
check-unmet-and-stopped = { $unmet } That was so when the run reached its limit of events.
check-busy = it computes without waiting. Block in `poll`, `get` or `sleep` instead of spinning.
check-stopped = The program cannot be checked: { $why }
check-race = The program has a data race: { $why }.
check-offline = { $partition } has no leader, so its records cannot be checked.
check-no-fault = No fault was needed for that.
check-crash-between = The process crashed after { $after }, before { $before }.
check-crash-before = The process crashed before { $before }.
check-crash-after = The process crashed right after { $after }.
check-lost-response = The response was lost when { $step }.
check-later = A second fault followed. { $cause }
check-again = Then the same happened again.
check-outage = The broker crashed just before the producer sent a batch, and was down for { $seconds } s.
check-expiry = The partition was offline for { $seconds } s, which is longer than a producer retries by default.
check-until-expiry = The broker crashed just before the producer sent a batch, and was down for { $seconds } s. That is long enough for the send to expire.
check-expiry-after = { $expiry } That began after { $step }, before any response.
check-hang-returns = `handle` did not return for { $record } until { $seconds } s had passed, and then the process crashed.
check-hang = `handle` did not return for { $record }, and { $seconds } s later the process crashed.
check-connection-closed = The connection closed right after { $step }.
check-repeats = Without any fault, { $step } at least { $count } times.
check-reads-own-records = The program reads { $topic }, to which it also sends, so it gets its own records again. Subscribe to only its input topics. Without a `subscribe`, the supplied `consumer` reads every topic.
check-task-failed = A task of an executor threw this exception. Only its `Future` reports that: { $exception }
check-long-failover = The leader crashed after its followers had been cut off for { $seconds } s.
check-failover = The leader crashed while its followers were behind.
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
check-step-produce = the producer sent { $what } to the broker
check-step-fail = the exception reached { $who }
check-step-commit = { $who } committed { $what }
check-step-auto-commit = the consumer committed { $what } automatically
check-step-send-offsets = { $who } added offsets to the transaction
check-step-commit-transaction = { $who } committed the transaction
check-step-abort-transaction = { $who } aborted the transaction
check-passed-uncaught = { $passed } Even without faults, it has an uncaught exception: { $exception }
check-failed-after = Failed in run { $number }. So far it has survived { $faults }.
check-failed-data = Failed in run { $number }, with other data: { $data }.
check-failed-schedule = Failed in run { $number }, in which threads were delayed as on a busy machine.
check-failed-auto-commit = Failed in run { $number }, in which the automatic commit was due right after each batch of records. In a long run, its interval can end at any `poll`.
check-failed-racing-commit = Failed in run { $number }, in which each automatic commit included the records that the same `poll` returned. With `group.protocol=consumer`, Kafka's consumer can do that at any `poll`. Set `enable.auto.commit=false`, and commit after the work.
check-failed-races = Failed in run { $number }, in which threads were delayed inside the collections that they share.
check-failed-backlog = Failed in run { $number }, in which about 200 more records arrived, half of them after a pause. They are numbered copies of the earlier ones. Some mistakes show only after many records, or after some time.
check-with = Checked with { $faults }.
check-with-long = { $sentence } A fault can last for over a minute, or for over 100 retries.
check-with-data = { $sentence } Other data: { $data }.
check-delayed-threads = delayed threads
check-runs-without-faults = { $count } without faults
check-runs = { $count } with { $fault }
check-runs-pairs = { $count } with two faults
check-a-crash = a crash
check-a-lost-response = a lost response
check-a-retriable-error = a retriable error
check-a-reject = a rejected record
check-a-outage = a broker outage
check-a-hang = a hanging call
check-a-failover = a failover
check-a-rebalance = a second instance
check-a-shutdown = a graceful shutdown
check-a-slow = a late response
check-a-throw = an exception in processing
check-a-expiry = a send that expires
check-a-pause = a stall while another instance takes over
check-retriable-error = The batch with { $record } failed with NOT_ENOUGH_REPLICAS, an injected error that a producer can retry.
check-reject = The broker rejected each request with { $record } as INVALID_RECORD, an injected error that the producer does not retry.
check-rebalance = A second instance of the program started just before { $step }.
check-instance-at-start = A second instance of the program started at the same time as the first.
check-shutdown = The process was told to shut down, as in a deployment, before { $step }.
check-slow = The response was delayed for { $seconds } s when { $step }.
check-throw = An injected exception was thrown before { $step }.
check-pause = The process stalled before { $step }. A second instance started, and then the first one continued.
check-pause-clients-first = The process stalled before { $step }. A second instance started, and then the first one continued, with its clients' background threads first. With `group.protocol=consumer` and no rebalance listener, its consumer rejoins the group there, and `groupMetadata()` no longer fences the old poll.
check-zombie = The process has stopped working but has not exited, so nothing restarts it. A thread that is not a daemon keeps it alive: shut a pool down in `finally`.
check-endless-retry = The program has sent { $record } more than { $count } times, although the broker will never accept it.

## The history of a record

history-process-and-line = { $name }, line { $line }
history-times = { $sentence } ({ $count } times)
history-more = … { $count } more
history-incomplete = … the rest of the run was not recorded
history-offset = offset { $offset } of { $topic }-{ $partition }
history-past = { $place }, past { $what }
history-not-past = { $place }, with { $what } still to come
history-back = { $place }, back before { $what }
history-polled = polled { $what }
history-poll-threw = `poll` threw at { $what }, { $place }
history-seek = moved the position to { $place }
history-position = the consumer resumed at { $place }
history-no-offset = no offset was committed, so `{ $setting }` chose { $place }
history-out-of-range = the position was out of range, so `{ $setting }` chose { $place }
history-commit = committed { $place }
history-auto-commit = the consumer automatically committed { $place } (`enable.auto.commit`)
history-commit-short = committed { $place }, which is { $what } itself. A commit names the next offset to read
history-send-other = passed other bytes than those of { $what } to the producer
history-acks-0 = the producer has `acks=0`, so it waits for no response, and idempotence is off
history-acks-1 = the producer has `acks=1`, so it waits only for the leader, and idempotence is off
history-no-retries = the producer has `retries=0`, so it sends a batch only once, and idempotence is off
history-no-idempotence = the producer has `enable.idempotence=false`, so a retry can repeat or reorder records
history-send-offsets = added to the transaction { $place }
history-send-offsets-short = added to the transaction { $place }, which is { $what } itself. A commit names the next offset to read
history-commit-failed = the commit of offsets failed with { $class }
history-handled = handled { $what }
history-threw = `{ $call }` threw for { $what }
history-wrote = wrote { $what } = { $value } to the table { $table }
history-found = found { $key } in the table { $table }, and inserted nothing
history-deleted = deleted { $what } from the table { $table }
history-commit-database = committed the database transaction
history-rolled-back = the database transaction was rolled back
history-send = passed { $what } to the producer
history-produce = the producer sent { $what } to the broker
history-acknowledged = { $what } was acknowledged at { $place }
history-reported = the send of { $what } was reported as successful
history-send-failed = the send of { $what } failed with { $class }
history-commit-transaction = requested the commit of the transaction
history-abort-transaction = requested the abort of the transaction
history-transaction-failed = ending the transaction failed with { $class }
history-uncaught = the thread { $thread } ended with an uncaught { $class }
history-started = a new process started
history-crashed = the process was killed
history-interrupted = the process began to shut down
history-paused = the process stalled
history-resumed = the process continued
history-broker-crashed = broker { $node } crashed

## `steplog grade` with several files

grade-file = File
grade-result = Result
grade-reason = Reason
grade-passed = passed
grade-failed = failed
grade-incomplete = incomplete
grade-invalid = error
grade-total = { $passed } of { $count } passed.
grade-total-skipped = { $passed } of { $count } passed, and { $skipped } skipped.
grade-skipped = skipped
grade-part = It is part of { $path }.
grade-hidden = Its name begins with a dot.
grade-empty-folder = The folder is empty.
grade-not-java = It is not a .java file. If it is an answer, rename or extract it.
grade-own-effect = Line { $line } declares its own `{ $name }`, or an edited copy of the stand-in. The check sees only calls of the exercise's `{ $name }`, so remove that declaration or undo the edit.
grade-no-files = there is no .java file in { $path }
