## A file

file-no-built-in = 没有名为 `{ $name }` 的内置实验
file-line-has = { $message }（这一行含有 { $pasted }）
file-with-choices = { $message }（当 { $choices } 时）
file-invalid = 这不是有效的实验文件
file-is-json = 这看起来是 JSON，但实验文件的格式是 TOML
file-empty = 文件是空的：实验至少要有一个 [[topic]] 和一个 [[client]]
file-full-size-varies = `full_size` 不能随 knob 变化：请只写一个实验
file-full-size-is-itself = `full_size` 必须是另一个实验
file-twin-in-page = 页面和 npm 包不能为这个文件加载内置实验：请像 `steplog new --from` 那样，把它的场景写在 [twin.{ $name }] 下
file-invalid-twin = `twin` 必须是带名称的表，例如 [twin.fixed]
file-unused-twin = 没有 knob 用到场景 `{ $name }`：请把它写进某个 knob 的 `experiments`，或者删除它
file-lesson-key-in-twin = `{ $key }` 在 `twin` 中不起作用：请把它移到顶层
file-twin-has-errors = 场景 `{ $name }` 有错误
file-twin-lacks-knob = { $knob }={ $value } 对场景 `{ $name }` 不起作用：请在 { $file } 中声明同样的 knob

## Tables and keys

file-a-localized-string = 字符串，或 {"{"} en = "…", zh = "…" {"}"}
file-must-be = { $subject } 必须是 { $what }
file-unknown-key = { $table } 没有 `{ $key }` 这个键
file-its-keys = 可用的键有 { $keys }
file-invalid-value = `{ $value }` 不是有效的值
file-expected-one-of = 应为 { $values } 之一
file-a-string-with = 字符串，内容是 { $content }
file-an-experiment = 实验文件
file-missing-key = { $table } 缺少 `{ $key }`：{ $what }
file-a-table = 表
file-a-string = 字符串
file-a-boolean = true 或 false
file-a-party = 节点 id 或客户端名称
file-a-party-list = 由节点 id 和客户端名称组成的列表
file-a-list-of-node-lists = 节点列表的列表，例如 [[1, 2], [2, 3]]
file-a-string-list = 字符串列表
file-an-integer-list = 整数列表
file-an-integer = 整数
file-a-table-list = 由表组成的列表：请写成 { $name }
file-a-setting-value = 字符串、64 位数字、true 或 false
file-set-twice = `{ $name }` 设置了两次
file-expected-literal = 这里应该是整数、true、false、字符串、数字列表或字符串列表

## Cluster, topics and clients

file-too-many-nodes = 集群有 { $count } 个节点，上限是 { $max }
file-no-controller = 集群至少要有一个角色为 `controller` 的节点
file-invalid-node-id = 节点的 `id` 不能重复，也不能是负数
file-no-roles = `roles` 至少要有 "broker" 和 "controller" 中的一个
file-unknown-feature = 没有 `{ $name }` 这个特性
file-feature-level = `{ $name }` 的级别范围是 { $min } 到 { $max }
file-too-few-brokers = 副本数 { $replication_factor } 需要同样多的 broker，但集群只有 { $brokers } 个：请为每个 broker 添加一个 [[cluster.node]]
file-too-many-partitions = 所有 topic 共有 { $total } 个分区，上限是 { $max }
file-assignment-differs = 按 `assignment`，这个值是 { $implied }：请删除 `{ $key }`
file-at-least-one = `{ $key }` 至少是 1
file-unknown-broker = 没有 broker { $unknown }
file-invalid-assignment = `assignment` 中每个分区的 broker 数量要相同，且不能重复，例如 [[1, 2], [2, 3]]
file-metadata-topic = `{ $name }` 是 Kafka 内部的元数据 topic：请换一个名称
file-duplicate-topic = 已经有 topic `{ $name }`，或者有只在 `.` 和 `_` 上不同的 topic
file-unknown-topic-setting = `{ $key }` 不是 topic 的配置项
file-too-many-clients = 有 { $count } 个客户端，上限是 { $max }
file-empty-client-name = 客户端名称不能为空
file-reserved-client-name = 名称 `{ $name }` 已留给创建 topic 的客户端
file-duplicate-client = 已经有客户端 `{ $name }`
file-empty-client-label = 客户端的 `label` 不能为空
file-sets-bootstrap-servers = `bootstrap.servers` 由运行模式设置：请删除它，改用 --bootstrap
file-unknown-fact = 没有名为 `{ $name }` 的预期结果
file-duplicate-run-mode = `{ $mode }` 已经出现在 `places` 或另一个 [[left_out]] 中
file-rules-off-on-real-nodes = `rules_off` 只能用于 `page` 和 `run` 运行模式：真实节点不能关闭任何规则
file-run-mode-unlisted = 未在 `places` 中列出
file-run-mode-keeps-rules = 只有模拟器能关闭协议规则
file-node = 节点 { $id }
file-group-key-on-share-consumer = 不能在共享消费者上设置 `{ $key }`：请在 admin 客户端中执行 `{ $statement }`

