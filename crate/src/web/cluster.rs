//! The exports behind `createCluster`. Times are milliseconds since the cluster was created.
//!
//! Each method converts its arguments, and calls the method of [`Cluster`] that documents it. Times and the ids of
//! calls and sockets cross the boundary as `f64`, which is a plain JavaScript number.

mod messages;

use serde::{Deserialize, Serialize};
use tsify::{Ts, Tsify};
use wasm_bindgen::prelude::*;

use self::messages::{ClientRequest, ClusterEvent};
use super::{Result, list_to_js, to_js};
use crate::basics::message::Message;
use crate::basics::ordered::BTreeMap;
use crate::lab::embedded::{BrokerStatus, Cluster, Setup, SocketInput};
use crate::lab::findings::Finding;
use crate::lab::findings::record_events::RecordEvent;
use crate::lab::findings::traffic::{ConsumerProgress, Traffic};
use crate::lab::gateway::{AddressOptions, ClientAddresses};
use crate::presentation::history::state::{self, GroupView};
use crate::protocol::disk::wasm_memory;
use crate::protocol::node::{Address, CallId, Duration, Instant};
use crate::simulator::experiment::{BadConfig, NodeCommand};
use crate::simulator::intercept::{FaultStatus, LoggedRequest, RequestFault, RequestFilter};
use crate::simulator::script::ClientKind;
use crate::simulator::sim::ProcessId;

#[derive(Deserialize, Tsify)]
#[serde(rename_all = "camelCase")]
pub enum EmbeddedClientKind {
    Admin,
    Producer,
    Consumer,
}

#[derive(Deserialize, Tsify)]
pub struct EmbeddedClient {
    kind: EmbeddedClientKind,
    #[tsify(type = "Record<string, string>")]
    config: BTreeMap<String, String>,
}

#[derive(Serialize, Tsify)]
#[serde(rename_all = "camelCase")]
pub struct PartitionMetadata {
    partition: i32,
    leader: Option<i32>,
    leader_epoch: i32,
    replicas: Vec<i32>,
    isr: Vec<i32>,
}

#[derive(Serialize, Tsify)]
pub struct OffsetRange {
    start: f64,
    /// The offset after the last one of the range.
    end: f64,
}

#[derive(Serialize, Tsify)]
pub struct RequestCount {
    api: &'static str,
    count: u64,
}

/// A fault or a filter: its keys, or its text form.
#[derive(Deserialize, Tsify)]
#[serde(untagged)]
pub enum Selector {
    Text(String),
    Pairs(#[tsify(type = "Record<string, string>")] BTreeMap<String, String>),
}

fn to_us(ms: f64) -> u64 {
    (ms * 1000.0) as u64
}

fn to_ms(us: u64) -> f64 {
    us as f64 / 1000.0
}

/// An invalid configuration as a `TypeError`. Every node has the same configuration, so the error names no node.
fn bad_config(error: BadConfig) -> JsValue {
    js_sys::TypeError::new(&format!("config: {}", error.why)).into()
}

/// A [`Cluster`] for JavaScript. That type describes the methods.
#[wasm_bindgen]
pub struct EmbeddedCluster(Cluster);

#[wasm_bindgen]
impl EmbeddedCluster {
    #[wasm_bindgen(constructor)]
    pub fn new(setup: Ts<Setup>) -> std::result::Result<EmbeddedCluster, JsValue> {
        Cluster::new(&setup.to_rust().map_err(JsError::from)?)
            .map(EmbeddedCluster)
            .map_err(bad_config)
    }

    pub fn elapsed(&self) -> f64 {
        to_ms(self.0.now().0)
    }

    #[wasm_bindgen(js_name = setElapsed)]
    pub fn set_elapsed(&mut self, ms: f64) {
        self.0.set_clock(Instant(to_us(ms)));
    }

    #[wasm_bindgen(js_name = setStartTime)]
    pub fn set_start_time(&mut self, epoch_ms: f64) {
        self.0.set_start_time(epoch_ms as i64);
    }

    #[wasm_bindgen(js_name = nextEventAt)]
    pub fn next_event_at(&self) -> Option<f64> {
        self.0.next_event_at().map(|at| to_ms(at.0))
    }

    #[wasm_bindgen(js_name = wakeAfter)]
    pub fn wake_after(&mut self, ms: f64, call: f64) {
        self.0.wake_after(Duration(to_us(ms)), CallId(call as u64));
    }

    pub fn run(&mut self, limit_ms: f64, steps_max: u32) -> Result<Vec<Ts<ClusterEvent>>> {
        wasm_memory::grow_ahead();
        let events = self.0.run(Instant(to_us(limit_ms)), steps_max);
        list_to_js(events.into_iter().map(ClusterEvent::from).collect())
    }

