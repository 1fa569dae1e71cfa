/** Collects what the hooks need to know about a project. */

import { portablePath } from "../project-files.ts";
import { type Project, staticallyReached } from "./compile-project.ts";
import type { CompiledModule, CompiledProject, RequestKind } from "./compiled.ts";
import type { Source } from "./link.ts";
import { isJavaScript, toCommonJs } from "./translate.ts";

/** Gives CommonJS an `import.meta`. The block lets the module declare its own `__dirname`. */
const withImportMeta = {
  banner: {
    js: `"use strict"; const adriftMeta = {
      url: require("node:url").pathToFileURL(__filename).href, filename: __filename, dirname: __dirname }; {`,
  },
  footer: { js: "}" },
  define: { "import.meta": "adriftMeta" },
};

/** A project as plain data. It has no modules if plain Node can load it. */
export async function compiledOf({ entry, folder, modules, candidates }: Project): Promise<CompiledProject> {
  const sources = new Map([...modules, ...candidates]);
  const all = [...sources.values()];
  // An installed package may also require the user's files.
  const mayRequire = all.some(
    ({ requests, hasComputedRequests }) =>
      hasComputedRequests ||
      requests.some(({ kind, target }) => target !== null && (kind === "require" || !sources.has(target))),
  );
  const compile = async ([path, source]: readonly [string, Source]): Promise<[string, CompiledModule]> => {
    const { format, code, printed } = source;
    const needsCopy =
      mayRequire && format === "module" && [...staticallyReached(path, sources).values()].some(needsHooks);
    const asCommonJs = needsCopy ? await commonJsCopy(path, printed) : null;
    const targets = { import: targetsOf(source, "import", folder), require: targetsOf(source, "require", folder) };
    return [portablePath(folder, path), { format, code, asCommonJs, isTypeScript: !isJavaScript(path), targets }];
  };
  // A computed specifier may lack its extension.
  const hasHooks = all.some(needsHooks) || all.some(({ hasComputedImport }) => hasComputedImport);
  const compiled = hasHooks ? await Promise.all([...sources].map(compile)) : [];
  return { entry: portablePath(folder, entry), modules: Object.fromEntries(compiled) };
}

function needsHooks({ code, requests }: Source): boolean {
  return code !== null || requests.some((request) => request.needsHooks);
}

/** `null` for a module with a top-level `await`, which Node refuses to require. */
function commonJsCopy(path: string, code: string): Promise<string | null> {
  return toCommonJs(path, code, withImportMeta).catch(() => null);
}

function targetsOf({ requests }: Source, wanted: RequestKind, folder: string): { [specifier: string]: string } {
  return Object.fromEntries(
    requests.flatMap(({ specifier, kind, target, needsHooks }) =>
      kind === wanted && needsHooks && target !== null ? [[specifier, portablePath(folder, target)]] : [],
    ),
  );
}
