// Puts the modules of a lesson and of the playground into a few chunks. The default, which is a chunk for each set of
// importers, would take 35 requests.
//
// `step-lab.js` imports the bundler's helpers and one chunk, which defines the elements. A lesson's player is another
// chunk, which downloads beside the storyboard.
import { join } from "node:path";
import { type Plugin, type Rolldown, normalizePath } from "vite";

const idOf = (path: string): string => normalizePath(join(import.meta.dirname, "..", path));

const ENGINE = ["src/messages/mark-captions.ts", "pkg/steplog.js"];
const LESSON = "src/lab/lesson.ts";
const SHARES = "src/views/cluster/shares.ts";

/** The files that step-lab.js needs for a lesson. */
export const LESSON_CHUNKS = /^(core|lesson|rolldown-runtime)-[\w-]{8}\.js$/;

/** What a playground imports on demand before it opens. */
export const PLAYGROUND_MODULES = ["src/playground/playground.ts", "src/playground/console.ts", SHARES, ...ENGINE].map(
  idOf,
);

/**
 * The parts that a page may load without a playground. A module goes into the chunk of the first part that imports it.
 */
const PARTS = {
  lesson: [LESSON],
  blocks: ["src/elements/shell-controls.ts", "src/elements/java-controls.ts", "src/elements/page-facts.ts"],
  shares: [SHARES],
  frames: ["src/views/sequence/sequence-view.ts"],
  engine: ENGINE,
  details: ["src/lab/details.ts", "src/export/step-share.ts"],
};

function withImports(ids: string[], context: Rolldown.ChunkingContext): Set<string> {
  const all = new Set(ids);
  // The loop also visits the ids that it adds.
  for (const id of all) {
    const module = context.getModuleInfo(id);
    if (!module) throw new Error(`the bundle has no ${id}`);
    for (const imported of module.importedIds) all.add(imported);
  }
  return all;
}

function chunkNames(context: Rolldown.ChunkingContext): Map<string, string> {
  const parts = Object.entries(PARTS).map(([name, paths]) => ({ name, ids: withImports(paths.map(idOf), context) }));
  const nameOf = (id: string): string => parts.find(({ ids }) => ids.has(id))?.name ?? "playground";
  const ids = withImports([idOf(LESSON), ...PLAYGROUND_MODULES], context);
  return new Map([...ids].map((id) => [id, nameOf(id)]));
}

export function onDemandChunks(): Rolldown.CodeSplittingGroup {
  let names: Map<string, string> | undefined;
  return { name: (id, context) => (names ??= chunkNames(context)).get(id), includeDependenciesRecursively: false };
}

/** Makes the entry import the bundler's helpers. Otherwise the first chunk that needs them would wait a round trip. */
export const earlyRuntime: Plugin = {
  name: "early-runtime",
  renderChunk(code, { isEntry }, _, { chunks }) {
    const runtime = Object.values(chunks).find(({ name }) => name === "rolldown-runtime");
    return isEntry && runtime ? `import "./${runtime.fileName}";${code}` : null;
  },
};
