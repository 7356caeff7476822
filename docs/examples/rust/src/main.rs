//! A service with an election, a fenced write, a live configuration and a queue worker, as docs/guides/grpc.md describes.

#[allow(dead_code, clippy::all)]
mod grove {
    tonic::include_proto!("grove.v1");
}

use grove::{coordination_service_client::CoordinationServiceClient, recipe_service_client::RecipeServiceClient, *};
use std::{collections::BTreeMap, env, error::Error, fs, time::Duration};
use tokio::sync::watch;
use tokio::time::{Instant, sleep, sleep_until, timeout, timeout_at};
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint, Identity};
use tonic::{Response, Status};
use uuid::Uuid;

type Result<T, E = Status> = std::result::Result<T, E>;
/// The data of each znode, by path.
type Config = BTreeMap<String, String>;

/// The limit for each attempt of a call, and for the silence of a stream.
const DEADLINE: Duration = Duration::from_millis(1500);
const PROCESSING_TIMEOUT_MS: i32 = 30_000;
const RESPONSE_BYTES_MAX: usize = 128 << 20;

fn coordination(channel: Channel) -> CoordinationServiceClient<Channel> {
    CoordinationServiceClient::new(channel).max_decoding_message_size(RESPONSE_BYTES_MAX)
}

fn recipes(channel: Channel) -> RecipeServiceClient<Channel> {
    RecipeServiceClient::new(channel).max_decoding_message_size(RESPONSE_BYTES_MAX)
}

fn trailer<'a>(error: &'a Status, name: &str) -> Option<&'a str> {
    error.metadata().get(name)?.to_str().ok()
}

async fn within<T>(limit: Duration, call: impl Future<Output = Result<T>>) -> Result<T> {
    timeout(limit, call).await.unwrap_or_else(|_| Err(Status::deadline_exceeded(format!("no result within {limit:?}"))))
}

/// A channel that moves to the next replica after a failure.
#[derive(Clone)]
struct Connection {
    endpoints: Vec<Endpoint>,
    channel: Channel,
    /// The start of the latest attempt.
    sent_at: Instant,
}

impl Connection {
    /// Repeats `attempt`, which must always send the same request, until it has a definite result.
    async fn call<T>(&mut self, attempt: impl AsyncFn(Channel) -> Result<Response<T>>) -> Result<T> {
        loop {
            self.sent_at = Instant::now();
            match within(DEADLINE, attempt(self.channel.clone())).await {
                Ok(response) => return Ok(response.into_inner()),
                Err(error) => self.recover(error).await?,
            }
        }
    }

    /// Prepares the next attempt, or returns the error if it must not be retried.
    async fn recover(&mut self, error: Status) -> Result<()> {
        let delay_ms = trailer(&error, "grove-retry-after-ms").and_then(|text| text.parse().ok());
        if delay_ms.is_none() && trailer(&error, "grove-error").is_some() {
            return Err(error);
        }
        self.endpoints.rotate_left(1);
        self.channel = self.endpoints[0].connect_lazy();
        sleep(Duration::from_millis(delay_ms.unwrap_or(100))).await;
        Ok(())
    }
}

/// How long a lock or a queue item is held, according to one response.
struct Lease {
    valid_until: Instant,
    renew_at: Instant,
}

impl Lease {
    /// Returns None if nothing is held.
    fn new(sent_at: Instant, valid_ms: i32, next_call_ms: i32) -> Option<Self> {
        let (now, valid_until) = (Instant::now(), sent_at + Duration::from_millis(valid_ms as u64));
        (now < valid_until).then_some(Self { valid_until, renew_at: now + Duration::from_millis(next_call_ms as u64) })
    }

    /// Renews the lease, and returns as soon as it has ended. Work that runs beside it in `select!` is then cancelled.
    async fn keep(mut self, mut renew: impl AsyncFnMut() -> Result<Option<Self>>) -> Result<()> {
        loop {
            sleep_until(self.renew_at.min(self.valid_until)).await;
            let Ok(renewal) = timeout_at(self.valid_until, renew()).await else { return Ok(()) };
            let Some(renewed) = renewal? else { return Ok(()) };
            self = renewed;
        }
    }
}

