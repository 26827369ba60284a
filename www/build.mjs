// `npm run build -- [--quick | --test] [--reuse-xtask] [experiment.toml…]`: builds the site into www/dist, and the
// npm package into dist. `--no-cargo` and `--package-only` reuse the wasm, experiments and book of an earlier build.
import { parseArgs } from "node:util";
import * as install from "../tests/support/install.mjs";
import "../tests/support/typescript.mjs";

try {
  const flags = ["quick", "test", "reuse-xtask", "no-cargo", "package-only"];
  const { values, positionals: files } = parseArgs({
    options: Object.fromEntries(flags.map((flag) => [flag, { type: "boolean" }])),
    allowPositionals: true,
  });
  const { buildSite, rebuildPackage, rebuildSite } = await import("./scripts/site.ts");
  if (values["package-only"]) await rebuildPackage();
  else if (values["no-cargo"]) await rebuildSite();
  else {
    install.rust();
    const purpose = values.quick ? "quick" : values.test ? "test" : "publish";
    await buildSite({ purpose, files, reuseXtask: values["reuse-xtask"] });
  }
} catch (error) {
  console.error(error.message);
  process.exit(1);
}