## Programs

file-use-needs-producer = `{ $name }` 必须是 `kind = "producer"` 且没有 `program` 的客户端
file-producer-used-twice = 另一个程序也在使用 `{ $name }`：请给每个程序单独配一个生产者
file-acknowledge-needs-explicit = `acknowledge` 需要在客户端的配置中设置 `"{ $key }" = "explicit"`
file-unknown-id = 没有哪个客户端的 { $key } 是 `{ $id }`
file-too-much-data = 算上副本，程序到这一行共写入 { $total } MiB，上限是 { $max } MiB：请减少消息的数量或大小

## Faults and facts

file-batches-and-bytes = 断电故障只能设置 `batches` 和 `bytes` 中的一个：请删除一个
file-unknown-log-dir = `log_dir` 从 0 开始计数，节点 { $node } 的 `log.dirs` 中有 { $count } 个目录
file-invalid-link = `between` 指定链路的两端：节点用 id，客户端用名称，例如 [1, "reader"]
file-restart-too-early = `{ $key }` 必须晚于宕机时刻（含 `dying_ms`）
file-several-restarts = `start_at`、`start_after` 和 `start_when` 只能设置一个
file-boot-without-restart = `boot_ms` 需要同时设置 `start_at`、`start_after` 或 `start_when`
file-nth-is-zero = `nth` 从 1 开始计数
file-duplicate-response = `send-again` 需要 `direction = "request"`：客户端无法处理重复的响应
file-not-a-frame-action = 这个操作不适用于请求或响应
file-duplicate-fact = 已经有名为 `{ $name }` 的预期结果：请为每个 `[[fact]]` 设置不同的 `name`
file-a-value-or-range = 一个值，或范围 {"{"} min = …, max = … {"}"}
file-expected-type = `expected` 是 { $given }，而 `is` 的结果是 { $found }
file-use-count = 请使用 count(…)
file-a-range = 范围
file-remove-quotes = 请去掉引号
file-invalid-range-end = `{ $key }` 必须是整数或时长
file-empty-range = `min` 大于 `max`
file-book-figure = 书中的数字
file-invalid-source = `source` 必须是文件加上其中的位置，例如 tests/oracle/facts/acks0.json#/stable/sent

## Knobs

