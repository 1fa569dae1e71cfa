/**
 * Compiles one of the user's files to a function, in two passes of esbuild. The first removes types, by the file's own
 * `tsconfig.json`, and routes `import.meta`, `import()` and `require` to a `ModuleScope`. The second turns static imports and
 * exports into CommonJS.
 */

import { dirname, extname } from "node:path";
import type { BuildOptions, Message, Plugin } from "esbuild";
import { messageOf } from "../../../../device/errors.ts";
import type { CompiledModule, RequestKind } from "./compiled.ts";

/** A compiled file whose specifiers are not resolved yet. */
export type Translation = Pick<CompiledModule, "code" | "isEsm" | "exportNames" | "hasTopLevelAwait"> & {
  readonly requests: readonly Request[];
  /** The specifiers after `export * from`, whose names `exportNames` lacks. */
  readonly starExports: readonly string[];
  /** Whether it may load a module that `requests` lacks. */
  readonly hasComputedRequests: boolean;
  /** Whether it asks where it is, or where it runs. */
  readonly usesOwnPath: boolean;
};

/** A compiled file. A request has no target if it names a built-in module, or a file that does not exist. */
export type Source = Omit<Translation, "requests"> & {
  readonly requests: readonly (Request & { readonly target: string | null })[];
};

/** A literal specifier. Unless it is static, the code may never ask for it. */
export type Request = { readonly specifier: string; readonly kind: RequestKind; readonly isStatic: boolean };

/** Globals to replace, such as `console`, each with the name of a further field of the `ModuleScope`. */
export type ReplacedGlobals = { readonly [expression: string]: string };

/** Resolves packages as Node.js does. */
export const forNode = {
  platform: "node",
  target: "node20",
  conditions: [],
  mainFields: ["main"],
  logLevel: "silent",
  write: false,
} as const satisfies BuildOptions;

/** Each field of the `ModuleScope` is a variable with this prefix. */
const prefix = "__adrift_";

/** What esbuild writes for `import(`, if the target lacks it. */
const loweredImport = "Promise.resolve().then(() => __toESM(require(";
const literalImport = new RegExp(String.raw`${prefix}import\(\(\s*"([^"\\]+)"\s*\)`, "g");
/** Also matches the usual names for a result of `createRequire`. */
const literalRequire = /[rR]equire\d*(?:\.resolve)?\("([^"\\]+)"\)/g;
const computedRequest = new RegExp(
  String.raw`${prefix}(?:import|require)\b(?!\(+\s*"[^"\\]+"\s*\)|\.main\b)|\bcreateRequire\b`,
);

/** Marks static imports in the output of the second pass, where a string of the user might also contain `require(`. */
const importMark = "adrift-import:";
const markedImport = new RegExp(String.raw`require\("${importMark}((?:[^"\\]|\\.)*)"\)`, "g");

