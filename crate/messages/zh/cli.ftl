cli-unknown-option = 未知的选项 { $argument }
cli-unexpected-argument = 多余的参数 `{ $argument }`
cli-missing-argument = 缺少参数 { $argument }
cli-missing-value = { $argument } 后面缺少值
cli-takes-no-value = { $argument } 不能带值
cli-given-twice = { $argument } 出现了两次：请只保留一个值
cli-conflict = { $argument } 不能和 { $other } 同时使用
cli-expected-number = 应为小于 2^64 的非负整数
cli-expected-duration = 应为时长，例如 3.2s 或 900ms
cli-expected-choice = 应为 NAME=VALUE，例如 acks=all
cli-expected-addresses = 应为 HOST:PORT，多个地址用逗号分隔；{ $why }
cli-incomplete-address = 必须有主机名，且端口大于 0
cli-invalid-port = 端口必须是 0 到 65535 之间的数字
cli-no-port = 缺少端口
cli-old-stop-hook = 警告：`--on stop=` 是 `pause` 的旧名称；正常关闭请用 `shutdown`
