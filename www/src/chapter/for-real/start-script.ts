// The script that starts a temporary cluster of Apache Kafka on loopback.

import { shellQuoted } from "../../basics/shell-words.js";
import type { TextFile } from "../listing-files.js";
import { FIRST_PORT } from "../plan/cluster-file.js";

const CONTROLLER_PORT = FIRST_PORT - 1;

/**
 * The controller is a process of its own, so that any broker can be killed. The script refuses a port in use, since
 * a chapter's commands would otherwise change the reader's own cluster.
 */
export function startScript(brokers: number[], config: [string, string][]): TextFile {
  const controller = Math.max(...brokers) + 1;
  const ports = brokers.map((_, index) => FIRST_PORT + index);
  const replicas = Math.min(3, brokers.length);
  const settings = new Map<string, string | number>([
    ["offsets.topic.replication.factor", replicas],
    ["transaction.state.log.replication.factor", replicas],
    ["transaction.state.log.min.isr", Math.min(2, replicas)],
    ["share.coordinator.state.topic.replication.factor", replicas],
    ["share.coordinator.state.topic.min.isr", Math.min(2, replicas)],
    // Clients go wherever a broker advertises itself, so the lab must not name another host.
    ...config.filter(([key]) => key !== "advertised.listeners"),
    ["controller.listener.names", "CONTROLLER"],
    ["controller.quorum.voters", `${controller}@localhost:${CONTROLLER_PORT}`],
  ]);

  const text = `# Run this with bash in Apache Kafka's folder. Ctrl-C stops the cluster and deletes its data.
set -e
settings=(
${[...settings].map((pair) => `  ${shellQuoted(pair.join("="))}`).join("\n")}
)

is_open() { (: <"/dev/tcp/localhost/$1") 2>/dev/null; }
for port in ${CONTROLLER_PORT} ${ports.join(" ")}; do
  if is_open $port; then echo "Port $port is in use. Stop the program that has it, and try again."; exit 1; fi
done

cluster=$(bin/kafka-storage.sh random-uuid)
data=$(mktemp -d)
trap 'set +e; exec 2>/dev/null; kill -9 $(jobs -p); wait; rm -rf "$data"' EXIT
export KAFKA_HEAP_OPTS=-Xmx512m

start() {
  local role=$1 id=$2 listener=$3 port=$4
  printf '%s\\n' "\${settings[@]}" "process.roles=$role" "node.id=$id" \\
    "listeners=$listener://localhost:$port" "log.dirs=$data/$id" >"$data/$id.properties"
  bin/kafka-storage.sh format --cluster-id="$cluster" --config "$data/$id.properties" >/dev/null
  bin/kafka-server-start.sh "$data/$id.properties" >"$data/$id.log" 2>&1 &
  until is_open $port; do
    kill -0 $! 2>/dev/null || { tail -n 30 "$data/$id.log"; exit 1; }
    sleep 1
  done
  echo "$role $id: localhost:$port, process $!, files in $data/$id"
}

start controller ${controller} CONTROLLER ${CONTROLLER_PORT}
${brokers.map((id, index) => `start broker ${id} PLAINTEXT ${ports[index]}`).join("\n")}
echo "Kafka is ready."
wait
`;
  return { name: "start-kafka.sh", text };
}
