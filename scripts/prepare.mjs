// npm runs this script when another project installs Adrift from git, which needs a build. It also runs it for `npm ci` and
// `npx` in a checkout, which need none.
import { realpathSync } from "node:fs";
import { dirname } from "node:path";

const project = realpathSync(process.env.npm_config_local_prefix ?? ".");
if (project !== dirname(import.meta.dirname)) {
  await import("./manual-files.mjs");
  await import("./build.mjs");
}
