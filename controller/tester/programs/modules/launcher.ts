/** Builds the files with which a plain `node` serves a file's function, on this machine or on a board. */

import { join } from "node:path";
import type { PluginBuild } from "esbuild";
import { bundle, ownModule } from "../../../base/child/bundle.ts";
import { preload } from "../command.ts";
import type { Project } from "./compile-project.ts";
import { projectFile } from "./compiled.ts";
import { compiledOf } from "./hook-data.ts";

type LauncherFile = { readonly name: string; readonly text: string };

/** Files for one folder. The first is the one to run, in the project's working directory. */
export async function launcherOf(project: Project): Promise<readonly [LauncherFile, ...LauncherFile[]]> {
  const text = await bundle({
    entryPoints: [ownModule("./launcher-main", import.meta.url)],
    format: "cjs",
    banner: {},
  });
  return [
    { name: "launcher.cjs", text },
    { name: projectFile, text: JSON.stringify(compiledOf(project)) },
  ];
}

/** The preload for virtual time as one file, which Node loads faster than its parts. */
export function bundlePreload(): Promise<string> {
  // The check of an untested Node starts a file beside its own, so it must stay in its folder.
  const setup = ({ onResolve }: PluginBuild): void =>
    onResolve({ filter: /^\.\/untested\// }, ({ resolveDir, path }) => ({
      path: join(resolveDir, path),
      external: true,
    }));
  const plugins = [{ name: "untested", setup }];
  return bundle({ entryPoints: [preload], plugins, format: "cjs", banner: {} });
}
