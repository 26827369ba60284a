runner-warm-up-failed = 预热失败：{ $exception }
runner-transaction-open = 已经有进行中的事务，请先执行 db.commit 或 db.rollback。
runner-no-transaction = 没有进行中的事务，请先执行 db.begin。
runner-drain-idle = drain({ $topic })：{ $seconds } 秒内没有读到消息

runner-stopped = 运行已停止，因为 { $because }。请确认每个循环都会结束，或缩小规模
runner-too-many-bytes = 程序发送、打印或保存的数据超过了 1 GiB
runner-too-many-statements = 程序执行的语句超过了 50,000,000 条
runner-java-output-limit = 程序已停止，因为输出超过了 { $max } MiB。请确认每个循环都会结束，或减少输出
runner-java-client-limit = 一次运行最多创建 { $max } 个 Kafka 客户端（包括已关闭的）。请只创建一次，然后复用

run-mode-torn-write = 带 `bytes` 的断电故障只能在模拟器中运行：请去掉 --real 或 --bootstrap
run-mode-needs-simulator = `{ $verb }` 故障只能在模拟器中运行：请去掉 --real 或 --bootstrap
run-mode-needs-sigstop = 第 { $number } 个故障（{ $kind }）需要 Unix 信号 SIGSTOP，Windows 不支持：请去掉 --real，或在 WSL 中运行
run-mode-slow-kill = 带 `dying_ms` 的 `kill`
run-mode-between-nodes = --bootstrap 无法在节点之间注入故障：请改用 --real
run-mode-needs-hook = 实验中的故障需要 `{ $name }` 命令：请加上 --on '{ $name }=COMMAND {"{"}node{"}"}'
run-mode-hook-needs-batches = 这次断电要从每个日志中删除指定数量的批次：请加上 --on '{ $name }=COMMAND {"{"}node{"}"} {"{"}batches{"}"}'
run-mode-bad-hook = --on { $argument }：格式应为 EVENT=COMMAND，其中 EVENT 是 { $events } 之一
run-mode-hook-failed = 钩子命令 `{ $command }` 执行失败：{ $status }
run-mode-other-brokers = 实验需要的 broker id 是 [{ $wanted }]，而集群中的是 [{ $found }]
run-mode-other-feature = 实验需要特性 { $feature }={ $wanted }，而集群上的值是 { $has }
run-mode-other-value = 实验需要 { $key }={ $wanted }，而 broker { $node } 上的值是 { $value }
run-mode-unknown-key = 实验需要 { $key }={ $wanted }，而 broker { $node } 没有这个配置项
run-mode-unset-key = 实验需要 { $key }={ $wanted }，而 broker { $node } 没有设置它

run-mode-interrupted = 已中断
run-mode-unreachable = 无法连接 { $bootstrap } 上的 Kafka 集群：{ $error }
run-mode-topics-not-ready = topic 在 60 秒内没有就绪
run-mode-cannot-start-client = 无法启动客户端
run-mode-cannot-read-features = 无法读取 { $bootstrap } 的特性
run-mode-cannot-read-config = 无法读取 broker { $node } 的配置
run-mode-cannot-handle-signals = 无法注册信号处理程序
run-mode-cannot-start-proxy = 无法启动用于网络故障的代理
run-mode-cannot-start-runtime = 无法启动异步运行时
run-mode-cannot-reserve-ports = 无法预留端口
run-mode-cannot-create-directory = 无法创建临时目录
run-mode-nodes-not-started = 以下节点在 30 秒内没有启动
run-mode-node-exited = 节点 { $node } 意外退出
run-mode-cannot-start-node = 无法启动节点 { $id }
run-mode-simulator-only = 只有模拟器支持这种故障
run-mode-clients-exited = 所有客户端线程都已退出
probe-no-response = { $seconds } 秒内没有收到响应
probe-invalid-size = 响应的长度无效
probe-not-kafka = 对端可能不是 Kafka：{ $why }
run-mode-cannot-damage-files = 无法对节点 { $node } 的文件注入故障
run-mode-log-check = { $name } 的日志文件检查：`drain` 拉取了 { $count } 个批次，大小为 { $sizes } 字节
run-mode-log-differs = { $fetched }，但所有节点的日志文件中都没有这些字节
run-mode-topics-with-suffix = 名称以 { $suffix } 结尾的 topic
run-mode-topics-left = 集群中遗留的 topic：{ $topics }。本次运行的消费组 id 和事务 id 也包含 { $suffix }。
run-mode-delete-topics = 删除这些 topic 的命令：{ $command }
run-mode-no-executable = 找不到 steplog 可执行文件：{ $error }
runner-java-exit = 程序以状态 { $code } 退出

## What a Java program has done

activity-records = { $count } 条消息
activity-sent = 向 `{ $subject }` 发送了 { $records }
activity-aborted = 向 `{ $subject }` 发送了 { $records }，随后中止了事务
activity-uncommitted = 在没有成功提交的事务中向 `{ $subject }` 发送了 { $records }
activity-send-failed = 发往 `{ $subject }` 的 { $records }发送失败
activity-received = 从 `{ $subject }` 收到了 { $records }
activity-succeeded = `{ $subject }` 成功
activity-failed = `{ $subject }` 失败
activity-abandoned = 没有等到 `{ $subject }` 的结果就退出了
activity-committed = 消费组 `{ $group }` 当前的位移：{ $offsets }
activity-no-commit = 消费组 `{ $group }` 没有已提交的位移。
activity-empty-polls = 程序启动以来，`poll` 没有返回消息。
activity-empty-poll = `poll` 没有返回消息。如果还有消息未读，请在循环中调用它，因为加入消费组可能需要几秒。
activity-no-poll = 消费者没有完成任何一次 `poll`，所以没有读取消息。
activity-none = 没有输出，也没有发送或收到消息。
activity-unsent = 程序退出时，发往 `{ $subject }` 的 { $records }还没有得到确认
activity-unsent-advice = 仍在生产者缓冲区中的消息会丢失，在 JVM 上也是如此。请在程序结束前调用 `close()` 或 `flush()`。
activity-open-transaction = 程序结束时，有一个事务没有成功调用 `commitTransaction()`。`read_committed` 的消费者读不到未提交事务中的消息。
activity-address-replaced = `bootstrap.servers` 中的端口 { $port } 在这个集群上不存在，steplog 已把地址换成集群自己的地址。
activity-security-ignored = 已忽略 SSL 和 SASL 配置：程序连接的是 steplog 的集群，不需要认证。
activity-times-modelled = 发送耗时来自模型：可以比较哪种配置更快，但不代表 Kafka 的实际性能。
activity-rebalance-delay = 在 Kafka 的默认配置下结果会不同：新的消费组要等 3 秒（`group.initial.rebalance.delay.ms`）才能分到分区，而这个程序没有 poll 这么久。这里的集群分配得更快。请循环 poll 直到 `assignment()` 不为空，或者在 `onPartitionsAssigned` 里调用 seek。
activity-uncaught = 线程 `{ $thread }` 因未捕获的 `{ $class }` 而结束。
