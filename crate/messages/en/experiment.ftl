## A file

file-no-built-in = there is no built-in experiment `{ $name }`
file-line-has = { $message } (this line has { $pasted })
file-with-choices = { $message } (with { $choices })
file-invalid = this is not a valid experiment
file-is-json = this looks like JSON, but an experiment file is TOML
file-empty = this file is empty: an experiment starts with a [[topic]] and a [[client]]
file-full-size-varies = `full_size` cannot depend on a knob: name one experiment
file-full-size-is-itself = `full_size` must name another experiment
file-twin-in-page = the page and the npm package cannot load a built-in twin: write its scenario under [twin.{ $name }], as `steplog new --from` does
file-invalid-twin = a twin must be a table with a name, e.g. [twin.fixed]
file-unused-twin = no knob selects the twin `{ $name }`: name it in a knob's `experiments`, or remove it
file-lesson-key-in-twin = `{ $key }` has no effect in a twin: move it to the top level
file-twin-has-errors = the twin `{ $name }` has errors
file-twin-lacks-knob = { $knob }={ $value } would have no effect on the twin `{ $name }`: declare the same knob in { $file }

## Tables and keys

file-a-localized-string = a string, or {"{"} en = "…", zh = "…" {"}"}
file-must-be = { $subject } must be { $what }
file-unknown-key = { $table } has no key `{ $key }`
file-its-keys = its keys are { $keys }
file-invalid-value = invalid value `{ $value }`
file-expected-one-of = expected one of { $values }
file-a-string-with = a string with { $content }
file-an-experiment = an experiment
file-missing-key = { $table } needs `{ $key }`: { $what }
file-a-table = a table
file-a-string = a string
file-a-boolean = true or false
file-a-party = a node id or a client name
file-a-party-list = a list of node ids and client names
file-a-list-of-node-lists = a list of lists of nodes, e.g. [[1, 2], [2, 3]]
file-a-string-list = a list of strings
file-an-integer-list = a list of whole numbers
file-an-integer = a whole number
file-a-table-list = a list of tables: write { $name }
file-a-setting-value = a string, a 64-bit number, true or false
file-set-twice = `{ $name }` is set twice
file-expected-literal = expected a whole number, true, false, a string, or a list of numbers or of strings

## Cluster, topics and clients

file-too-many-nodes = this cluster has { $count } nodes, but the limit is { $max }
file-no-controller = a cluster needs at least one node with the role `controller`
file-invalid-node-id = a node's `id` must be unique and not negative
file-no-roles = `roles` needs "broker", "controller" or both
file-unknown-feature = there is no feature `{ $name }`
file-feature-level = `{ $name }` has a level from { $min } to { $max }
file-too-few-brokers = replication factor { $replication_factor } needs as many brokers, but the cluster has { $brokers }: add a [[cluster.node]] for each
file-too-many-partitions = the topics have { $total } partitions, but the limit is { $max }
file-assignment-differs = `assignment` makes this { $implied }: remove `{ $key }`
file-at-least-one = `{ $key }` must be at least 1
file-unknown-broker = there is no broker { $unknown }
file-invalid-assignment = `assignment` needs the same number of different brokers for each partition, e.g. [[1, 2], [2, 3]]
file-metadata-topic = `{ $name }` is Kafka's internal metadata topic: choose another name
file-duplicate-topic = there is already a topic `{ $name }`, or one that differs only in `.` and `_`
file-unknown-topic-setting = `{ $key }` is not a topic setting
file-too-many-clients = there are { $count } clients, but the limit is { $max }
file-empty-client-name = a client's name cannot be empty
file-reserved-client-name = the name `{ $name }` is reserved for the client that creates the topics
file-duplicate-client = there is already a client `{ $name }`
file-empty-client-label = a client's label cannot be empty
file-sets-bootstrap-servers = `bootstrap.servers` is set by the run mode: remove it, and use --bootstrap
file-unknown-fact = there is no fact `{ $name }`
file-duplicate-run-mode = `{ $mode }` is already in `places` or in another [[left_out]]
file-rules-off-on-real-nodes = `rules_off` works only in the run modes `page` and `run`: rules cannot be disabled on real nodes
file-run-mode-unlisted = it is not listed in `places`
file-run-mode-keeps-rules = only the simulator can disable protocol rules
file-node = node { $id }
file-group-key-on-share-consumer = `{ $key }` cannot be set on a share consumer: run `{ $statement }` in an admin client

## Programs

