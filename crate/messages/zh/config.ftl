server-config-unknown = 未知的配置项 { $key }。
server-config-misspelt = 未知的配置项 { $key }。最接近的有效配置项是 { $nearest }。
server-config-unsupported = 暂不支持：{ $text }
