//! Builds a complete experiment file from a test's scenario.

const HEAD: &str = r#"
seed = 1
places = ["page", "run", "real", "bootstrap"]
title = { en = "a test", zh = "测试" }
about = { en = "a test", zh = "测试" }
focus = { nodes = [1], topics = ["t"], apis = ["Produce"] }
opening = { at = "0 ms", question = { en = "a test", zh = "测试" } }
"#;

/// Each fact is an expression and its expected value, in experiment syntax.
pub fn experiment(scenario: &str, facts: &[(&str, &str)]) -> String {
    let facts = facts.iter().enumerate().map(|(number, (is, expected))| {
        format!(
            r#"
[[fact]]
name = "fact {number}"
text = {{ en = "a test", zh = "测试" }}
is = '{is}'
kind = "structural"
expected = {expected}
source = "tests/story/mod.rs#/"
"#
        )
    });
    format!("{HEAD}{scenario}{}", facts.collect::<String>())
}