/** esbuild refuses a top-level `await` in CommonJS. During the second pass, operators of the same precedence stand in for it. */
const awaitStandIn = "~-~~-~";
const awaitOperator = /(?<![\w$.#]|\bfor )await /g;

/** @throws esbuild's failure if the file has a syntax error */
export async function compileModule(path: string, globals: ReplacedGlobals): Promise<Translation> {
  const replaced = { ...globals, "import.meta": "meta", require: "require" };
  const fields = [...Object.values(replaced), "import"];
  const plain = await toJavaScript(path, replaced, {});
  const { code, imports, hasTopLevelAwait } = await toFactory(path, plain, fields, false).catch(async (error) => {
    if (!problemIn(error).includes("Top-level await")) throw error;
    // No operator can stand in for the `await` of a loop.
    return toFactory(path, await toJavaScript(path, replaced, { "for-await": false }), fields, true);
  });
  const { javaScript, isEsm, exportNames } = plain;
  const lazy = (kind: RequestKind, pattern: RegExp) =>
    [...javaScript.matchAll(pattern)].map(([, specifier = ""]): Request => ({ specifier, kind, isStatic: false }));
  return {
    code,
    isEsm,
    exportNames,
    starExports: [...javaScript.matchAll(/^export \* from "(.*)";$/gm)].map(([, specifier = ""]) => specifier),
    hasTopLevelAwait,
    requests: [...imports, ...lazy("import", literalImport), ...lazy("require", literalRequire)],
    hasComputedRequests: computedRequest.test(javaScript),
    usesOwnPath: new RegExp(String.raw`\b(?:${prefix}meta|__dirname|__filename|process\.cwd)\b`).test(javaScript),
  };
}

type FirstPass = { readonly javaScript: string; readonly map: string } & Pick<Translation, "isEsm" | "exportNames">;

async function toJavaScript(
  path: string,
  replaced: ReplacedGlobals,
  supported: Record<string, boolean>,
): Promise<FirstPass> {
  const { build } = await import("esbuild");
  const { outputFiles, metafile } = await build({
    ...forNode,
    entryPoints: [path],
    // Nothing is written. The source map names its source relative to this file.
    outfile: `${path}.js`,
    define: Object.fromEntries(Object.entries(replaced).map(([expression, field]) => [expression, prefix + field])),
    supported: { ...supported, "dynamic-import": false },
    sourcemap: "external",
    sourcesContent: false,
    metafile: true,
  });
  const textOf = (extension: string) => outputFiles.find((file) => extname(file.path) === extension)?.text ?? "";
  return {
    // The padding keeps the columns of the source map.
    javaScript: textOf(".js").replaceAll(loweredImport, `(${prefix}import((`.padEnd(loweredImport.length)),
    map: textOf(".map"),
    isEsm: Object.values(metafile.inputs).some(({ format }) => format === "esm"),
    exportNames: Object.values(metafile.outputs).flatMap(({ exports }) => exports),
  };
}

async function toFactory(
  path: string,
  { javaScript, map, isEsm }: FirstPass,
  fields: readonly string[],
  hasTopLevelAwait: boolean,
) {
  const { build } = await import("esbuild");
  const imports: Request[] = [];
  const markImports: Plugin = {
    name: "mark-imports",
    setup: ({ onResolve }) =>
      onResolve({ filter: /^/ }, ({ path: specifier }) => {
        imports.push({ specifier, kind: "import", isStatic: true });
        return { path: importMark + specifier, external: true };
      }),
  };
  const text = hasTopLevelAwait ? javaScript.replaceAll(awaitOperator, awaitStandIn) : javaScript;
  const contents = `${text}//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString("base64")}`;
  const scope = `{ ${fields.map((field) => `${field}: ${prefix}${field}`).join(", ")} }`;
  const generator = `${hasTopLevelAwait ? "async " : ""}function* () {${isEsm ? ' "use strict";' : ""}`;
  const { outputFiles } = await build({
    ...forNode,
    stdin: { contents, resolveDir: dirname(path) },
    outfile: `${path}.js`,
    bundle: true,
    treeShaking: false,
    format: "cjs",
    // With "node", esbuild would also list the exports for Node's own loader.
    platform: "neutral",
    banner: { js: `module.exports = (module, exports, __filename, __dirname, ${scope}) => ${generator}` },
    footer: { js: "};" },
    sourcemap: "inline",
    sourcesContent: false,
    plugins: [markImports],
  });
  const code = (outputFiles[0]?.text ?? "").replaceAll(markedImport, '(yield "$1")');
  return { code: hasTopLevelAwait ? code.replaceAll(awaitStandIn, "await ") : code, imports, hasTopLevelAwait };
}

/** Describes esbuild's first error with its location, or any other error. */
export function problemIn(error: unknown): string {
  const [first] = error instanceof Error && "errors" in error ? (error.errors as readonly Message[]) : [];
  if (first?.text === undefined) return messageOf(error);
  const { location, text } = first;
  return location === null ? text : `${location.file}:${location.line}: ${text}\n  ${location.lineText.trim()}`;
}
