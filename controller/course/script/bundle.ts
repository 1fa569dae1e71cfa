/** Compiles a program in a folder into one script, with a source map. */

import { basename, dirname, extname, join } from "node:path";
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

const notOwnFile = `A file outside ${labsFolderName} cannot be used. Copy it into the lab folder.`;

/** Otherwise an import or a link could fetch a model answer, another learner's work, or any file of a teacher. */
function onlyOwnFiles(folder: string): Plugin {
  const errors = [{ text: notOwnFile }];
  return {
    name: "only own files",
    setup: ({ onLoad }) =>
      onLoad({ filter: /./, namespace: "file" }, ({ path }) => (isOwnFile(path, folder) ? null : { errors })),
  };
}

/** Bundles a learner's file with its local imports. Packages stay external. */
export async function bundle(folder: string, file: string): Promise<Bundle | Mistake> {
  if (isExperiment(file)) return bundleExperiment(folder, file);
  const path = join(folder, file);
  if (!isOwnFile(path, folder)) return { problem: notOwnFile, place: null };
  const input = { entryPoints: [path], plugins: [onlyOwnFiles(folder), anyEncoding] };
  return await compile(folder, file, readTextFile(path, codeBytesMax), input);
}

/** Bundles a program that comes with a lab, which may be a patch or another lab's file. */
export function bundleOfLab(lab: Lab, name: string): Promise<Bundle | Mistake> {
  if (isExperiment(name)) return bundle(lab.path, name);
  const contents = readProgram(lab, name);
  const file = name.endsWith(".patch") ? lab.file : name;
  const stdin = {
    contents,
    sourcefile: basename(file),
    resolveDir: join(lab.path, dirname(file)),
    loader: "ts",
  } as const;
  return compile(lab.path, file, contents, { stdin });
}

type LinkerInput = Pick<BuildOptions, "entryPoints" | "stdin" | "plugins">;

/** A program in one file gets the same script as on the page. Only one with several files needs the linker. */
async function compile(folder: string, file: string, source: string, input: LinkerInput): Promise<Bundle | Mistake> {
  const { translate } = await import("./translate.ts");
  const translated = translate(file, source);
  return "needsOtherFiles" in translated ? await link(folder, input) : translated;
}

async function link(folder: string, input: LinkerInput): Promise<Bundle | Mistake> {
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
