## Arguments

tool-use-help = 用 --help 可以列出全部选项。
tool-did-you-mean = 是不是 { $options }？
tool-either-option = { $one } 或 { $other }
tool-unexpected-argument = 多余的参数 '{ $word }'
tool-option-of-other-subcommand = --{ $flag } 不是 '{ $name }' 的选项
tool-no-zookeeper = Kafka 4 已不再使用 ZooKeeper，请改用 --bootstrap-server localhost:9092。
tool-use-instead = 请改用 --{ $flag }。
tool-only-one-consumer = 现在只有一种消费者，请删掉这个选项。
tool-share-group-start = 请在共享组首次读取之前运行 kafka-configs --group ID --alter --add-config share.auto.offset.reset=earliest。
tool-group-config = { $key } 是组的配置项，请使用 kafka-configs --group ID --alter --add-config { $key }=VALUE。
tool-renamed-class = Kafka 4 没有 { $class } 这个类，请改用 { $current }。
tool-not-formatter-property = `{ $name }` 不是 formatter 的属性，和 Kafka 一样将其忽略；消费者的配置请写在 --command-property 里
tool-deserializer-property = steplog 不支持反序列化器自己的属性。请去掉 { $name }。
tool-not-reader-property = `{ $name }` 不是 reader 的属性，和 Kafka 一样将其忽略；生产者的配置请写在 --command-property 里
tool-counts-as-false = `{ $key }={ $value }` 会被当作 false：要启用它，请写 `{ $key }=true`
tool-ignored-key = `{ $name }` 不是客户端的配置项，已忽略
tool-ignored-pair = 这个工具的客户端没有配置项 `{ $name }`，和 Kafka 一样将其忽略

## What Kafka's tools have and ours lack

tool-unsupported-option = steplog 不支持 Kafka 工具的 --{ $name } 选项。
tool-unsupported-subcommand = steplog 不支持 '{ $name }'。
tool-unsupported-format = steplog 不支持 'format'。`steplog broker` 会自动格式化空目录，请看它的 --cluster-id 和 --feature。
tool-unsupported-info = steplog 不支持 'info'。请查看日志目录里的 meta.properties。
tool-unsupported-unregister = steplog 不支持 'unregister'。Kafka 自带的工具可以连接 steplog 的 broker。
tool-unsupported-offline = steplog 不支持 '{ $name }'。它不需要 broker，请使用 Kafka 自带的工具。
tool-unsupported-formatter = steplog 不支持 { $class }。
tool-unsupported-deserializer = steplog 不支持 { $class }。
tool-no-deserializer = Kafka 没有反序列化器 { $class }，类名应以 Deserializer 结尾。
tool-unsupported-decoder = 不支持 --{ $flag } { $class }：只能使用 { $supported }
tool-unsupported-entity-type = steplog 不支持实体类型 { $type_name }，只支持 { $supported }。

## Files

tool-no-file = 无法读取 { $path }：终端里没有这个文件。
tool-no-json-file = 无法读取 { $path }：终端里没有这个文件。可以直接给出 JSON：--{ $flag } '{"{"}…{"}"}'
tool-no-properties-file = 无法读取 { $path }：终端里没有这个文件。请改用 --{ $flag } KEY=VALUE。
tool-pasted-in-file = 提示：{ $path } 含有 { $pasted }
tool-malformed-escape = { $path }：第 { $line } 行：\u 后面必须是四位十六进制数字；反斜杠请写成 \\
tool-csv-line = --from-file 的第 { $number } 行不符合 [GROUP,]TOPIC,PARTITION,OFFSET 格式：{ $line }
tool-csv-open-quote = 引号没有闭合。
tool-csv-empty-group = 这一行的消费组为空。
tool-csv-missing-field = 这一行缺少字段，或者有字段为空。
tool-csv-extra-field = 每行应有三个或四个字段，用逗号分隔。
tool-csv-other-columns = 这一行有 { $count } 个字段，而第 { $first_number } 行有 { $columns } 个。
tool-csv-partition = `{ $partition }` 不是数字。分区和位移只能写成纯数字，文件不能有表头。
tool-csv-offset = `{ $offset }` 不是数字。分区和位移只能写成纯数字，文件不能有表头。
tool-json-syntax = 第 { $line } 行第 { $column } 列有语法错误：{ $cause }
tool-json-duplicate = JSON 里有重复的分区：{ $partition }
tool-json-topic = { $entry } 的 `topic` 字段应为字符串
tool-json-integer = { $entry } 的 `{ $field }` 字段应为整数

## kcat

kcat-no-long-option = 这里的 kcat 没有 { $arg } 选项，请看 kcat -h。
kcat-no-option = 这里的 kcat 没有 -{ $letter } 选项，请看 kcat -h。
kcat-needs-value = -{ $letter } 后面缺少值，请看 kcat -h。
kcat-no-property-list = 这里的 kcat 没有 -X list。支持的配置项有：{ $properties }
kcat-only-common-properties = 这里的 kcat 只支持常用的配置项。

