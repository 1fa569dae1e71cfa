/** Builds the files with which a plain `node` serves a file's function, on this machine or on a board. */

import { fileURLToPath } from "node:url";
import { bundle, ownModule } from "../../../base/child/bundle.ts";
import type { Project } from "./compile-project.ts";
import { hooksFile, projectFile } from "./compiled.ts";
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
    { name: projectFile, text: JSON.stringify(await compiledOf(project)) },
    { name: hooksFile, text: await bundleHookThread() },
  ];
}

/** The module that Node runs in its thread for hooks. */
export function bundleHookThread(): Promise<string> {
  return bundle({ entryPoints: [ownModule("./hooks/thread", import.meta.url)], banner: {} });
}

/** The preload for virtual time as one file, which Node loads faster than its parts. */
export function bundlePreload(): Promise<string> {
  const path = fileURLToPath(new URL("../../../../device/program/virtual-time/preload.cjs", import.meta.url));
  // `inVirtualTime` never gives a launcher the former time.
  return bundle({ entryPoints: [path], external: ["./former.cjs"], format: "cjs", banner: {} });
}
