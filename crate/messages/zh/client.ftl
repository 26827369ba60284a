client-config-caused-by = { $error }，原因是 { $cause }
client-config-misspelt-key = 未知的配置项 `{ $key }`，最接近的是 `{ $nearest }`
client-config-unknown-key = 未知的配置项 `{ $key }`
client-config-not-served = { $key }={ $value } 在 Kafka 中有效，但这里不支持
