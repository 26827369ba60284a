// How a group divides partitions among its members, and whom it refuses.
/*
kind = "consumer"
variants.protocol = ["classic", "consumer"]
cluster.config = { "group.max.size" = 3, "group.consumer.max.size" = 3 }
*/
class Assignments extends Case {
    static final boolean IS_CLASSIC = Variant.protocol.equals("classic");

    /** A consumer that polls in a thread of its own, and notes its listener's calls. */
    static class Member implements ConsumerRebalanceListener, AutoCloseable {
        private final List<String> events = new CopyOnWriteArrayList<>();
        private final Thread thread;
        private volatile boolean isRunning = true;
        volatile List<String> owned = List.of();
        volatile Exception failure;

        Member(List<String> topics, Object... pairs) {
            var consumer = consumer(pairs);
            consumer.subscribe(topics, this);
            thread = new Thread(() -> run(consumer));
            thread.start();
        }

        private void run(KafkaConsumer<String, String> consumer) {
            try (consumer) {
                while (isRunning) {
                    consumer.poll(ms(50));
                    owned = sorted(consumer.assignment());
                }
            } catch (Exception e) {
                failure = e;
            }
        }

        public void onPartitionsAssigned(Collection<TopicPartition> partitions) { note("assigned", partitions); }
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) { note("revoked", partitions); }
        public void onPartitionsLost(Collection<TopicPartition> partitions) { note("lost", partitions); }

        private void note(String event, Collection<TopicPartition> partitions) {
            if (!partitions.isEmpty()) events.add(event + " " + partitions.size());
        }

