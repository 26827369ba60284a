// What the commands with `--lang` print outside the engine, which is mostly errors.

const en = {
  didYouMean: (name: string) => ` (did you mean \`${name}\`?)`,
  installNative: (file: string) =>
    `Add it with \`npm install PATH/${file}\`. ` +
    "In a clone of steplog's repository, `npm run release -- binary` builds that file.",
  orWithCargo: "Or put the native `steplog` on PATH, with `cargo install --locked --path .` in that clone.",
  needsNative: (what: string) => `${what} needs the native steplog binary; this is the npm package.`,
  unknownOption: (option: string, hint: string) => `unknown option ${option}${hint}. See --help.`,
  forJavaFiles: (option: string) =>
    `${option} is for Java files. An experiment's file declares its own nodes and topics`,
  unexpectedArgument: (argument: string) => `unexpected argument \`${argument}\`. See --help.`,
  unexpectedFile: (path: string, advice: string) => `unexpected argument \`${path}\`: ${advice}`,
  readAsExperiment: (path: string) =>
    `${path} was read as an experiment, which is a TOML file. \`steplog new NAME\` writes one`,
  missingValue: (option: string) => `${option} needs a value. If it begins with a dash, write ${option}=VALUE`,
  takesNoValue: (option: string) => `${option} takes no value`,
  givenTwice: (option: string) => `${option} is given twice: choose one value`,
  conflict: (option: string, other: string) => `${option} cannot be used with ${other}`,
  requires: (option: string, other: string) => `${option} needs ${other}`,
  expectedSeed: (given: string) => `--seed ${given}: expected a whole number below 2^64`,
  expectedPair: (given: string, example: string) => `${given}: expected NAME=VALUE, e.g. ${example}`,
  expectedDuration: (given: string) => `${given}: expected a duration, e.g. 90s or 20min`,
  expectedExerciseAndFile: "expected an exercise and a Java file, as in `steplog grade lose-no-order Billing.java`",
  expectedExperiment: (example: string) => `expected an experiment's name or file, e.g. \`${example}\``,
  noSuchExperiment: (name: string, hint: string) =>
    `there is no experiment \`${name}\`${hint}: see \`steplog list\`, or give the path of a file`,
  wrote: (file: string, size: string) => `Wrote ${file} (${size})`,
  unreadable: (file: string, why: string) => `cannot read ${file}: ${why}`,
  noSuchFile: "no such file",
  notRegularFile: "it is not a regular file",
  tooLarge: (mebibytes: number) => `a file can have at most ${mebibytes} MiB`,
  notUtf8: (line: number) =>
    `line ${line} is not UTF-8 text: save the file as UTF-8, or convert it with \`iconv -f ENCODING -t UTF-8\`, where ENCODING is the one that it has, such as GBK, ISO-8859-1 or UTF-16LE`,
  pageRunTooLarge: (bytes: number) => `The file must be at most ${bytes} bytes.`,
  pageRunBusy: "Another run is in progress. Try again when it has ended.",
  pageRunTimedOut: (seconds: number) => `The run was stopped after ${seconds} s.`,
  pageRunStopped: "The server was stopped.",
  errorCount: (count: number, file: string) => `${count} errors in ${file}`,
  noErrors: (file: string) => `${file}: no errors`,
  warning: (warning: string) => `warning: ${warning}`,
};

export type CommandMessages = typeof en;

const zh: CommandMessages = {
  didYouMean: (name) => `（是不是 \`${name}\`？）`,
  installNative: (file) =>
    `请执行 \`npm install PATH/${file}\`。` + "在 steplog 仓库的克隆中，`npm run release -- binary` 可以构建这个文件。",
  orWithCargo: "也可以在克隆中执行 `cargo install --locked --path .`，把原生的 `steplog` 安装到 PATH 中。",
  needsNative: (what) => `${what} 需要原生的 steplog 程序，当前运行的是 npm 包。`,
  unknownOption: (option, hint) => `未知的选项 ${option}${hint}`,
  forJavaFiles: (option) => `${option} 只适用于 Java 文件。实验的节点和 topic 在实验文件中声明`,
  unexpectedArgument: (argument) => `多余的参数 \`${argument}\``,
  unexpectedFile: (path, advice) => `多余的参数 \`${path}\`：${advice}`,
  readAsExperiment: (path) => `${path} 已按实验文件（TOML 格式）读取。\`steplog new NAME\` 可以生成一个实验文件`,
  missingValue: (option) => `${option} 后面缺少值。以 - 开头的值请写成 ${option}=VALUE`,
  takesNoValue: (option) => `${option} 不能带值`,
  givenTwice: (option) => `${option} 出现了两次：请只保留一个值`,
  conflict: (option, other) => `${option} 不能和 ${other} 同时使用`,
  requires: (option, other) => `${option} 必须和 ${other} 一起使用`,
  expectedSeed: (given) => `--seed ${given}：应为小于 2^64 的非负整数`,
  expectedPair: (given, example) => `${given}：应为 NAME=VALUE，例如 ${example}`,
  expectedDuration: (given) => `${given}：应为时长，例如 90s 或 20min`,
  expectedExerciseAndFile: "需要一个练习和一个 Java 文件，例如 `steplog grade lose-no-order Billing.java`",
  expectedExperiment: (example) => `缺少参数：实验的名称或文件，例如 \`${example}\``,
  noSuchExperiment: (name, hint) => `没有名为 \`${name}\` 的实验${hint}：请查看 \`steplog list\`，或给出文件的路径`,
  wrote: (file, size) => `已写入 ${file}（${size}）`,
  unreadable: (file, why) => `无法读取 ${file}：${why}`,
  noSuchFile: "文件不存在",
  notRegularFile: "它不是普通文件",
  tooLarge: (mebibytes) => `文件最大 ${mebibytes} MiB`,
  notUtf8: (line) =>
    `第 ${line} 行不是 UTF-8 文本：请把文件另存为 UTF-8，或者用 \`iconv -f ENCODING -t UTF-8\` 转换，其中 ENCODING 是文件现在的编码，例如 GBK、ISO-8859-1 或 UTF-16LE`,
  pageRunTooLarge: (bytes) => `文件最多 ${bytes} 字节。`,
  pageRunBusy: "另一次运行还在进行，请等它结束后再试。",
  pageRunTimedOut: (seconds) => `运行已在 ${seconds} 秒后停止。`,
  pageRunStopped: "服务器已停止。",
  errorCount: (count, file) => `${file} 中有 ${count} 个错误`,
  noErrors: (file) => `${file}：没有错误`,
  warning: (warning) => `警告：${warning}`,
};

export const commandMessages = { en, zh };
