// kafkajs with short backoffs, as the application under test.
import kafkajs, { type Kafka, type ProducerConfig } from "kafkajs";

export function shop(brokers: string[]): Kafka {
  return new kafkajs.Kafka({
    brokers,
    clientId: "shop",
    logLevel: kafkajs.logLevel.NOTHING,
    retry: { initialRetryTime: 10, retries: 10 },
  });
}

/** Sends each value to the topic `orders` in its own request. */
export async function sendOrders(brokers: string[], values: string[], config: ProducerConfig = {}): Promise<void> {
  const producer = shop(brokers).producer(config);
  try {
    await producer.connect();
    for (const value of values) await producer.send({ topic: "orders", messages: [{ value }] });
  } finally {
    await producer.disconnect();
  }
}
