//! The prompts that tutorials print in front of a command.
//!
//! `prompts.json` is the only list of them; `www/src/run/prompt.ts` reads it too. The first pattern that matches counts.
//! A pattern's capture group is text after the prompt, which only serves to recognize it.

use std::sync::LazyLock;

use regex_lite::Regex;
use serde_json::Value;

static PROMPT: LazyLock<Option<Regex>> = LazyLock::new(|| {
    let prompts: Value = serde_json::from_str(include_str!("prompts.json")).ok()?;
    let patterns: Vec<&str> = prompts
        .as_array()?
        .iter()
        .filter_map(|prompt| prompt["pattern"].as_str())
        .collect();
    Regex::new(&format!(r"^(?:\([\w.-]+\) )?(?:{})", patterns.join("|"))).ok()
});

/// The line after its prompt, and after a Python environment's name in front of that.
pub(crate) fn without_prompt(line: &str) -> &str {
    let line = line.trim_start();
    let Some(groups) = PROMPT.as_ref().and_then(|prompt| prompt.captures(line)) else { return line };

    let text_after_prompt = groups.iter().skip(1).flatten().next();
    let end = text_after_prompt.map_or(groups[0].len(), |text| text.start());
    line[end..].trim_start()
}
