use rskafka::client::ClientBuilder;
use rskafka::client::partition::{Compression, UnknownTopicHandling};
use rskafka::record::Record;
use steplog::testing::{Cluster, RequestFault, RequestFilter};
use steplog::wire::ApiKey;

/// rskafka retries, and has no idempotent producer.
#[tokio::test]
async fn a_lost_response_duplicates_an_order() -> Result<(), Box<dyn std::error::Error>> {
    let cluster = Cluster::builder().topic("orders", 1).start()?;
    let fault = cluster.inject(RequestFault::cut_after().api(ApiKey::PRODUCE).topic("orders"))?;
    let client = ClientBuilder::new(vec![cluster.bootstrap_servers()]).build().await?;
    let orders = client.partition_client("orders", 0, UnknownTopicHandling::Retry).await?;

    let order =
        Record { key: None, value: Some("order".into()), headers: Default::default(), timestamp: Default::default() };
    orders.produce(vec![order], Compression::NoCompression).await?;

    assert_eq!(fault.hits(), 1);
    assert_eq!(cluster.requests(RequestFilter::default().api(ApiKey::PRODUCE))?.len(), 2);
    assert_eq!(cluster.consume("orders", 0)?.len(), 2);
    Ok(())
}
