embedded-fixed-key = { $key } 由集群自行设置
embedded-invalid-action = 无效的操作：{ $error }
embedded-recording-stopped = 录制已停止，因为 { $what } 超过了 { $mib } MiB。集群仍在服务；要重新录制，请启动新的集群。
embedded-compressed-requests = 压缩后的请求
embedded-requests = 请求
embedded-logs = broker 的日志
