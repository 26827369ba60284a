//! Decides whether a command could change a cluster, if it ran on its author's machine.
//!
//! A chapter's later blocks are not checked once such a command has been left out. A command is *harmless* if it
//! provably cannot: it only reads, installs Kafka, or starts Kafka without settings. An unknown command is not harmless.

use super::commands::is_one_of;
use super::container::{is_log_root, is_partition};
use super::files::is_node_configuration;
use crate::basics::sh::{Command, Operation, Redirection, Script, base_name, file_name};
use crate::kafka::tools::command_line::Launch;

/// The programs that are harmless with any arguments.
const HARMLESS: &str = "apt apt-get awk cat cd chown clear cls cut date df dir dnf du echo exit export file \
                        free git grep head hexdump hostname javac jmap jps jq jstack less ll ln ls lsof mkdir more \
                        netstat nslookup od pgrep ping printf ps pwd seq set sleep sort ss stat strings tail tar \
                        telnet top touch tr tree true type uniq unset unzip useradd wc wget which xxd yum \
                        kafka-broker-api-versions kafka-dump-log kafka-get-offsets kafka-log-dirs \
                        kafka-metadata-shell kafka-storage zkServer zookeeper-server-start zookeeper-server-stop";
/// The programs that write the file which is their last argument.
const FILE_WRITERS: &str = "code copy cp gedit nano notepad scp tee vi vim xsync";
/// The programs that install or build something, unless they are told to run it.
const BUILD_TOOLS: &str = "brew go gradle gradlew mvn mvnw npm pip pip3";
const BUILD_VERBS: &str = "add build clean compile get init install package update";
/// The arguments with which one of Kafka's tools only reads.
const READING_ARGUMENTS: &str = "--list --describe --help --version --generate --dry-run describe list -L -Q";
const CONSUMERS: &str = "kafka-console-consumer kafka-consumer-perf-test";
/// The verbs of `docker` and `kubectl` that leave the containers alone.
const HARMLESS_DOCKER_VERBS: &str =
    "build config describe get image images info inspect login logs ls port ps pull search stats top version";
const KAFKA_IMAGES: &str = "kafka kafka-native cp-kafka confluent-local";
const ZOOKEEPER_IMAGES: &str = "zookeeper cp-zookeeper";
/// The options with which `docker run` gives a broker its settings.
const SETTING_OPTIONS: [&str; 5] = ["-e", "--env", "-v", "--volume", "--mount"];

/// Whether the path may be a node's settings, its log directory, or a file in that.
fn belongs_to_node(path: &str) -> bool {
    // A directory such as `/data` or `logs` has all kinds of files, so its name alone says nothing.
    let mut names = path.split(['/', '\\']);
    let is_in_log = names
        .clone()
        .any(|name| name.contains("kafka-log") || name.starts_with("kraft-"));
    is_node_configuration(path) || is_in_log || (names.any(is_log_root) && names.any(is_partition))
}

pub(super) fn is_harmless_script(script: &Script) -> bool {
    script.iter().all(|operation| match operation {
        Operation::Pipeline(commands) => commands.iter().all(is_harmless_command),
        _ => true,
    })
}

fn is_harmless_command(command: &Command) -> bool {
    let changes_node = command.redirections.iter().any(|redirection| match redirection {
        Redirection::Output { path, .. } => belongs_to_node(&path.unexpanded().unwrap_or_default()),
        _ => false,
    });
    let words: Vec<String> = command
        .words
        .iter()
        .map(|word| word.unexpanded().unwrap_or_else(|| word.source.clone()))
        .collect();

    let Launch { name, args, .. } = Launch::of(&words);
    !changes_node && is_harmless(&name, args)
}

pub(super) fn is_harmless(name: &str, args: &[String]) -> bool {
    let has = |list: &str| args.iter().any(|arg| is_one_of(arg, list));
    let names_file_of_node = args.iter().any(|arg| belongs_to_node(arg));
    let last = args.last().map_or("", String::as_str);

    match name {
        "" => true,
        _ if is_one_of(name, HARMLESS) => true,
        _ if is_one_of(name, FILE_WRITERS) => !belongs_to_node(last),
        "mv" | "chmod" => !names_file_of_node,
        "sed" => !names_file_of_node || !args.iter().any(|arg| arg.starts_with('-') && arg.contains('i')),
        "find" => !has("-delete -exec -execdir -ok"),
        // A recursive `rm` may remove a broker's data.
        "rm" | "del" => !names_file_of_node && !args.iter().any(|arg| arg.starts_with('-') || arg.ends_with(".log")),
        "docker" => is_harmless_docker(args),

        // A request that saves no file may be one to the author's own service.
        "curl" => has("-O -LO -o -Lo") || last.ends_with(".tgz"),
        "source" | "." => ["profile", "rc", "activate"].iter().any(|end| last.ends_with(end)),
        // These open a shell, unless they are given a command.
        "sh" | "bash" | "zsh" => args.is_empty(),
        "ssh" => args.len() == 1,
        "su" => !has("-c"),
        "systemctl" | "service" => has("status enable daemon-reload") || (has("start") && has("kafka zookeeper")),
        "helm" => has("repo search list"),
        "watch" | "timeout" => {
            let is_own = |arg: &&String| arg.starts_with(|c: char| c == '-' || c.is_ascii_digit());
            let command = &args[args.iter().take_while(is_own).count()..];
            command
                .split_first()
                .is_some_and(|(program, args)| is_harmless(base_name(program), args))
        }
        _ if is_one_of(name, BUILD_TOOLS) && !args.is_empty() => {
            let mut operands = args.iter().filter(|arg| !arg.starts_with('-'));
            let is_build = operands.next().is_none_or(|verb| is_one_of(verb, BUILD_VERBS));
            let runs_program = |operand: &String| operand.contains("exec:") || operand.to_lowercase().ends_with("run");
            is_build && !has("test verify") && !operands.any(runs_program)
        }

        // A consumer changes only the offsets of a group that it names, which it may do in a file of settings.
        _ if is_one_of(name, CONSUMERS) => !args.iter().any(|arg| arg.contains("group") || arg.contains("config")),
        "kcat" => has("-C") || has(READING_ARGUMENTS),
        _ if name.starts_with("kafka-") => args.is_empty() || has(READING_ARGUMENTS),
        _ => matches!(args, [only] if only.ends_with("-version")),
    }
}

