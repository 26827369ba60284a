// A group member (see README.md). Arguments: bootstrap, topic, group.
import { newKafka } from "./kafka.ts";

const [bootstrap = "", topic = "", groupId = ""] = process.argv.slice(2);
const consumer = newKafka(bootstrap).consumer({ groupId });
process.once("SIGTERM", () => void consumer.disconnect().then(() => process.exit(0)));
await consumer.connect();
await consumer.subscribe({ topic, fromBeginning: true });
await consumer.run({ eachMessage: async ({ message }) => console.log(String(message.value)) });
