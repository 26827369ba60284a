//! One producer, one broker, and a fault on a frame between them.

/// Sends a record every 20 ms, each in its own request, and then reads the log.
pub fn thirty_records(config: &str, fault: &str) -> String {
    format!(
        r#"
[[cluster.node]]
id = 1
roles = ["broker", "controller"]

[[topic]]
name = "t"
partitions = 1
replication_factor = 1

[[client]]
name = "producer"
kind = "producer"
program = """
repeat 30 every 20 ms:
  send(t, v{{i}})
flush
close
"""
config = {{ "linger.ms" = 0, acks = "all", {config} }}

[[client]]
name = "reader"
kind = "consumer"
program = """
wait for producer
drain(t)
close
"""
config = {{ "auto.offset.reset" = "earliest" }}

[[fault]]
node = 1
{fault}
"#
    )
}

/// A fault on the fifth Produce request or its response.
pub fn frame(action: &str) -> String {
    format!("kind = \"frame\"\nclient = \"producer\"\napi = \"Produce\"\nnth = 5\n{action}")
}

pub const NOT_IDEMPOTENT: &str = r#""enable.idempotence" = false"#;
pub const IDEMPOTENT: &str = r#""enable.idempotence" = true"#;
