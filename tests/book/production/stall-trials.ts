// The polling thread stalls after a poll, until its group has removed it.
//
// The checker's `pause` does not show this. It stops the client's background thread too, and only at a step, by when a
// commit has already read its offsets. With the consumer protocol, that thread empties the assignment during the stall.
import { HANDLED, allIn } from "./inventory.ts";
import { type Client, type Requirement, type Trial, isGroupMember, programOf } from "./scenario.ts";

/**
 * Each `poll` of the program stalls once after it returns records, and once after it throws. The run lasts until the
 * program has polled for 10 s since its last stall.
 */
const STALLING_POLL = `static final Set<String> stalls = new HashSet<>();
  static long resumedAt = Long.MAX_VALUE;
  ConsumerRecords<String, String> stallingPoll(int place, KafkaConsumer<String, String> consumer, Duration timeout) {
    if (System.currentTimeMillis() - 10_000 > resumedAt) db.insertIfAbsent("stalls", "over", "");
    String outcome = "exception";
    try {
      var records = consumer.poll(timeout);
      outcome = records.isEmpty() ? null : "records";
      return records;
    } finally {
      if (outcome != null && stalls.add(place + outcome)) {
        try { Thread.sleep(30_000); } catch (InterruptedException e) { throw new IllegalStateException(e); }
        resumedAt = System.currentTimeMillis();
      }
    }
  }`;

const stalling = (java: string): string =>
  java.replaceAll("consumer.poll(", (_, place: number) => `stallingPoll(${place}, consumer, `);

/** The checker's `handled` leaves out other clients, so both instances also write what they handle to a table. */
const STORING_HANDLE = `void storingHandle(ConsumerRecord<String, String> record) {
    handle(record);
    db.insert("handled", record.value(), "");
  }`;

const storing = (java: string): string => java.replaceAll(/\bhandle\(/g, "storingHandle(");

const ofTable = (requirement: Requirement): Requirement =>
  Object.fromEntries(
    Object.entries(requirement).map(([key, value]) => [key, value === HANDLED ? { table: "handled" } : value]),
  );

/** `standby` has the times of a second instance, which does not stall. The first stall begins before 5 s. */
const stall = (claim: string, standby?: Client): Trial => ({
  claim,
  adapt(scenario, settings, code) {
    if (!isGroupMember(scenario)) return undefined;

    const complete = (text: string): string => storing(scenario.complete?.(text) ?? text);
    const plain = {
      ...scenario,
      setup: `${storing(scenario.setup ?? "")}\n${STORING_HANDLE}`,
      // Its exception would hide one from the stall.
      throwingSetup: "",
      overrides: { "max.poll.interval.ms": 6000 },
      client: { ...scenario.client, processing: "1500 ms" },
    };
    const shared = settings.filter(({ key }) => key !== "group.instance.id");
    const second = { ...programOf(plain, complete(code), shared), name: "Standby", endless: false, ...standby };

    // A program that commits first may lose the poll in which it stalls.
    const requirements = scenario.requirements.filter((requirement) => !requirement["without_faults"]);
    return {
      ...plain,
      setup: `${plain.setup}\n${STALLING_POLL}`,
      complete: (text) => stalling(complete(text)),
      tables: [...(scenario.tables ?? []), "handled", "stalls"],
      others: standby ? [second] : [],
      faults: [],
      requirements: [...requirements.map(ofTable), allIn({ values: ["over"] }, { table: "stalls" })],
    };
  },
});

export const STALL_ALONE = stall("survives a stall after a poll");

export const STALL_REPLACED = stall("survives a stall in which it is replaced", { start_at: "5 s", stop_at: "45 s" });

/** An empty group accepts a commit from a member that it has removed. */
export const STALL_REPLACED_BRIEFLY = stall("survives a stall in which its replacement comes and goes", {
  start_at: "5 s",
  stop_at: "25 s",
});

export const STALLS = [STALL_ALONE, STALL_REPLACED, STALL_REPLACED_BRIEFLY];
