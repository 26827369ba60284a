//! Scripted scenarios, here called stories. Each violates a guarantee if one protocol rule is disabled, in a way that
//! purely random faults rarely produce. Its timing is random for each seed. With all rules enabled, every story must
//! pass.

use crate::protocol::node::Rng;

macro_rules! stories {
    ($($name:literal),* $(,)?) => {
        /// Each name with the end of an experiment file, in which `<a..b>` stands for a random number in that range.
        const STORIES: &[(&str, &str)] = &[$(($name, include_str!(concat!("stories/", $name, ".toml")))),*];
    };
}

stories! {
    // Each is named after the rule that it tests.
    "truncation-by-leader-epoch",
    "fencing-by-leader-epoch",
    "fencing-by-broker-epoch",
    "in-sync-with-leader-epoch",
    "high-watermark-needs-min-isr",
    "produce-needs-min-isr",
    "clean-elections",
    "unclean-stop-costs-eligibility",
    "partition-epochs",
    "producer-fencing",
    "transaction-verification",
    "last-stable-offset",
    "prepare-before-markers",
    // In these, Kafka 4.3.0 can lose records although it has every rule.
    "elected-again-unawares",
    "isr-change-forgotten",
}

/// The name of a random scenario.
pub(crate) fn any(rng: &mut Rng) -> &'static str {
    STORIES[rng.below(STORIES.len() as u64) as usize].0
}

/// The scenario with its random numbers filled in; empty if the name is unknown.
pub(crate) fn render(name: &str, rng: &mut Rng) -> String {
    let mut rest = STORIES
        .iter()
        .find(|(known, _)| *known == name)
        .map_or("", |(_, story)| story);

    let mut text = String::new();
    while let Some((before, placeholder)) = rest.split_once('<')
        && let Some((range, after)) = placeholder.split_once('>')
    {
        let (from, to) = parse_range(range).unwrap_or_default();
        text += before;
        text += &(from + rng.below(to - from + 1)).to_string();
        rest = after;
    }
    text + rest
}

fn parse_range(range: &str) -> Option<(u64, u64)> {
    let (from, to) = range.split_once("..")?;
    Some((from.parse().ok()?, to.parse().ok()?))
}
