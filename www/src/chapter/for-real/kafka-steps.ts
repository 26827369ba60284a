// The instructions with which a reader runs a block or a lab on Apache Kafka, without installing steplog.

import { shellQuoted } from "../../basics/shell-words.js";
import type { Session, Source } from "../../engine/index.js";
import { workUntil } from "../../engine/scheduler.js";
import type { Language } from "../../messages/language.js";
import { realStepsMessages } from "../../messages/real-steps.js";
import { textOf, type Block, type Chapter } from "../blocks.js";
import type { TextFile } from "../listing-files.js";
import { compileBlock, type Compiler } from "../listings.js";
import { ADDRESS, REBALANCE_DELAY } from "../plan/cluster-file.js";
import { bashCommands, type ShellParser } from "./bash-commands.js";
import { localFiles, type JavaParser } from "./local-java.js";
import type { PlannedBlock } from "./planned-blocks.js";
import { startScript } from "./start-script.js";
import type { Step } from "./step.js";

const VERSION = "4.3.0";
const FOLDER = `kafka_2.13-${VERSION}`;

/** A cluster before its first block. */
export interface ClusterPlan {
  brokers: number[];
  /** The commands that create its topics, groups and records. */
  commands: string[];
  lab?: {
    brokerConfig: [string, string][];
    /** A program has no `files` if it might reach another cluster. */
    programs: { client: string; files: TextFile[] | undefined }[];
  };
}

export interface JvmCompiler extends Compiler, ShellParser, JavaParser {
  jvmFiles(sources: Source[], topics: string[]): Source[];
}

export async function planOfLab(parser: JavaParser, session: Session): Promise<ClusterPlan> {
  // The session only needs to be ready, so any progress is enough.
  await workUntil(session, () => true);
  const { brokerConfig, clients, topics: declared } = session.lesson();
  const { nodes, topics } = session.controls();

  const commands = topics.flatMap(({ name, partitions, replicationFactor }) => {
    // Only a declared topic has a config. The lab's programs create the other topics themselves.
    const config = declared.find((topic) => topic.name === name)?.config;
    if (!config) return [];
    return [
      `kafka-topics.sh --bootstrap-server ${ADDRESS} --create --topic ${shellQuoted(name)}`,
      `--partitions ${partitions} --replication-factor ${replicationFactor}`,
      ...config.map((pair) => `--config ${shellQuoted(pair.join("="))}`),
    ].join(" ");
  });

  const programs = clients.flatMap(({ name: client, isJava, hasProgram }) => {
    const java = hasProgram && !isJava ? session.code(client).java : undefined;
    const files = java ? [{ name: `${java.className}.java`, text: java.complete }] : session.jvmFiles(client);
    return files.length > 0 ? { client, files: localFiles(parser, files) } : [];
  });

  return {
    brokers: nodes.flatMap(({ id, broker }) => (broker ? id : [])),
    commands,
    lab: { brokerConfig, programs },
  };
}

/** `blocks` are the steps that use the cluster, once its own programs have started. */
export function kafkaSteps({ brokers, commands, lab }: ClusterPlan, blocks: Step[], language: Language): Step[] {
  const text = realStepsMessages[language];
  const script = startScript(brokers, lab ? [[REBALANCE_DELAY.key, "0"], ...lab.brokerConfig] : []);
  const download = `curl -fLO https://archive.apache.org/dist/kafka/${VERSION}/${FOLDER}.tgz`;

  const steps: Step[] = [
    { sentences: [text.getKafka], commands: [`${download}\ntar -xzf ${FOLDER}.tgz\ncd ${FOLDER}`] },
    {
      sentences: [text.startKafka(brokers.length), ...(lab ? [text.labDiffers] : [])],
      files: [script],
      commands: [`bash ${script.name}`],
    },
    { sentences: [text.terminal], commands: ['export KAFKA_HOME="$PWD" PATH="$PWD/bin:$PATH"'] },
  ];
  if (commands.length > 0) steps.push({ sentences: [text.preparation], commands: [commands.join("\n")] });
  for (const { client, files } of lab?.programs ?? [])
    steps.push(javaStep([text.program(client)], files, [], language));

  return [...steps, ...blocks, { sentences: [text.stopKafka] }];
}

