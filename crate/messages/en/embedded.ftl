embedded-fixed-key = the cluster sets { $key } itself
embedded-invalid-action = invalid action: { $error }
embedded-recording-stopped = The recording stopped because { $what } exceed { $mib } MiB. The cluster keeps serving; start a new one to record again.
embedded-compressed-requests = the compressed requests
embedded-requests = the requests
embedded-logs = the brokers' logs
