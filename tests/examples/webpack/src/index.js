import { createCluster } from "steplog";
import "steplog/step-lab";

const cluster = await createCluster({ topics: ["orders"] });
await cluster.produce("orders", "paid");
const [record] = await cluster.consume("orders");
globalThis.document.querySelector("output").textContent = record.value;
