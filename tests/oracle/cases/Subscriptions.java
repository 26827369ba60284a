// Subscribing, rebalance listeners, and leaving a group.
/*
kind = "consumer"
variants.protocol = ["classic", "consumer"]
*/
class Subscriptions extends Case {
    static int members() throws Exception {
        return admin().describeConsumerGroups(List.of(name)).all().get().get(name).members().size();
    }

    /** A listener that runs an action at each call for this event. */
    static Listener at(String wanted, Runnable action) {
        return new Listener() {
            void on(String event) { if (event.equals(wanted)) action.run(); }
        };
    }

    public static void main(String[] args) {
        behaviour("a subscription grows and shrinks", 1, () -> {
            createTopic(name + "-b", 1);
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name), new Listener());
                own(consumer, 1);
                consumer.subscribe(List.of(name, name + "-b"), new Listener());
                own(consumer, 2);
                consumer.subscribe(List.of(name + "-b"), new Listener());
                own(consumer, 1);
            }
        });
        behaviour("a pattern finds a later topic", 1, () -> {
            try (var consumer = consumer("metadata.max.age.ms", 300)) {
                consumer.subscribe(Pattern.compile(name + "(-[\\w.]+)?"));
                print(own(consumer, 1) + " " + sorted(consumer.subscription()));
                createTopic(name + "-b", 1);
                print(own(consumer, 2) + " " + sorted(consumer.subscription()));
                consumer.unsubscribe();
                print(consumer.assignment() + " " + consumer.subscription());
            }
        });
        behaviour("a pattern that the broker evaluates", 1, () -> {
            try (var consumer = consumer()) {
                attempt("subscribe", () -> consumer.subscribe(new SubscriptionPattern(name)));
                show("assignment", () -> own(consumer, 1) + " " + consumer.subscription());
            }
        });
        behaviour("kinds of subscription do not mix", 1, () -> {
            try (var consumer = consumer()) {
                show("poll", () -> consumer.poll(ms(0)));
                consumer.subscribe(List.of(name));
                attempt("assign", () -> consumer.assign(List.of(partition(0))));
                attempt("pattern", () -> consumer.subscribe(Pattern.compile("x")));
                consumer.subscribe(List.of());
                attempt("assign after no topics", () -> consumer.assign(List.of(partition(0))));
                attempt("subscribe", () -> consumer.subscribe(List.of(name)));
                attempt("blank topic", () -> consumer.subscribe(List.of(" ")));
            }
        });
        behaviour("an invalid topic", 0, () -> {
            var consumer = consumer();
            consumer.subscribe(List.of("no such name"));
            show("poll", () -> pollFor(consumer, 5000));
            attempt("unsubscribe", () -> consumer.unsubscribe());
            attempt("close", () -> consumer.close());
        });
        behaviour("a subscription creates its topic only if it may", 0, () -> {
            for (boolean mayCreate : new boolean[] {false, true})
                try (var consumer = consumer("allow.auto.create.topics", mayCreate)) {
                    consumer.subscribe(List.of(name));
                    pollFor(consumer, 2000);
                    print(exists(name));
                }
        });
        behaviour("new partitions are assigned", 1, () -> {
            try (var consumer = consumer("metadata.max.age.ms", 300)) {
                consumer.subscribe(List.of(name), new Listener());
                own(consumer, 1);
                admin().createPartitions(Map.of(name, NewPartitions.increaseTo(2))).all().get();
                own(consumer, 2);
            }
        });
        behaviour("a deleted topic is revoked", 1, () -> {
            try (var consumer = consumer("allow.auto.create.topics", false)) {
                consumer.subscribe(List.of(name), new Listener());
                own(consumer, 1);
                deleteTopic(name);
                own(consumer, 0);
            }
        });
        behaviour("a rebalance and a pause", 1, () -> {
            createTopic(name + "-b", 1);
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name));
                own(consumer, 1);
                consumer.pause(List.of(partition(0)));
                consumer.subscribe(List.of(name, name + "-b"));
                own(consumer, 2);
                print(consumer.paused());
            }
        });
        behaviour("calls in onPartitionsAssigned", 1, () -> {
            write("a", "b", "c");
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name), at("assigned", () -> {
                    show("assignment", () -> consumer.assignment());
                    show("position", () -> consumer.position(partition(0)));
                    show("beginningOffsets", () -> consumer.beginningOffsets(List.of(partition(0))));
                    attempt("assign", () -> consumer.assign(List.of(partition(0))));
                    consumer.seek(partition(0), 2);
                }));
                print(read(consumer, 1));
            }
        });
        behaviour("calls in onPartitionsRevoked", 1, () -> {
            write("a");
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name), at("revoked", () -> {
                    show("assignment", () -> consumer.assignment());
                    show("position", () -> consumer.position(partition(0)));
                    attempt("commitSync", () -> consumer.commitSync());
                }));
                read(consumer, 1);
            }
            print(stored());
        });
        behaviour("onPartitionsAssigned throws once", 1, () -> {
            write("a");
            var calls = new AtomicInteger();
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name), at("assigned", () -> {
                    if (calls.incrementAndGet() == 1) throw new IllegalArgumentException("mine");
                }));
                show("poll", () -> read(consumer, 1));
                show("next poll", () -> read(consumer, 1));
            }
        });
        behaviour("onPartitionsRevoked throws while the consumer leaves", 1, () -> {
            for (String call : List.of("unsubscribe", "close")) {
                var consumer = consumer();
                consumer.subscribe(List.of(name), at("revoked", () -> { throw new IllegalArgumentException("mine"); }));
                own(consumer, 1);
                attempt(call, call.equals("close") ? () -> consumer.close() : () -> consumer.unsubscribe());
                show("assignment", () -> consumer.assignment());
                attempt("close", () -> consumer.close());
            }
        });
        behaviour("a slow loop loses its partition, and gets it back", 1, () -> {
            write("a");
            try (var consumer = consumer("max.poll.interval.ms", 1500)) {
                consumer.subscribe(List.of(name), new Listener());
                print(read(consumer, 1));
                sleep(3500);
                print(members() + " members");
                print(read(consumer, 1));
            }
        });
        behaviour("one long poll is no slow loop", 1, () -> {
            try (var consumer = consumer("max.poll.interval.ms", 1500)) {
                consumer.subscribe(List.of(name), new Listener());
                own(consumer, 1);
                consumer.poll(ms(3500));
                print("polled");
            }
        });
        behaviour("a revocation outlasts max.poll.interval.ms", 1, () -> {
            createTopic(name + "-b", 1);
            write("a");
            write(new TopicPartition(name + "-b", 0), "b");
            var calls = new AtomicInteger();
            var slow = at("revoked", () -> { if (calls.incrementAndGet() == 1) sleep(4500); });
            try (var consumer = consumer("max.poll.interval.ms", 2000)) {
                consumer.subscribe(List.of(name), slow);
                read(consumer, 1);
                consumer.subscribe(List.of(name + "-b"), slow);
                print(read(consumer, 1));
            }
        });
        behaviour("a wakeup before a call", 1, () -> {
            write("a");
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name));
                consumer.wakeup();
                consumer.wakeup();
                show("poll", () -> read(consumer, 1));
                show("next poll", () -> read(consumer, 1));
                consumer.wakeup();
                attempt("commitSync", () -> consumer.commitSync());
            }
        });
        behaviour("close in an interrupted thread", 1, () -> {
            var consumer = consumer();
            consumer.subscribe(List.of(name), new Listener());
            own(consumer, 1);
            pollFor(consumer, 1000);
            Thread.currentThread().interrupt();
            attempt("close", () -> consumer.close());
            print("interrupted: " + Thread.interrupted());
            sleep(1000);
            print(members() + " members");
        });
        behaviour("calls after close", 1, () -> {
            var consumer = consumer();
            consumer.close();
            show("poll", () -> consumer.poll(ms(0)));
            show("assignment", () -> consumer.assignment());
            attempt("wakeup", () -> consumer.wakeup());
            attempt("close", () -> consumer.close());
        });
        behaviour("a static member stays in its group", 1, () -> {
            for (int start = 0; start < 2; start++) {
                try (var consumer = consumer("group.instance.id", "one")) {
                    consumer.subscribe(List.of(name), new Listener());
                    own(consumer, 1);
                }
                print(members() + " members");
            }
        });
        behaviour("two static members with one id", 1, () -> {
            var first = consumer("group.instance.id", "one");
            var second = consumer("group.instance.id", "one");
            first.subscribe(List.of(name));
            own(first, 1);
            second.subscribe(List.of(name));
            for (var consumer : List.of(second, first))
                try {
                    print(pollFor(consumer, 2500) + " " + consumer.assignment());
                } catch (KafkaException e) {
                    print(e.getClass().getSimpleName());
                }
        });
        exit();
    }
}
