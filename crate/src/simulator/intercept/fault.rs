//! The description of a request fault, and its text form.

use std::fmt;
use std::str::FromStr;

use super::error_names::error_code;
use super::filter::{self, RequestFilter};
use super::pairs::{self, Pairs};
use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;
use crate::kafka::network::error_injection::error_response_apis;
use crate::protocol::node::Duration;
use crate::protocol::wire::{ApiKey, ErrorCode};
use crate::simulator::sim::{FrameAction, Verb};

const KINDS: [&str; 4] = [Verb::CutBefore.name(), Verb::CutAfter.name(), Verb::Hold.name(), Verb::Error.name()];
const KEYS: [&str; 5] = ["kind", "ms", "error", "skip", "times"];
/// The value of `times` for no limit, as JavaScript prints it.
const UNLIMITED: &str = "Infinity";
/// An hour, which is longer than any default timeout of a client.
const SPAN_MS_MAX: u64 = 3_600_000;

/// A fault that affects matching requests of real clients: by default, only the next one.
///
/// It parses from, and is displayed as, text such as `cut-after api=Produce topic=orders skip=1`.
#[derive(Debug, Clone, PartialEq, Eq)]
#[must_use]
pub struct RequestFault {
    pub(super) action: FrameAction,
    pub(super) filter: RequestFilter,
    pub(super) skip: u32,
    /// How many requests the fault affects, or `None` for no limit.
    pub(super) times: Option<u32>,
}

impl RequestFault {
    fn new(action: FrameAction) -> Self {
        Self { action, filter: RequestFilter::default(), skip: 0, times: Some(1) }
    }

    /// Closes the connection before the broker receives the request.
    pub fn cut_before() -> Self {
        Self::new(FrameAction::CutBefore(Duration::ZERO))
    }

    /// Closes the connection after the broker has received the request, so that the response is lost.
    pub fn cut_after() -> Self {
        Self::new(FrameAction::CutAfter(Duration::ZERO))
    }

    /// Delays the request, and those behind it on its connection, by 1 ms to an hour.
    pub fn hold(delay: std::time::Duration) -> Self {
        let ms = u32::try_from(delay.as_millis()).unwrap_or(u32::MAX);
        Self::new(FrameAction::Hold(Duration::from_ms(ms.into())))
    }

    /// Responds with `error` where a broker reports it: for the selected topics or partitions, or for the whole
    /// request. The part of the request that fails has no effect in the broker. The fault also needs an
    /// [`api`](Self::api).
    pub fn error(error: ErrorCode) -> Self {
        Self::new(FrameAction::Error(error.0))
    }

    /// See [`RequestFilter::api`].
    pub fn api(self, api: ApiKey) -> Self {
        Self { filter: self.filter.api(api), ..self }
    }

    /// See [`RequestFilter::topic`].
    pub fn topic(self, topic: &str) -> Self {
        Self { filter: self.filter.topic(topic), ..self }
    }

    /// See [`RequestFilter::partition`].
    pub fn partition(self, partition: i32) -> Self {
        Self { filter: self.filter.partition(partition), ..self }
    }

    /// See [`RequestFilter::group`].
    pub fn group(self, group: &str) -> Self {
        Self { filter: self.filter.group(group), ..self }
    }

    /// See [`RequestFilter::client_id`].
    pub fn client_id(self, client_id: &str) -> Self {
        Self { filter: self.filter.client_id(client_id), ..self }
    }

    /// See [`RequestFilter::broker`].
    pub fn broker(self, broker: i32) -> Self {
        Self { filter: self.filter.broker(broker), ..self }
    }

    /// Lets this many matching requests pass first.
    pub fn skip(self, skip: u32) -> Self {
        Self { skip, ..self }
    }

    /// Affects this many requests, at least one.
    pub fn times(self, times: u32) -> Self {
        Self { times: Some(times), ..self }
    }

    /// Affects every matching request until it is cancelled.
    pub fn until_cancelled(self) -> Self {
        Self { times: None, ..self }
    }

