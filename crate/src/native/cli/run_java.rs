//! `steplog run` for Java files. Only the output of the Java programs goes to standard output.

use std::io::Write;
use std::path::Path;
use std::process::ExitCode;

use super::Outcome;
use super::run::{Arguments, own_executable};
use crate::basics::message::{Argument, Message};
use crate::java::Stream;
use crate::native::experiment::compile_java;
use crate::native::{random_seed, run_mode};
use crate::presentation::commands::java_files::{self, check_arguments};
use crate::presentation::commands::java_options::JavaOptions;
use crate::presentation::commands::java_run::{JavaRun, JavaRunOutcome};
use crate::simulator::experiment::RunMode;

pub(crate) fn is_java_file(path: &str) -> bool {
    java_files::is_java_file(path, Path::new(path).is_dir())
}

pub(crate) fn execute(arguments: &Arguments) -> ExitCode {
    match run(arguments) {
        Ok(JavaRunOutcome { stderr, status }) => {
            print(Stream::Error, &stderr);
            ExitCode::from(status)
        }
        Err(outcome) => outcome.exit(),
    }
}

fn run(arguments: &Arguments) -> Result<JavaRunOutcome, Outcome> {
    let wrong = |error: Message| Outcome::Wrong(error.text(arguments.lang));
    let failed = |error: &dyn Argument| Outcome::Failed(error.to_message().text(arguments.lang));

    let paths: Vec<String> = arguments.names().cloned().collect();
    check(arguments, &paths).map_err(wrong)?;

    let files = compile_java(&paths, &arguments.args).map_err(wrong)?;
    let run = JavaRun::new(files, options(arguments)).map_err(wrong)?;
    print(Stream::Error, &run.notes);

    let (ended, mode) = if arguments.real {
        (run_mode::java::on_processes(&run, &own_executable(arguments.lang)?, &mut print), RunMode::Real)
    } else if let Some(address) = &arguments.bootstrap {
        (run_mode::java::on_cluster(&run, address, &mut print), RunMode::Bootstrap)
    } else {
        return run.simulate(&mut print).map_err(|error| failed(&error));
    };
    Ok(run.conclude(&ended.map_err(|error| failed(&error))?, mode))
}

fn check(arguments: &Arguments, paths: &[String]) -> Result<(), Message> {
    let for_experiments = [
        ("--knob", !arguments.knobs.is_empty()),
        ("--on", !arguments.on.is_empty()),
        ("--full", arguments.full),
        ("--json", arguments.json),
        ("--time-limit", arguments.time_limit.is_some()),
    ];
    let given: Vec<&str> = for_experiments
        .into_iter()
        .filter_map(|(name, is_given)| is_given.then_some(name))
        .collect();
    check_arguments(paths, &given)
}

/// The options for the chosen run mode. In real time there is no default time limit, and the default seed is random:
/// otherwise two commands would share their member ids.
fn options(arguments: &Arguments) -> JavaOptions {
    let Arguments { seed, until, lang: language, .. } = *arguments;
    let brokers = arguments.brokers.unwrap_or(1);
    let topics = arguments.topics.clone();
    if !arguments.real && arguments.bootstrap.is_none() {
        return JavaOptions::simulated(brokers, topics, seed, until, language);
    }

    // With `--bootstrap` the cluster exists already, so no brokers are started.
    let brokers = arguments.bootstrap.is_none().then_some(brokers);
    JavaOptions { brokers, topics, seed: seed.unwrap_or_else(random_seed), until, has_event_limit: false, language }
}

/// Prints a program's output. Like `System.out`, it shows part of a line at once, and ignores a closed pipe.
fn print(stream: Stream, text: &str) {
    let _ = match stream {
        Stream::Out => std::io::stdout()
            .write_all(text.as_bytes())
            .and_then(|()| std::io::stdout().flush()),
        Stream::Error => std::io::stderr().write_all(text.as_bytes()),
    };
}
