/** Compiles a learner's TypeScript into one script, with a source map. */

import { existsSync } from "node:fs";
import { extname, join } from "node:path";
import type { BuildFailure, BuildOptions, BuildResult, Plugin } from "esbuild";
import { readTextFile } from "../../../device/board/text-file.ts";
import { codeBytesMax } from "../../base/file-system.ts";
import type { Lab } from "../lab.ts";
import { readProgram } from "../lab-programs.ts";
import { isOwnFile, labsFolderName } from "../own-files.ts";
import { bundleExperiment, isExperiment } from "./experiment-bundle.ts";
import type { Bundle, Mistake } from "./learner.ts";
import { waitingMistake } from "./waiting.ts";

/** By itself, esbuild reads only UTF-8, and files of any size. */
const anyEncoding: Plugin = {
  name: "any encoding",
  setup({ onLoad }) {
    onLoad({ filter: /\.[jt]s$/ }, ({ path }) => {
      return { contents: readTextFile(path, codeBytesMax), loader: extname(path) === ".ts" ? "ts" : "js" };
    });
  },
};

/** Otherwise an import or a link could fetch a model answer, another learner's work, or any file of a teacher. */
function onlyOwnFiles(folder: string): Plugin {
  const errors = [{ text: `A file outside ${labsFolderName} cannot be used. Copy it into the lab folder` }];
  return {
    name: "only own files",
    setup: ({ onLoad }) =>
      onLoad({ filter: /./, namespace: "file" }, ({ path }) => (isOwnFile(path, folder) ? null : { errors })),
  };
}

/** Bundles a file with its local imports. Packages stay external. Takes about 10 ms. */
export async function bundle(folder: string, file: string): Promise<Bundle | Mistake> {
  return isExperiment(file)
    ? bundleExperiment(folder, file)
    : await compile(folder, { entryPoints: [join(folder, file)], plugins: [onlyOwnFiles(folder), anyEncoding] });
}

/** Bundles a program that comes with a lab, which may be a patch or another lab's file. */
export function bundleOfLab(lab: Lab, name: string): Promise<Bundle | Mistake> {
  if (isExperiment(name)) return bundle(lab.path, name);
  const path = join(lab.path, name);
  if (!name.endsWith(".patch") && existsSync(path)) return compile(lab.path, { entryPoints: [path] });
  const stdin = { contents: readProgram(lab, name), sourcefile: lab.file, resolveDir: lab.path, loader: "ts" } as const;
  return compile(lab.path, { stdin });
}

async function compile(
  folder: string,
  input: Pick<BuildOptions, "entryPoints" | "stdin" | "plugins">,
): Promise<Bundle | Mistake> {
  const [{ build }, { instrument }] = await Promise.all([import("esbuild"), import("../diagnosis/instrument.ts")]);
  let result: BuildResult<{ write: false }>;
  try {
    result = await build({
      absWorkingDir: folder,
      ...input,
      outfile: join(folder, "bundle.js"),
      write: false,
      bundle: true,
      format: "cjs",
      platform: "neutral",
      target: "es2023",
      packages: "external",
      sourcemap: "external",
      sourcesContent: false,
      tsconfigRaw: {},
      logLevel: "silent",
    });
  } catch (error) {
    return mistakeIn(error);
  }
  const textOf = (ending: string) => result.outputFiles.find(({ path }) => path.endsWith(ending))?.text ?? "";
  return { code: instrument(textOf(".js")), map: textOf(".map") };
}

function mistakeIn(error: unknown): Mistake {
  const [first] = (error as Partial<BuildFailure>).errors ?? [];
  if (first === undefined) throw error;
  const { text, location } = first;
  const place = location === null ? null : `${location.file}:${location.line}`;
  // The compiler would advise an async function.
  if (/\bawait\b/.test(text)) return waitingMistake(location?.lineText ?? "", place);
  return { problem: `${text}.`.replace("..", "."), place };
}
