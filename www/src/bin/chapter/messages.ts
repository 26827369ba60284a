// The text of the commands that read a chapter.

/** The numbers of Kafka blocks. `compared` and `supplied` are among those that have passed. */
type Counts = Record<"passed" | "compared" | "supplied" | "failed" | "notChecked", number>;

const en = {
  expectedPaths: "expected Markdown files or a folder, e.g. `steplog check chapter.md`",
  notChapter: (path: string) => `${path} is neither a folder nor a .md or .mdx file`,
  noBlocks: "no block can run. Mark Java with ```java, and commands with ```sh",
  nothingChecked: "no block was checked",
  unrenderedFence: "this code fence is not read as one: leave a blank line between it and the HTML tag above it",
  unknownAttribute: (name: string, hint: string) => `unknown attribute ${name}${hint}`,
  unclosedFence:
    "this code fence is not closed, so it takes in the text below it: end its code with the same fence, on a line of its own",
  indentedFence: "this code fence is indented too far: steplog reads it, but GitHub and VitePress would not",
  lostFence: "this code block is not shown, because an HTML tag or comment above it is not closed",
  hidesRest: (tag: string) =>
    `${tag} is not closed, and hides the text after it. If it is a placeholder, put it in backticks`,
  noCode: (markup: string) => `${markup} has no code block inside it`,
  unclosed: (tag: string) => `<${tag}> is not closed: add </${tag}> on a line of its own, after a blank line`,
  inParagraph: (tag: string) =>
    `<${tag}> ends with its paragraph: put it and </${tag}> on lines of their own, between blank lines`,
  notLocal: (src: string) => `src="${src}" is a URL: name a file of your site`,
  notName: (path: string) => `experiment="${path}" is not a built-in experiment's name. Name a file with src`,
  outsideProject: (path: string, root: string) =>
    `${path} leads outside the project, ${root}. Copy the file into it, or run \`git init\` in a folder that has both`,
  hiddenFile: (path: string) => `${path} is a hidden file, or a link to one. If it is meant for readers, rename it`,
  notLab: (path: string) => `${path} is not a lab. If it is meant to be one, \`steplog run ${path}\` shows its errors`,
  notImage: (path: string) => `${path} is not a PNG, JPEG, GIF, WebP or SVG image`,
  embedded: (path: string) => `Embedded ${path}`,
  notEmbedded: (reference: string, why: string) => `${reference} is not embedded: ${why}`,
  fenceInParagraph:
    "this code fence is read as a part of the paragraph above it, so its code does not run: leave a blank line before it",
  notMarkdown: (path: string, renamed: string) =>
    `${path} is not Markdown. Save the chapter as ${renamed}, and put each listing between a line of \`\`\`java or \`\`\`sh and a line of \`\`\``,
  noChapters: (folder: string) =>
    `${folder} has no .md or .mdx file. A chapter must be Markdown, with its listings in code fences`,
  notUnderstood: (text: string) => `${text} is not understood, and stays as it is written`,
  unknownOption: (text: string) => `${text} is not understood, and is ignored`,
  unknownContainer: (name: string) => `the container "${name}" is not understood, and is shown as a plain box`,
  component: (name: string) =>
    `<${name}> is not understood, so only the text inside it is read. If it is not a component, put it in backticks`,
  diagram: (language: string) => `this ${language} diagram is shown as its source. To show the picture, use an image`,
  mathematics: "mathematics is shown as its source",
  invalidFrontMatter: "the front matter is invalid, so its title is not used. A value with a colon needs quotes",
  unclosedFrontMatter:
    "the front matter is not closed, so it is read as text. End it with a line like its first, right below its last key",
  invisibleInFence: (character: string) =>
    `this line has an invisible character, ${character}, which can keep it from beginning or ending a code block. Delete it`,
  invalidDownload: 'data-step-download must be an http(s) or relative address, such as "/downloads/steplog-0.7.0.tgz"',
  notIncluded: (why: string) => `nothing is included: ${why}`,
  noRegion: (path: string, name: string) => `${path} has no region or anchor "${name}"`,
  unclosedRegion: (path: string, name: string) =>
    `the region "${name}" of ${path} has no end: add a comment with \`#endregion ${name}\``,
  repeatedRegion: (path: string, name: string) =>
    `${path} has several regions "${name}". steplog includes all of them, but VitePress 1 only the first. Give each its own name`,
  severalFiles: (path: string, file: string, other: string) =>
    `${path} is read from ${file}, but your site may show ${other}. Use a path that is relative to the chapter`,
  noLines: (path: string) => `${path} has no lines in this range`,
  includesItself: (path: string) => `${path} includes itself`,
  includesTooMuch: (lines: number) => `the chapter already includes more than ${lines.toLocaleString("en")} lines`,
  includedFrom: (file: string, line: number) => `Included from ${file}:${line}`,
  notStyleSheet: (path: string) => `${path} is not a .css file`,
  deadLink: (href: string, why: string) => `the link to ${href} may not work: ${why}`,
  noAnchor: "no heading has this anchor",
  noSuchChapter: "no chapter is there, and other files are not published",
  outsideFolder: (path: string, folder: string) => `${path} is not among the chapters of ${folder}`,
  linkNotFollowed: {
    broken: "this symbolic link is not read, because it leads nowhere",
    outside:
      "this linked folder is not read, because it is outside the project. Run `git init` in a folder that has both",
    circular: "this linked folder is not read, because it leads back to a folder above it",
  },
  noSuchEntry: (href: string, hint: string) => `there is no chapter ${href}${hint}`,
  entryNotRead: (href: string) => `${href} is left out, because it is not among this folder's Markdown files`,
  notListed: "it gets no page, because no SUMMARY.md lists it",
  partOf: (path: string, chapters: string[]) => `${path} is read only as a part of ${chapters.join(", ")}`,
  notWritten: (page: string) =>
    `it links to ${page}, which does not exist yet. \`steplog html FOLDER\` writes all chapters`,
  samePage: (one: string, other: string) => `${one} and ${other} would be the same page. Rename one of them`,
  notOurs: (path: string) => `${path} exists, and is not a chapter's page. Name another place to write with -o`,
  outputIsFolder: (path: string) => `--output ${path}: each chapter gets its own page, so name a folder, e.g. -o site`,
  unused: {
    setup: "no block that can run follows this set-up",
    output: "this output does not follow a block that runs, so nothing is compared with it",
    second: "a <step-command> runs only its first block: give this one its own",
  },
  status: { passed: "passed", failed: "FAILED", skipped: "not checked" },
  diff: (place: string) => `- marked (${place}), + printed:`,
  printed: "Printed:",
  omitted: (lines: number) => `(${lines} more lines)`,
  summary({ passed, compared, supplied, failed, notChecked }: Counts): string {
    const checked = passed + failed;
    const kinds = [`${compared} with their output compared`];
    if (supplied > 0) kinds.push(`${supplied} with what steplog supplied`);
    return `${checked} of ${checked + notChecked} Kafka blocks checked: ${passed} passed (${kinds.join(", ")}), ${failed} failed`;
  },
  experimentFirst: (chapter: string) =>
    `name the experiment file right before ${chapter}. To run all of its blocks, use \`steplog check ${chapter}\``,
  noListing: (chapter: string, experiment: string) =>
    `${chapter} has no <step-command as="CLIENT"> for a lab with ${experiment}`,
  severalListings: (place: string, client: string) => `${place}: not run, since ${client} has an earlier listing`,
  unknownElement: (name: string, hint: string) => `unknown element <${name}>${hint}`,
  elements: (passed: number, all: number) => `Labs, links and figures: ${passed} of ${all} passed`,
  stillRunning: (lines: number[]) =>
    `Still running beside it: line ${lines.join(", line ")}. If the reader is to stop a block first, put <div data-step-stops> around that block.`,
  listingFailed: "it is checked once its listings pass",
  noSolution: "the exercise has no solution to check",
  starterPasses: "The exercise's starter already passes, so the reader has nothing to fix:",
  solutionFails: "The exercise's own solution fails:",
  withKnobs: (knobs: string, problem: string) => `with ${knobs}: ${problem}`,
  lacksPreparation: (file: string): string =>
    `${file} has markup, so steplog no longer prepares the brokers, topics and records that its text assumes. --update writes them into the chapter, as hidden markup.`,
  preparationWithheld: (file: string): string =>
    `${file} has markup, so steplog no longer prepares the brokers, topics and records that its text assumes. --update writes them into the chapter once no marked output follows a step that was left out.`,
  contradicted: (place: string): string =>
    `The marked output of ${place} differs from the result of steplog's guesses about brokers, topics, records and groups, so --update leaves this chapter alone. Check the block's names and options, or provide what it needs with <div data-step-brokers> and <div data-step-setup hidden>. To show steplog's result instead, empty the mark.`,
  preparationWritten:
    "wrote what the text assumes into the chapter, as hidden markup. From now on, only that is prepared",
  madeOptional:
    "some blocks pass only with a placeholder filled in, or without a line that is not needed. They now have data-step-optional",
  preparationRefused:
    "what the text assumes cannot be written here, because this is no plain fenced block of this file, or the file is not UTF-8. Give the block a <div data-step-setup hidden> yourself",
  fixed: "fixed",
  notFixed: {
    failed: "not fixed, because the block would still fail",
    notChecked: "not fixed, because the block could not be checked afterwards",
    needsPartitions: "not fixed, because a later listing needs the partitions, for which its poll would no longer wait",
    noAddress:
      "not fixed, because the chapter does not say where a broker is. Replace --zookeeper with --bootstrap-server and a broker's address, in one block at least",
    severalAddresses:
      "not fixed, because the chapter has several addresses of brokers or of ZooKeeper, or uses them in different containers. Replace --zookeeper with --bootstrap-server and the right address",
    shown:
      "not fixed, because the block seems to show the old form on purpose. If it does, put <div data-step-fails> around it",
    otherOutput: "not fixed, because its marked output would differ. Add --update to rewrite that too",
    encoding: "not fixed, because the file is UTF-16. Save it as UTF-8, or convert it with `iconv -f UTF-16 -t UTF-8`",
    included: "not fixed, because it is included from another file. Edit that file",
    shared: "not fixed, because another chapter includes it. To fix it, check this file alone",
    notFence: "not fixed, because it is no plain fenced block",
    unwritable: "not fixed, because the code has a code fence or a control character",
  },
  updated: "updated",
  updatedToAnything: "updated to `...` alone, because all of the output differs between runs. This mark checks nothing",
  notUpdated: {
    failed: "not updated, because its block or an earlier one has failed",
    byChance: "not updated, because its block fails with every other seed, and so has passed only by chance",
    empty: "not updated, because its block has received or printed nothing",
    notChecked: "not updated, because a part of its block has not run",
    supplied:
      "not updated, because the new output depends on what steplog has supplied. To accept that, empty the mark. If the hidden markup describes your cluster, remove its data-step-supplied",
    unrunProgram:
      "not updated, because the output may depend on code of the text that has not run in full. To accept the new output, empty the mark",
    severalAddresses:
      "not updated, because the text has several addresses, which may belong to different clusters. To accept the new output, empty the mark",
    note: "not updated, because it has a note of yours, which would be lost. Move the note out of the marked output",
    encoding:
      "not updated, because the file is UTF-16. Save it as UTF-8, or convert it with `iconv -f UTF-16 -t UTF-8`",
    included: "not updated, because it is included from another file. Edit that file",
    shared: "not updated, because another chapter includes it. If it is wrong there too, check this file alone",
    notFence: "not updated, because it is no plain fenced block",
    unwritable: "not updated, because the output has a code fence or a control character",
  },
  ifOutdated: "--fix writes the corrections into the chapter, where a block then no longer fails.",
  ifPrintedIsRight: "If the printed output is right, --update writes it into the chapter.",
  afterSkipped: "If it needs the result of a block that has not run, give it that in a <div data-step-setup hidden>.",
  afterMissedStep:
    'To check the blocks after a step that was left out, put <div data-step-commands="off"> around that step, and provide its effect in a <div data-step-setup hidden>.',
  ifMeant: `If a block is meant to fail, put <div data-step-fails> around it.
If it is only meant to be read, put <div data-step-commands="off"> around it.
If it assumes a fresh cluster, put <div data-step-cluster></div> before it.`,
};

