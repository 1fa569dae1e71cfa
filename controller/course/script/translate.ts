/**
 * Compiles a learner's file of TypeScript. The page, the terminal and a teacher's grading all use this function, so they accept
 * the same files and run the same script.
 */

import { parser } from "@lezer/javascript";
import { type Program, parse, type Token } from "acorn";
import { type Transform, transform } from "sucrase";
import { messageOf } from "../../../device/errors.ts";
import { instrument, lengthMax } from "../diagnosis/instrument.ts";
import { type Bundle, emptyFile, type Mistake } from "./learner.ts";
import { waitingMistake } from "./waiting.ts";

/** The latest syntax that all supported browsers run. */
const ecmaVersion = 2025;

/** Returns a script with the same line numbers as the source, or the first mistake. */
export function translate(file: string, source: string): Bundle | Mistake {
  if (source.trim() === "") return emptyFile(file);
  if (source.length > lengthMax) return { problem: `${file} has more than a million characters.`, place: null };
  const text = source.replace(/^\uFEFF?#!/, "//").replaceAll(/\r\n?/g, "\n");
  const placeOf = (within: string, offset: number) => `${file}:${within.slice(0, offset).split("\n").length}`;
  try {
    const module = convert(text, "typescript");
    const namespace = namespaceIn(text);
    if (namespace !== null)
      return { problem: "A namespace cannot run in a lab. Use an object.", place: placeOf(text, namespace) };
    // Sucrase lets most mistakes through, and each engine would report them in its own words.
    const tokens: Token[] = [];
    const program = parse(module, { ecmaVersion, sourceType: "module", onToken: tokens });
    const local = localImportIn(program);
    if (local !== null) return { problem: severalFiles, place: placeOf(module, local), needsOtherFiles: true };
    const script = convert(splitExports(withoutImportMeta(module, tokens), program), "imports");
    // The script runs in a function with these parameters. The checks explain why it cannot use `await`.
    parse(`let module, exports, require; ${script}`, { ecmaVersion, allowAwaitOutsideFunction: true });
    return { code: instrument(script), map: sameLines(file, script) };
  } catch (error) {
    return syntaxMistake(error, file, text);
  }
}

const severalFiles =
  "The page checks only a program in one file. Copy the imported code into this file, or check the lab in a terminal.";

function convert(code: string, step: Transform): string {
  return transform(code, { transforms: [step], disableESTransforms: true }).code;
}

/** The offset of the first namespace that has values. Sucrase would drop it, as if it had only types. */
function namespaceIn(source: string): number | null {
  if (!/\b(?:namespace|module)\s+[\w$.]+\s*\{/.test(source)) return null;
  const cursor = parser.configure({ dialect: "ts" }).parse(source).cursor();
  let start = 0;
  // A value that is only declared has no code.
  while (cursor.next(cursor.name !== "AmbientDeclaration")) {
    if (cursor.name === "NamespaceDeclaration") start = cursor.from;
    const isValue = /^(?:Variable|Function|Class|Enum)Declaration$/.test(cursor.name);
    const isInNamespace = [[], ["ExportDeclaration"]].some((rest) =>
      cursor.matchContext(["NamespaceDeclaration", "Block", ...rest]),
    );
    if (isValue && isInNamespace) return start;
  }
  return null;
}

/** The offset of the first statement that imports a file, and not a package. */
function localImportIn({ body }: Program): number | null {
  return body.find((statement) => "source" in statement && /^[./]/.test(`${statement.source?.value}`))?.start ?? null;
}

/** Replaces `import.meta` with an empty object, since the code runs as a script. All offsets stay the same. */
function withoutImportMeta(module: string, tokens: readonly Token[]): string {
  const starts = new Set(tokens.filter(({ type }) => type.keyword === "import").map(({ start }) => start));
  return module.replaceAll("import.meta", (text, at: number) =>
    starts.has(at) ? "Object()".padEnd(text.length) : text,
  );
}

/** Gives each variable of `export const a = 1, b = 2` its own statement, because Sucrase declares only the first. */
function splitExports(module: string, { body }: Program): string {
  const gaps = body.flatMap((statement) => {
    const declared = statement.type === "ExportNamedDeclaration" ? statement.declaration : null;
    if (declared?.type !== "VariableDeclaration") return [];
    const { kind, declarations } = declared;
    return declarations.slice(1).map(({ start }, at) => ({ from: declarations[at]?.end, to: start, kind }));
  });
  return gaps.reduceRight((text, { from, to, kind }) => {
    const lineBreaks = text.slice(from, to).replaceAll(/./g, "");
    return `${text.slice(0, from)};${lineBreaks} export ${kind} ${text.slice(to)}`;
  }, module);
}

/** The errors of both parsers end with their position, and have it in `loc` too. */
function syntaxMistake(error: unknown, file: string, source: string): Mistake {
  const { loc } = error as { readonly loc?: { readonly line: number } };
  const place = loc === undefined ? null : `${file}:${loc.line}`;
  const message = messageOf(error)
    .replace(/ \(\d+:\d+\)$/, "")
    .replace(/^Unsyntactic (\w+)/, "This `$1` is outside its loop")
    .replace(/^Identifier '(module|exports|require)' .*/, "The name `$1` is reserved in a lab. Choose another");
  // The parser would advise an async function.
  return /\bawait\b/.test(message) ? waitingMistake(source, place) : { problem: `${message}.`, place };
}

/** A source map that maps each line to itself. */
function sameLines(file: string, code: string): string {
  const mappings = `AAAA${";AACA".repeat(code.split("\n").length - 1)}`;
  return JSON.stringify({ version: 3, sources: [file], names: [], mappings });
}