file-use-needs-producer = `{ $name }` must be a client with `kind = "producer"` and no `program`
file-producer-used-twice = another program also uses `{ $name }`: give each program its own producer
file-acknowledge-needs-explicit = `acknowledge` needs `"{ $key }" = "explicit"` in the client's config
file-unknown-id = no client has the { $key } `{ $id }`
file-too-much-data = with this line the programs write { $total } MiB, counting replicas, but the limit is { $max } MiB: use fewer or smaller records

## Faults and facts

file-batches-and-bytes = a power cut loses either `batches` or `bytes`: remove one
file-unknown-log-dir = `log_dir` counts from 0, and node { $node } has { $count } in `log.dirs`
file-invalid-link = `between` names the two ends of a link: nodes by id, clients by name, e.g. [1, "reader"]
file-restart-too-early = `{ $key }` must be later than the crash, including `dying_ms`
file-several-restarts = give only one of `start_at`, `start_after` and `start_when`
file-boot-without-restart = `boot_ms` needs a `start_at`, `start_after` or `start_when`
file-nth-is-zero = `nth` counts from 1
file-duplicate-response = `send-again` needs `direction = "request"`: a client cannot handle a duplicate response
file-not-a-frame-action = this action does not apply to a frame
file-duplicate-fact = there is already a fact `{ $name }`: give each a unique `name`
file-a-value-or-range = a value, or a range {"{"} min = …, max = … {"}"}
file-expected-type = `expected` is { $given }, but `is` gives { $found }
file-use-count = use count(…)
file-a-range = a range
file-remove-quotes = remove the quotes
file-invalid-range-end = `{ $key }` must be a whole number or a duration
file-empty-range = `min` is greater than `max`
file-book-figure = the figure in the book
file-invalid-source = `source` must be a file and a pointer into it, e.g. tests/oracle/facts/acks0.json#/stable/sent

## Knobs

file-too-many-knobs = a lesson has at most { $max } knobs: remove one
file-knob-with-only = a [[knob]] cannot have `only`: every knob exists for all values of the others
file-too-many-combinations = the knobs have { $combinations } combinations, but at most { $max } are allowed: remove some values
file-invalid-knob-name = a knob's name consists of letters or Chinese characters, digits, `.`, `_` and `-`
file-duplicate-knob = there is already a knob `{ $name }`: rename one
file-a-label = a label
file-expected-twin = expected the name of a built-in experiment, or of a [twin.NAME] in this file
file-twin-for-default = a knob's default runs this file's own scenario: name twins only for its other values
file-several-twin-knobs = only one knob can have `experiments`: use switches for the others
file-undeclared-knob = unknown knob `{ $name }`: declare it in a [[knob]]
file-invalid-knob-condition = `{ $key }` must be a table of knobs and their values, e.g. {"{"} acks = ["0", "1"] {"}"}
file-empty-knob-condition = name at least one value of `{ $knob }`
file-unused-knob = knob `{ $name }` changes nothing: use it in a value, e.g. {"{"} knob = "{ $name }" {"}"}, or in `only`
file-knob-value-type = a knob's value is a string, a whole number, true or false
file-a-value-list = a list of at least two values
file-invalid-knob-value = a knob's value consists of letters or Chinese characters, digits, `.`, `_` and `-`: give it a short name, and use `labels` and a switch for the rest
file-reserved-knob-value = `knob` and `else` are keys of a switch: give this value another name
file-duplicate-knob-value = this value is listed twice: remove one
file-nested-too-deeply = this is nested more than { $max } levels deep
file-invalid-switch = `knob` must be the name of a [[knob]], in quotes
file-missing-case = this switch on `{ $name }` lacks a case: add `{ $key } = …` or `else = …`
file-no-knobs = unknown knob `{ $name }`: this experiment has no knobs
file-unknown-knob = unknown knob `{ $name }`
file-its-knobs = the knobs are { $knobs }
file-unknown-knob-value = knob `{ $knob }` has no value `{ $value }`: its values are { $values }
file-unknown-combination = the lesson has no variant for these knob values

## Loading

file-not-compiled = this is not a compiled lesson, or it has no format version, and this engine reads format version { $version }: check the URL, or compile it again
file-compiled-version = this lesson was compiled to format version { $found }, but this engine reads version { $supported }: serve the lesson and the engine from the same steplog build
file-compiled-corrupt = this compiled lesson is truncated or corrupt: compile it again
file-unknown-experiment = there is no experiment `{ $name }`
file-see-list = see `steplog list`, or give the path of an experiment.toml
file-unreadable = cannot read { $path }: { $why }
file-not-found = cannot read { $path }: { $why }
file-warning = warning: { $warning }
file-error-count = { $count } errors in { $path }
file-too-large = an experiment file can have at most { $max } MiB
file-invalid-utf8 = line { $line } is not UTF-8 text: save the file as UTF-8, or convert it with `iconv -f ENCODING -t UTF-8`, where ENCODING is the one that it has, such as GBK, ISO-8859-1 or UTF-16LE

