## Mistakes in a lesson that only a run shows

narration-step = 第 { $number } 步：{ $problem }
narration-key = `{ $key }`：{ $problem }
narration-never-reached = 始终没有到达：上一步之后，它的 `when` 一直不成立
narration-check-part = `check` 的第 { $number } 部分
narration-comparison-false = { $part } 不成立：`{ $text }` 的左侧是 { $left }，右侧是 { $right }
narration-check-false = { $part } 不成立：它的值是 { $value }
narration-no-value = 空值
narration-empty-placeholder = `text.{ $language }` 的第 { $number } 个占位符没有值
narration-no-answer = 问题的 `answer` 没有值
narration-answer-not-a-choice = 问题的 `answer` 是 { $value }，不在选项之中
narration-no-line = 无法显示第 { $line } 行：目前共输出 { $count } 行，行号从 1 开始，且总数不能超过 { $max }
narration-no-partition = 这个 broker 上没有该分区
narration-no-file = 没有文件 `{ $name }`
narration-no-batch = 没有批次包含位移 { $offset }
narration-no-field = 没有 `{ $name }` 字段
narration-request = { $api } 请求
narration-response = { $api } 响应
narration-no-frame = 客户端和 `[focus]` 的节点之间还没有发送过符合条件的 { $name }
narration-no-bytes = 无法读取 { $name } 的字节
narration-no-frame-field = { $name } 没有 `{ $path }` 字段

## A value in a step's text

narration-empty-list = 无

## Runs

run-program-cut-off = 未能在 { $seconds } 秒的时间上限内结束
run-logs-too-large = broker 的日志超过了 { $megabytes } MB，模拟已停止。请调低 retention.bytes 或删除一个 topic 后继续，也可以重新开始。
run-too-many-files = broker 上的文件超过了 { $limit } 个，模拟已停止。请减少分区或增大日志段后继续，也可以重新开始。
run-too-many-sends = 等待响应的发送超过了 { $limit } 次，模拟已停止。请减少发送量后继续，也可以重新开始。

## Sessions, their settings and share links

session-not-ready = 运行尚未就绪：请调用 work()，直到它返回 `ready`
session-unknown-branch = 没有分支 { $id }：请使用 branches() 返回的 id
session-unknown-file = 没有文件 `{ $name }`：请使用 files() 返回的名称
session-unknown-frame = 本次运行中没有可以注入故障的帧 `{ $name }`
session-span-too-long = { $span } µs 的帧故障太长：上限是 { $limit } µs
session-no-bytes = 没有可显示的字节
session-too-many-actions = 一个场景最多有 { $limit } 个操作：请撤销一些，或重新开始
session-action-too-late = 只能在运行的前 { $hours } 小时内操作：请回退时间，或重新开始
session-no-recording = 这个会话没有录制内容
session-recording-read-only = 录制内容不能修改
session-recording-damaged = 录制内容已损坏，或者录制它的 steplog 与本页面不是同一次构建
setting-of-brokers = 所有 broker
setting-unknown-topic = 没有这个 topic
setting-unknown-node = 没有这个节点
link-unknown-action = 当前版本无法在这个实验中识别该操作
link-no-counterpart = 本次运行中没有与之对应的位置

## `steplog explain`

explain-problems = { $count } 个问题
explain-program-failed = { $client } 的程序出错：{ $reason }

## `steplog run`. A place is `report-at-line`, or empty.