export type ChapterMessages = typeof en;

const zh: ChapterMessages = {
  expectedPaths: "缺少参数：Markdown 文件或目录，例如 `steplog check chapter.md`",
  notChapter: (path) => `${path} 既不是目录，也不是 .md 或 .mdx 文件`,
  noBlocks: "没有可以运行的代码块。Java 请用 ```java 标记，命令请用 ```sh 标记",
  nothingChecked: "没有任何代码块得到检查",
  unrenderedFence: "这个代码围栏没有被识别：请在它和上面的 HTML 标签之间留一个空行",
  unknownAttribute: (name, hint) => `未知的属性 ${name}${hint}`,
  unclosedFence: "这个代码围栏没有闭合，吞掉了后面的正文：请在代码之后单独写一行相同的围栏",
  indentedFence: "这个代码围栏缩进过多：steplog 可以识别，但 GitHub 和 VitePress 不能",
  lostFence: "这个代码块不会显示，因为它前面有未闭合的 HTML 标签或注释",
  hidesRest: (tag) => `${tag} 没有闭合，后面的正文因此不会显示。如果它是占位符，请用反引号包住`,
  noCode: (markup) => `${markup} 里面没有代码块`,
  unclosed: (tag) => `<${tag}> 没有闭合：请空一行，再单独写一行 </${tag}>`,
  inParagraph: (tag) => `<${tag}> 随所在段落一起结束了：请让它和 </${tag}> 各占一行，前后都留空行`,
  notLocal: (src) => `src="${src}" 是 URL：请改用站点内的文件`,
  notName: (path) => `experiment="${path}" 不是内置实验的名称。文件请用 src 指定`,
  outsideProject: (path, root) =>
    `${path} 指向项目（${root}）之外。请把文件复制到项目内，或在同时包含两者的目录中运行 \`git init\``,
  hiddenFile: (path) => `${path} 是隐藏文件，或指向隐藏文件的链接。如果要发布它，请重命名`,
  notLab: (path) => `${path} 不是实验文件。如果它本应是实验文件，可用 \`steplog run ${path}\` 查看错误`,
  notImage: (path) => `${path} 不是 PNG、JPEG、GIF、WebP 或 SVG 图片`,
  embedded: (path) => `已嵌入 ${path}`,
  notEmbedded: (reference, why) => `没有嵌入 ${reference}：${why}`,
  fenceInParagraph: "这个代码围栏被当成了上一段正文的一部分，其中的代码不会运行：请在它前面留一个空行",
  notMarkdown: (path, renamed) =>
    `${path} 不是 Markdown 文件。请把文章另存为 ${renamed}，并在每段代码前加一行 \`\`\`java 或 \`\`\`sh，代码后加一行 \`\`\``,
  noChapters: (folder) => `${folder} 中没有 .md 或 .mdx 文件。文章必须是 Markdown，代码要放在代码围栏里`,
  notUnderstood: (text) => `无法识别 ${text}，已按原文保留`,
  unknownOption: (text) => `无法识别 ${text}，已忽略`,
  unknownContainer: (name) => `无法识别容器“${name}”，已显示为普通提示框`,
  component: (name) => `无法识别 <${name}>，只读取了其中的文本。如果它不是组件，请用反引号包住`,
  diagram: (language) => `这个 ${language} 图以源码显示。如需显示图形，请改用图片`,
  mathematics: "数学公式以源码显示",
  invalidFrontMatter: "front matter 无效，因此没有使用其中的标题。含冒号的值需要加引号",
  unclosedFrontMatter: "front matter 没有结束，已按正文读取。请在最后一个键的下一行，写上与首行相同的结束标记",
  invisibleInFence: (character) => `这一行含有不可见字符 ${character}，可能因此无法开始或结束代码块。请删除它`,
  invalidDownload: 'data-step-download 必须是 http(s) 地址或相对地址，例如 "/downloads/steplog-0.7.0.tgz"',
  notIncluded: (why) => `无法引入：${why}`,
  noRegion: (path, name) => `${path} 中没有名为“${name}”的 region 或锚点`,
  unclosedRegion: (path, name) => `${path} 中的 region“${name}”没有结束：请添加注释 \`#endregion ${name}\``,
  repeatedRegion: (path, name) =>
    `${path} 中有多个名为“${name}”的 region。steplog 会全部引入，而 VitePress 1 只引入第一个。请为它们分别命名`,
  severalFiles: (path, file, other) =>
    `${path} 读取的是 ${file}，而你的站点显示的可能是 ${other}。请改用相对于文章的路径`,
  noLines: (path) => `${path} 在这个范围内没有任何行`,
  includesItself: (path) => `${path} 循环引入了自身`,
  includesTooMuch: (lines) => `本文引入的内容已超过 ${lines.toLocaleString("en")} 行`,
  includedFrom: (file, line) => `引入自 ${file}:${line}`,
  notStyleSheet: (path) => `${path} 不是 .css 文件`,
  deadLink: (href, why) => `指向 ${href} 的链接可能无法打开：${why}`,
  noAnchor: "没有标题使用这个锚点",
  noSuchChapter: "该位置没有文章，而其他文件不会被发布",
  outsideFolder: (path, folder) => `${path} 不是 ${folder} 中的文章`,
  linkNotFollowed: {
    broken: "没有读取这个符号链接：它指向的位置不存在",
    outside: "没有读取这个链接的目录：它在项目之外。请在同时包含两者的目录中运行 `git init`",
    circular: "没有读取这个链接的目录：它指向自己的上级目录",
  },
  noSuchEntry: (href, hint) => `文章 ${href} 不存在${hint}`,
  entryNotRead: (href) => `已略过 ${href}：它不是这个目录中的 Markdown 文件`,
  notListed: "没有为它生成页面：它不在任何 SUMMARY.md 中",
  partOf: (path, chapters) => `${path} 只作为 ${chapters.join("、")} 引入的片段读取`,
  notWritten: (page) => `本文链接到的 ${page} 尚不存在。\`steplog html 目录\` 可以生成所有文章`,
  samePage: (one, other) => `${one} 和 ${other} 会生成同一个页面，请重命名其中一个`,
  notOurs: (path) => `${path} 已存在，且不是文章页面。请用 -o 指定其他输出位置`,
  outputIsFolder: (path) => `--output ${path}：每篇文章各生成一个页面，请指定一个目录，例如 -o site`,
  unused: {
    setup: "这段准备命令后面没有可以运行的代码块",
    output: "这个输出块前面不是会运行的代码块，因此无从比较",
    second: "<step-command> 只运行第一个代码块：请为这个代码块单独写一个",
  },
  status: { passed: "通过", failed: "失败", skipped: "未检查" },
  diff: (place) => `- 标记的输出（${place}），+ 实际输出：`,
  printed: "实际输出：",
  omitted: (lines) => `（省略 ${lines} 行）`,
  summary({ passed, compared, supplied, failed, notChecked }) {
    const checked = passed + failed;
    const kinds = [`${compared} 个比较了输出`];
    if (supplied > 0) kinds.push(`${supplied} 个用到了 steplog 补全的内容`);
    return `共 ${checked + notChecked} 个 Kafka 代码块，已检查 ${checked} 个：通过 ${passed} 个（其中 ${kinds.join("，")}），失败 ${failed} 个`;
  },
  experimentFirst: (chapter) => `请把实验文件写在 ${chapter} 之前。要运行全部代码块，请用 \`steplog check ${chapter}\``,
  noListing: (chapter, experiment) => `${chapter} 中没有属于 ${experiment} 的 <step-command as="CLIENT">`,
  severalListings: (place, client) => `${place}：没有运行，因为前面已有 ${client} 的 Java 代码块`,
  unknownElement: (name, hint) => `未知的元素 <${name}>${hint}`,
  elements: (passed, all) => `实验、链接和数值：共 ${all} 个，通过 ${passed} 个`,
  stillRunning: (lines) =>
    `第 ${lines.join("、")} 行的代码块当时仍在运行。如果应当先停止某个代码块，请用 <div data-step-stops> 包住它。`,
  listingFailed: "它的 Java 代码块通过后才能检查",
  noSolution: "这道练习没有可供检查的参考答案",
  starterPasses: "练习的初始代码不需要修改就能通过：",
  solutionFails: "练习自带的参考答案没有通过：",
  withKnobs: (knobs, problem) => `选项为 ${knobs} 时：${problem}`,
  lacksPreparation: (file) =>
    `${file} 带有标记，因此 steplog 不再准备正文假定的 broker、topic 和消息。--update 会把它们写成文章中的隐藏标记。`,
  preparationWithheld: (file) =>
    `${file} 带有标记，因此 steplog 不再准备正文假定的 broker、topic 和消息。只要未运行的步骤之后不再有标记的输出，--update 就会把它们写入文章。`,
  contradicted: (place) =>
    `${place} 标记的输出与 steplog 推测的 broker、topic、消息和消费组得出的结果不同，因此 --update 不会改动这篇文章。请检查这个代码块中的名称和选项，或用 <div data-step-brokers> 和 <div data-step-setup hidden> 提供它需要的内容。如果想改为显示 steplog 的结果，请清空标记的输出。`,
  preparationWritten: "已把正文假定的内容写成隐藏标记。此后只准备这些内容",
  madeOptional: "有些代码块要填入占位符或略去不需要的行才能通过，已为它们加上 data-step-optional",
  preparationRefused:
    "无法在这里写入正文假定的内容：它不是这个文件中的普通围栏代码块，或文件不是 UTF-8 编码。请自行为它添加 <div data-step-setup hidden>",
  fixed: "已修正",
  notFixed: {
    failed: "没有修正：修正后这个代码块仍然会失败",
    notChecked: "没有修正：修正后这个代码块无法检查",
    needsPartitions: "没有修正：后面的代码块需要已分配的分区，而修正后的 poll 不再等待分区分配",
    noAddress:
      "没有修正：文章没有给出 broker 的地址。请至少在一个代码块中把 --zookeeper 换成 --bootstrap-server 和 broker 的地址",
    severalAddresses:
      "没有修正：文章中有多个 broker 或 ZooKeeper 地址，或在不同的容器中使用它们。请把 --zookeeper 换成 --bootstrap-server 和正确的地址",
    shown: "没有修正：这个代码块似乎是有意展示旧的写法。如果是这样，请用 <div data-step-fails> 包住它",
    otherOutput: "没有修正：修正后的输出与标记的输出不同。加上 --update 可以一并改写",
    encoding: "没有修正：文件是 UTF-16 编码。请另存为 UTF-8，或者用 `iconv -f UTF-16 -t UTF-8` 转换",
    included: "没有修正：它引入自另一个文件。请修改那个文件",
    shared: "没有修正：另一篇文章引入了它。如需修正，请单独检查这个文件",
    notFence: "没有修正：它不是普通的围栏代码块",
    unwritable: "没有修正：代码中含有代码围栏或控制字符",
  },
  updated: "已更新",
  updatedToAnything: "已更新为单独的 `...`：整段输出每次运行都不同。这个标记不检查任何内容",
  notUpdated: {
    failed: "没有更新：对应的代码块或前面的代码块失败了",
    byChance: "没有更新：换用其他随机种子时，对应的代码块都会失败，这次通过只是偶然",
    empty: "没有更新：对应的代码块没有收到消息，或没有任何输出",
    notChecked: "没有更新：对应的代码块有一部分没有运行",
    supplied:
      "没有更新：新的输出取决于 steplog 补全的内容。如果接受这个结果，请清空标记的输出。如果隐藏标记描述的正是你的集群，请删除其中的 data-step-supplied",
    unrunProgram: "没有更新：输出可能取决于正文中没有完整运行的代码。如果接受新的输出，请清空标记的输出",
    severalAddresses: "没有更新：正文中有多个地址，它们可能属于不同的集群。如果接受新的输出，请清空标记的输出",
    note: "没有更新：其中有你写的注释，更新会把它删掉。请把注释移到标记的输出之外",
    encoding: "没有更新：文件是 UTF-16 编码。请另存为 UTF-8，或者用 `iconv -f UTF-16 -t UTF-8` 转换",
    included: "未更新，因为它引入自另一个文件。请修改那个文件",
    shared: "没有更新：另一篇文章引入了它。如果它在那篇文章中也不对，请单独检查这个文件",
    notFence: "没有更新：它不是普通的围栏代码块",
    unwritable: "没有更新：输出中含有代码围栏或控制字符",
  },
  ifOutdated: "--fix 会把修正写入文章，前提是修正后代码块不再失败。",
  ifPrintedIsRight: "如果实际输出是对的，可用 --update 把它写入文章。",
  afterSkipped: "如果它依赖没有运行的代码块，请用 <div data-step-setup hidden> 补上所需的内容。",
  afterMissedStep:
    '要检查未运行的步骤之后的代码块，请用 <div data-step-commands="off"> 包住那一步，并用 <div data-step-setup hidden> 提供它的效果。',
  ifMeant: `如果某个代码块本应失败，请用 <div data-step-fails> 包住它。
如果它只供阅读，请用 <div data-step-commands="off"> 包住它。
如果它需要一个全新的集群，请在它之前加上 <div data-step-cluster></div>。`,
};

export const chapterMessages = { en, zh };
