## Tokens

syntax-position = 第 { $line } 行，第 { $column } 列：{ $message }
syntax-found-character = { $message }（这里是 `{ $found }`，{ $code }）
syntax-unclosed-string = 字符串缺少结尾的引号
syntax-quoted-json = 这个引号提前结束了字符串：JSON 请去掉外层引号，或改用单引号
syntax-unclosed-json = JSON 缺少结尾的括号：它必须写在一行内
syntax-expected-token = 这里应该是 `{ $token }`
syntax-expected-either = 这里应该是 `{ $first }` 或 `{ $second }`
syntax-expected-one-of = 应为 { $words } 之一
syntax-expected-string = 这里应该是带引号的字符串
syntax-expected-integer = 这里应该是整数
syntax-expected-duration = 这里应该是 { $example }
duration-example = 时长，例如 `20 ms`、`6.5 s` 或 `2 min`（单位：us、ms、s、min、h）

## Names

names-expected-client = 这里应该是客户端的名称
names-expected-topic = 这里应该是 topic 的名称
names-expected-partition = 这里应该是分区的名称
names-unknown-partition = 没有名为 `{ $name }` 的分区
names-unknown-node = 没有节点 `{ $digits }`
names-unknown-label = 所有程序中都没有 `reach { $name }` 语句
names-unknown-table = 没有程序写入表 `{ $table }`

## Types, and the parts of an expression that must have one

type-mismatch = 这里是 { $found }，但 { $subject } 必须是 { $wanted }
type-not-a-list = 这里是 { $found }，但 `{ $name }` 的第 1 个参数必须是列表
type-number = 数字
type-boolean = true 或 false
type-numbers = 数字列表
type-string = 字符串
type-strings = 字符串列表
type-subject-condition = 条件
type-subject-node = 节点
type-subject-left = `{ $operator }` 的左侧
type-subject-right = `{ $operator }` 的右侧
type-subject-after = `{ $operator }` 后面的内容
type-subject-argument = `{ $function }` 的第 { $number } 个参数

## Expressions

expression-trailing-text = 多出了 `{ $rest }`：这里应该是运算符或表达式的结尾
expression-single-equals = `=` 不是运算符：比较请使用 `==`
expression-single-slash = `/` 不是运算符：请使用向下取整的除法 `//`
expression-foreign-operator = `{ $found }` 不是运算符：请使用 `{ $operator }`
expression-too-many-operators = 一个表达式最多有 { $max } 个运算符
expression-too-deep = 表达式最多嵌套 { $max } 层
expression-expected-operand = 这里应该是数字、列表、度量或函数
expression-fractional-time = 表达式中的时间必须是整数毫秒
expression-expected-number = 这里应该是整数，或 `6.5 s` 这样的时长
expression-chained-comparison = 比较不能连写：请用 `and` 连接
expression-not-nullable = 只有 `key`、`value` 和 `header(NAME)` 可能是 `null`：请用 `==` 或 `!=` 比较
expression-mixed-list = 列表的元素要么都是数字，要么都是带引号的字符串
expression-unknown-fault = 没有第 `{ $digits }` 个 [[fault]]：序号从 1 开始
expression-invalid-send = `{ $digits }` 不是发送的序号：序号从 0 开始
expression-reads-simulator = `{ $name }` 读取的是模拟器的状态：只能用在 [[step]]、[[counter]] 和 [[bar]] 中
expression-queries-cluster = `{ $name }(…)` 会查询集群，只能用在 admin 客户端的 `wait until` 中：请先保存结果，例如 `x = describe(t-0)`，再读取 `x.{ $name }`
expression-unknown-function = 没有名为 `{ $name }` 的函数
expression-unknown-event = 没有名为 `{ $name }` 的事件类型
expression-unknown-api = 没有名为 `{ $name }` 的 API
expression-unknown-measure = 没有名为 `{ $name }` 的度量或计数器
expression-needs-quotes = 字符串需要加引号
expression-unknown-batch-field = 批次没有 `{ $field }` 字段
expression-unknown-response-field = 响应没有 `{ $field }` 字段
expression-unknown-record-field = 消息没有 `{ $field }` 字段：请使用 `key`、`value`、`offset`、`partition`、`topic` 或 `header(名称)`
expression-unknown-result-field = `{ $kept }` 没有 `{ $field }` 字段
expression-result-fields = 可用的字段有 { $fields }
expression-expected-header = 这里应该是 header 的名称
expression-needless-braces = 表达式不需要花括号：请去掉它们
expression-leader-needs-argument = `leader` 需要指定分区：请写成 `leader({ $topic }-0)`
expression-leader-needs-query = `leader` 需要指定分区：请在 admin 客户端中运行 `x = describe({ $topic }-0)`，再写 `x.leader`
expression-extra-argument = 这里应该是 `)`：`{ $function }` 没有更多参数
expression-expected-id = 这里应该是消费组 id 或事务 id

