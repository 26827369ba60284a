//! `steplog grade` fails a program whose threads share a collection without a lock, and passes its synchronized twins.

use crate::broker_process::{stderr, steplog};

/// An exercise that takes few runs. Its workers finish at different times, so no race shows by itself.
const EXERCISE: &str = r#"topic = [{ name = "orders" }, { name = "log" }]

[exercise]
client = "Billing"
task = "Bill each order."
faults = ["throw"]
requirement = [{ kind = "all-in", items.topic = "orders", in.handled = true, text = "{item} was never billed." }]

[[client]]
name = "Shop"
kind = "producer"
program = "repeat 3:\n  send(orders, order-{i})\nclose"

[[client]]
name = "Billing"
kind = "consumer"
endless = true
restart_after = ["500 ms"]
processing = ["100 ms", "700 ms", "300 ms"]
java = "consumer.poll(Duration.ZERO).forEach(record -> handle(record));"
config = { "group.id" = "billing", "enable.auto.commit" = false, "auto.offset.reset" = "earliest" }
"#;

/// An answer that is right but for its holes. Each hole is on a line of its own.
const ANSWER: &str = r#"DECLARE
consumer.subscribe(List.of("orders"));
var pool = Executors.newFixedThreadPool(3);
try {
    while (running) {
        List<Future<?>> work = new ArrayList<>();
        for (var record : consumer.poll(Duration.ofMillis(200))) {
            work.add(pool.submit(() -> {
                handle(record);
                WORKER
                return null;
            }));
        }
        MEANWHILE
        for (Future<?> one : work) one.get();
        AFTERWARDS
        consumer.commitSync();
    }
} finally {
    pool.shutdown();
    consumer.close();
}
"#;
const WORKER: u32 = 10;
const MEANWHILE: u32 = 14;

const PRODUCER: &str = "var producer = new KafkaProducer<>(Map.<String, Object>of(\"bootstrap.servers\", \
    \"localhost:9092\"), new StringSerializer(), new StringSerializer()); var seen = new ArrayList<Long>();";
const SEND: &str = r#"producer.send(new ProducerRecord<>("log", "a"), (sent, e) -> seen.add(0L))"#;

/// The code for the holes of [`ANSWER`].
#[derive(Clone, Copy, Default)]
struct Holes<'a> {
    declare: &'a str,
    /// A worker runs this after it has handled a record.
    worker: &'a str,
    /// The main thread runs this while the workers run.
    meanwhile: &'a str,
    /// The main thread runs this when the workers have finished.
    afterwards: &'a str,
}

fn in_workers<'a>(declare: &'a str, worker: &'a str) -> Holes<'a> {
    Holes { declare, worker, ..Holes::default() }
}

/// The exit status and the output of `steplog grade`.
fn grade(holes: Holes<'_>) -> (Option<i32>, String) {
    let text = ANSWER
        .replace("DECLARE", holes.declare)
        .replace("WORKER", holes.worker)
        .replace("MEANWHILE", holes.meanwhile)
        .replace("AFTERWARDS", holes.afterwards);
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("Billing.java");
    std::fs::write(&path, text).unwrap();
    let exercise = directory.path().join("billing.toml");
    std::fs::write(&exercise, EXERCISE).unwrap();

    let output = steplog(&["grade", exercise.to_str().unwrap(), path.to_str().unwrap()]);
    (output.status.code(), stderr(&output) + &String::from_utf8_lossy(&output.stdout))
}

#[track_caller]
fn assert_race(holes: Holes<'_>, collection: &str, changed_at: u32, used_at: u32) {
    let (code, printed) = grade(holes);
    let reason = format!(
        "data race: one thread changes a collection at Billing.java:{changed_at} while another uses it at \
         Billing.java:{used_at}. `{collection}` is not thread-safe"
    );
    assert!(code == Some(1) && printed.contains(&reason), "{}: {printed}", holes.declare);
}

#[track_caller]
fn assert_passes(holes: Holes<'_>) {
    let (code, printed) = grade(holes);
    assert!(code == Some(0) && printed.starts_with("Passed"), "{} {}: {printed}", holes.declare, holes.worker);
}

#[test]
fn workers_that_add_to_one_plain_collection_fail() {
    for class in ["ArrayList", "LinkedList", "ArrayDeque", "PriorityQueue", "HashSet", "LinkedHashSet", "TreeSet"] {
        let declare = format!("var seen = new {class}<String>();");
        assert_race(in_workers(&declare, "seen.add(record.value());"), class, WORKER, WORKER);
    }
    for class in ["HashMap", "LinkedHashMap", "TreeMap"] {
        let declare = format!("var seen = new {class}<String, Integer>();");
        assert_race(in_workers(&declare, "seen.merge(record.value(), 1, Integer::sum);"), class, WORKER, WORKER);
    }
}