file-too-many-knobs = 一节课最多有 { $max } 个 knob：请删除一个
file-knob-with-only = [[knob]] 不能使用 `only`：无论其他 knob 取什么值，每个 knob 都存在
file-too-many-combinations = knob 共有 { $combinations } 种组合，上限是 { $max }：请减少取值
file-invalid-knob-name = knob 的名称只能包含字母、汉字、数字、`.`、`_` 和 `-`
file-duplicate-knob = 已经有名为 `{ $name }` 的 knob：请给其中一个改名
file-a-label = 标签
file-expected-twin = 这里应该是内置实验或本文件中 [twin.NAME] 的名称
file-twin-for-default = knob 的默认值运行的是本文件的场景：只能为其他取值指定别的实验
file-several-twin-knobs = 只有一个 knob 可以设置 `experiments`：其他 knob 请使用分支
file-undeclared-knob = 没有名为 `{ $name }` 的 knob：请先用 [[knob]] 声明
file-invalid-knob-condition = `{ $key }` 必须是由 knob 及其取值组成的表，例如 {"{"} acks = ["0", "1"] {"}"}
file-empty-knob-condition = 请至少写出 `{ $knob }` 的一个取值
file-unused-knob = knob `{ $name }` 没有起任何作用：请在某个值中使用它，例如 {"{"} knob = "{ $name }" {"}"}，或者在 `only` 中使用
file-knob-value-type = knob 的取值只能是字符串、整数、true 或 false
file-a-value-list = 至少有两个值的列表
file-invalid-knob-value = knob 的取值只能包含字母、汉字、数字、`.`、`_` 和 `-`：请取一个简短的名称，其余内容用 `labels` 和分支表示
file-reserved-knob-value = `knob` 和 `else` 是分支的保留键：请给这个取值换个名称
file-duplicate-knob-value = 这个取值出现了两次：请删除一个
file-nested-too-deeply = 嵌套超过了 { $max } 层
file-invalid-switch = `knob` 必须是带引号的 [[knob]] 名称
file-missing-case = `{ $name }` 有一个取值没有对应的内容：请添加 `{ $key } = …` 或 `else = …`
file-no-knobs = 没有名为 `{ $name }` 的 knob：这个实验没有 knob
file-unknown-knob = 没有名为 `{ $name }` 的 knob
file-its-knobs = 现有的 knob 是 { $knobs }
file-unknown-knob-value = knob `{ $knob }` 没有 `{ $value }` 这个取值：可用的值有 { $values }
file-unknown-combination = 这节课没有这种 knob 取值的组合

## Loading

file-not-compiled = 这不是编译后的课程，或者它没有格式版本号，而当前引擎读取的格式版本是 { $version }：请检查 URL，或重新编译
file-compiled-version = 这节课编译成了格式版本 { $found }，但当前引擎读取的是版本 { $supported }：请使用同一次 steplog 构建的课程和引擎
file-compiled-corrupt = 编译后的课程不完整或已损坏：请重新编译
file-unknown-experiment = 没有名为 `{ $name }` 的实验
file-see-list = 请查看 `steplog list`，或给出 experiment.toml 的路径
file-unreadable = 无法读取 { $path }：{ $why }
file-not-found = 无法读取 { $path }：文件不存在（{ $why }）
file-warning = 警告：{ $warning }
file-error-count = { $path } 中有 { $count } 个错误
file-too-large = 实验文件不能超过 { $max } MiB
file-invalid-utf8 = 第 { $line } 行不是 UTF-8 文本：请把文件另存为 UTF-8，或者用 `iconv -f ENCODING -t UTF-8` 转换，其中 ENCODING 是文件现在的编码，例如 GBK、ISO-8859-1 或 UTF-16LE

## Steps, counters and the console