report-warning = 警告：{ $warning }
report-more-lines = … 还有 { $count } 行（用 --full 显示）
report-unsupported-mode = { $name } 不支持运行模式 `{ $mode }`：{ $reason }
report-at-line = 在程序第 { $line } 行（`{ $text }`）
report-client-failed = 客户端 { $client } { $place }出错：{ $reason }
report-client-unfinished = 客户端 { $client } 没有结束：仍{ $place }
report-java-endless = 如果客户端 { $client } 不会自行结束，请为它设置 `stop_at` 或 `endless = true`
report-time-limit = 运行达到 { $limit } 的时间上限，已中止；如果需要更长时间，请提高上限，例如 --time-limit { $longer }s
report-starts-at-latest = 客户端 { $client } 收不到共享组首次拉取之前的消息；要读取它们，请在 admin 客户端中执行 `alter_config(group { $group }, share.auto.offset.reset=earliest)`
report-missing-flush = 运行结束时，客户端 { $client } 的 { $total } 次发送中还有 { $pending } 次未完成，既不算 `ok` 也不算 `failed`；请在程序末尾加上 `flush`
report-early-drain = 客户端 { $client } 没有等待客户端 { $sender } 就读完了 { $topic }，之后到达的消息会被算作 `lost`；请在 `drain` 之前加上 `wait for { $sender }`
report-fault-missed = 第 { $number } 个故障没有发生：{ $why }
report-fault-too-late = 它应在 { $due } 发生，但运行在 { $end } 就结束了；请在程序中加上 `wait`
report-fault-no-frame = 没有与之匹配的帧
report-fault-no-node = 它的 `node` 不是集群中的节点
report-fault-never-true = 程序结束前它的 `when` 一直不成立，或者它的 `node` 没有值
report-fact-omits-sends = 预期结果 `{ $name }` 不包含 `repeat forever` 中的发送；要统计它们，请给循环指定次数或 `until`
report-fact-no-value = 预期结果 `{ $name }` 没有值：{ $why }
report-ambiguous-sends = 发往 { $topic } 的多条消息的值都是 { $value }，无法区分；请使用不同的值，例如 v{"{"}i{"}"}
report-needs-drain = 它需要日志中的消息；请添加一个消费者，在程序中调用 drain(TOPIC)
report-no-sends = 没有统计到任何发送
report-did-not-happen = 它用到了不存在的结果，例如空列表的第一项
replay-diverged = 重放在事件 { $event } 之前与首次运行不一致
stall-blocked = { $why }这次调用最多阻塞 { $ms } ms（`max.block.ms`），然后失败。
stall-topic = topic `{ $topic }` 不存在，broker 也没有自动创建它。请创建它，或检查名称。
stall-partition = topic `{ $topic }` 没有分区 { $partition }，最大的分区号是 { $last }。请增加分区，或发送到其他分区。
stall-metadata = 生产者还没有收到 `{ $topic }` 的元数据。
stall-no-broker = 生产者无法获取 `{ $topic }` 的元数据：{ $why }。
stall-buffer = 生产者的 `buffer.memory` 已被未确认的消息占满。
stall-callback = 回调阻塞了生产者唯一的 I/O 线程。回调返回之前，生产者无法发送消息，也无法获取元数据。请把这些工作交给其他线程。
stall-linger = 生产者最多等待 { $ms } ms（`linger.ms`）来填满批次。调用 `flush()` 会立即发送。
stall-unacknowledged = 发往 `{ $partition }` 的消息还没有得到确认：{ $why }。生产者最多尝试 { $ms } ms（`delivery.timeout.ms`）。
stall-no-response = 生产者还没有收到响应
stall-unsent = 生产者还没有发出这些消息
stall-no-producer-id = 生产者还没有获得 producer id
stall-stale-leader = 生产者还不知道 leader 是 broker { $node }
stall-partitioner = 分区器选择了它，但这个 topic 最大的分区号是 { $last }
stall-error = 最近的错误是 { $error }
stall-min-isr = `acks=all` 要求 ISR 中至少有 { $needed } 个副本（`min.insync.replicas`），现在只有 { $count } 个
stall-follower = `acks=all` 时 leader 要等待 ISR 中的 broker { $node }，但它{ $state }

outage-down = 已停止运行
outage-starting = 仍在启动
outage-paused = 已暂停
outage-unreachable = 网络不通
outage-broker = broker { $node } { $state }
outage-no-broker = 没有正在运行的 broker
outage-leader = leader（broker { $node }）{ $state }
outage-no-leader = 该分区没有 leader
outage-no-replica = 该分区的副本所在的 broker 都已停止运行，所以没有 leader
outage-coordinator = 协调者（broker { $node }）{ $state }
outage-no-coordinator = 该消费组没有协调者

