## Tokens

syntax-position = line { $line }, column { $column }: { $message }
syntax-found-character = { $message } (found `{ $found }`, { $code })
syntax-unclosed-string = this string has no closing quote
syntax-quoted-json = this quote ends the string: write JSON without the outer quotes, or in single quotes
syntax-unclosed-json = this JSON value has no closing bracket: it must fit on one line
syntax-expected-token = expected `{ $token }`
syntax-expected-either = expected `{ $first }` or `{ $second }`
syntax-expected-one-of = expected one of { $words }
syntax-expected-string = expected a string in quotes
syntax-expected-integer = expected a whole number
syntax-expected-duration = expected { $example }
duration-example = a duration such as `20 ms`, `6.5 s` or `2 min` (units: us, ms, s, min, h)

## Names

names-expected-client = expected the name of a client
names-expected-topic = expected the name of a topic
names-expected-partition = expected the name of a partition
names-unknown-partition = there is no partition `{ $name }`
names-unknown-node = there is no node `{ $digits }`
names-unknown-label = no program has the statement `reach { $name }`
names-unknown-table = no program writes to a table `{ $table }`

## Types, and the parts of an expression that must have one

type-mismatch = this is { $found }, but { $subject } must be { $wanted }
type-not-a-list = this is { $found }, but argument 1 of `{ $name }` must be a list
type-number = a number
type-boolean = true or false
type-numbers = a list of numbers
type-string = a string
type-strings = a list of strings
type-subject-condition = a condition
type-subject-node = a node
type-subject-left = left of `{ $operator }`
type-subject-right = right of `{ $operator }`
type-subject-after = what follows `{ $operator }`
type-subject-argument = argument { $number } of `{ $function }`

## Expressions

expression-trailing-text = unexpected `{ $rest }`: expected an operator or the end
expression-single-equals = `=` is not an operator: use `==` to compare
expression-single-slash = `/` is not an operator: use `//`, which divides and rounds down
expression-foreign-operator = `{ $found }` is not an operator: use `{ $operator }`
expression-too-many-operators = an expression can have at most { $max } operators
expression-too-deep = an expression can be nested at most { $max } levels deep
expression-expected-operand = expected a number, a list, a measure or a function
expression-fractional-time = times in expressions are whole milliseconds
expression-expected-number = expected a whole number, or a duration such as `6.5 s`
expression-chained-comparison = comparisons cannot be chained: join them with `and`
expression-not-nullable = only `key`, `value` and `header(NAME)` can be `null`: compare them with `==` or `!=`
expression-mixed-list = a list has either numbers or strings in quotes
expression-unknown-fault = there is no [[fault]] number `{ $digits }`: they count from 1
expression-invalid-send = `{ $digits }` is not the number of a send: they count from 0
expression-reads-simulator = `{ $name }` reads the simulator: use it only in [[step]], [[counter]] and [[bar]]
expression-queries-cluster = `{ $name }(…)` queries the cluster, so only `wait until` in an admin client can use it: store a result, e.g. `x = describe(t-0)`, and read `x.{ $name }`
expression-unknown-function = there is no function `{ $name }`
expression-unknown-event = there is no kind of event `{ $name }`
expression-unknown-api = there is no API `{ $name }`
expression-unknown-measure = there is no measure or counter `{ $name }`
expression-needs-quotes = a string needs quotes
expression-unknown-batch-field = a batch has no field `{ $field }`
expression-unknown-response-field = a response has no field `{ $field }`
expression-unknown-record-field = a record has no field `{ $field }`: use `key`, `value`, `offset`, `partition`, `topic` or `header(NAME)`
expression-unknown-result-field = `{ $kept }` has no field `{ $field }`
expression-result-fields = it has { $fields }
expression-expected-header = expected a header's name
expression-needless-braces = an expression needs no braces: remove them
expression-leader-needs-argument = `leader` needs a partition: write `leader({ $topic }-0)`
expression-leader-needs-query = `leader` needs a partition: run `x = describe({ $topic }-0)` in an admin client, and write `x.leader`
expression-extra-argument = expected `)`: `{ $function }` takes no further argument
expression-expected-id = expected a group id or a transactional id

## Conditions that cannot hold

never-true = this condition can never be true: { $reason }
never-constant = it is constant
never-in-range = a comparison is false for every value that its sides can have
never-this-state = `{ $function }` is never `{ $text }`
never-known-states = its values are { $values }
never-any-sends = its lists have only the sends of programs, outside `repeat forever`, and there are none: use `total_sent()`, `total_acknowledged()` or `total_failed()`

## Statements and blocks

program-empty = a program needs at least one statement
program-trailing-text = unexpected `{ $rest }`: expected the end of the line
program-misplaced-increment = `+=` can only follow `on ok:` or another `on`: to count records, write `handle as { $word }` and read `{ $word }.count`
program-expected-statement = expected a statement
program-unknown-statement = unknown statement `{ $word }`
program-use-wait = unknown statement `sleep`: use `wait`, e.g. `wait 1 s`
program-use-else-if = unknown statement `{ $word }`: use `else if`
program-unmatched-indentation = this indentation matches no enclosing line: use the same spaces or tabs
program-unexpected-indentation = unexpected indentation: a block starts with a line that ends in `:`
program-too-deep = blocks can be nested at most { $max } levels deep
program-empty-block = this block needs at least one indented line below it
program-expected-count = expected a count from 1 to { $max }, or `until`
program-too-many-iterations = these nested repeats make { $total } iterations, but the limit is { $max }
program-try-without-catch = this `try:` block needs a `catch:` after it, with the same indentation
program-catch-without-try = `catch:` must follow a `try:` block with the same indentation
program-else-without-if = `else` must follow an `if` or `else if` block with the same indentation
program-use-not-first = `use` must be the first statement
program-waits-for-itself = a program cannot wait for itself
program-needs-kind = `{ $word }` needs a client with `kind = "{ $kind }"`
program-duplicate-key = this key is given twice
program-sets-bootstrap = `bootstrap.servers` is set by the run mode
program-expected-config-key = expected a configuration key, e.g. `linger.ms`
program-expected-setting = expected a key and its value, e.g. `acks=1`

