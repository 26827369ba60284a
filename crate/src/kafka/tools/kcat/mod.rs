//! kcat 1.7.1, for the page's console. It runs on this crate's clients, with librdkafka's defaults.

mod arguments;
mod config;
mod consumer;
mod format;
mod metadata;
mod producer;

use std::fmt::Display;

pub(crate) use self::arguments::{SWITCHES, USAGE, WITH_VALUE, files, flags, is_endless_consumer, reads_input};
pub(crate) use self::consumer::Consumer;
pub(crate) use self::producer::Producer;

use self::arguments::{Arguments, HELP, Mode};
use super::Environment;
use super::console::{Console, STDIN, Step, Stop};
use super::tool::State;

pub(super) fn start(args: &[String], environment: Environment, console: &mut Console) -> Step<State> {
    let arguments = Arguments::parse(args)?;
    if arguments.has('h') || arguments.has('V') {
        let version = concat!("Version 1.7.1 (JSON, steplog ", env!("CARGO_PKG_VERSION"), ")");
        console.println(format!("kcat - Apache Kafka producer and consumer tool\n{version}"));
        if arguments.has('h') {
            console.println(HELP);
        }
        console.exit(0);
        return Ok(State::Exited);
    }

    let config = config::properties(&arguments, &environment)?;
    let mode = arguments.mode().unwrap_or_else(|| {
        let is_redirected = environment.text_files.contains_key(STDIN);
        let (mode, name) = if is_redirected { (Mode::Produce, "Producer") } else { (Mode::Consume, "Consumer") };
        arguments.inform(console, format!("Auto-selecting {name} mode (use -P or -C to override)"));
        mode
    });

    Ok(match mode {
        Mode::List => State::Script(metadata::script(metadata::list, args, config, environment)?),
        Mode::Query => State::Script(metadata::script(metadata::query, args, config, environment)?),
        Mode::Produce => State::KcatProducer(Box::new(Producer::new(&arguments, config, &environment)?)),
        Mode::Consume | Mode::Group => {
            State::KcatConsumer(Box::new(Consumer::new(arguments, args, config, environment)?))
        }
    })
}

fn error(message: impl Display) -> Stop {
    Stop::error(format!("% ERROR: {message}"))
}