    #[wasm_bindgen(js_name = addClient)]
    pub fn add_client(&mut self, client: Ts<EmbeddedClient>) -> std::result::Result<u32, JsValue> {
        let EmbeddedClient { kind, config } = client.to_rust().map_err(JsError::from)?;
        let kind = match kind {
            EmbeddedClientKind::Admin => ClientKind::Admin,
            EmbeddedClientKind::Producer => ClientKind::Producer,
            EmbeddedClientKind::Consumer => ClientKind::Consumer,
        };
        let process = self.0.add_client(kind, config).map_err(bad_config)?;
        Ok(process.0)
    }

    #[wasm_bindgen(js_name = removeClient)]
    pub fn remove_client(&mut self, client: u32) {
        self.0.remove_client(ProcessId(client));
    }

    pub fn call(&mut self, client: u32, call: f64, request: Ts<ClientRequest>) -> Result {
        let command = request.to_rust()?.into();
        self.0.call(ProcessId(client), CallId(call as u64), command);
        Ok(())
    }

    pub fn brokers(&self) -> Result<Vec<Ts<BrokerStatus>>> {
        list_to_js(self.0.brokers())
    }

    #[wasm_bindgen(js_name = commandBroker)]
    pub fn command_broker(&mut self, broker: i32, command: Ts<NodeCommand>) -> Result {
        Ok(self.0.command_broker(broker, command.to_rust()?)?)
    }

    pub fn inject(&mut self, fault: Ts<Selector>) -> Result<u32> {
        let fault: RequestFault = match fault.to_rust()? {
            Selector::Text(text) => text.parse()?,
            Selector::Pairs(pairs) => RequestFault::from_pairs(&pairs)?,
        };
        Ok(self.0.inject_request_fault(fault)?)
    }

    #[wasm_bindgen(js_name = cancelFault)]
    pub fn cancel_fault(&mut self, id: u32) -> Result {
        Ok(self.0.cancel_request_fault(id)?)
    }

    pub fn faults(&self) -> Result<Vec<Ts<FaultStatus>>> {
        list_to_js(self.0.faults())
    }

    /// The logged requests that match, each as JSON.
    pub fn requests(&self, filter: Ts<Selector>) -> Result<Vec<String>> {
        let filter: RequestFilter = match filter.to_rust()? {
            Selector::Text(text) => text.parse()?,
            Selector::Pairs(pairs) => RequestFilter::from_pairs(&pairs)?,
        };
        Ok(self.0.requests(&filter).iter().map(LoggedRequest::to_json).collect())
    }

    #[wasm_bindgen(js_name = requestCounts)]
    pub fn request_counts(&self) -> Result<Vec<Ts<RequestCount>>> {
        let counts = self.0.request_counts().iter();
        list_to_js(
            counts
                .map(|&(api, count)| RequestCount { api: api.name(), count })
                .collect(),
        )
    }

    pub fn findings(&self) -> Result<Vec<Ts<Finding>>> {
        list_to_js(self.0.findings().to_vec())
    }

    pub fn traffic(&mut self) -> Result<Ts<Traffic>> {
        to_js(self.0.findings_mut()?.traffic())
    }

    #[wasm_bindgen(js_name = consumerProgress)]
    pub fn consumer_progress(&mut self) -> Result<Vec<Ts<ConsumerProgress>>> {
        list_to_js(self.0.findings_mut()?.consumer_progress())
    }

    #[wasm_bindgen(js_name = resetTraffic)]
    pub fn reset_traffic(&mut self) -> Result {
        self.0.findings_mut()?.reset_traffic();
        Ok(())
    }

    /// The events of records since the traffic was reset.
    #[wasm_bindgen(js_name = recordEvents)]
    pub fn record_events(&mut self) -> Result<Vec<Ts<RecordEvent>>> {
        let events = self.0.findings_mut()?.record_events.as_ref();
        list_to_js(events.map_or(Vec::new(), |events| events.all.clone()))
    }

    /// How many responses have delivered records since the traffic was reset.
    pub fn deliveries(&mut self) -> Result<u32> {
        let events = self.0.findings_mut()?.record_events.as_ref();
        Ok(events.map_or(0, |events| events.deliveries))
    }

    /// The current time as a report's timeline shows it: microseconds since the end of the warm-up.
    #[wasm_bindgen(js_name = timelineUs)]
    pub fn timeline_us(&self) -> f64 {
        self.0.now().since(self.0.lab().begun().unwrap_or_default()).0 as f64
    }

    pub fn recording(&mut self, from: usize) -> Result<Vec<u8>> {
        Ok(self.0.recording(from)?)
    }