/** Whether a listing's complete file must list the cluster's topics, because its consumer subscribes to none. */
export function needsTopics(compiler: JvmCompiler, chapter: Chapter, block: Block): boolean {
  if (block.language !== "java" || block.client) return false;
  const { sources } = compileBlock(compiler, chapter, block);

  // Generate the file with two different lists of topics, and see whether it changes.
  return compiler.jvmFiles(sources, [])[0]?.text !== compiler.jvmFiles(sources, ["another topic"])[0]?.text;
}

/**
 * The instructions for the block that the reader has asked for, which is the last of `blocks`, and for those that must
 * run before it. `args` are the requested block's arguments.
 * `topics` are for a listing whose consumer subscribes to none.
 */
export function blockSteps(
  compiler: JvmCompiler,
  chapter: Chapter,
  blocks: PlannedBlock[],
  { topics, args }: { topics: string[]; args: string[] },
  language: Language,
): Step[] {
  const text = realStepsMessages[language];

  const shellStep = (sentences: string[], code: string): Step => {
    const { commands, remarks } = bashCommands(compiler, code);
    return { sentences: [...sentences, ...remarks.map((remark) => text[remark])], commands };
  };

  const stepOf = ({ block, code, plan }: PlannedBlock): Step | undefined => {
    const isRequested = block === blocks.at(-1)?.block;
    const sentences = [isRequested ? text.own : text.earlier];
    if (block.mustFail && textOf(block) === block.text) sentences.push(text.mustFail);
    if (plan.getsSamples) sentences.push(text.needsRecords);
    if (block.stops) sentences.push(text.stops);
    if (block.language !== "java") return shellStep(sentences, code);

    const { sources, errors, canRun } = compileBlock(compiler, chapter, block);
    const [error] = errors;
    // An earlier listing that cannot run leaves nothing on the cluster.
    if (!isRequested && (error || !canRun)) return undefined;
    if (error) return { sentences: [text.notCompiled(error.message[language])] };

    const files = localFiles(compiler, compiler.jvmFiles(sources, topics));
    if (!canRun) return javaStep([...sentences, text.onlyCompiled], files, undefined, language);
    return javaStep(sentences, files, isRequested ? args : [], language);
  };

  const steps: Step[] = [];
  for (const planned of blocks) {
    // `kafkaSteps` already starts the lab's clients.
    if (planned.block.client) continue;

    for (const setup of planned.setups) steps.push(shellStep([text.setup], setup));
    const step = stepOf(planned);
    if (step) steps.push(step);
  }
  return steps;
}

/**
 * The step that compiles and runs Java files, of which the first has the `main`. Without `args`, it only compiles.
 * `files` are the result of `localFiles`.
 */
function javaStep(
  sentences: string[],
  files: TextFile[] | undefined,
  args: string[] | undefined,
  language: Language,
): Step {
  const { saveJava, javaMayReachOthers } = realStepsMessages[language];
  if (!files) return { sentences: [javaMayReachOthers] };

  const names = files.map(({ name }) => shellQuoted(name)).join(" ");
  const lines = [`javac -encoding UTF-8 -proc:none -cp "libs/*" -d classes ${names}`];
  const [first] = files;
  if (first && args) {
    const inPackage = /^\s*package\s+([^\s;]+)\s*;/m.exec(first.text)?.[1];
    const main = [inPackage, first.name.replace(/\.java$/, "")].filter(Boolean).join(".");
    // Without a configuration, the log4j among Kafka's jars prints only errors.
    const level = files.some(({ text }) => text.includes("getLogger(")) ? "INFO" : "WARN";
    lines.push(`java -Dlog4j2.level=${level} -cp "classes:libs/*" ${[main, ...args].map(shellQuoted).join(" ")}`);
  }

  return {
    sentences: [...sentences, saveJava],
    files,
    commands: [lines.join(" &&\n")],
  };
}
