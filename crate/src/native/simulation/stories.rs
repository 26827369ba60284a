//! What befell a cluster that lacked one rule of the protocol, told anew with other numbers for each seed. Chance alone comes
//! upon them too seldom; with every rule in force they do no harm.

use crate::node::Rng;

macro_rules! stories {
    ($($name:literal),* $(,)?) => {
        /// Names, and the ends of experiments' files, in which `<a..b>` stands for one of these numbers.
        const STORIES: &[(&str, &str)] = &[$(($name, include_str!(concat!("stories/", $name, ".toml")))),*];
    };
}

stories! {
    // Each is called like the rule without which it ends badly.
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
    // In these Kafka 4.3.0 can lose records with all its rules.
    "elected-again-unawares",
    "isr-change-forgotten",
}

/// The name of any of them.
pub fn any(rng: &mut Rng) -> &'static str {
    STORIES[rng.below(STORIES.len() as u64) as usize].0
}

/// With numbers of this generator; nothing if there is no such story.
pub fn tell(name: &str, rng: &mut Rng) -> String {
    let mut rest = STORIES.iter().find(|(known, _)| *known == name).map_or("", |(_, story)| story);
    let mut told = String::new();
    while let Some((before, (range, after))) = rest.split_once('<').and_then(|(a, b)| Some((a, b.split_once('>')?))) {
        let number = range.split_once("..").and_then(|(from, to)| Some((from.parse().ok()?, to.parse().ok()?)));
        let (from, to): (u64, u64) = number.unwrap_or_default();
        told += before;
        told += &(from + rng.below(to - from + 1)).to_string();
        rest = after;
    }
    told + rest
}
