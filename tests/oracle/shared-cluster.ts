// Decides which experiments can be recorded on one Apache Kafka cluster at the same time. Starting a cluster costs more
// than most experiments do.

/** The fields of `steplog list --json` that matter here. */
interface Experiment {
  nodes: unknown[];
  features: Record<string, number>;
  topics: { name: string }[];
  clients: { name: string; config: Record<string, string>; lines: string[] | null }[];
  faults: { what: { Frame?: { client: { Client?: string } } } }[];
}

/** Statements that change or observe more than the experiment's own topics, groups and transactions. */
const CLUSTER_WIDE = /__consumer_offsets|__transaction_state|alter_config\(node|create_topic|pattern "|produce_raw/;

const source = ({ clients }: Experiment): string => clients.flatMap(({ lines }) => lines ?? []).join("\n");

/** Its topics, group ids and transactional ids. */
function names(experiment: Experiment): string[] {
  const configured = experiment.clients.flatMap(({ config }) => [config["group.id"], config["transactional.id"]]);
  const restarted = [...source(experiment).matchAll(/(?:group|transactional)\.id="?([\w.-]+)/g)].map(([, id]) => id);
  return [...experiment.topics.map(({ name }) => name), ...configured, ...restarted].filter(
    (name) => name !== undefined,
  );
}

function disturbs(one: Experiment, other: Experiment): boolean {
  return (
    JSON.stringify([one.nodes, one.features]) !== JSON.stringify([other.nodes, other.features]) ||
    CLUSTER_WIDE.test(source(one)) ||
    one.faults.some(
      ({ what: { Frame } }) => !Frame || other.clients.some(({ name }) => name === Frame.client.Client),
    ) ||
    names(one).some((name) => names(other).includes(name))
  );
}

/** Splits experiments into sets that can each share a cluster. */
export function shareClusters<E extends Experiment>(experiments: E[]): E[][] {
  const sets: E[][] = [];
  for (const next of experiments) {
    const set = sets.find((members) => members.every((member) => !disturbs(member, next) && !disturbs(next, member)));
    if (set) set.push(next);
    else sets.push([next]);
  }
  return sets;
}
