// `npm run build -- [--quick | --draft] [experiment.toml…]`: builds the site into www/dist, and the npm package into
// dist. `--no-cargo` reuses the wasm of an earlier build. `npm start` forks this script, which then
// reports to it as soon as the page is built.
import { parseArgs } from "node:util";
import * as toolchain from "./scripts/toolchain.mjs";
import "./scripts/typescript.mjs";

try {
  const flags = ["quick", "draft", "no-cargo"];
  const { values, positionals: files } = parseArgs({
    options: Object.fromEntries(flags.map((flag) => [flag, { type: "boolean" }])),
    allowPositionals: true,
  });

  const { assembleSite, buildSite } = await import("./scripts/site.ts");
  const { reportPage } = await import("./scripts/progress.ts");
  const options = { kind: ["draft", "quick"].find((kind) => values[kind]) ?? "published", files };
  if (values["no-cargo"]) await assembleSite(options);
  else {
    toolchain.rust();
    await buildSite(options, process.send && reportPage);
  }
} catch (error) {
  console.error(error.message);
  process.exit(1);
}