/// `args` begin with the verb.
fn is_harmless_docker(args: &[String]) -> bool {
    let Some((verb, args)) = args.split_first() else { return true };

    match verb.as_str() {
        "network" | "volume" => args.first().is_some_and(|verb| is_one_of(verb, "create inspect ls")),
        // An argument may name the author's own service, or change the number of brokers.
        "up" => args
            .iter()
            .all(|arg| is_one_of(arg, "-d --detach --wait kafka broker zookeeper")),
        "run" => {
            let image = file_name(args.last().map_or("", String::as_str));
            let image = image.split(':').next().unwrap_or(image);
            let has_settings = args
                .iter()
                .any(|arg| SETTING_OPTIONS.iter().any(|option| arg.starts_with(option)));
            is_one_of(image, ZOOKEEPER_IMAGES) || (is_one_of(image, KAFKA_IMAGES) && !has_settings)
        }
        verb => is_one_of(verb, HARMLESS_DOCKER_VERBS),
    }
}

#[cfg(test)]
mod tests {
    use super::is_harmless_script;
    use crate::basics::sh::parse;

    fn harmless_among<'a>(lines: &[&'a str]) -> Vec<&'a str> {
        let is_harmless = |line: &&str| is_harmless_script(&parse(line).unwrap().script);
        lines.iter().copied().filter(is_harmless).collect()
    }

    #[test]
    fn downloads_plain_starts_and_reads_cannot_change_a_cluster() {
        let lines = [
            "wget https://example.org/kafka.tgz && tar xzf kafka.tgz",
            "curl -O https://example.org/kafka.tgz",
            "source ~/.bashrc",
            "java -version",
            "sudo systemctl start kafka",
            "mvn clean package -DskipTests",
            "pip install confluent-kafka",
            "docker compose -f three.yml up -d",
            "docker run -d -p 9092:9092 apache/kafka:4.3.0",
            "docker network create kafka-net",
            "docker logs kafka-1 | grep ERROR",
            "kafka-acls.sh --bootstrap-server k:9092 --list",
            "kafka-topics.sh --bootstrap-server k:9092 --describe | awk '{print $2}'",
            "watch -n 1 kafka-consumer-groups.sh --bootstrap-server k:9092 --describe --group g",
            "sed -i s/a/b/ client.properties",
            "mv kafka_2.13-4.3.0 /data/kafka && chmod +x bin/*.sh",
            "find /tmp/kafka-logs -name '*.log'",
        ];
        assert_eq!(harmless_among(&lines), lines);
    }

    #[test]
    fn programs_faults_and_settings_may_change_a_cluster() {
        let lines = [
            "java -jar app.jar --release-version",
            "wget https://example.org/app.jar && java -jar app.jar",
            "mvn clean spring-boot:run",
            "mvn clean test",
            "kafka-console-consumer.sh --bootstrap-server k:9092 --topic t --command-config billing.properties",
            "./gradlew run",
            "systemctl start shop",
            "curl localhost:8080/send",
            "source create-topics.sh",
            "ssh depot7 systemctl stop kafka",
            "docker network disconnect kafka-net kafka-1",
            "docker volume rm kafka-1-data",
            "docker stop -t 1 kafka-1",
            "docker compose up -d --scale kafka=3",
            "docker run -e KAFKA_NUM_PARTITIONS=3 apache/kafka",
            "docker run --network kafka shop",
            "kafka-acls.sh --bootstrap-server k:9092 --add --topic t",
            "kafka-topics.sh --bootstrap-server k:9092 --list | xargs kafka-topics.sh --delete --topic",
            "kafka-console-consumer.sh --bootstrap-server k:9092 --topic t --group g | jq .",
            "echo num.partitions=3 >> config/server.properties",
            "sed -i s/1/3/ config/server.properties",
            "rm -rf /tmp/kafka-logs",
            "rm /tmp/kafka-logs/meta.properties",
            "mv /data/orders-0 /tmp",
            "chmod 000 /tmp/kraft-combined-logs",
            "find /tmp/kafka-logs -name '*.index' -delete",
            "echo x >> /tmp/kafka-logs/orders-0/00000000000000000000.log",
            "sed -Ei s/1/3/ config/server.properties",
            "docker run --volume ./conf:/mnt/shared/config apache/kafka",
        ];
        assert_eq!(harmless_among(&lines), [""; 0]);
    }
}
