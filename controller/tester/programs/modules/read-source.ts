/** Decides what Node runs for one of the user's files: the file itself wherever Node can, and otherwise its translation. */

import { readFileSync } from "node:fs";
import { manifestFor, readManifest } from "../project-files.ts";
import type { ModuleFormat } from "./compiled.ts";
import { type Request, syntaxOf, usesOf } from "./inspect.ts";
import { isJavaScript, problemIn, toCommonJs, toJavaScript, withCommonJsGlobals } from "./translate.ts";

/** One of the user's files, with unresolved specifiers. */
export type SourceFile = {
  readonly format: ModuleFormat;
  /** What Node runs in the place of the file; `null` if it can read the file itself. */
  readonly code: string | null;
  /** The file as esbuild prints it, also if Node runs the original. It has no comments apart from its source map. */
  readonly printed: string;
  readonly requests: readonly Request[];
  readonly hasComputedImport: boolean;
  /** Whether it may load a module that `requests` lacks, with `import` or `require`. */
  readonly hasComputedRequests: boolean;
  /** Whether it asks where it is, or where it runs. */
  readonly usesOwnPath: boolean;
  /** Its syntax error, with the location; `null` if it has none. */
  readonly problem: string | null;
};

const commonJsGlobals = ["require", "require.main", "__dirname", "__filename"];
const ownPaths = ["import.meta", "__dirname", "__filename", "process.cwd"];

/** A file with a syntax error throws that when it is loaded, which may never happen. */
export async function readSource(path: string): Promise<SourceFile> {
  try {
    return await readValidSource(path);
  } catch (error) {
    const problem = problemIn(error);
    const printed = `throw new SyntaxError(${JSON.stringify(problem)});`;
    const uses = { hasComputedImport: false, hasComputedRequests: false, usesOwnPath: false };
    const code = isJavaScript(path) ? null : printed;
    return { format: declaredFormat(path), code, printed, requests: [], problem, ...uses };
  }
}

async function readValidSource(path: string): Promise<SourceFile> {
  const plain = await toJavaScript(path);
  const [{ requests, hasComputedImport, ...syntax }, { used, tested }] = await Promise.all([
    syntaxOf(plain),
    usesOf(plain, [...new Set([...commonJsGlobals, ...ownPaths])]),
  ]);
  const declared = declaredFormat(path);
  const format = declared === "module" ? declared : (syntax.format ?? declared);
  // A file that tests for such a variable also works without it, and gets Node's answer.
  const missing = used.filter((name) => commonJsGlobals.includes(name));
  const lacksGlobals = format === "module" && missing.length > 0 && !missing.some((name) => tested.includes(name));
  const mixesFormats = format === "commonjs" && requests.some(({ isStatic }) => isStatic);

  let printed = plain;
  if (lacksGlobals) printed = await withCommonJsGlobals(path, plain, missing);
  if (mixesFormats) printed = await toCommonJs(path, plain);
  const isTranslated = lacksGlobals || mixesFormats || !isJavaScript(path);
  const original = format === declared ? null : readFileSync(path, "utf8");

  const requires = used.filter((name) => name === "require").length;
  const hasComputedRequire =
    requires > requests.filter(({ kind }) => kind === "require").length ||
    requests.some(({ specifier }) => specifier === "module" || specifier === "node:module");
  return {
    format,
    code: isTranslated ? printed : original,
    printed,
    requests: mixesFormats ? requests.map(asRequire) : requests,
    hasComputedImport,
    hasComputedRequests: hasComputedImport || hasComputedRequire,
    usesOwnPath: used.some((name) => ownPaths.includes(name)),
    problem: null,
  };
}

/** The format that a file's extension or its `package.json` gives it. */
function declaredFormat(path: string): ModuleFormat {
  if (/\.c[jt]s$/.test(path)) return "commonjs";
  return /\.m[jt]s$/.test(path) || readManifest(manifestFor(path))["type"] === "module" ? "module" : "commonjs";
}

function asRequire(request: Request): Request {
  return request.isStatic ? { ...request, kind: "require", isStatic: false } : request;
}
