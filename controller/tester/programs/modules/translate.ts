/** Has esbuild translate one file at a time. Its output runs unedited, and has an inline source map. */

import { readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import type { BuildOptions, Message } from "esbuild";
import { messageOf } from "../../../../device/errors.ts";
import { withRequire } from "../../../base/child/bundle.ts";

/** Whether a file has the extension of plain JavaScript. */
export function isJavaScript(path: string): boolean {
  return /\.[cm]?js$/.test(path);
}

/**
 * A file as JavaScript, by its own `tsconfig.json`. Imports and exports stay as they are.
 *
 * @throws esbuild's failure if the file has a syntax error
 */
export function toJavaScript(path: string): Promise<string> {
  if (isJavaScript(path)) {
    const stdin = { contents: readFileSync(path, "utf8"), sourcefile: basename(path), resolveDir: dirname(path) };
    return translate(path, { stdin });
  }
  // Node lacks `assert { type: "json" }`, and the hooks load JSON without it.
  return translate(path, { entryPoints: [path], target: "node26", supported: { "import-assertions": false } });
}

/** Gives an ES module the variables of CommonJS that it uses. */
export function withCommonJsGlobals(path: string, code: string, used: readonly string[]): Promise<string> {
  return translateAgain(path, code, {
    banner: used.some((name) => name.startsWith("require")) ? { js: withRequire } : {},
    define: {
      __dirname: "import.meta.dirname",
      __filename: "import.meta.filename",
      // For `require.main === module`, which is false.
      ...(used.includes("require.main") && { module: "import.meta" }),
    },
  });
}

/** Exports `undefined` under the names of types, so that Node can link a module that re-exports them. */
export function withTypeExports(path: string, code: string, names: readonly string[]): Promise<string> {
  const exported = names.map((name) => `adriftType as ${JSON.stringify(name)}`).join(", ");
  return translateAgain(path, code, { footer: { js: `var adriftType; export { ${exported} };` } });
}

/** Turns `import` and `export` into CommonJS. @throws esbuild's failure for a top-level `await` */
export function toCommonJs(path: string, code: string, options: BuildOptions = {}): Promise<string> {
  return translateAgain(path, code, { format: "cjs", ...options });
}

/** Describes esbuild's first error with its location, or any other error. */
export function problemIn(error: unknown): string {
  const [first] = messagesIn(error);
  if (first === undefined) return messageOf(error);
  const { location, text } = first;
  return location === null ? text : `${location.file}:${location.line}: ${text}\n  ${location.lineText.trim()}`;
}

/** The errors in a failure of esbuild; none for any other error. */
export function messagesIn(error: unknown): readonly Message[] {
  const isOfEsbuild = error instanceof Error && "errors" in error && "warnings" in error;
  return isOfEsbuild ? (error.errors as readonly Message[]) : [];
}

function translateAgain(path: string, code: string, options: BuildOptions): Promise<string> {
  return translate(path, { stdin: { contents: code, resolveDir: dirname(path) }, ...options });
}

/**
 * esbuild renames a function or class that shadows another name. `keepNames` restores its `name`, but adds calls of a helper,
 * which cost time and break a function whose text is sent to a worker. So only files with such a name get it.
 */
async function translate(path: string, options: BuildOptions): Promise<string> {
  const plain = await build(path, options);
  if (plain.renamed.length === 0) return plain.code;
  const { code } = await build(path, { ...options, keepNames: true });
  return plain.renamed.some((name) => code.includes(`, "${name}")`)) ? code : plain.code;
}

async function build(path: string, options: BuildOptions): Promise<{ code: string; renamed: readonly string[] }> {
  const esbuild = await import("esbuild");
  const { outputFiles } = await esbuild.build({
    platform: "node",
    // The source map names its source relative to this file.
    outfile: `${path}.js`,
    sourcemap: "both",
    sourcesContent: false,
    logLevel: "silent",
    ...options,
    write: false,
  });
  const textOf = (ending: string) => outputFiles.find((file) => file.path.endsWith(ending))?.text ?? "";
  const { names }: { readonly names: readonly string[] } = JSON.parse(textOf(".map"));
  return { code: textOf("js"), renamed: names };
}
