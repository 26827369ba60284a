//! `steplog explain`.

use std::process::Command;

use crate::support::binary;

/// The exit code, stdout and stderr.
fn explain(arguments: &[&str]) -> (i32, String, String) {
    let mut command = Command::new(binary());
    let output = command
        .arg("explain")
        .args(arguments)
        .output()
        .expect("steplog starts");
    let text = |bytes| String::from_utf8(bytes).unwrap();
    (output.status.code().unwrap(), text(output.stdout), text(output.stderr))
}

const LESSON: &str = r#"
title = { en = "Test", zh = "测试" }
about = { en = "Test", zh = "测试" }
knob = [{ name = "acks", values = ["1", "0"] }]
cluster = { node = [{ id = 1, roles = ["broker", "controller"] }] }
topic = [{ name = "t", partitions = 1, replication_factor = 1 }]
client = [{ name = "P", kind = "producer", program = "await send(t, k, a)\nwait 1 s", config = { acks = { knob = "acks" } } }]
step = [
  { when = "start", text = { en = "Start.", zh = "开始。" } },
  { when = "count(ok) == 1", check = "offsets(ok) == [0]", text = { en = "Sent {values(ok)}.", zh = "已发送 {values(ok)}。" } },
  { when = "end", text = { en = "End.", zh = "结束。" } },
]
"#;

#[test]
fn a_lesson_is_printed_and_a_false_check_in_any_combination_fails() {
    let file = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("explain.toml");
    std::fs::write(&file, LESSON).unwrap();
    let file = file.to_str().unwrap();

    let (code, stdout, stderr) = explain(&[file, "--lang", "zh"]);
    assert_eq!(code, 0, "{stderr}");
    for expected in ["Step 2 of 3", "已发送 a。", "broker 1  a  HW 1", "acknowledged: a"] {
        assert!(stdout.contains(expected), "{expected} is not in {stdout}");
    }

    let (code, _, stderr) = explain(&[file, "--all"]);
    assert_eq!(code, 1);
    assert!(stderr.contains("--knob acks=0: step 2: `check` does not hold: left is [-1], right is [0]"), "{stderr}");

    assert_eq!(explain(&[file, "--knob", "acks=2"]).0, 2);
}
