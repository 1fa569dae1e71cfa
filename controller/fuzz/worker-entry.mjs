// The entry point of a campaign's worker threads. A thread does not inherit the TypeScript loader, so it
// registers its own in a checkout. The published package contains JavaScript.
import { existsSync } from "node:fs";
import { register } from "node:module";

const source = new URL("./worker.ts", import.meta.url);

if (existsSync(source)) {
  process.setSourceMapsEnabled(true);
  register("./strip-types.mjs", import.meta.url);
  await import(source.href);
} else {
  await import(new URL("./worker.js", import.meta.url).href);
}