## Conditions that cannot hold

never-true = 这个条件永远不会成立：{ $reason }
never-constant = 它是常量
never-in-range = 无论两侧取什么值，比较的结果都是 false
never-this-state = `{ $function }` 的值不可能是 `{ $text }`
never-known-states = 可用的值有 { $values }
never-any-sends = 其中的列表只包含程序在 `repeat forever` 之外发送的消息，而这样的消息一条也没有：请使用 `total_sent()`、`total_acknowledged()` 或 `total_failed()`

## Statements and blocks

program-empty = 程序至少要有一条语句
program-trailing-text = 多出了 `{ $rest }`：这里应该是行尾
program-misplaced-increment = `+=` 只能写在 `on ok:` 等 `on` 语句后面：要统计消息条数，请写 `handle as { $word }`，再读取 `{ $word }.count`
program-expected-statement = 这里应该是语句
program-unknown-statement = 没有 `{ $word }` 这种语句
program-use-wait = 没有 `sleep` 这种语句：请使用 `wait`，例如 `wait 1 s`
program-use-else-if = 没有 `{ $word }` 这种语句：请使用 `else if`
program-unmatched-indentation = 缩进与外层的任何一行都对不上：请使用相同的空格或制表符
program-unexpected-indentation = 这里不应缩进：语句块的第一行要以 `:` 结尾
program-too-deep = 语句块最多嵌套 { $max } 层
program-empty-block = 语句块下面至少要有一行缩进的语句
program-expected-count = 这里应该是 1 到 { $max } 之间的次数，或 `until`
program-too-many-iterations = 嵌套的 repeat 共循环 { $total } 次，上限是 { $max }
program-try-without-catch = `try:` 块后面需要一个缩进相同的 `catch:`
program-catch-without-try = `catch:` 必须紧跟缩进相同的 `try:` 块
program-else-without-if = `else` 必须紧跟缩进相同的 `if` 或 `else if` 块
program-use-not-first = `use` 必须是第一条语句
program-waits-for-itself = 程序不能等待自己
program-needs-kind = `{ $word }` 需要 `kind = "{ $kind }"` 的客户端
program-duplicate-key = 这个键出现了两次
program-sets-bootstrap = `bootstrap.servers` 由运行模式设置
program-expected-config-key = 这里应该是配置项，例如 `linger.ms`
program-expected-setting = 这里应该是键和值，例如 `acks=1`

## Sending

program-await-without-send = `await` 前面需要有 `send`
program-not-awaitable = 只能对 send 使用 await：这里应该是 `send(` 或行尾
program-expected-iteration = 这里应该是循环内的 `{"{"}i{"}"}`
program-expected-header = 这里应该是 header 的名称和值，例如 `trace=a-1`
program-expected-send-option = 这里应该是 `partition 3`、`timestamp 1700000000000` 或 `header name=value`
program-named-argument = `send` 没有命名参数：请写成 `send(TOPIC, KEY, VALUE)`，含有 `=` 的值要加引号
program-unquoted-value = 这里应该是 `,` 或 `)`；含有空格或标点的值要加引号
program-expected-size = 这里应该是 1 到 { $max } 之间的大小，例如 `1000 bytes`
program-duplicate-option = 这个选项出现了两次
program-expected-value = 这里应该是一个值，例如 `v{"{"}i{"}"}`、`"two words"` 或 `null`
program-unknown-raw-field = 原始请求没有 `{ $name }` 字段
program-expected-raw-number = 这里应该是 { $min } 到 { $max } 之间的整数，或 `{"{"}i{"}"}`

## Placeholders

