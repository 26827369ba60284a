// Mechanical changes of a solution, which has one statement on each line.

const SETTINGS: [uses: RegExp, settings: string[]][] = [
  [/\.send\(/, ["acks=0", "acks=1", "retries=0", "enable.idempotence=false"]],
  [
    /\.poll\(/,
    ["enable.auto.commit=true", "auto.offset.reset=latest", "isolation.level=read_uncommitted", "max.poll.records=500"],
  ],
];

const indentOf = (line = ""): number => line.search(/\S/);
const beginsStatement = (line = ""): boolean => /^ *\w/.test(line);

/** The index after the last line of the statement that begins at `first`. */
function endOf(lines: string[], first: number): number {
  const isLast = (line: string): boolean => indentOf(line) === indentOf(lines[first]) && !line.endsWith("{");
  return first + lines.slice(first).findIndex(isLast) + 1;
}

/** Each text by its name. Some do not compile. */
export function mutantsOf(solution: string): Map<string, string> {
  const lines = solution.split("\n").filter((line) => !/^ *(\/\/|$)/.test(line));
  const mutants = new Map<string, string>();
  const add = (name: string, start: number, end: number, ...replacement: string[]): unknown =>
    mutants.set(
      mutants.has(name) ? `${name} (second)` : name,
      [...lines.slice(0, start), ...replacement, ...lines.slice(end)].join("\n"),
    );
  for (const [start, line] of lines.entries()) {
    if (!beginsStatement(line)) continue;
    const end = endOf(lines, start);
    const name = line.trim().slice(0, 50).trim();
    const own = lines.slice(start, end);
    add(`drop ${name}`, start, end);
    if (!name.startsWith("props."))
      add(`swallow ${name}`, start, end, "try {", ...own, "} catch (Exception ignored) {}");
    if (line.endsWith(").get();")) add(`do not wait for ${name}`, start, end, line.replace(/\.get\(\);$/, ";"));
    if (beginsStatement(lines[end]) && indentOf(lines[end]) === indentOf(line))
      add(`swap ${name}`, start, endOf(lines, end), ...lines.slice(end, endOf(lines, end)), ...own);
  }
  const afterSettings = lines.findIndex((line) => !line.startsWith("props."));
  for (const setting of SETTINGS.flatMap(([uses, settings]) => (uses.test(solution) ? settings : [])))
    add(`set ${setting}`, afterSettings, afterSettings, `props.put("${setting.replace("=", '", "')}");`);
  return mutants;
}
