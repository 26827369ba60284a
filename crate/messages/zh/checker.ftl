## The checker of exercises

check-passed = 通过了 { $count } 次运行：{ $kinds }。这不是正确性证明，其他故障和时序没有尝试。
check-passed-untried = { $passed }这个程序没有可以注入 { $faults } 的步骤。
check-no-steps = 程序什么也没做：没有发送、处理、写入或提交任何消息。
check-no-handle = 只有调用预置的 `handle(record)` 才算处理了消息，而这个程序没有调用它。
check-failed = 第 { $number } 次运行未通过。
check-incomplete = 检查不完整。{ $count } 次运行没有发现错误，但不能算作通过。
check-too-many-steps = 程序的步骤太多，超出的部分没有被记录，也就没有注入故障。每组数据最多记录 { $max } 个步骤。
check-send-outside-transaction = 有一次 `send` 因为没有进行中的事务而抛出异常。Kafka 的生产者仍会缓存这条消息，下一个事务可能把它提交。检查器无法模拟这种情况，请只在事务中调用 `send`。
check-unfinished-backlog = 检查器把原有消息复制成约 200 条并加上编号，例如 { $record }，程序没有处理完它们。因此无法判断程序在处理了很多消息或运行了一段时间之后，是否会过早提交位移。
check-unjudged-backlog = 在追加的约 200 条消息中，程序处理了一条位移已经提交的消息。有一项要求不适用于这些消息，因此无法判断此时崩溃是否违反该要求。
check-no-exercise = { $name } 不是练习。`steplog list exercise` 会列出内置的练习。
check-exercise-first = 需要一个练习和一个 Java 文件，例如 `steplog grade lose-no-order Billing.java`
check-no-solution = { $name } 没有 `solution`
check-never-idle = 程序一直没有完成工作。{ $seconds } 秒之后，它仍在接收、发送或写入，或者消费组仍在再均衡。
check-too-many-events = 程序不停循环，从不等待，因此无法运行到结束。请给 `poll` 设置超时（例如 100 ms），或者在两次尝试之间休眠。
check-unmet-and-stopped = { $unmet }这是运行达到事件数上限时的状态。
check-busy = 它一直在计算，从不等待。请在 `poll`、`get` 或 `sleep` 中阻塞，不要空转。
check-stopped = 无法检查这个程序：{ $why }
check-race = 程序存在数据竞争：{ $why }。
check-offline = { $partition } 没有 leader，无法检查其中的消息。
check-no-fault = 没有注入任何故障，问题就出现了。
check-crash-between = 进程在{ $after }之后、{ $before }之前崩溃。
check-crash-before = 进程在{ $before }之前崩溃。
check-crash-after = 进程在{ $after }之后立即崩溃。
check-lost-response = { $step }时，响应丢失了。
check-later = 随后又发生了一个故障。{ $cause }
check-again = 随后同样的故障又发生了一次。
check-outage = 生产者即将发出一个批次时 broker 宕机，停机 { $seconds } 秒。
check-expiry = 分区离线了 { $seconds } 秒，超过了生产者默认的重试时限。
check-until-expiry = 生产者即将发出一个批次时 broker 宕机，停机 { $seconds } 秒，足以让这次发送超时。
check-expiry-after = { $expiry }离线发生在{ $step }之后、收到响应之前。
check-hang-returns = `handle` 处理“{ $record }”用了 { $seconds } 秒，随后进程崩溃。
check-hang = `handle` 处理“{ $record }”时卡住，{ $seconds } 秒后进程崩溃。
check-connection-closed = { $step }之后，连接随即断开。
check-repeats = 在没有故障的情况下，同一个操作重复了至少 { $count } 次：{ $step }。
check-reads-own-records = 程序既向 { $topic } 发送消息，又从中读取，所以会读到自己发出的消息。请只订阅作为输入的 topic。如果不调用 `subscribe`，预置的 `consumer` 会读取所有 topic。
check-task-failed = 线程池中的任务抛出了异常，这个异常只保存在它的 `Future` 中：{ $exception }
check-long-failover = follower 与 leader 断开 { $seconds } 秒后，leader 宕机了。
check-failover = leader 在 follower 还没追上时宕机了。
check-line = 第 { $line } 行
check-the-program = 程序
check-it = 它
check-item = “{ $item }”
# The steps that commit add “的位移” to this.
check-offsets = 消息
check-step-handle = { $who }处理{ $what }
check-step-write = { $who }把{ $what }写入 { $table } 表
check-step-delete = { $who }从 { $table } 表删除{ $what }
check-step-commit-database = { $who }提交数据库事务
check-step-send = { $who }把{ $what }交给生产者
check-step-produce = 生产者向 broker 发送{ $what }
check-step-fail = { $who }收到异常
check-step-commit = { $who }提交{ $what }的位移
check-step-auto-commit = 消费者自动提交{ $what }的位移
check-step-send-offsets = { $who }把位移加入事务
check-step-commit-transaction = { $who }提交事务
check-step-abort-transaction = { $who }中止事务
check-passed-uncaught = { $passed }即使没有故障，程序也出现了未捕获的异常：{ $exception }
check-failed-after = 第 { $number } 次运行未通过。已通过的检查项：{ $faults }。
check-failed-data = 第 { $number } 次运行未通过，这次换了数据：{ $data }。
check-failed-schedule = 第 { $number } 次运行未通过，这次线程像在繁忙的机器上那样被随机延迟。
check-failed-auto-commit = 第 { $number } 次运行未通过，这次每拉取一批消息，自动提交就到期。程序长期运行时，自动提交可能在任何一次 `poll` 中到期。
check-failed-racing-commit = 第 { $number } 次运行未通过，这次每次自动提交都包含了同一次 `poll` 返回的消息。使用 `group.protocol=consumer` 时，Kafka 的消费者在任何一次 `poll` 中都可能这样做。请设置 `enable.auto.commit=false`，处理完再提交。
check-failed-races = 第 { $number } 次运行未通过，这次线程在访问共享集合的中途被延迟。
check-failed-backlog = 第 { $number } 次运行未通过，这次又写入了约 200 条消息，其中一半在空闲一段时间后到达。它们由原有消息复制而来，并加了编号。有些错误只有在处理了很多消息或运行了一段时间之后才会出现。
check-with = 检查项：{ $faults }。
check-with-long = { $sentence }故障可能持续一分钟以上，或者连续 100 多次重试。
check-with-data = { $sentence }另一组数据：{ $data }。
check-delayed-threads = 线程调度延迟
check-runs-without-faults = 无故障 { $count } 次
check-runs = { $fault } { $count } 次
check-runs-pairs = 两个故障叠加 { $count } 次
check-a-crash = 进程崩溃
check-a-lost-response = 响应丢失
check-a-retriable-error = 可重试错误
check-a-reject = 消息被拒绝
check-a-outage = broker 停机
check-a-hang = 处理卡住
check-a-failover = 故障转移
check-a-rebalance = 第二个实例加入
check-a-shutdown = 正常关闭
check-a-slow = 响应延迟
check-a-throw = 处理时抛出异常
check-a-expiry = 发送超时过期
check-a-pause = 进程停顿并被其他实例接管
check-retriable-error = “{ $record }”所在的批次收到了注入的错误 NOT_ENOUGH_REPLICAS，这种错误可以重试。
check-reject = broker 用注入的错误 INVALID_RECORD 拒绝了每个含有“{ $record }”的请求，生产者不会重试这种错误。
check-rebalance = 在{ $step }之前，程序的第二个实例启动了。
check-instance-at-start = 程序的第二个实例与第一个同时启动。
check-shutdown = 在{ $step }之前，进程像发布新版本时那样收到了停机信号。
check-slow = { $step }时，响应延迟了 { $seconds } 秒。
check-throw = { $step }时抛出了注入的异常，操作没有生效。
check-pause = 进程在{ $step }之前停顿。第二个实例启动之后，第一个实例又继续运行。
check-pause-clients-first = 进程在{ $step }之前停顿。第二个实例启动之后，第一个实例又继续运行，客户端的后台线程最先恢复。使用 `group.protocol=consumer` 且没有再均衡监听器时，消费者会在后台重新加入消费组，`groupMetadata()` 因此无法再拦住旧的那次 `poll` 的位移。
check-zombie = 进程已经停止工作却没有退出，所以不会被重启。只要还有非守护线程，进程就不会结束：请在 `finally` 里关闭线程池。
check-endless-retry = broker 永远不会接受“{ $record }”，程序却已经发送了 { $count } 次以上。