## Sending

program-await-without-send = `await` needs an earlier `send`
program-not-awaitable = only a send can be awaited: expected `send(` or the end of the line
program-expected-iteration = expected `{"{"}i{"}"}`, inside a loop
program-expected-header = expected a header's name and value, e.g. `trace=a-1`
program-expected-send-option = expected `partition 3`, `timestamp 1700000000000` or `header name=value`
program-named-argument = `send` has no named arguments: write `send(TOPIC, KEY, VALUE)`, and quote a value that contains `=`
program-unquoted-value = expected `,` or `)`; a value with spaces or punctuation needs quotes
program-expected-size = expected a size from 1 to { $max }, e.g. `1000 bytes`
program-duplicate-option = this option is given twice
program-expected-value = expected a value, e.g. `v{"{"}i{"}"}`, `"two words"` or `null`
program-unknown-raw-field = a raw request has no field `{ $name }`
program-expected-raw-number = expected a whole number from { $min } to { $max }, or `{"{"}i{"}"}`

## Placeholders

program-unquoted-braces = a value with literal braces needs quotes
program-unclosed-placeholder = the placeholder `{"{"}{ $word }` has no `{"}"}`
program-unknown-placeholder = unknown placeholder `{"{"}{ $word }{"}"}`: use { $known }, or `\{"{"}` in backquotes for a literal brace
program-literal-placeholder = `{"{"}{ $word }{"}"}` is not a placeholder here, and stays as written: if you mean that, write `\{"{"}` in backquotes
program-needs-loop = `{"{"}i{"}"}` can only be used inside a loop
program-needs-record = `{ $word }` can only be used below `for each record:`

## Callbacks and plugins

program-expected-callback = expected `on` and one of { $words }
program-callback-needs-send = this line must be indented directly below a send
program-callback-needs-call = this line must be indented directly below a client call that can fail
program-callback-needs-subscribe = this line must be indented directly below `subscribe`
program-expected-counter = expected a counter such as `successes += 1`, or `print "…"`
program-counter-is-measure = `{ $name }` is a built-in measure: give the counter another name, e.g. `{ $name }_count`
program-misplaced-partitioner = only a producer can have a `partitioner:`, and only one
program-interceptor-name = an interceptor needs a unique name, e.g. `Prefix`
program-plugin-not-first = this block must come before the first statement
program-rule-after-others = no rule can follow `others`
program-expected-hook = expected `print "…"`, `throw "…"`, or on send `prefix "…"` or `header name=value`
program-partitioner-needs-others = a partitioner must end with a rule for all other keys, e.g. `others: hash 0, 1`
program-expected-partition = expected a partition number

## Consuming

program-expected-poll-goal = expected `5 records`, `assigned`, `caught up` or a condition
program-handle-needs-record = `handle` needs a current record: put it below `for each record:`, or write `handle all`
program-expected-handle-name = expected a name, e.g. `handle as reread`
program-workers-not-started = `workers.start(THREADS)` must be the first statement, or follow `use`
program-expected-workers-method = expected `start`, `submit` or `wait`
program-expected-threads = expected a number of threads from 1 to { $max }
program-needs-use = `{ $word }` is for a consumer whose program starts with `use PRODUCER`
program-needs-producer = `{ $word }` is for a producer, or a consumer whose program starts with `use PRODUCER`
program-expected-position = expected { $beginning }, { $end } or an offset

## What a share consumer lacks

program-share-assign = a share consumer cannot choose its partitions: use `subscribe(TOPIC)` and `poll`
program-share-seek = a share consumer has no position: use `acknowledge(release)` to receive a record again
program-share-offsets = a share consumer commits no offsets: use `acknowledge`, then `commit_sync` without arguments
program-share-pattern = a share consumer cannot subscribe to a pattern: list the topics
program-share-assignment = a share consumer does not report its partitions: use `poll until 1 record` or a condition
program-share-callback = a share consumer's `commit_async` has no callback: use `commit_sync`
program-share-listener = a share consumer has no rebalance listener: remove this line
program-share-interceptor = a share consumer has no interceptors: remove this block

## The database, administration and queries

program-misplaced-db-seek = `db.seek` can only be used after `on assigned:`
program-unknown-db-method = unknown method `db.{ $word }`
program-expected-table = expected a table's name, e.g. `orders`
program-expected-first-offset = expected the first offset to keep
program-expected-new-topic = expected the new topic's name
program-null-topic-setting = a setting of a new topic cannot be null
program-expected-id = expected a group id or transactional id
program-no-result = `{ $word }` has no result to store
program-result-conflict = `{ $name }` already stores another kind of result
program-invalid-result-name = `{ $name }` cannot name a result: use ASCII letters, digits and `_`, and not `batch`