## Steps, counters and the console

file-empty-chart = the chart would be empty: add a [[bar]], or choose another view
file-use-comparison = compare it, e.g. with `==`
file-too-many-counters = there are { $count } counters, but at most { $max } are shown: remove one, or limit it with `only`
file-an-alarm-counter = a counter with `alarm`
file-a-bar = a bar
file-step-count = a narration has { $min } to { $max } steps, but this one has { $count }: { $fix }
file-add-step = add a [[step]]
file-remove-step = remove one, or limit it with `only`
file-start-not-first = only the first step can have `when = "start"`: use a condition
file-end-not-last = only the last step can have `when = "end"`: use a condition
file-question-in-last-step = the last step shows the answer: move `question` to an earlier step
file-several-questions = an earlier step already has a `question`: keep only one
file-several-file-targets = `files` shows one thing: keep one of `file`, `batch`, `offset`, `timestamp` and `compaction`
file-field-without-file = `field` needs a `file` or a `batch`
file-steps-without-lookup = `steps` needs an `offset` or a `timestamp` to look up
file-invalid-broker = `broker` must be the id of a node
file-a-choice-list = a list of at least two choices
file-choice-type = this choice is { $found }, but `answer` is { $answer_type }: they must be comparable
file-duplicate-choice = the choice { $choice } is listed twice: remove one
file-a-choice = a choice
file-choice-value = what `answer` is compared with
file-empty-step-text = this text is empty: describe what happens at this step
file-unopened-brace = this `{"}"}` has no `{"{"}`: write `{"}}"}` for a literal brace
file-unclosed-brace = this `{"{"}` is not closed: add `{"}"}`, or write `{"{{"}` for a literal brace
file-knob-as-placeholder = `{ $name }` is a knob, and not a value of the run: write `text.knob = "{ $name }"`, and a text for each of its values
file-unclosed-code = this code span is not closed: add a backtick
file-unclosed-bold = this bold text is not closed: add `**`
file-too-many-commands = at most { $max } commands are suggested: remove one
file-invalid-console-path = `{ $path }` cannot name a file: use letters, digits, `.`, `_`, `-` and `/`
file-console-file-too-large = a file of the console can have at most { $max } KiB
file-too-many-console-files = the console can have at most { $max } files
file-needs-java = `{ $key }` is for a client whose program is `java`, or is a listing that is given with this file
file-java-and-program = a client has either a `program` or `java`: remove one
file-java-stops-early = `stop_at` must be after `start_at`
file-java-kind = this program creates no { $kind }: write `kind = "{ $found }"`
file-java-no-main = there is nothing to run: add statements, or a `public static void main(String[] args)`
file-java-ignores-config = `{ $key }` would have no effect: a Java client's `config` is in the supplied `props`, `producer` and `consumer`, and this program uses none of them. Set it in the code, or list it in `fixed`
file-java-fixed = `{ $key }` has no value to fix: set it in this client's `config`
file-java-no-library = the Java class library has not been loaded

## Exercises

file-a-hint = a hint
file-exercise-client = `{ $name }` is not a client with `java`, which an exercise needs as its starter
file-exercise-no-requirement = an exercise needs at least one [[exercise.requirement]], or every program would pass
file-exercise-no-items = `{ $key }` needs at least one of `values`, `topic`, `table`, `handled` or `acknowledged`, as in `{ $key }.values = ["a"]`
file-exercise-table = no client's `tables` has `{ $name }`
file-exercise-topic = there is no [[topic]] `{ $name }`
file-exercise-failover = `failover` needs a [[topic]] with at least two replicas
file-exercise-endless = the script of { $name } has `repeat forever`, so the work of an exercise would never be finished
file-exercise-placeholder = `{ $found }` stands for nothing. Write `{ $known }` for the item that violates the requirement
file-client-fault-boot = `boot_ms` applies only to a node. A Java program starts at once
file-client-fault = only `kind = "kill"` applies to a client, and only to one with `java`. A script has the statement `crash`
listing-unknown-client = the experiment has no client of this name. It has: { $names }
listing-none = none of the Java files has statements or a `main`
file-small-segments = { $message }. For smaller segments, set the topic configuration internal.segment.bytes={ $value }