## Performance tests

tool-perf-simulated = 这些时间是模拟的，不代表真实集群的性能。
tool-perf-no-metrics = --print-metrics 不起作用：这个客户端不收集指标。
tool-perf-time-limit = 已达到模拟压测的时间上限。
tool-perf-fewer-consumed = 消息数已从 { $records_wanted } 减为 { $max }，这是模拟压测的上限。
tool-perf-fewer-produced = --num-records 已从 { $wanted } 减为 { $records_max }：模拟压测最多发送 { $limit } 条消息、{ $megabytes } MB，持续 { $seconds } 秒。
tool-perf-smaller-records = 消息大小已从 { $record_bytes } 字节减为 { $max } 字节。
tool-perf-shorter-warmup = --warmup-records 已减为 { $records }。

## The headings of the console's help

tool-help-tools = Kafka 的命令行工具（都支持 `--help`）
tool-help-nodes = 节点
tool-help-files = 文件和文本
tool-help-syntax = Shell 语法

## Kafka's other scripts

tool-absent = `{ $name }` { $purpose }：{ $why }
tool-absent-replaced = 现在请用 { $command }。
tool-absent-connect = Kafka Connect 是独立的 Java 程序，这里没有。
tool-absent-streams = Kafka Streams 是独立的 Java 库，这里没有。
tool-absent-test-tool = 它只用于测试真实集群。
tool-absent-kraft = Kafka 4 已不再使用 ZooKeeper。
tool-absent-not-implemented = steplog 没有实现它。
tool-absent-no-authorizer = 这个集群没有启用鉴权。
tool-absent-no-authentication = steplog 没有认证功能。
tool-absent-no-metrics = 这个集群不收集指标。
tool-absent-no-jvm = 这里没有 JVM。

## Each continues a sentence that begins with the script's name

tool-purpose-connect-distributed = 以集群方式运行 Kafka Connect
tool-purpose-connect-mirror-maker = 在集群之间复制 topic
tool-purpose-connect-plugin-path = 列出 Kafka Connect 的插件
tool-purpose-connect-standalone = 以单机方式运行 Kafka Connect
tool-purpose-acls = 管理 ACL
tool-purpose-broker-api-versions = 列出各 broker 支持的 API 和版本
tool-purpose-client-metrics = 管理客户端指标的订阅
tool-purpose-delegation-tokens = 管理委托令牌
tool-purpose-e2e-latency = 测量端到端延迟
tool-purpose-jmx = 读取 JMX 指标
tool-purpose-metadata-shell = 浏览元数据快照
tool-purpose-replica-verification = 校验分区的各个副本
tool-purpose-run-class = 运行 Kafka 的某个 Java 类
tool-purpose-share-consumer-perf-test = 测量共享消费者的吞吐量
tool-purpose-streams-application-reset = 重置 Kafka Streams 应用
tool-purpose-streams-groups = 管理 Streams 组
tool-purpose-verifiable-consumer = 消费消息，并用 JSON 报告每个事件
tool-purpose-verifiable-producer = 生产消息，并用 JSON 报告每个结果
tool-purpose-verifiable-share-consumer = 在共享组中消费，并用 JSON 报告每个事件
tool-purpose-trogdor = 是 Kafka 的负载和故障注入框架
tool-purpose-mirror-maker = 在 Kafka 4 之前用于跨集群复制 topic
tool-purpose-preferred-replica-election = 在 Kafka 3 之前用于优先副本选举
tool-purpose-consumer-offset-checker = 在 Kafka 1 之前用于查看消费组的积压
tool-purpose-simple-consumer-shell = 在 Kafka 2 之前用于打印分区的消息
tool-purpose-delete-topic = 在 Kafka 0.8.0 中用于删除 topic
tool-purpose-list-topic = 在 Kafka 0.8.0 中用于列出 topic
tool-purpose-create-topic = 在 Kafka 0.8.0 中用于创建 topic
tool-purpose-zookeeper-security-migration = 在 Kafka 4 之前用于修改 ZooKeeper 的 ACL
tool-purpose-zookeeper-server-start = 在 Kafka 4 之前用于启动 ZooKeeper
tool-purpose-zookeeper-server-stop = 在 Kafka 4 之前用于停止 ZooKeeper
tool-purpose-zookeeper-shell = 在 Kafka 4 之前用于浏览 ZooKeeper
tool-zookeeper-port = `{ $list }` 用的是 ZooKeeper 的端口，Kafka 客户端从这个端口得不到响应。请改用 broker 的地址，其默认端口是 9092
tool-dumps-first-match = 这个模式匹配多个文件。bash 把每个文件作为单独的参数传入，而 Kafka 的工具只读取第一个。要查看多个文件，请用逗号分隔
