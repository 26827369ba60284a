// Builds the lab: one script, one style, the wasm beside it, all by relative addresses, so that the folder works wherever it is put.
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { defineConfig } from "vite";

/** What `cargo xtask experiments` listed. */
const listed = readFileSync(join(import.meta.dirname, "public/experiments/index.json"), "utf8");
const experiments = (JSON.parse(listed) as { name: string }[]).map(({ name }) => name);
const version1 = readdirSync(join(import.meta.dirname, "public/links-v1")).map((file) => basename(file, ".bin"));

export default defineConfig({
  base: "./",
  define: { EXPERIMENTS: JSON.stringify(experiments), VERSION_1_EXPERIMENTS: JSON.stringify(version1) },
  build: {
    target: "es2022",
    assetsInlineLimit: 0,
    // A chapter names this file, so its name carries no hash.
    rollupOptions: { output: { entryFileNames: "step-lab.js" } },
  },
});