program-unquoted-braces = 含有花括号的值要加引号
program-unclosed-placeholder = 占位符 `{"{"}{ $word }` 缺少 `{"}"}`
program-unknown-placeholder = 没有 `{"{"}{ $word }{"}"}` 这个占位符：请使用 { $known }；要写花括号本身，请在反引号字符串里用 `\{"{"}`
program-literal-placeholder = `{"{"}{ $word }{"}"}` 在这里不是占位符，会原样保留：如果本意如此，请在反引号字符串里写 `\{"{"}`
program-needs-loop = `{"{"}i{"}"}` 只能用在循环内
program-needs-record = `{ $word }` 只能用在 `for each record:` 下面

## Callbacks and plugins

program-expected-callback = 这里应该是 `on` 加上 { $words } 之一
program-callback-needs-send = 这一行必须缩进，并紧跟在 send 语句下面
program-callback-needs-call = 这一行必须缩进，并紧跟在可能失败的客户端调用下面
program-callback-needs-subscribe = 这一行必须缩进，并紧跟在 `subscribe` 下面
program-expected-counter = 这里应该是 `successes += 1` 这样的计数器，或 `print "…"`
program-counter-is-measure = `{ $name }` 是内置的度量：请给计数器换个名称，例如 `{ $name }_count`
program-misplaced-partitioner = 只有生产者可以有 `partitioner:`，而且只能有一个
program-interceptor-name = 拦截器需要一个不重复的名称，例如 `Prefix`
program-plugin-not-first = 这个块必须写在第一条语句之前
program-rule-after-others = `others` 后面不能再有规则
program-expected-hook = 这里应该是 `print "…"` 或 `throw "…"`；on send 还可以用 `prefix "…"` 或 `header name=value`
program-partitioner-needs-others = 分区器的最后一条规则要覆盖其余所有 key，例如 `others: hash 0, 1`
program-expected-partition = 这里应该是分区编号

## Consuming

program-expected-poll-goal = 这里应该是 `5 records`、`assigned`、`caught up` 或条件
program-handle-needs-record = `handle` 需要一条当前消息：请把它放在 `for each record:` 下面，或写成 `handle all`
program-expected-handle-name = 这里应该是名称，例如 `handle as reread`
program-workers-not-started = `workers.start(线程数)` 必须是第一条语句，或紧跟在 `use` 后面
program-expected-workers-method = 这里应该是 `start`、`submit` 或 `wait`
program-expected-threads = 这里应该是 1 到 { $max } 之间的线程数
program-needs-use = `{ $word }` 只能用于程序以 `use PRODUCER` 开头的消费者
program-needs-producer = `{ $word }` 只能用于生产者，或程序以 `use PRODUCER` 开头的消费者
program-expected-position = 这里应该是 { $beginning }、{ $end } 或位移

## What a share consumer lacks

program-share-assign = 共享消费者不能自己选择分区：请使用 `subscribe(TOPIC)` 和 `poll`
program-share-seek = 共享消费者没有消费位置：要再次收到一条消息，请使用 `acknowledge(release)`
program-share-offsets = 共享消费者不提交位移：请先用 `acknowledge`，再用不带参数的 `commit_sync`
program-share-pattern = 共享消费者不能按正则表达式订阅：请逐个列出 topic
program-share-assignment = 共享消费者无法查询分配到的分区：请使用 `poll until 1 record` 或条件
program-share-callback = 共享消费者的 `commit_async` 没有回调：请使用 `commit_sync`
program-share-listener = 共享消费者没有再均衡监听器：请删除这一行
program-share-interceptor = 共享消费者不支持拦截器：请删除这个语句块

## The database, administration and queries

program-misplaced-db-seek = `db.seek` 只能用在 `on assigned:` 后面
program-unknown-db-method = 没有 `db.{ $word }` 这个方法
program-expected-table = 这里应该是表名，例如 `orders`
program-expected-first-offset = 这里应该是要保留的第一个位移
program-expected-new-topic = 这里应该是新 topic 的名称
program-null-topic-setting = 新 topic 的配置不能是 null
program-expected-id = 这里应该是消费组 id 或事务 id
program-no-result = `{ $word }` 没有可以保存的结果
program-result-conflict = `{ $name }` 已经保存了另一种结果
program-invalid-result-name = `{ $name }` 不能用作结果的名称：请使用英文字母、数字和 `_`，且不能是 `batch`