idle-no-topic = 还没有 topic 与它的订阅匹配。请先运行生产者。
idle-no-records = { $topics } 中还没有消息。请先运行生产者，或检查 topic 名称。
idle-deleted = { $topics } 中的消息已被删除。请先运行生产者。
idle-unreplicated = `{ $partition }` 的消息还在高水位之上，消费者暂时读不到。
idle-unavailable = 它无法读取 `{ $partition }`：{ $why }。
idle-joining = 正在等待消费组 `{ $group }` 分配分区。
idle-assignment-pending = 消费组 `{ $group }` 的记录中有分给它的分区，但它还没有接手。
idle-no-coordinator = 它目前无法从消费组 `{ $group }` 分到分区：{ $why }。
idle-departed-member = 消费组 `{ $group }` 有一个成员已经消失，但没有退出消费组。消费组要等到它的会话超时。
idle-no-partition = 消费组 `{ $group }` 没有给它分配分区。组内每个分区只有一个消费者，请增加分区，或换一个 `group.id`。
idle-paused = 它的分区都已暂停。请调用 `resume`。
idle-open-transaction = 有事务尚未结束。`isolation.level=read_committed` 时，要等事务结束才能继续读取。
idle-empty-partitions = 分配给它的分区中没有消息。这个 topic 的消息在其他分区中。
idle-latest = `auto.offset.reset` 是 `latest`，所以它从已有消息之后开始读取。请发送新消息，或把它改为 `earliest` 并换一个 `group.id`。
idle-committed = 消费组 `{ $group }` 提交的位移已在现有消息之后。请发送新消息，或换一个 `group.id` 并设置 `auto.offset.reset=earliest` 重新读取。
idle-out-of-range = 它的位移已越界，`auto.offset.reset=latest` 把消费位置重置到了日志末尾。
idle-aborted = 现有消息都属于已中止的事务，`isolation.level=read_committed` 时会跳过它们。
idle-reached-end = 它已读到各分区的末尾。
idle-at-end = 它的消费位置已在各分区末尾。请发送新消息，或调用 `seekToBeginning`。
idle-share-start = 共享组 `{ $group }` 从已有消息之后开始读取。请发送新消息，或换一个共享组并设置 `share.auto.offset.reset=earliest`。
idle-share-finished = 共享组 `{ $group }` 已经处理完现有的消息。请发送新消息。
idle-undiscovered = 它还没有发现 topic `{ $topic }`。只有刷新元数据时，它才会查找新的 topic。
idle-no-broker = 它连不上集群：{ $why }。它会不断重试连接。
idle-tool-latest = 新的消费组从日志末尾开始，所以只能收到新消息。要读取之前的消息，请换一个消费组并加上 `--from-beginning`。
idle-tool-committed = 消费组 `{ $group }` 提交的位移已在现有消息之后。要重新读取，请换一个消费组并加上 `--from-beginning`。
idle-tool-at-end = 它从日志末尾开始读取，所以只能收到新消息。
reason-ended = 结束前的状态：{ $why }
reason-unassigned = 还没有成员读取 `{ $partitions }`。负责分配分区的成员刷新元数据后，才会发现新分区。
reason-fetch-wait = broker 会挂起它的拉取请求，直到攒够 `fetch.min.bytes` 或等满 `fetch.max.wait.ms`。
reason-stale-producer = `{ $topic }` 现在有 { $count } 个分区，但在刷新元数据之前，它只使用其中 { $known } 个。
reason-sticky = 没有 key 的消息会一直写入同一个粘性分区（这里是 `{ $partition }`），写满 `batch.size` 字节后才切换。
reason-retention-check = 消息已超出保留限制，但要等 broker 下一次检查时才会删除。
reason-retention-age = 过期删除以日志段为单位：段内最新的消息超过 `retention.ms` 后，整段才会删除。
reason-retention-size = 按大小删除也以日志段为单位，而且删除后剩余的数据不能少于 `retention.bytes`。达到 `segment.bytes` 或 `segment.ms` 才会切出新段。
reason-active-segment = 日志压实不处理活动日志段。达到 `segment.ms` 或 `segment.bytes` 而切出新段之前，同一个 key 的旧值会一直保留。
run-fault-missed = 实验的第 { $number } 个故障始终没有发生，程序没有遇到它
