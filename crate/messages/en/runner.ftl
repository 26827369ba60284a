## Why a program failed

runner-warm-up-failed = the warm-up failed: { $exception }
runner-transaction-open = A transaction is already open. Use db.commit or db.rollback first.
runner-no-transaction = No transaction is open. Use db.begin first.
runner-drain-idle = drain({ $topic }): no records for { $seconds } s

## Limits of a run

runner-stopped = the run stopped because { $because }. Check that every loop ends, or make the run smaller
runner-too-many-bytes = its programs sent, printed or kept more than 1 GiB
runner-too-many-statements = its programs ran more than 50,000,000 statements
runner-java-output-limit = the program was stopped because it printed more than { $max } MiB. Check that every loop ends, or print less
runner-java-client-limit = a run can create at most { $max } Kafka clients, including closed ones. Create a client once, and reuse it

## What --real and --bootstrap cannot do

run-mode-torn-write = a power cut with `bytes` works only in the simulator: run it without --real or --bootstrap
run-mode-needs-simulator = a `{ $verb }` fault needs the simulator: run without --real or --bootstrap
run-mode-needs-sigstop = fault { $number } ({ $kind }) needs the Unix signal SIGSTOP, which Windows does not have: run without --real, or in WSL
run-mode-slow-kill = `kill` with `dying_ms`
run-mode-between-nodes = --bootstrap cannot inject faults between nodes: use --real
run-mode-needs-hook = the experiment's faults need a `{ $name }` command: add --on '{ $name }=COMMAND {"{"}node{"}"}'
run-mode-hook-needs-batches = this power cut removes a given number of batches from each log: add --on '{ $name }=COMMAND {"{"}node{"}"} {"{"}batches{"}"}'
run-mode-bad-hook = --on { $argument }: expected EVENT=COMMAND with EVENT one of { $events }
run-mode-hook-failed = the hook `{ $command }` failed: { $status }
run-mode-other-brokers = the experiment needs the broker ids [{ $wanted }], but the cluster has the ids [{ $found }]
run-mode-other-feature = the experiment needs the feature { $feature }={ $wanted }, but on the cluster it is { $has }
run-mode-other-value = the experiment needs { $key }={ $wanted }, but on broker { $node } it is { $value }
run-mode-unknown-key = the experiment needs { $key }={ $wanted }, but on broker { $node } it is unknown
run-mode-unset-key = the experiment needs { $key }={ $wanted }, but on broker { $node } it is not set

## Why a run in real time has no result

run-mode-interrupted = interrupted
run-mode-unreachable = cannot reach a Kafka cluster at { $bootstrap }: { $error }
run-mode-topics-not-ready = the topics were not ready within 60 s
run-mode-cannot-start-client = cannot start a client
run-mode-cannot-read-features = cannot read the features of { $bootstrap }
run-mode-cannot-read-config = cannot read the configuration of broker { $node }
run-mode-cannot-handle-signals = cannot install signal handlers
run-mode-cannot-start-proxy = cannot start the proxy for network faults
run-mode-cannot-start-runtime = cannot start the async runtime
run-mode-cannot-reserve-ports = cannot reserve ports
run-mode-cannot-create-directory = cannot create a temporary directory
run-mode-nodes-not-started = these nodes did not start within 30 s
run-mode-node-exited = node { $node } exited unexpectedly
run-mode-cannot-start-node = cannot start node { $id }
run-mode-simulator-only = only the simulator supports this fault
run-mode-clients-exited = all client threads have exited
probe-no-response = no response within { $seconds } s
probe-invalid-size = the size of its response is invalid
probe-not-kafka = this does not look like Kafka: { $why }
run-mode-cannot-damage-files = cannot damage the files of node { $node }
run-mode-log-check = log file check of { $name }: `drain` fetched { $count } batches of { $sizes } bytes
run-mode-log-differs = { $fetched }, but no node has these bytes in its log files
run-mode-topics-with-suffix = those that end in { $suffix }
run-mode-topics-left = topics left on the cluster: { $topics }. The run's group ids and transactional ids contain { $suffix } too.
run-mode-delete-topics = to delete the topics: { $command }
run-mode-no-executable = cannot find the steplog executable: { $error }
runner-java-exit = the program exited with status { $code }

## What a Java program has done

activity-records = { $count ->
    [one] { $count } record
   *[other] { $count } records
    }
activity-sent = Sent { $records } to `{ $subject }`
activity-aborted = Sent { $records } to `{ $subject }`, and aborted the transaction
activity-uncommitted = Sent { $records } to `{ $subject }` in a transaction without a successful commit
activity-send-failed = Failed to send { $records } to `{ $subject }`
activity-received = Received { $records } from `{ $subject }`
activity-succeeded = `{ $subject }` succeeded
activity-failed = `{ $subject }` failed
activity-abandoned = Exited without waiting for the result of `{ $subject }`
activity-committed = The committed offsets of the group `{ $group }` are { $offsets }
activity-no-commit = The group `{ $group }` has no committed offsets.
activity-empty-polls = Since it started, `poll` has returned no records.
activity-empty-poll = `poll` returned no records. If records are left to read, call it in a loop, because joining a group can take seconds.
activity-no-poll = Its consumer completed no `poll`, so it read nothing.
activity-none = It printed nothing, and sent and received no records.
activity-unsent = It exited with { $records } for `{ $subject }` unacknowledged
activity-unsent-advice = Records that were still in the producer's buffer are lost, as on a JVM. Call `close()` or `flush()` before the program ends.
activity-open-transaction = It ended without a successful `commitTransaction()`. A `read_committed` consumer gets no record of an uncommitted transaction.
activity-address-replaced = Its `bootstrap.servers` names port { $port }, which this cluster does not have, so steplog replaced the address with the cluster's own.
activity-security-ignored = Its SSL and SASL settings were ignored, because it connects to steplog's cluster, which needs no login.
activity-times-modelled = The time that sends take is modelled. It shows which setting is faster, not how fast Kafka is.
activity-rebalance-delay = On Kafka's defaults the result differs: a new group gets its partitions only after 3 s (`group.initial.rebalance.delay.ms`), and this program does not poll for that long. This cluster assigns them sooner. Poll until `assignment()` is not empty, or seek in `onPartitionsAssigned`.
activity-uncaught = The thread `{ $thread }` ended with an uncaught `{ $class }`.
