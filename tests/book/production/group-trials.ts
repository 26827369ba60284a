// Runs without faults that show what the checker's faults do not: a process that a rebalance ends, and a wrong commit.
import { allIn } from "./inventory.ts";
import { type Client, GROUP, SESSION, type Trial, configOf, isGroupMember, withConfig } from "./scenario.ts";

/** It subscribes to another topic, so no partition of the program moves, and every record must still be processed. */
const member = (name: string, round: string): Client => ({
  name,
  kind: "consumer",
  config: { "group.id": GROUP, "enable.auto.commit": false, ...SESSION },
  java: `for (long end = System.currentTimeMillis() + 20_000; System.currentTimeMillis() < end; ) {
    consumer.subscribe(List.of("other"));
    ${round}
  }
  consumer.close();`,
});

/** One member keeps starting rebalances, and the other is slow to join them. */
const MEMBERS = [
  member("Restarting", "consumer.poll(Duration.ofMillis(2300)); consumer.unsubscribe();"),
  member("Slow", "consumer.poll(Duration.ofMillis(100)); Thread.sleep(1600);"),
];

/** Polls return records during a rebalance, and a rebalance ends while a record is processed. */
export const REBALANCES: Trial = {
  claim: "keeps running while its group rebalances",
  adapt(scenario, settings) {
    if (!isGroupMember(scenario)) return undefined;

    const shared = settings.filter(({ key }) => key !== "group.instance.id");
    return {
      ...scenario,
      // Its exception would hide one from a commit.
      throwingSetup: "",
      overrides: { "max.poll.records": 1 },
      outputs: [...(scenario.outputs ?? []), "other"],
      client: { ...scenario.client, processing: "2 s" },
      others: MEMBERS.map((client) => withConfig(client, configOf(shared, "consumer"))),
      faults: [],
    };
  },
};

/** Writes the state of each of the group's offsets to the topic `offsets`. */
const monitor = (topic: string): Client => ({
  name: "Monitor",
  kind: "producer",
  start_at: "15 s",
  java: `try (var admin = Admin.create(Map.of("bootstrap.servers", "localhost:9092"))) {
    var commits = admin.listConsumerGroupOffsets("${GROUP}").partitionsToOffsetAndMetadata().get();
    for (int index = 0; index < 2; index++) {
      var partition = new TopicPartition("${topic}", index);
      long end = admin.listOffsets(Map.of(partition, OffsetSpec.latest())).partitionResult(partition).get().offset();
      var commit = commits.get(partition);
      String state = "lag " + (end - commit.offset()) + ", epoch " + commit.leaderEpoch().orElse(null);
      producer.send(new ProducerRecord<>("offsets", index + ": " + state)).get();
    }
  }`,
});

/** A fragment that does not subscribe would read every topic, and so the monitor's records too. */
const subscribed = (java: string, topic: string): string =>
  java.includes(".subscribe(") ? java : java.replace("while (running)", `consumer.subscribe(List.of("${topic}")); $&`);

export const COMMITS: Trial = {
  claim: "commits the right offsets with their leader epoch",
  adapt(scenario) {
    const { input, commitsEachRecord, requirements } = scenario;
    if (!input || !requirements.some(({ kind }) => kind === "committed")) return undefined;

    const states = [0, 1].map((index) => `${index}: lag ${commitsEachRecord ? 1 : 0}, epoch 0`);
    return {
      ...scenario,
      complete: (code) => subscribed(scenario.complete?.(code) ?? code, input),
      isTransactional: true,
      outputs: [...(scenario.outputs ?? []), "offsets"],
      // It fetches the records together with their marker: steplog's `nextOffsets()` omits a marker that comes alone.
      client: { ...scenario.client, start_at: "4 s" },
      others: [monitor(input)],
      faults: [],
      requirements: [...requirements, allIn({ values: states }, { topic: "offsets" })],
    };
  },
};
