cli-unknown-option = unknown option { $argument }
cli-unexpected-argument = unexpected argument `{ $argument }`
cli-missing-argument = missing argument { $argument }
cli-missing-value = { $argument } needs a value
cli-takes-no-value = { $argument } takes no value
cli-given-twice = { $argument } is given twice: choose one value
cli-conflict = { $argument } cannot be used with { $other }
cli-expected-number = expected a whole number below 2^64
cli-expected-duration = expected a duration, e.g. 3.2s or 900ms
cli-expected-choice = expected NAME=VALUE, e.g. acks=all
cli-expected-addresses = expected HOST:PORT, several with commas between; { $why }
cli-incomplete-address = it needs a host, and a port above 0
cli-invalid-port = the port must be a number from 0 to 65535
cli-no-port = it has no port
cli-old-stop-hook = warning: `--on stop=` is the old name of `pause`; a controlled shutdown is `shutdown`
