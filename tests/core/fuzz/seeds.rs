//! Runs the targets of `npm test -- fuzz` on a sample of their seeds, so that they keep working between fuzzing runs.

#[path = "../../fuzz/targets/mod.rs"]
mod targets;

const SEEDS_PER_TARGET: usize = 20;

#[test]
fn each_fuzz_target_passes_on_its_seeds() {
    for target in targets::TARGETS {
        let seeds = (target.seeds)();
        assert!(seeds.len() >= SEEDS_PER_TARGET, "{} has {} seeds", target.name, seeds.len());
        let words = (target.words)();
        assert!(!words.is_empty() && !words.contains(&Vec::new()), "libFuzzer rejects the words of {}", target.name);
        for (index, seed) in seeds.iter().enumerate().step_by(seeds.len() / SEEDS_PER_TARGET) {
            println!("{}: seed {index}", target.name);
            (target.run)(seed);
        }
    }
}
