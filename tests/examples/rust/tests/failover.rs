use rskafka::client::ClientBuilder;
use rskafka::client::partition::{Compression, UnknownTopicHandling};
use rskafka::record::Record;
use steplog::testing::Cluster;

fn order(value: &str) -> Vec<Record> {
    vec![Record { key: None, value: Some(value.into()), headers: Default::default(), timestamp: Default::default() }]
}

#[tokio::test]
async fn orders_survive_the_loss_of_their_leader() -> Result<(), Box<dyn std::error::Error>> {
    let mut cluster = Cluster::builder().brokers(3).topic("orders", 1).start()?;
    let bootstrap = cluster.bootstrap_servers().split(',').map(String::from).collect();
    let client = ClientBuilder::new(bootstrap).build().await?;
    let orders = client.partition_client("orders", 0, UnknownTopicHandling::Retry).await?;

    orders.produce(order("before"), Compression::NoCompression).await?;
    cluster.kill(cluster.leader("orders", 0)?)?;
    orders.produce(order("after"), Compression::NoCompression).await?;

    let (records, _high_watermark) = orders.fetch_records(0, 1..1_000_000, 1_000).await?;
    let values: Vec<_> = records.into_iter().filter_map(|fetched| fetched.record.value).collect();
    assert_eq!(values, [b"before".to_vec(), b"after".to_vec()]);
    Ok(())
}