/// Calls Hold or TakeItem until the caller no longer waits. The same request then renews the lease.
macro_rules! acquire {
    ($grove:ident.$method:ident($request:ident)) => {
        loop {
            let response = $grove.call(async |channel| recipes(channel).$method($request.clone()).await).await?;
            $request.token = response.token;
            if response.state() != HoldState::Queued {
                break (Lease::new($grove.sent_at, response.valid_ms, response.next_call_ms), response);
            }
        }
    };
}

/// Stands for election, leads while elected, and stands again after losing the leadership.
async fn campaign(mut grove: Connection, root: &str) -> Result<()> {
    loop {
        let mut request = HoldRequest { path: format!("{root}/leader"), id: Uuid::new_v4().into(), election: true, ..Default::default() };
        let (lease, response) = acquire!(grove.hold(request));
        if let Some(lease) = lease {
            println!("elected {}", response.token);
            tokio::select! {
                result = lead(grove.clone(), root, response.session_id) => result?,
                result = lease.keep(async || Ok(acquire!(grove.hold(request)).0)) => result?,
            }
            println!("deposed {}", response.token);
        }
        request.release = true;
        acquire!(grove.hold(request));
    }
}

/// The leader's work. Each write takes effect once, and never under the next leader.
async fn lead(mut grove: Connection, root: &str, lock_session_id: i64) -> Result<()> {
    loop {
        let call = Some(CallOptions { request_id: Uuid::new_v4().into(), lock_session_id, ..Default::default() });
        let request = PutRequest { path: format!("{root}/heartbeat"), data: "alive".into(), parents: true, call, ..Default::default() };
        // The cluster may forget a request ID after 30 s.
        match within(Duration::from_secs(30), grove.call(async |channel| coordination(channel).put(request.clone()).await)).await {
            Ok(response) => println!("write {}", response.zxid),
            Err(error) if trailer(&error, "grove-error") == Some("LOCKEXPIRED") => return Ok(()),
            Err(error) => return Err(error),
        }
        sleep(Duration::from_millis(100)).await;
    }
}

/// Keeps a copy of the subtree ROOT/config, and publishes each consistent state.
async fn follow_config(mut grove: Connection, root: &str, config: watch::Sender<Config>) -> Result<()> {
    let path = format!("{root}/config");
    let mut request = WatchRequest { path, recursive: true, initial_state: true, bookmark_interval_ms: 500, ..Default::default() };
    let mut copy = Config::new();
    loop {
        let mut stream = grove.call(async |channel| coordination(channel).watch(request.clone()).await).await?;
        let error = loop {
            let response = match within(DEADLINE, stream.message()).await {
                Ok(Some(response)) => response,
                Ok(None) => break Status::unavailable("the stream has ended"),
                Err(error) => break error,
            };
            response.clear_prefixes.iter().for_each(|prefix| copy.retain(|path, _| !path.starts_with(prefix)));
            for event in response.events {
                match event.r#type() {
                    EventType::NodeDeleted => copy.remove(&event.path),
                    _ => copy.insert(event.path, String::from_utf8_lossy(&event.data).into()),
                };
            }
            if response.consistent && copy != *config.borrow() {
                println!("config {} {copy:?}", response.zxid);
                config.send_replace(copy.clone());
            }
            request.start_cursor = response.cursor;
        };
        grove.recover(error).await?;
    }
}

