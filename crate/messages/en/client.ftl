client-config-caused-by = { $error }, caused by { $cause }
client-config-misspelt-key = unknown configuration key `{ $key }`; the nearest known one is `{ $nearest }`
client-config-unknown-key = unknown configuration key `{ $key }`
client-config-not-served = { $key }={ $value } is valid for Kafka but not served here
