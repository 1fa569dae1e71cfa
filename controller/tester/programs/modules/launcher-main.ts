/** The process of a node whose program is an exported function. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { AsyncProgram } from "../../../../device/node/index.ts";
import { serveTo } from "../../../../device/program/serve.ts";
import { type CompiledProject, messageDescriptor, projectFile } from "./compiled.ts";
import { installHooks } from "./hooks.ts";

/** Set by the preload, which collects the messages of a turn. */
const virtualTime: { post(line: string): void } | undefined = Reflect.get(process, Symbol.for("adrift.virtualTime"));
// Child processes do not inherit the descriptor.
delete process.env["ADRIFT_OUTPUT"];

const project: CompiledProject = JSON.parse(readFileSync(join(__dirname, projectFile), "utf8"));
installHooks(project, process.cwd());

// The modules run at `init`, so that a top-level `await` can take virtual time.
serveTo(virtualTime?.post ?? ((line) => writeFileSync(messageDescriptor, line)), async (node) => {
  const exported: { readonly default?: AsyncProgram } = await import(pathToFileURL(project.entry).href);
  if (typeof exported.default === "function") return exported.default(node);
  throw new TypeError("The default export must be a function that takes a node and returns its handlers.");
});