## The history of a record

history-process-and-line = { $name } 第 { $line } 行
history-times = { $sentence }（{ $count } 次）
history-more = ……省略 { $count } 项
history-incomplete = ……此后的运行没有记录
history-offset = { $topic }-{ $partition } 的位移 { $offset }
history-past = { $place }，越过了 { $what }
history-not-past = { $place }，没有越过 { $what }
history-back = { $place }，退回到 { $what } 之前
history-polled = 拉取到 { $what }
history-poll-threw = `poll` 在 { $what }（{ $place }）处抛出异常
history-seek = 把消费位置移到 { $place }
history-position = 消费者的起始位置是 { $place }
history-no-offset = 没有已提交的位移，`{ $setting }` 把起始位置定在 { $place }
history-out-of-range = 消费位置越界，`{ $setting }` 把它重置到 { $place }
history-commit = 提交 { $place }
history-auto-commit = 消费者自动提交 { $place }（`enable.auto.commit`）
history-commit-short = 提交 { $place }，即 { $what } 自身的位移。应当提交下一条要读的位移
history-send-other = 交给生产者的字节与 { $what } 不同
history-acks-0 = 生产者使用 `acks=0`：不等待响应，幂等也随之关闭
history-acks-1 = 生产者使用 `acks=1`：只等待 leader，幂等也随之关闭
history-no-retries = 生产者使用 `retries=0`：每个批次只发送一次，幂等也随之关闭
history-no-idempotence = 生产者使用 `enable.idempotence=false`：重试可能造成重复或乱序
history-send-offsets = 在事务中加入 { $place }
history-send-offsets-short = 在事务中加入 { $place }，即 { $what } 自身的位移。应当提交下一条要读的位移
history-commit-failed = 提交位移失败：{ $class }
history-handled = 处理完 { $what }
history-threw = `{ $call }` 处理 { $what } 时抛出异常
history-wrote = 向 { $table } 表写入 { $what } = { $value }
history-found = { $table } 表里已有 { $key }，没有插入
history-deleted = 从 { $table } 表删除 { $what }
history-commit-database = 提交数据库事务
history-rolled-back = 数据库事务回滚
history-send = 把 { $what } 交给生产者
history-produce = 生产者把 { $what } 发给 broker
history-acknowledged = { $what } 得到确认，位于 { $place }
history-reported = { $what } 的发送结果为成功
history-send-failed = { $what } 发送失败：{ $class }
history-commit-transaction = 请求提交事务
history-abort-transaction = 请求中止事务
history-transaction-failed = 结束事务失败：{ $class }
history-uncaught = 线程 { $thread } 因未捕获的 { $class } 而结束
history-started = 新进程启动
history-crashed = 进程被强制结束
history-interrupted = 进程开始停机
history-paused = 进程停顿
history-resumed = 进程继续运行
history-broker-crashed = broker { $node } 宕机

## `steplog grade` with several files

grade-file = 文件
grade-result = 结果
grade-reason = 原因
grade-passed = 通过
grade-failed = 未通过
grade-incomplete = 检查不完整
grade-invalid = 无法检查
grade-total = 共 { $count } 份，通过 { $passed } 份。
grade-total-skipped = 共 { $count } 份，通过 { $passed } 份；另有 { $skipped } 项已跳过。
grade-skipped = 已跳过
grade-part = 属于 { $path }。
grade-hidden = 名称以点开头。
grade-empty-folder = 文件夹是空的。
grade-not-java = 不是 .java 文件。如果它是答案，请改名或解压。
grade-own-effect = 第 { $line } 行声明了自己的 `{ $name }`，或者修改了预置的替代实现。检查只能看到对练习提供的 `{ $name }` 的调用，请删除这个声明或撤销修改。
grade-no-files = { $path } 中没有 .java 文件
