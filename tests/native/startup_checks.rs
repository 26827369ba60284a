//! A broker does not start with security settings that it would ignore, or on a directory that Kafka is using.

use std::fs::File;

use rustix::fs::{FlockOperation, fcntl_lock};

use super::broker_process::{Broker, stderr, steplog};

const MAP: &str = "listener.security.protocol.map";

#[test]
fn an_unsupported_security_setting_exits_2_and_names_its_key() {
    let external = "listeners=PLAINTEXT://127.0.0.1:0,EXTERNAL://127.0.0.1:0";
    // The first setting of each case is the one to be named.
    let cases: [&[&str]; 12] = [
        &["listeners=SSL://127.0.0.1:0"],
        &["listeners=SASL_SSL://127.0.0.1:0", "inter.broker.listener.name=SASL_SSL"],
        &["listeners=PLAINTEXT://127.0.0.1:0, sasl_plaintext://127.0.0.1:0"],
        &["advertised.listeners=SSL://127.0.0.1:9093"],
        &["controller.listener.names=SSL"],
        &[&format!("{MAP}=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT, external : sasl_ssl"), external],
        &[&format!("{MAP}=PLAINTEXT:PLAINTEXT,CONTROLLER:SSL")],
        &[&format!("{MAP}=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT")],
        &["security.inter.broker.protocol=SSL"],
        &["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"],
        &["create.topic.policy.class.name=com.example.Policy"],
        &["alter.config.policy.class.name=com.example.Policy"],
    ];
    for settings in cases {
        let mut arguments = vec!["broker", "--memory", "--set", "listeners=PLAINTEXT://127.0.0.1:0"];
        arguments.extend(settings.iter().flat_map(|setting| ["--set", setting]));
        let output = steplog(&arguments);
        let (key, _) = settings[0].split_once('=').unwrap();
        assert_eq!(output.status.code(), Some(2), "{settings:?}");
        assert!(stderr(&output).contains(&format!("configuration {key}: steplog")), "{}", stderr(&output));
    }
}

#[test]
fn a_cluster_with_an_authorizer_exits_2() {
    let output = steplog(&["cluster", "1", "--memory", "--set", "authorizer.class.name=com.example.Authorizer"]);
    assert_eq!(output.status.code(), Some(2));
    assert!(stderr(&output).contains("authorizer.class.name"), "{}", stderr(&output));
}

#[test]
fn unused_mappings_and_a_plaintext_listener_called_ssl_are_accepted() {
    // As in the server.properties that Kafka ships.
    let stock = "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL";
    let renamed = "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:PLAINTEXT";
    let listeners = "listeners=PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0";
    for (map, setting) in [(stock, "authorizer.class.name="), (renamed, listeners)] {
        let broker = Broker::start(&["--memory", "--set", &format!("{MAP}={map}"), "--set", setting]);
        assert!(broker.address.starts_with("127.0.0.1:"));
    }
}

#[test]
fn a_directory_with_kafkas_fcntl_lock_is_left_untouched() {
    let directory = tempfile::tempdir().unwrap();
    let lock = File::create(directory.path().join(".lock")).unwrap();
    fcntl_lock(&lock, FlockOperation::NonBlockingLockExclusive).unwrap();
    let log_dirs = format!("log.dirs={}", directory.path().display());
    let output = steplog(&["broker", "--set", "listeners=PLAINTEXT://127.0.0.1:0", "--set", &log_dirs]);
    assert_eq!(output.status.code(), Some(1));
    assert!(stderr(&output).contains("another process is using"), "{}", stderr(&output));
    assert_eq!(directory.path().read_dir().unwrap().count(), 1);
}

#[test]
fn a_running_broker_holds_both_locks_on_every_directory() {
    let directories = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    let [first, second] = directories.each_ref().map(|directory| directory.path().display());
    let _broker = Broker::start(&["--set", &format!("log.dirs={first},{second}"), "--topic", "orders:2"]);
    for directory in &directories {
        let lock = File::create(directory.path().join(".lock")).unwrap();
        assert!(fcntl_lock(&lock, FlockOperation::NonBlockingLockExclusive).is_err());
        assert!(lock.try_lock().is_err());
    }
}
