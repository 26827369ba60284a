// `node --import ./www/scripts/typescript.mjs script.ts` runs TypeScript, even in a fresh clone with no packages yet.
import { packages } from "./toolchain.mjs";

packages();
await import("tsx");
