// The steps of "Run for real".

import type { Language } from "./language.js";
import { counted } from "./plural.js";

const en = {
  withSteplog: "With steplog",
  withKafka: "With Apache Kafka",
  copyHint: "Copy these commands",
  invalidAddress: "This page's data-step-download is ignored: it must be an http(s) or relative address.",

  install:
    "You need Node 26 or later, and bash. In a new folder, install steplog and its native broker. Install it only from this address: it is not on the npm registry.",
  installFiles:
    "You need Node 26 or later, and bash. From this address, download steplog and the native package for your system into a new folder, and install both. It is not on the npm registry.",
  saveFiles: "Save these files in that folder.",
  checkChapter:
    "Save the following in that folder. It has this block and what comes before it, with your edits. The command runs them on real broker processes, and says whether each has passed. Add `--json` to see their output.",
  run: "Run it in the simulator.",
  real: "Run it with real processes, sockets and files.",
  bootstrap: "Or run it against your own Kafka cluster, where faults need `--on` hooks.",
  withoutChanges: "The commands below run it without your changes.",

  getKafka: "You need a JDK 17 or later, and bash (on Windows, use WSL). Download Apache Kafka.",
  startKafka: (brokers: number): string =>
    `Save this script in Kafka's folder, and run it. It starts ${counted(brokers, "broker")}. Wait for “Kafka is ready”, and leave it running.`,
  terminal:
    "Open another terminal in Kafka's folder, and enter this line. If a later step keeps running, as a consumer does, stop it with Ctrl-C, or go on in one more terminal that you prepare in the same way.",
  preparation: "Create what the page's cluster has from the start.",
  setup: "Create what the next block assumes.",
  earlier: "Run this earlier block.",
  own: "Run this block.",
  program: (client: string): string => `Run the program of ${client} in a terminal of its own.`,
  saveJava: "First save the following in Kafka's folder, in place of any file of the same name.",
  mustFail: "It is meant to fail.",
  needsRecords: "If its consumer receives nothing, send some records with kafka-console-producer.sh while it runs.",
  stops: "Stop it with Ctrl-C before the next step.",
  adapted: "Its addresses and paths are adapted to this cluster.",
  managesBrokers:
    "The lines that install, start or stop Kafka or need a container are commented out. To stop a broker, `kill` the process that the script has named.",
  mayReachOthers:
    "The lines that might reach another cluster than this one are commented out, so your results can differ.",
  javaMayReachOthers:
    "A Java program is left out here, because it creates a client in a way that might reach another cluster than this one.",
  needsKcat: "kcat is not part of Kafka, so install it first.",
  readsLogs: "Replace the path of the log files with the one that the script has printed.",
  hasPlaceholder: "Replace each `<placeholder>` with a value.",
  readsInput: "Type one record on each line, and end with Ctrl-D.",
  notCompiled: (error: string): string =>
    `This listing is left out. The page cannot compile it, and so cannot point it at this cluster: ${error}`,
  onlyCompiled: "It has nothing to run, so it is only compiled.",
  labDiffers:
    "These steps do not repeat the lab's faults, its timing or clients that have no Java version, so your results can differ.",
  stopKafka: "When you are done, press Ctrl-C in the first terminal. That stops Kafka and deletes its data.",
};

const zh: typeof en = {
  withSteplog: "使用 steplog",
  withKafka: "使用 Apache Kafka",
  copyHint: "复制这些命令",
  invalidAddress: "本页的 data-step-download 已被忽略：它必须是 http(s) 地址或相对地址。",

  install:
    "需要 Node 26 或更高版本，以及 bash。在一个新目录中安装 steplog 和它的原生 broker。请只从这个地址安装：它没有发布到 npm 仓库。",
  installFiles:
    "需要 Node 26 或更高版本，以及 bash。从下面的地址把 steplog 和适合你系统的原生包下载到一个新目录，然后安装。它没有发布到 npm 仓库。",
  saveFiles: "把这些文件保存到该目录。",
  checkChapter:
    "把下面的文件保存到该目录，其中有这个代码块、它之前的内容和你的修改。命令会在真实的 broker 进程上运行它们，并报告每个代码块是否通过。加上 `--json` 可以查看输出。",
  run: "在模拟器中运行。",
  real: "使用真实的进程、socket 和文件运行。",
  bootstrap: "也可以连接你自己的 Kafka 集群，这时注入故障需要 `--on` 钩子。",
  withoutChanges: "下面的命令不包含你的修改。",

  getKafka: "需要 JDK 17 或更高版本，以及 bash（Windows 上请使用 WSL）。先下载 Apache Kafka。",
  startKafka: (brokers) =>
    `把这个脚本保存到 Kafka 目录并运行，它会启动 ${brokers} 个 broker。等到输出“Kafka is ready”，并让它保持运行。`,
  terminal:
    "在 Kafka 目录下另开一个终端，输入这行命令。如果后面某一步一直运行（例如消费者），可以按 Ctrl-C 停止，也可以照此再开一个终端继续。",
  preparation: "创建页面中的集群一开始就有的内容。",
  setup: "创建下一个代码块假定已有的内容。",
  earlier: "运行前文的这个代码块。",
  own: "运行当前代码块。",
  program: (client) => `在单独的终端中运行 ${client} 的程序。`,
  saveJava: "先把下面的文件保存到 Kafka 目录，覆盖同名文件。",
  mustFail: "它本来就应当失败。",
  needsRecords: "如果它的消费者没有收到消息，请在它运行期间用 kafka-console-producer.sh 发送几条。",
  stops: "进行下一步之前，按 Ctrl-C 停止它。",
  adapted: "其中的地址和路径已按这个集群调整。",
  managesBrokers:
    "安装、启动、停止 Kafka 或依赖容器的命令已被注释掉。要停止某个 broker，请 `kill` 脚本输出的对应进程。",
  mayReachOthers: "可能连接到其他集群的命令已被注释掉，因此结果可能不同。",
  javaMayReachOthers: "这里略去了一个 Java 程序：它创建客户端的方式可能连接到其他集群。",
  needsKcat: "Kafka 不包含 kcat，请先安装它。",
  readsLogs: "请把日志文件的路径换成脚本输出的路径。",
  hasPlaceholder: "请把每个 `<占位符>` 换成实际的值。",
  readsInput: "每行输入一条消息，最后按 Ctrl-D 结束。",
  notCompiled: (error) => `这段代码已略去：页面无法编译它，也就无法让它连接这个集群：${error}`,
  onlyCompiled: "它没有可运行的内容，因此只编译。",
  labDiffers: "这些步骤不会重现实验中的故障、时序和没有 Java 版本的客户端，因此结果可能不同。",
  stopKafka: "完成后，在第一个终端按 Ctrl-C，即可停止 Kafka 并删除它的数据。",
};

export type RealStepsMessages = typeof en;

export const realStepsMessages: Record<Language, RealStepsMessages> = { en, zh };