        public void close() throws InterruptedException {
            isRunning = false;
            thread.join();
        }
    }

    static Member joining(Object... pairs) { return new Member(List.of(name), pairs); }

    /** Waits until each member has partitions and all have this many, and returns the assignments in sorted order. */
    static List<String> settled(int total, Member... members) throws Exception {
        until(() -> {
            Set<String> distinct = new HashSet<>();
            int count = 0;
            for (var member : members) {
                var owned = member.owned;
                if (owned.isEmpty()) return false;
                distinct.addAll(owned);
                count += owned.size();
            }
            return count == total && distinct.size() == total;
        });
        return sorted(Arrays.stream(members).map(member -> member.owned).toList());
    }

    static ConsumerGroupDescription group() throws Exception {
        return admin().describeConsumerGroups(List.of(name)).all().get().get(name);
    }

    /** The setting that selects the first assignor under the classic protocol, and the second one otherwise. */
    static Object[] assignor(Class<?> local, String remote) {
        if (IS_CLASSIC) return new Object[] {"partition.assignment.strategy", local.getName()};
        return new Object[] {"group.remote.assignor", remote};
    }

    static void joinAndLeave(Object[] assignor) throws Exception {
        try (var first = joining(assignor)) {
            settled(4, first);
            try (var second = joining(assignor)) {
                print(settled(4, first, second) + " " + second.events);
            }

            settled(4, first);
            print(first.events);
        }
    }

    static void assignors() {
        behaviour("the range assignor gives a member the same partitions of two topics", 3, () -> {
            createTopic(name + "-b", 3);
            var topics = List.of(name, name + "-b");
            var range = assignor(RangeAssignor.class, "range");
            try (var first = new Member(topics, range); var second = new Member(topics, range)) {
                print(settled(6, first, second) + " " + group().partitionAssignor());
            }
        });
        behaviour("the round-robin and uniform assignors balance over all topics", 3, () -> {
            createTopic(name + "-b", 3);
            var topics = List.of(name, name + "-b");
            var even = assignor(RoundRobinAssignor.class, "uniform");
            try (var first = new Member(topics, even); var second = new Member(topics, even)) {
                settled(6, first, second);
                print(first.owned.size() + " " + second.owned.size() + " " + group().partitionAssignor());
            }
        });
        behaviour("a member joins and leaves a sticky assignment", 4, () -> joinAndLeave(assignor(StickyAssignor.class, "uniform")));
        behaviour("a member joins and leaves with incremental rebalances", 4, () -> {
            joinAndLeave(assignor(CooperativeStickyAssignor.class, "range"));
        });
        behaviour("members with different subscriptions", 2, () -> {
            createTopic(name + "-b", 2);
            try (var narrow = joining()) {
                settled(2, narrow);
                try (var wide = new Member(List.of(name, name + "-b"))) {
                    settled(4, narrow, wide);
                    print(narrow.owned.size() + " " + wide.owned.size() + " " + group().partitionAssignor());
                }
            }
        });
        behaviour("a member's assignor is not available in the group", 2, () -> {
            try (var first = joining(assignor(RangeAssignor.class, "range"))) {
                settled(2, first);
                try (var second = joining(assignor(RoundRobinAssignor.class, "unknown"))) {
                    until(() -> second.failure != null);
                    print(describe(second.failure));
                    print(first.events);
                }
            }
        });
    }

    static void admission() {
        behaviour("a full group refuses a member", 3, () -> {
            try (var first = joining(); var second = joining(); var third = joining()) {
                print(settled(3, first, second, third));
                try (var fourth = joining()) {
                    until(() -> fourth.failure != null);
                    print(describe(fourth.failure));
                }
            }
        });
        behaviour("a member of the other protocol joins, and the first one leaves", 2, () -> {
            var first = joining();
            settled(2, first);
            print(group().type());

            Object[] classic = {"group.protocol", "classic", "heartbeat.interval.ms", 500};
            Object[] modern = {"group.protocol", "consumer", "heartbeat.interval.ms", null};
            try (var second = joining(IS_CLASSIC ? modern : classic)) {
                print(settled(2, first, second) + " " + group().type());

                first.close();
                print(settled(2, second) + " " + group().type());
            }
        });
        behaviour("settings that the protocol or the broker refuses", 1, () -> {
            Object[][] settings = {
                {"session.timeout.ms", 1000},
                {"heartbeat.interval.ms", 45_000},
                {"group.remote.assignor", "range"},
                {"partition.assignment.strategy", ""},
                {"group.id", ""},
                {"group.id", " "},
                {"group.instance.id", "no such id"},
                {"group.id", null, "enable.auto.commit", true},
            };
            for (var pairs : settings)
                show(Arrays.toString(pairs), () -> {
                    try (var consumer = consumer(pairs)) {
                        consumer.subscribe(List.of(name));
                        return own(consumer, 1);
                    }
                });
        });
    }

    static void membership() {
        behaviour("the group metadata before, during and after membership", 1, () -> {
            try (var consumer = consumer("client.id", "reader", "group.instance.id", "one")) {
                print(consumer.groupMetadata());

                consumer.subscribe(List.of(name));
                own(consumer, 1);
                var metadata = consumer.groupMetadata();
                print(metadata.generationId() + " " + metadata.memberId().isEmpty() + " " + metadata.groupInstanceId());

                consumer.unsubscribe();
                print(consumer.groupMetadata());
            }
        });
        behaviour("enforceRebalance", 1, () -> {
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name), new Listener());
                own(consumer, 1);
                int generation = consumer.groupMetadata().generationId();

                consumer.enforceRebalance("mine");
                pollFor(consumer, 1000);
                print(consumer.groupMetadata().generationId() - generation);
            }
        });
        behaviour("a restarted static member finds a new partition", 1, () -> {
            try (var member = joining("group.instance.id", "one")) {
                print(settled(1, member));
            }

            try (var member = joining("group.instance.id", "one", "metadata.max.age.ms", 300)) {
                print(settled(1, member));
                admin().createPartitions(Map.of(name, NewPartitions.increaseTo(2))).all().get();
                print(settled(2, member) + " " + member.events);
            }
        });
        behaviour("a consumer subscribes again after unsubscribe", 1, () -> {
            write("a", "b");
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name), new Listener());
                print(read(consumer, 2));
                consumer.commitSync(offset(1));
                consumer.unsubscribe();

                consumer.subscribe(List.of(name), new Listener());
                print(read(consumer, 1));
            }
        });
    }

    /** A member that has all partitions and no longer polls, so that the group's next rebalance cannot end. */
    static KafkaConsumer<String, String> stalled() throws Exception {
        var consumer = consumer();
        consumer.subscribe(List.of(name), new Listener());
        own(consumer, 2);
        return consumer;
    }

    static void rebalances() {
        behaviour("a new member closes while the rebalance waits for another one", 2, () -> {
            try (var first = stalled()) {
                var second = consumer();
                second.subscribe(List.of(name), new Listener());
                print(pollFor(second, 1000) + " " + second.assignment() + " " + group().groupState());

                attempt("close", () -> second.close(CloseOptions.timeout(ms(1000))));
                print(group().members().size() + " members");
            }
        });
        behaviour("both members commit while the rebalance waits for one of them", 2, () -> {
            try (var first = stalled()) {
                var second = consumer();
                second.subscribe(List.of(name));
                pollFor(second, 1200);

                attempt("old member", () -> first.commitSync(offset(1), ms(1000)));
                attempt("new member", () -> second.commitSync(offset(2), ms(1000)));
                print(stored());
                second.close(CloseOptions.timeout(ms(0)));
            }
        });
        behaviour("a partition moves with the offset that onPartitionsRevoked has committed", 1, () -> {
            write("a", "b", "c");
            try (var first = consumer("max.poll.records", 1); var second = consumer()) {
                first.subscribe(List.of(name), new Listener() {
                    void on(String event) { if (event.equals("revoked")) first.commitSync(); }
                });
                print(read(first, 1));
                first.unsubscribe();

                second.subscribe(List.of(name));
                print(read(second, 2));
            }
        });
        behaviour("a refused subscription replaces the listener", 1, () -> {
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name), new Listener());
                own(consumer, 1);
                attempt("pattern", () -> consumer.subscribe(Pattern.compile(name)));
            }
        });
        behaviour("a subscription finds a topic that is created later", 0, () -> {
            try (var consumer = consumer("allow.auto.create.topics", false)) {
                consumer.subscribe(List.of(name), new Listener());
                print(pollFor(consumer, 1000) + " " + consumer.assignment() + " " + group().groupState());

                createTopic(name, 1);
                write("a");
                print(read(consumer, 1));
            }
        });
    }

    static void patterns() {
        behaviour("a pattern is replaced by a wider and by a narrower one", 1, () -> {
            createTopic(name + "-b", 1);
            try (var consumer = consumer()) {
                for (String suffix : List.of("", "(-b)?", "-b")) {
                    consumer.subscribe(Pattern.compile(name + suffix), new Listener());
                    own(consumer, suffix.contains("?") ? 2 : 1);
                    print(sorted(consumer.subscription()));
                }
            }
        });
        behaviour("a pattern matches an internal topic only if it may", 1, () -> {
            for (boolean excludes : new boolean[] {true, false})
                try (var consumer = consumer("exclude.internal.topics", excludes, "auto.offset.reset", "latest")) {
                    consumer.subscribe(Pattern.compile(name + "|__consumer_offsets"));
                    until(() -> !consumer.assignment().isEmpty(), () -> consumer.poll(ms(100)));
                    print(sorted(consumer.assignment()));
                }
        });
        if (IS_CLASSIC) return;

        behaviour("a broker's pattern is invalid", 1, () -> {
            try (var consumer = consumer()) {
                consumer.subscribe(new SubscriptionPattern("(open"));
                show("poll", () -> pollFor(consumer, 5000));
                attempt("empty", () -> consumer.subscribe(new SubscriptionPattern("")));
            }
        });
        behaviour("a broker's pattern is replaced by a wider one", 1, () -> {
            createTopic(name + "-b", 1);
            try (var consumer = consumer()) {
                consumer.subscribe(new SubscriptionPattern(name), new Listener());
                own(consumer, 1);
                consumer.subscribe(new SubscriptionPattern(name + "(-b)?"), new Listener());
                own(consumer, 2);
            }
        });
        behaviour("a broker's pattern delivers records, and is replaced by a list of topics", 1, () -> {
            createTopic(name + "-b", 1);
            write("a");
            try (var consumer = consumer()) {
                consumer.subscribe(new SubscriptionPattern(name), new Listener());
                print(read(consumer, 1) + " " + consumer.endOffsets(consumer.assignment()));

                consumer.unsubscribe();
                consumer.subscribe(List.of(name + "-b"), new Listener());
                own(consumer, 1);
            }
        });
    }

    public static void main(String[] args) {
        assignors();
        admission();
        membership();
        rebalances();
        patterns();
        exit();
    }
}