file-empty-chart = 图表没有内容：请添加 [[bar]]，或换一个视图
file-use-comparison = 请写成比较，例如用 `==`
file-too-many-counters = 有 { $count } 个计数器，最多只能显示 { $max } 个：请删除一个，或用 `only` 限定
file-an-alarm-counter = 带 `alarm` 的计数器
file-a-bar = 柱形
file-step-count = 讲解应有 { $min } 到 { $max } 步，现在有 { $count } 步：{ $fix }
file-add-step = 请添加 [[step]]
file-remove-step = 请删除一个，或用 `only` 限定
file-start-not-first = 只有第一步可以写 `when = "start"`：请改用条件
file-end-not-last = 只有最后一步可以写 `when = "end"`：请改用条件
file-question-in-last-step = 最后一步要揭晓答案：请把 `question` 移到前面的步骤
file-several-questions = 前面的步骤已经有 `question`：请只保留一个
file-several-file-targets = `files` 只能显示一项内容：`file`、`batch`、`offset`、`timestamp` 和 `compaction` 请只保留一个
file-field-without-file = `field` 需要同时设置 `file` 或 `batch`
file-steps-without-lookup = `steps` 需要同时设置要查找的 `offset` 或 `timestamp`
file-invalid-broker = `broker` 必须是节点的 id
file-a-choice-list = 至少有两个选项的列表
file-choice-type = 这个选项是 { $found }，而 `answer` 是 { $answer_type }：两者的类型必须相同
file-duplicate-choice = 选项 { $choice } 出现了两次：请删除一个
file-a-choice = 选项
file-choice-value = 与 `answer` 比较的值
file-empty-step-text = 文字是空的：请写出这一步发生了什么
file-unopened-brace = 这个 `{"}"}` 没有对应的 `{"{"}`：要显示花括号，请写 `{"}}"}`
file-unclosed-brace = 这个 `{"{"}` 没有闭合：请补上 `{"}"}`；要显示花括号，请写 `{"{{"}`
file-knob-as-placeholder = `{ $name }` 是 knob，不是运行中的值：请写 `text.knob = "{ $name }"`，再为每个取值写一段文字
file-unclosed-code = 行内代码没有闭合：请补上反引号
file-unclosed-bold = 粗体没有闭合：请补上 `**`
file-too-many-commands = 最多可以推荐 { $max } 条命令：请删除一个
file-invalid-console-path = `{ $path }` 不能用作文件名：请使用字母、数字、`.`、`_`、`-` 和 `/`
file-console-file-too-large = 终端的单个文件不能超过 { $max } KiB
file-too-many-console-files = 终端最多有 { $max } 个文件
file-needs-java = `{ $key }` 只用于以 `java` 编写程序的客户端，或程序来自随本文件给出的 Java 代码块的客户端
file-java-and-program = 一个客户端只能有 `program` 或 `java` 之一：请删除其中一个
file-java-stops-early = `stop_at` 必须晚于 `start_at`
file-java-kind = 这个程序没有创建 { $kind }：请写 `kind = "{ $found }"`
file-java-no-main = 没有可以运行的内容：请添加语句，或 `public static void main(String[] args)`
file-java-ignores-config = `{ $key }` 不会生效：Java 客户端的 `config` 只写入自动提供的 `props`、`producer` 和 `consumer`，而这个程序没有用到它们。请在代码里设置，或把它列入 `fixed`
file-java-fixed = `{ $key }` 没有可以固定的值：请在这个客户端的 `config` 中设置它
file-java-no-library = Java 类库尚未加载

## Exercises

file-a-hint = 提示
file-exercise-client = `{ $name }` 不是带 `java` 的客户端，而练习需要它作为初始代码
file-exercise-no-requirement = 练习至少需要一个 [[exercise.requirement]]，否则任何程序都能通过
file-exercise-no-items = `{ $key }` 需要 `values`、`topic`、`table`、`handled` 或 `acknowledged` 中的至少一项，例如 `{ $key }.values = ["a"]`
file-exercise-table = 没有哪个客户端的 `tables` 包含 `{ $name }`
file-exercise-topic = 没有名为 `{ $name }` 的 [[topic]]
file-exercise-failover = `failover` 需要一个至少有两个副本的 [[topic]]
file-exercise-endless = { $name } 的脚本里有 `repeat forever`，练习的工作永远不会完成
file-exercise-placeholder = `{ $found }` 没有含义。请用 `{ $known }` 表示违反要求的那一项
file-client-fault-boot = `boot_ms` 只适用于节点，Java 程序会立即启动
file-client-fault = 只有 `kind = "kill"` 可以用于客户端，而且该客户端必须带 `java`。脚本请使用 `crash` 语句
listing-unknown-client = 实验中没有这个名字的客户端。现有：{ $names }
listing-none = 这些 Java 文件都没有语句或 `main`
file-small-segments = { $message }。需要更小的日志段时，请设置 topic 配置 internal.segment.bytes={ $value }
