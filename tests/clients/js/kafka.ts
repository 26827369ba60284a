import kafkajs from "kafkajs";

/** A kafkajs client with default settings, except that it does not log: its log would go to stdout. */
export function newKafka(bootstrap: string) {
  return new kafkajs.Kafka({ brokers: bootstrap.split(","), logLevel: kafkajs.logLevel.NOTHING });
}