#[test]
fn a_race_is_found_in_a_subclass_and_in_the_value_of_a_concurrent_map() {
    let subclass = "var seen = new LinkedHashMap<String, Long>() {};";
    assert_race(in_workers(subclass, "seen.put(record.value(), 0L);"), "LinkedHashMap", WORKER, WORKER);

    let lists = "var seen = new ConcurrentHashMap<String, List<String>>();";
    let add = "seen.computeIfAbsent(record.topic(), topic -> new ArrayList<>()).add(record.value());";
    assert_race(in_workers(lists, add), "ArrayList", WORKER, WORKER);
}

#[test]
fn a_reader_needs_the_lock_of_the_writers() {
    let locked = in_workers("var seen = new HashSet<String>();", "synchronized (seen) { seen.add(record.value()); }");
    let wait = |read| format!("while (work.stream().anyMatch(one -> !one.isDone())) {{ {read} Thread.sleep(200); }}");

    let through_view = wait("Collections.unmodifiableSet(seen).size();");
    assert_race(Holes { meanwhile: &through_view, ..locked }, "HashSet", WORKER, MEANWHILE);
    assert_passes(Holes { meanwhile: &wait("synchronized (seen) { seen.size(); }"), ..locked });
}

#[test]
fn a_race_is_found_in_code_that_runs_only_after_an_exception() {
    let meanwhile = "for (var one : work) try { one.get(); } catch (ExecutionException e) { \
        pool.execute(() -> failures.add(e)); Thread.sleep(300); failures.size(); throw e; }";
    let holes = Holes { declare: "var failures = new ArrayList<Exception>();", meanwhile, ..Holes::default() };
    assert_race(holes, "ArrayList", MEANWHILE, MEANWHILE);
}

#[test]
fn workers_that_hold_a_lock_pass() {
    assert_passes(in_workers(
        "var seen = new ArrayList<String>(); var lock = new ReentrantLock();",
        "lock.lock(); try { seen.add(record.value()); } finally { lock.unlock(); }",
    ));
    assert_passes(in_workers(
        "var seen = new ArrayList<String>(); var isBusy = new AtomicBoolean();",
        "while (!isBusy.compareAndSet(false, true)) Thread.sleep(5); seen.add(record.value()); isBusy.set(false);",
    ));
    assert_passes(in_workers(
        "var seen = new ConcurrentHashMap<String, List<String>>(); seen.put(\"orders\", new ArrayList<>());",
        "seen.compute(\"orders\", (topic, list) -> { list.add(record.value()); return list; });",
    ));
}

#[test]
fn thread_safe_collections_pass() {
    let declare = "var map = Collections.synchronizedMap(new HashMap<String, Long>()); \
        var list = Collections.synchronizedList(new ArrayList<String>()); \
        var sorted = new ConcurrentSkipListSet<String>(); var copying = new CopyOnWriteArrayList<String>(); \
        var vector = new Vector<String>();";
    let worker = "map.put(record.value(), 0L); new ArrayDeque<>(list); \
        for (var each : List.<Collection<String>>of(list, sorted, copying, vector)) each.add(record.value());";
    assert_passes(Holes { meanwhile: "new ArrayDeque<>(list);", ..in_workers(declare, worker) });
}

#[test]
fn a_collection_that_is_handed_over_passes() {
    assert_passes(Holes {
        declare: "var seen = new ArrayList<String>(); var turn = new LinkedBlockingQueue<>(List.of(seen));",
        worker: "var own = turn.take(); own.add(record.value()); turn.put(own);",
        meanwhile: "",
        afterwards: "seen.clear();",
    });

    let declare = "class Flag { volatile boolean isSet; } var seen = new ArrayList<String>();";
    let afterwards = "if (!work.isEmpty()) { \
        var thread = new Thread(() -> seen.add(\"join\")); thread.start(); thread.join(); seen.clear(); \
        var latch = new CountDownLatch(1); pool.execute(() -> { seen.add(\"latch\"); latch.countDown(); }); \
        latch.await(); seen.remove(0); \
        var flag = new Flag(); pool.execute(() -> { seen.add(\"volatile\"); flag.isSet = true; }); \
        while (!flag.isSet) Thread.sleep(5); seen.clear(); }";
    assert_passes(Holes { declare, afterwards, ..Holes::default() });
}

#[test]
fn workers_may_read_one_collection_and_replace_different_elements() {
    assert_passes(in_workers(
        "var slots = new ArrayList<String>(Collections.nCopies(3, \"\"));",
        "slots.set((int) record.offset(), record.value()); slots.size();",
    ));
}

#[test]
fn what_a_callback_has_added_may_be_read_only_after_a_wait_for_its_send() {
    let after_work = |code: String| format!("if (!work.isEmpty()) {{ {code} }}");

    let unawaited = after_work(format!("{SEND}; Thread.sleep(300); seen.size();"));
    let holes = Holes { declare: PRODUCER, meanwhile: &unawaited, ..Holes::default() };
    assert_race(holes, "ArrayList", MEANWHILE, MEANWHILE);

    let awaited = after_work(format!("{SEND}; producer.flush(); seen.clear();"));
    let by_future = after_work(format!("{SEND}.get(); seen.clear();"));
    assert_passes(Holes { meanwhile: &awaited, afterwards: &by_future, ..holes });
}
