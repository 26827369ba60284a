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
report-fact-omits-sends = fact `{ $name }` 不包含 `repeat forever` 中的发送；要统计它们，请给循环指定次数或 `until`
report-fact-no-value = fact `{ $name }` 没有值：{ $why }
report-ambiguous-sends = 发往 { $topic } 的多条消息的值都是 { $value }，无法区分；请使用不同的值，例如 v{"{"}i{"}"}
report-needs-drain = 它需要日志中的消息；请添加一个消费者，在程序中调用 drain(TOPIC)
report-no-sends = 没有统计到任何发送
report-did-not-happen = 它用到了不存在的结果，例如空列表的第一项
replay-diverged = 分支 { $branch } 的重放在事件 { $event } 之前与首次运行不一致
idle-no-topic = 还没有 topic 与它的订阅匹配。请先运行生产者。
idle-no-records = { $topics } 中还没有消息。请先运行生产者，或检查 topic 名称。
idle-joining = 正在等待消费组 `{ $group }` 分配分区。如果有成员没有调用 `close()` 就结束了，要等到它的会话超时。
idle-no-partition = 消费组 `{ $group }` 没有给它分配分区。组内每个分区只有一个消费者，请增加分区，或换一个 `group.id`。
idle-paused = 它的分区都已暂停。请调用 `resume`。
idle-open-transaction = 有事务尚未结束。`isolation.level=read_committed` 时，要等事务结束才能继续读取。
idle-empty-partitions = 分配给它的分区中没有消息。这个 topic 的消息在其他分区中。
idle-latest = `auto.offset.reset` 是 `latest`，所以它从已有消息之后开始读取。请发送新消息，或把它改为 `earliest` 并换一个 `group.id`。
idle-committed = 消费组 `{ $group }` 提交的位移已在各分区末尾。请发送新消息，或换一个 `group.id` 重新读取。
idle-at-end = 它的消费位置已在各分区末尾。请发送新消息，或调用 `seekToBeginning`。
idle-share-start = 共享组 `{ $group }` 从已有消息之后开始：这些消息已被确认，或 `share.auto.offset.reset` 是 `latest`。请发送新消息。

## The checker of exercises

check-passed = 通过了 { $count } 次运行：{ $kinds }。这不是正确性证明，其他故障和时序没有尝试。
check-passed-untried = { $passed }这个程序没有可以注入 { $faults } 的步骤。
check-no-steps = 程序什么也没做：没有发送、处理、写入或提交任何消息。
check-no-handle = 只有调用预置的 `handle(record)` 才算处理了消息，而这个程序没有调用它。
check-failed = 第 { $number } 次运行未通过。
check-runs-without-faults = 无故障 1 次
check-runs-crash = 进程崩溃 { $count } 次
check-runs-lost-response = 响应丢失 { $count } 次
check-runs-retriable-error = 可重试错误 { $count } 次
check-runs-reject = 批次被拒绝 { $count } 次
check-runs-outage = broker 停机 { $count } 次
check-runs-hang = 处理卡住 { $count } 次
check-runs-failover = 故障转移 { $count } 次
check-runs-rebalance = 再均衡 { $count } 次
check-runs-pairs = 两个故障叠加 { $count } 次
check-no-exercise = { $name } 不是练习。`steplog list exercise` 会列出内置的练习。
check-exercise-first = 需要一个练习和一个 Java 文件，例如 `steplog grade lose-no-order Billing.java`
check-no-solution = { $name } 没有 `solution`
check-never-idle = 程序一直没有完成工作。{ $seconds } 秒之后，它仍在接收、发送或写入，或者消费组仍在再均衡。
check-too-many-events = 程序不停循环，从不等待，因此无法运行到结束。请给 `poll` 设置超时（例如 100 ms），或者在两次尝试之间休眠。
check-unmet-and-stopped = { $unmet }这是运行达到事件数上限时的状态。
check-busy = 它一直在计算，从不等待。请在 `poll`、`get` 或 `sleep` 中阻塞，不要空转。
check-stopped = 无法检查这个程序：{ $why }
check-offline = { $partition } 没有 leader，无法检查其中的消息。
check-no-fault = 没有注入任何故障，问题就出现了。
check-crash-between = 进程在{ $after }之后、{ $before }之前崩溃。
check-crash-before = 进程在{ $before }之前崩溃。
check-crash-after = 进程在{ $after }之后立即崩溃。
check-lost-response = { $step }时，响应丢失了。
check-retriable-error = 一个 Produce 请求收到了注入的错误 NOT_ENOUGH_REPLICAS，生产者会重试这种错误。
check-reject = broker 用注入的错误 INVALID_RECORD 拒绝了一个批次，生产者不会重试这种错误。
check-later = 随后又发生了一个故障。{ $cause }
check-again = 随后同样的故障又发生了一次。
check-outage = 生产者即将发出一个批次时 broker 宕机，停机 { $seconds } 秒。
check-hang = `handle` 处理“{ $record }”时卡住，{ $seconds } 秒后进程崩溃。
check-connection-closed = { $step }之后，连接随即断开。
check-repeats = 没有注入任何故障，{ $step }就重复了至少 { $count } 次。
check-task-failed = 线程池中的任务抛出了异常，这个异常只保存在它的 `Future` 中：{ $exception }
check-failover = leader 在 follower 还没追上时宕机了。
check-rebalance = 在{ $step }之前，程序的第二个实例启动，消费组随之再均衡。
check-line = 第 { $line } 行
check-the-program = 程序
check-it = 它
check-item = “{ $item }”
check-offsets = 位移
check-step-handle = { $who }处理{ $what }
check-step-write = { $who }把{ $what }写入 { $table } 表
check-step-delete = { $who }从 { $table } 表删除{ $what }
check-step-commit-database = { $who }提交数据库事务
check-step-send = { $who }把{ $what }交给生产者
check-step-produce = 生产者把批次发给 broker
check-step-commit = { $who }提交{ $what }
check-step-auto-commit = 消费者自动提交{ $what }
check-step-send-offsets = { $who }把位移加入事务
check-step-commit-transaction = { $who }提交事务
check-step-abort-transaction = { $who }中止事务
