// `npm run build -- [--quick | --test] [--reuse-xtask] [experiment.toml…]`: builds the site into www/dist.
import { parseArgs } from "node:util";
import * as install from "../tests/support/install.mjs";
import "../tests/support/typescript.mjs";

try {
  const { values, positionals: files } = parseArgs({
    options: { quick: { type: "boolean" }, test: { type: "boolean" }, "reuse-xtask": { type: "boolean" } },
    allowPositionals: true,
  });
  install.rust();
  const { buildSite } = await import("./scripts/site.ts");
  const purpose = values.quick ? "quick" : values.test ? "test" : "publish";
  await buildSite({ purpose, files, reuseXtask: values["reuse-xtask"] });
} catch (error) {
  console.error(error.message);
  process.exit(1);
}
