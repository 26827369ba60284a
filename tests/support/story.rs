//! Experiments that a test writes itself: it tells the story, and here stands what every experiment has to say besides.

const HEAD: &str = r#"
seed = 1
places = ["page", "run", "real", "bootstrap"]
title = { en = "a test", zh = "测试" }
about = { en = "a test", zh = "测试" }
focus = { nodes = [1], topics = ["t"], apis = ["Produce"] }
opening = { at = "0 ms", question = { en = "a test", zh = "测试" } }
"#;

/// The experiment's file. Each fact is an expression and what it should be, written as in a file.
pub fn experiment(story: &str, facts: &[(&str, &str)]) -> String {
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
    format!("{HEAD}{story}{}", facts.collect::<String>())
}