    pub fn act(&mut self, json: &str) -> Result {
        Ok(self.0.apply_page_action(json)?)
    }

    pub fn groups(&self) -> Result<Vec<Ts<GroupView>>> {
        list_to_js(state::groups(self.0.lab()))
    }

    #[wasm_bindgen(js_name = topicNames)]
    pub fn topic_names(&self) -> Vec<String> {
        let Some(metadata) = self.0.metadata() else { return Vec::new() };
        let mut names = Vec::new();
        for topic in metadata.topics_by_name() {
            names.push(topic.name.clone());
        }
        names
    }

    /// A topic's partitions. There are none if the topic does not exist.
    pub fn partitions(&self, topic: &str) -> Result<Vec<Ts<PartitionMetadata>>> {
        let Some(topic) = self.0.metadata().and_then(|image| image.topic(topic)) else { return Ok(Vec::new()) };
        let partitions = topic.partitions.iter().map(|(index, state)| PartitionMetadata {
            partition: *index,
            leader: (state.leader >= 0).then_some(state.leader),
            leader_epoch: state.leader_epoch,
            replicas: state.replicas.clone(),
            isr: state.isr.clone(),
        });
        list_to_js(partitions.collect())
    }

    #[wasm_bindgen(js_name = isMetadataPropagated)]
    pub fn is_metadata_propagated(&self) -> bool {
        self.0.is_metadata_propagated()
    }

    pub fn replicating(&self, topic: &str, partition: i32) -> Result<Option<Ts<OffsetRange>>> {
        let offsets = self.0.replicating(topic, partition);
        offsets
            .map(|offsets| to_js(OffsetRange { start: offsets.start as f64, end: offsets.end as f64 }))
            .transpose()
    }

    /// Why there is not enough memory to give a producer a record of this size, or `undefined` if there is. Half of
    /// the memory that is reserved for the brokers must remain, so that they can still free the data of deleted topics.
    #[wasm_bindgen(js_name = reasonToRejectRecord)]
    pub fn reason_to_reject_record(&self, bytes: usize) -> Option<String> {
        wasm_memory::shortage(bytes.saturating_add(wasm_memory::RESERVE_BYTES / 2))
    }

    #[wasm_bindgen(js_name = sessionTimeout)]
    pub fn session_timeout(&self) -> f64 {
        to_ms(self.0.session_timeout().0)
    }

    /// Advertises the brokers, given their bound `ports`, and returns their addresses. Both are ordered by broker id.
    pub fn advertise(&mut self, clients: Ts<ClientAddresses>, ports: &[u16]) -> Result<Vec<String>> {
        let clients = clients.to_rust()?;
        let mut addresses = BTreeMap::new();
        for (id, &port) in (1..).zip(ports) {
            let bound = Address { host: clients.bound_host.clone(), port };
            addresses.insert(id, clients.advertised(id, bound));
        }

        let texts = addresses.values().map(ToString::to_string).collect();
        self.0.advertise(addresses);
        Ok(texts)
    }

    #[wasm_bindgen(js_name = limitSockets)]
    pub fn limit_sockets(&mut self, count: usize) {
        self.0.limit_sockets(count);
    }

    #[wasm_bindgen(js_name = socketCount)]
    pub fn socket_count(&self) -> usize {
        self.0.socket_count()
    }

    #[wasm_bindgen(js_name = openSocket)]
    pub fn open_socket(&mut self, socket: f64, broker: i32) {
        self.0.socket_input(socket as u64, SocketInput::Open { broker });
    }

    #[wasm_bindgen(js_name = writeSocket)]
    pub fn write_socket(&mut self, socket: f64, bytes: Vec<u8>) {
        self.0.socket_input(socket as u64, SocketInput::Data(bytes.into()));
    }

    #[wasm_bindgen(js_name = pauseSocket)]
    pub fn pause_socket(&mut self, socket: f64, paused: bool) {
        self.0.socket_input(socket as u64, SocketInput::Paused(paused));
    }

    #[wasm_bindgen(js_name = closeSocket)]
    pub fn close_socket(&mut self, socket: f64) {
        self.0.socket_input(socket as u64, SocketInput::Close);
    }
}

/// Checks the address options. `port`, `bind` and `advertise` are the names by which errors call those options.
#[wasm_bindgen(js_name = checkAddresses)]
pub fn check_addresses(
    options: Ts<AddressOptions>,
    brokers: u16,
    port: &str,
    bind: &str,
    advertise: &str,
) -> Result<Ts<ClientAddresses>> {
    let addresses = options.to_rust()?.check(brokers, [port, bind, advertise]);
    to_js(addresses.map_err(|why| Message::verbatim(&why))?)
}
