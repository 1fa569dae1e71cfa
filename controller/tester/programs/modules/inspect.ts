/** Asks esbuild what a piece of JavaScript imports and uses. The code that it generates for this never runs. */

import type { TransformOptions } from "esbuild";
import type { ModuleFormat, RequestKind } from "./compiled.ts";

/** A literal specifier. Unless it is static, the code may never ask for it. */
export type Request = { readonly specifier: string; readonly kind: RequestKind; readonly isStatic: boolean };

/** What a module's syntax shows. */
export type Syntax = {
  /** `null` if it has neither `import` and `export` nor `module` and `exports`. */
  readonly format: ModuleFormat | null;
  readonly requests: readonly Request[];
  readonly hasComputedImport: boolean;
};

const requireKinds: readonly string[] = ["require-call", "require-resolve"];

/** The format and the requests of valid JavaScript. */
export async function syntaxOf(code: string): Promise<Syntax> {
  const { build } = await import("esbuild");
  const buildAs = (format: "esm" | "cjs") =>
    build({
      stdin: { contents: code },
      format,
      metafile: true,
      write: false,
      logLevel: "silent",
      logOverride: { "unsupported-dynamic-import": "warning" },
    });
  // esbuild lists requests only if it converts a format. One refuses sloppy code, and the other a top-level `await`.
  const { metafile, warnings } = await buildAs("esm").catch(() => buildAs("cjs"));
  const format = Object.values(metafile.inputs)[0]?.format;
  const imports = Object.values(metafile.outputs).flatMap((output) => output.imports);
  return {
    format: format === undefined ? null : ({ esm: "module", cjs: "commonjs" } as const)[format],
    requests: imports.map(({ path, kind }) => ({
      specifier: path,
      kind: requireKinds.includes(kind) ? "require" : "import",
      isStatic: kind === "import-statement",
    })),
    hasComputedImport: warnings.some(({ id }) => id === "unsupported-dynamic-import"),
  };
}

/** How code uses some global names. Of `a` and `a.b`, the longer one counts. */
export type GlobalUses = {
  /** One entry for each use. */
  readonly used: readonly string[];
  /** The names after a `typeof`. */
  readonly tested: readonly string[];
};

/** Finds the uses of globals, such as `require` or `process.env`. Local variables, strings and comments do not count. */
export async function usesOf(code: string, names: readonly string[]): Promise<GlobalUses> {
  const define = Object.fromEntries(names.map((name, index) => [name, `adriftGlobal${index}`]));
  const marks = [...(await probe(code, { define })).matchAll(/(typeof )?\badriftGlobal(\d+)/g)];
  const nameOf = ([, , index]: RegExpMatchArray) => names[Number(index)] ?? "";
  return { used: marks.map(nameOf), tested: marks.filter(([, test]) => test !== undefined).map(nameOf) };
}

/** Whether code has an `async` function or a top-level `await`. */
export function isAsynchronous(code: string): Promise<boolean> {
  return probe(code, { supported: { "async-await": false, "async-generator": false, "top-level-await": false } }).then(
    (lowered) => lowered.includes("var __async"),
    () => true,
  );
}

async function probe(code: string, options: TransformOptions): Promise<string> {
  const { transform } = await import("esbuild");
  return (await transform(code, { ...options, logLevel: "silent" })).code;
}
