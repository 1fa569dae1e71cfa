/** Collects what the hooks need to know about a project. */

import { portablePath } from "../project-files.ts";
import type { Project } from "./compile-project.ts";
import type { CompiledModule, CompiledProject, RequestKind } from "./compiled.ts";
import type { Source } from "./link.ts";
import { isJavaScript } from "./translate.ts";

/** A project as plain data. It has no modules if plain Node can load it. */
export function compiledOf({ entry, folder, modules, candidates }: Project): CompiledProject {
  const sources = new Map([...modules, ...candidates]);
  const all = [...sources.values()];
  const compile = ([path, source]: readonly [string, Source]): [string, CompiledModule] => {
    const { format, code } = source;
    const targets = { import: targetsOf(source, "import", folder), require: targetsOf(source, "require", folder) };
    return [portablePath(folder, path), { format, code, isTypeScript: !isJavaScript(path), targets }];
  };
  // A computed specifier may lack its extension.
  const hasHooks = all.some(needsHooks) || all.some(({ hasComputedImport }) => hasComputedImport);
  const compiled = hasHooks ? [...sources].map(compile) : [];
  return { entry: portablePath(folder, entry), modules: Object.fromEntries(compiled) };
}

function needsHooks({ code, requests }: Source): boolean {
  return code !== null || requests.some((request) => request.needsHooks);
}

function targetsOf({ requests }: Source, wanted: RequestKind, folder: string): { [specifier: string]: string } {
  return Object.fromEntries(
    requests.flatMap(({ specifier, kind, target, needsHooks }) =>
      kind === wanted && needsHooks && target !== null ? [[specifier, portablePath(folder, target)]] : [],
    ),
  );
}
