//! `steplog::testing`: clusters inside the test's process.

use std::io::{ErrorKind, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::time::Duration;

use steplog::client::{Client, ConsumerConfig};
use steplog::internals::client::ShareConsumerConfig;
use steplog::native::client::NativeClient;
use steplog::node::{AdminCommand, Command, ConfigResource, Duration as Span, Reply, SubscribeTo};
use steplog::testing::{Cluster, Error, NewTopic, ProducerRecord, TopicPartition};

use super::broker_process::{TIMEOUT, uninterrupted, wait_until};
use super::clients::{administer, create, keys, leader};

pub fn values(cluster: &Cluster, topic: &str) -> Vec<String> {
    let records = cluster.consume(topic, 0).unwrap();
    records
        .into_iter()
        .map(|record| String::from_utf8(record.value.unwrap().to_vec()).unwrap())
        .collect()
}

#[test]
fn records_survive_a_kill_a_shutdown_and_a_restart_of_all_brokers() -> Result<(), Error> {
    let mut cluster = Cluster::builder().brokers(3).topic("t", 1).start()?;
    assert_eq!(cluster.produce("t", 0, "a")?, 0);
    let first = cluster.leader("t", 0)?;
    cluster.kill(first)?;
    assert!(TcpStream::connect(cluster.address(first).unwrap()).is_err());
    assert_eq!(cluster.produce("t", 0, "b")?, 1);
    cluster.restart(first)?;
    assert_eq!(leader(&cluster.address(first).unwrap(), "t"), cluster.leader("t", 0)?);

    let second = cluster.leader("t", 0)?;
    cluster.shutdown(second)?;
    assert_ne!(cluster.leader("t", 0)?, second);
    assert_eq!(cluster.produce("t", 0, "c")?, 2);

    // The last one shuts down without a quorum, and the first one restarts without one.
    (1..=3)
        .filter(|id| *id != second)
        .try_for_each(|id| cluster.shutdown(id))?;
    (1..=3).try_for_each(|id| cluster.restart(id))?;
    assert_eq!(values(&cluster, "t"), ["a", "b", "c"]);
    Ok(())
}

#[test]
fn a_paused_leader_does_not_respond_and_is_replaced() -> Result<(), Error> {
    let mut cluster = Cluster::builder().brokers(2).controllers(1).topic("t", 1).start()?;
    let leader = cluster.leader("t", 0)?;
    cluster.pause(leader)?;
    let mut stream = TcpStream::connect(cluster.address(leader).unwrap()).unwrap();
    // ApiVersions v0, with correlation id 7.
    stream
        .write_all(&[0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 7, 0, 0])
        .unwrap();
    assert_eq!(cluster.leader("t", 0)?, 3 - leader);
    cluster.produce("t", 0, "a")?;
    let mut response = [0; 8];
    stream.set_read_timeout(Some(Duration::from_millis(1))).unwrap();
    assert!(matches!(
        uninterrupted(|| stream.read(&mut response)).unwrap_err().kind(),
        ErrorKind::WouldBlock | ErrorKind::TimedOut
    ));

    cluster.resume(leader)?;
    stream.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
    stream.read_exact(&mut response).unwrap();
    assert_eq!(response[4..], [0, 0, 0, 7]);
    assert_eq!(values(&cluster, "t"), ["a"]);
    Ok(())
}

#[tokio::test]
async fn a_cluster_works_in_an_async_task_and_is_cleaned_up_even_if_paused() {
    let task = tokio::spawn(async {
        let mut cluster = Cluster::builder().topic("t", 1).start().unwrap();
        assert_eq!(values(&cluster, "t"), [""; 0]);
        let address = cluster.bootstrap_servers();
        let Reply::Configs(configs) =
            administer(&address, AdminCommand::DescribeConfigs { resource: ConfigResource::Broker(1) })
        else {
            panic!("no configs");
        };
        let directory = configs
            .into_iter()
            .find(|entry| entry.name == "log.dirs")
            .unwrap()
            .value
            .unwrap();
        assert!(Path::new(&directory).join("t-0").is_dir());
        tokio::task::yield_now().await;
        cluster.pause(1).unwrap();
        directory
    });
    assert!(!Path::new(&task.await.unwrap()).exists());
}

#[test]
fn mistakes_are_explained() {
    let start = |key, value| Cluster::builder().set(key, value).start().unwrap_err().to_string();
    assert!(start("num.partition", "3").contains("num.partitions"));
    assert!(start("num.partitions", "0").starts_with("Invalid value 0 for configuration num.partitions"));
    assert_eq!(start("log.dirs", "data"), "cannot set log.dirs: the cluster chooses it for each node");
    let error = Cluster::builder().brokers(0).start().unwrap_err();
    assert_eq!(error.to_string(), "the number of brokers must be from 1 to 99, not 0");

    let mut cluster = Cluster::builder().start().unwrap();
    let topic = NewTopic { name: "t".into(), partitions: 1, replication_factor: 2, ..NewTopic::default() };
    let error = cluster.create_topic(topic).unwrap_err().to_string();
    assert!(error.starts_with("cannot create topic \"t\": InvalidReplicationFactorException"), "{error}");
    assert_eq!(cluster.kill(2).unwrap_err().to_string(), "cannot kill node 2: the nodes are 1");
    assert_eq!(cluster.restart(1).unwrap_err().to_string(), "cannot restart node 1: it is running");
    cluster.kill(1).unwrap();
    assert_eq!(cluster.pause(1).unwrap_err().to_string(), "cannot pause node 1: it is down");
    assert!(
        cluster
            .produce("t", 0, "a")
            .unwrap_err()
            .to_string()
            .ends_with("no broker is running")
    );
}

#[test]
fn a_cluster_can_be_shared_between_threads() {
    let cluster = Cluster::builder().topic("t", 1).start().unwrap();
    std::thread::scope(|scope| {
        for _ in 0..4 {
            scope.spawn(|| cluster.produce("t", 0, "a").unwrap());
        }
    });
    assert_eq!(values(&cluster, "t"), ["a"; 4]);
}

#[test]
fn connection_limits_apply() {
    let cluster = Cluster::builder()
        .controllers(1)
        .set("max.connections.per.ip", 10)
        .start()
        .unwrap();
    let mut streams: Vec<_> = (0..11)
        .map(|_| TcpStream::connect(cluster.bootstrap_servers()).unwrap())
        .collect();
    let mut last = streams.pop().unwrap();
    last.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
    assert!(matches!(
        uninterrupted(|| last.read(&mut [0])).map_err(|error| error.kind()),
        Ok(0) | Err(ErrorKind::ConnectionReset)
    ));
}

#[test]
fn a_leader_moves_to_a_follower_and_to_a_broker_without_a_replica() -> Result<(), Error> {
    let mut cluster = Cluster::builder().brokers(3).controllers(1).start()?;
    create(&cluster.bootstrap_servers(), "t", vec![1, 2]);
    cluster.produce("t", 0, "a")?;
    for (broker, replicas) in [(2, [2, 1]), (2, [2, 1]), (3, [3, 1])] {
        cluster.move_leader("t", 0, broker)?;
        let partition = TopicPartition { topic: "t".into(), partition: 0 };
        let reply = administer(&cluster.bootstrap_servers(), AdminCommand::DescribePartition { partition });
        assert!(
            matches!(&reply, Reply::Partition(state) if state.leader == broker && state.replicas == replicas),
            "{reply:?}"
        );
    }
    assert_eq!(values(&cluster, "t"), ["a"]);
    cluster.kill(2)?;
    let error = cluster.move_leader("t", 0, 2).unwrap_err();
    assert_eq!(error.to_string(), "cannot move the leader of t-0 to broker 2: the running brokers are 1, 3");
    Ok(())
}

#[test]
fn consume_count_waits_for_the_topic_and_its_records() -> Result<(), Error> {
    let cluster = Cluster::builder().start()?;
    let short = Duration::from_millis(50);
    let error = cluster.consume_count("t", 1, short).unwrap_err();
    assert_eq!(error.to_string(), "cannot consume t: the topic does not exist after 50ms");
    let records = std::thread::scope(|scope| {
        let consumer = scope.spawn(|| cluster.consume_count("t", 1001, TIMEOUT));
        cluster.create_topic(NewTopic {
            name: "t".into(),
            partitions: 2,
            replication_factor: 1,
            ..NewTopic::default()
        })?;
        let error = cluster.consume_count("t", 1, short).unwrap_err();
        assert_eq!(error.to_string(), "cannot consume t: timed out after 50ms with 0 of 1 records");
        assert_eq!(cluster.produce_many("t", 1, [""; 0])?, [0i64; 0]);
        assert_eq!(cluster.produce_many("t", 1, (1..=1000).map(|n| n.to_string()))?, Vec::from_iter(0..1000));
        cluster.produce("t", 0, "0")?;
        consumer.join().unwrap()
    })?;
    assert!(
        records
            .into_iter()
            .map(|record| record.value.unwrap())
            .eq((0..=1000).map(|n| n.to_string()))
    );
    assert_eq!(cluster.consume_count("t", 2, Duration::MAX)?.len(), 2);
    Ok(())
}

#[test]
fn produce_records_returns_where_each_record_is() -> Result<(), Error> {
    let cluster = Cluster::builder().topic("t", 3).start()?;
    let record = |n: i32| ProducerRecord { topic: "t".into(), key: Some(n.to_string().into()), ..Default::default() };
    let sent = cluster.produce_records((0..20).map(record))?;
    let read = cluster.consume_count("t", 20, TIMEOUT)?;
    assert_eq!(sent.len(), 20);
    for (n, sent) in (0..).zip(sent) {
        let found = read.iter().find(|found| found.key == record(n).key).unwrap();
        assert_eq!((&found.partition, found.offset), (&sent.partition, sent.offset));
    }
    let error = cluster
        .produce_many("t", 0, [vec![0], vec![0; 2 << 20]])
        .unwrap_err()
        .to_string();
    assert!(error.starts_with("cannot produce to t-0: RecordTooLargeException"), "{error}");
    Ok(())
}

#[test]
fn a_group_of_either_protocol_is_described_with_its_members_and_lag() -> Result<(), Error> {
    let cluster = Cluster::builder().topic("t", 1).start()?;
    cluster.produce_many("t", 0, ["a"; 5])?;
    let partition = TopicPartition { topic: "t".into(), partition: 0 };
    for protocol in ["classic", "consumer"] {
        assert!(
            cluster
                .describe_group(protocol)
                .unwrap_err()
                .to_string()
                .contains("GroupIdNotFoundException")
        );
        let config = [
            ("group.id", protocol),
            ("group.protocol", protocol),
            ("client.id", "billing"),
            ("enable.auto.commit", "false"),
            ("auto.offset.reset", "earliest"),
        ];
        let settings = ConsumerConfig::parse(&keys(&cluster.bootstrap_servers(), &config)).unwrap();
        let mut consumer = NativeClient::start(Client::consumer("billing", settings, Default::default(), 1)).unwrap();
        consumer.call(Command::Subscribe { to: SubscribeTo::Topics(vec!["t".into()]), listener: false }, TIMEOUT);
        wait_until("the consumer has records", || {
            let reply = consumer.call(Command::Poll { timeout: Span::from_ms(100) }, TIMEOUT);
            matches!(reply, Some(Reply::Polled { records, .. }) if !records.is_empty())
        });
        let group = cluster.describe_group(protocol)?;
        assert_eq!((&*group.protocol, &*group.state, group.coordinator), (protocol, "Stable", 1));
        let members: Vec<_> = group
            .members
            .iter()
            .map(|member| (&*member.client_id, member.assignment.clone()))
            .collect();
        assert_eq!(members, [("billing", vec![partition.clone()])]);
        assert_eq!((group.offsets[0].committed, group.offsets[0].end_offset, group.lag), (None, 5, None));

        consumer.call(Command::CommitSync { offsets: Some(vec![(partition.clone(), 2.into())]) }, TIMEOUT);
        let group = cluster.describe_group(protocol)?;
        assert_eq!((group.offsets[0].committed, group.offsets[0].lag, group.lag), (Some(2), Some(3), Some(3)));
    }
    Ok(())
}

#[test]
fn a_share_group_needs_no_broker_keys() -> Result<(), Error> {
    for brokers in 1..=3 {
        let cluster = Cluster::builder().brokers(brokers).topic("t", 1).start()?;
        let settings = ShareConsumerConfig::parse(&keys(&cluster.bootstrap_servers(), &[("group.id", "g")])).unwrap();
        let mut consumer = NativeClient::start(Client::share_consumer("worker", settings, 1)).unwrap();
        consumer.call(Command::Subscribe { to: SubscribeTo::Topics(vec!["t".into()]), listener: false }, TIMEOUT);
        wait_until("the consumer has records", || {
            // The group starts at the end of the log.
            cluster.produce("t", 0, "a").unwrap();
            let reply = consumer.call(Command::Poll { timeout: Span::from_ms(100) }, TIMEOUT);
            matches!(reply, Some(Reply::Acquired { records, .. }) if !records.is_empty())
        });
        assert!(matches!(consumer.call(Command::CommitSync { offsets: None }, TIMEOUT), Some(Reply::Done)));
        let group = cluster.describe_group("g")?;
        assert_eq!((&*group.protocol, &*group.state, group.members.len()), ("share", "Stable", 1));
        let lag = group.lag.unwrap();
        cluster.produce_many("t", 0, ["b", "c"])?;
        assert_eq!(cluster.describe_group("g")?.lag, Some(lag + 2));
        wait_until("the group has accepted every record", || {
            consumer.call(Command::Poll { timeout: Span::from_ms(100) }, TIMEOUT);
            cluster.describe_group("g").unwrap().lag == Some(0)
        });
    }
    Ok(())
}

/// Forwards each connection until the test process ends.
#[cfg(target_os = "linux")]
fn forward(listener: std::net::TcpListener, target: (&'static str, u16)) {
    std::thread::spawn(move || {
        for client in listener.incoming().map_while(Result::ok) {
            let Ok(broker) = TcpStream::connect(target) else { continue };
            for (mut from, mut to) in [(client.try_clone().unwrap(), broker.try_clone().unwrap()), (broker, client)] {
                std::thread::spawn(move || {
                    let _ = std::io::copy(&mut from, &mut to);
                    let _ = to.shutdown(std::net::Shutdown::Both);
                });
            }
        }
    });
}

#[test]
#[cfg(target_os = "linux")] // macOS has no 127.0.0.2.
fn clients_use_the_advertised_proxy_and_the_cluster_itself_does_not() -> Result<(), Error> {
    use std::net::TcpListener;

    use super::clients::Producer;

    let proxies = [(); 2].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
    let [one, two] = proxies.each_ref().map(|proxy| proxy.local_addr().unwrap().port());
    let builder = Cluster::builder().brokers(2).topic("t", 1).bind("127.0.0.2");
    let builder = builder.advertise(&format!("127.0.0.1:{one},{two}"));
    assert!(
        builder
            .clone()
            .start()
            .unwrap_err()
            .to_string()
            .ends_with("Choose them with port")
    );

    // The ports after a free one may be in use, so try several.
    let started = (0..20).find_map(|_| {
        let first = TcpListener::bind("127.0.0.2:0").unwrap().local_addr().unwrap().port();
        Some((first, builder.clone().port(first).start().ok()?))
    });
    let (first, cluster) = started.unwrap();
    assert_eq!(cluster.bootstrap_servers(), format!("127.0.0.1:{one},127.0.0.1:{two}"));
    cluster.produce("t", 0, "before the proxy")?;

    proxies
        .into_iter()
        .zip(first..)
        .for_each(|(proxy, port)| forward(proxy, ("127.0.0.2", port)));
    let reply = Producer::start(&cluster.bootstrap_servers(), &[]).send("t", b"through the proxy");
    assert!(matches!(reply, Some(Reply::Acked(_))), "{reply:?}");
    assert_eq!(values(&cluster, "t"), ["before the proxy", "through the proxy"]);
    Ok(())
}