/// Works on the items of the queue ROOT/jobs while the configuration has a greeting, and stores exactly one result for each.
async fn work(mut grove: Connection, root: &str, mut config: watch::Receiver<Config>) -> Result<()> {
    loop {
        let (path, id, key) = (format!("{root}/jobs"), Uuid::new_v4().into(), format!("{root}/config/greeting"));
        config.wait_for(|config| config.contains_key(&key)).await.expect("follow_config runs until the program exits");
        let mut request = TakeItemRequest { path, id, max_attempts: 3, processing_timeout_ms: PROCESSING_TIMEOUT_MS, ..Default::default() };
        let (lease, job) = acquire!(grove.take_item(request));
        let greeting = config.borrow().get(&key).cloned();
        let result = match lease.zip(greeting) {
            Some((lease, greeting)) => Some(tokio::select! {
                result = within(Duration::from_millis(PROCESSING_TIMEOUT_MS as u64), greet(&greeting, &job.data)) => result,
                ended = lease.keep(async || Ok(acquire!(grove.take_item(request)).0)) => ended.and(Err(Status::aborted("item lost"))),
            }),
            None => None,
        };
        let TakeItemRequest { path, id, .. } = request;
        let Some(Ok(data)) = result else {
            // With the token, the attempt has failed. If the work has not begun, 0 hands the item back and counts no attempt.
            let (token, error) = result.and_then(Result::err).map(|error| (job.token, error.message().into())).unwrap_or_default();
            let request = ReleaseItemRequest { path, id, token, error, ..Default::default() };
            let response = grove.call(async |channel| recipes(channel).release_item(request.clone()).await).await?;
            println!("released {} {}", response.zxid, job.item);
            discard_dead_letters(&mut grove, &request.path).await?;
            continue;
        };
        let create = CreateRequest { path: format!("{root}/results/"), data, sequential: true, parents: true, ..Default::default() };
        let parts = vec![MultiPart { operation: Some(multi_part::Operation::Create(create)) }];
        let request = CompleteItemRequest { path, id, token: job.token, item: job.item, parts, call: None };
        match grove.call(async |channel| recipes(channel).complete_item(request.clone()).await).await {
            Ok(response) => println!("completed {} {}", response.zxid, String::from_utf8_lossy(&job.data)),
            Err(error) if trailer(&error, "grove-error") == Some("LOCKEXPIRED") => println!("expired {} {}", job.token, request.item),
            Err(error) => return Err(error),
        }
    }
}

async fn greet(greeting: &str, name: &[u8]) -> Result<Vec<u8>> {
    sleep(Duration::from_millis(100)).await;
    Ok(format!("{greeting} {}", str::from_utf8(name).map_err(|_| Status::invalid_argument("the name is not UTF-8"))?).into())
}

/// Logs and deletes the newest dead letters. With `retry: true`, they would return to the queue instead.
async fn discard_dead_letters(grove: &mut Connection, path: &str) -> Result<()> {
    let request = DescribeQueueRequest { path: path.into(), ..Default::default() };
    for letter in grove.call(async |channel| recipes(channel).describe_queue(request.clone()).await).await?.dead_letters {
        let request = RemoveDeadLetterRequest { path: path.into(), item: letter.item, retry: false, call: None };
        let response = grove.call(async |channel| recipes(channel).remove_dead_letter(request.clone()).await).await?;
        println!("discarded {} after {} attempts: {}", response.zxid, letter.attempts, letter.error);
    }
    Ok(())
}

fn endpoint(address: &str) -> Result<Endpoint, Box<dyn Error>> {
    let Ok(ca) = env::var("GROVE_TLS_CA") else { return Ok(Endpoint::from_shared(format!("http://{address}"))?) };
    let identity = Identity::from_pem(fs::read(env::var("GROVE_TLS_CERT")?)?, fs::read(env::var("GROVE_TLS_KEY")?)?);
    let tls = ClientTlsConfig::new().ca_certificate(Certificate::from_pem(fs::read(ca)?)).identity(identity);
    Ok(Endpoint::from_shared(format!("https://{address}"))?.tls_config(tls)?)
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let root = &env::args().nth(1).ok_or("usage: grove-example ROOT")?;
    let endpoints = env::var("GROVE_ENDPOINTS").or(Err("set GROVE_ENDPOINTS"))?.split(',').map(endpoint).collect::<Result<Vec<_>, _>>()?;
    let grove = Connection { channel: endpoints[0].connect_lazy(), endpoints, sent_at: Instant::now() };
    let (publisher, config) = watch::channel(Config::new());
    tokio::try_join!(campaign(grove.clone(), root), follow_config(grove.clone(), root, publisher), work(grove, root, config))?;
    Ok(())
}