    pub(crate) fn from_pairs(pairs: &Pairs) -> Result<Self, Message> {
        pairs::check_keys(pairs, &[&KEYS[..], &filter::KEYS].concat())?;
        let times = match pairs.get("times") {
            Some(times) if times == UNLIMITED => None,
            _ => Some(
                pairs::number(pairs, "times")
                    .map_err(|_| invalid_times())?
                    .unwrap_or(1),
            ),
        };

        let skip = pairs::number(pairs, "skip")?.unwrap_or(0);
        let fault = Self { action: read_action(pairs)?, filter: RequestFilter::read(pairs)?, skip, times };
        fault.validate()?;
        Ok(fault)
    }

    /// Fails if the fault could never have an effect.
    pub(super) fn validate(&self) -> Result<(), Message> {
        self.filter.validate()?;
        if self.times == Some(0) {
            return Err(invalid_times());
        }
        if self.action.span().as_ms() > SPAN_MS_MAX {
            return Err(message!("intercept-span-too-long", max = SPAN_MS_MAX));
        }

        match self.action {
            FrameAction::Hold(Duration::ZERO) => Err(message!("intercept-missing-delay")),
            FrameAction::Error(code) if !ErrorCode::errors().any(|error| error.0 == code) => {
                Err(message!("intercept-invalid-code", code))
            }
            FrameAction::Error(_) if !error_response_apis().any(|api| self.filter.api == Some(api)) => {
                let apis: Vec<&str> = error_response_apis().map(ApiKey::name).collect();
                Err(message!("intercept-missing-api", apis = apis.join(", ")))
            }
            _ => Ok(()),
        }
    }
}

fn invalid_times() -> Message {
    message!("intercept-invalid-times", max = i32::MAX, unlimited = UNLIMITED)
}

fn read_action(pairs: &Pairs) -> Result<FrameAction, Message> {
    let with_kinds = |problem: Message| message!("intercept-with-kinds", problem, kinds = KINDS.join(", "));
    let kind = pairs
        .get("kind")
        .ok_or_else(|| with_kinds(message!("intercept-missing-kind")))?;
    let verb = Verb::named(kind).filter(|verb| KINDS.contains(&verb.name()));
    let verb = verb.ok_or_else(|| {
        with_kinds(pairs::with_hint(message!("intercept-unknown-kind", name = excerpt(kind)), kind, &KINDS))
    })?;

    let ms = pairs::number(pairs, "ms")?;
    let action = verb.on_frame(Duration::from_ms(ms.unwrap_or(0).into()));
    let error = pairs.get("error");
    if let Some(action) = action {
        if error.is_some() {
            return Err(message!("intercept-unexpected-error", kind));
        }
        return Ok(action);
    }

    // Only the kind `error` has no action so far, because it needs a code instead of a delay.
    if ms.is_some() {
        return Err(message!("intercept-unexpected-delay"));
    }
    let error = error.ok_or_else(|| message!("intercept-missing-error"))?;
    error_code(error).map(FrameAction::Error)
}

impl FromStr for RequestFault {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.trim();
        // The kind may come first without its key: `hold ms=5` means `kind=hold ms=5`.
        let starts_with_kind = !text.is_empty() && !pairs::first_word(text).contains('=');
        let key = if starts_with_kind { "kind=" } else { "" };
        pairs::parse(&format!("{key}{text}"))
            .and_then(|pairs| Self::from_pairs(&pairs))
            .map_err(|error| error.to_string())
    }
}

impl fmt::Display for RequestFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let RequestFilter { api, topic, partition, group, client_id, broker } = self.filter.clone();
        let unless_default = |number: u64, default: u64| (number != default).then(|| number.to_string());
        let parameter = match self.action {
            FrameAction::Error(code) => ("error", Some(ErrorCode(code).name().to_owned())),
            action => ("ms", unless_default(action.span().as_ms(), 0)),
        };
        let times = match self.times {
            Some(times) => unless_default(times.into(), 1),
            None => Some(UNLIMITED.to_owned()),
        };

        let values = [
            ("api", api.map(|api| api.name().to_owned())),
            parameter,
            ("topic", topic),
            ("partition", partition.map(|partition| partition.to_string())),
            ("group", group),
            ("clientId", client_id),
            ("broker", broker.map(|broker| broker.to_string())),
            ("skip", unless_default(self.skip.into(), 0)),
            ("times", times),
        ];

        f.write_str(self.action.name())?;
        for (key, value) in &values {
            if let Some(value) = value {
                write!(f, " {key}={}", pairs::quote(value))?;
            }
        }
        Ok(())
    }
}
