/**
 * Reads YAML files against a schema. Errors contain the file, the line, the value found and the values allowed.
 *
 * Works on text only: the caller reads the file and passes its name for messages.
 */

import type { Document, Node } from "yaml";
import { isAlias, isCollection, isMap, isNode, isScalar, LineCounter, parseDocument } from "yaml";
import type { z } from "zod";
import { schemaComplaints } from "./schema-complaints.ts";
import { type Problem, YamlFileError } from "./yaml-file-error.ts";

/** The path of a value in a file, as keys and positions: `["boards", 2, "inbox"]`. */
export type Path = readonly (string | number)[];

/** Collects problems, so that one error reports all of them. */
export type Problems = {
  /** Adds a problem at `path`, or at the nearest existing parent of it. */
  add(path: Path, message: string): void;
  /** The line at which `path` begins. */
  lineOf(path: Path): number;
  /** Throws a `YamlFileError` if there is a problem. */
  throwIfAny(): void;
};

/** A file that matches its schema. The caller adds problems of its own checks to `problems`. */
export type YamlFile<Value> = { readonly value: Value; readonly problems: Problems };

/** Far more than a file written by hand. */
const sizeMax = 262_144;

/**
 * Reads a file and checks it against a schema.
 *
 * @throws YamlFileError if the text is not YAML or does not match the schema
 */
export function readYamlFile<Schema extends z.ZodType>(
  text: string,
  fileName: string,
  schema: Schema,
): YamlFile<z.output<Schema>> {
  if (text.length > sizeMax) {
    const message = `The file has ${text.length} characters; at most ${sizeMax} are read. Is it the right file?`;
    throw new YamlFileError([{ file: fileName, line: 1, column: 1, message }]);
  }
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false, logLevel: "error" });
  const problems = createProblems(document, lines, fileName);

  for (const error of [...document.errors, ...document.warnings]) {
    problems.addAt(error.pos[0], syntaxMessage(error));
  }
  problems.throwIfAny();
  if (document.contents === null) problems.add([], "The file is empty.");
  problems.throwIfAny();

  const raw = plainValue(document, problems);
  for (const complaint of schemaComplaints(schema, raw)) {
    const { key, message } = complaint;
    const path = key === null ? complaint.path : [...complaint.path, key];
    if (key !== null) problems.addAt(keyOffset(document, complaint.path, key), message(pathText(path), ""));
    else problems.add(path, message(pathText(path), sourceText(text, nodeAt(document, path))));
  }
  problems.throwIfAny();
  return { value: schema.parse(raw), problems };
}

/** A path as text: `boards[2].inbox`, or "The file" for the empty path. */
export function pathText(path: Path): string {
  let text = "";
  for (const step of path) text += typeof step === "number" ? `[${step}]` : text === "" ? step : `.${step}`;
  return text === "" ? "The file" : `\`${text}\``;
}

function syntaxMessage(error: { readonly code: string; readonly message: string }): string {
  if (error.code === "MULTIPLE_DOCS") return 'The file may contain only one document. Remove the line "---".';
  if (error.code === "DUPLICATE_KEY") return "This key occurs twice. Remove one of the two.";
  return `This is not valid YAML: ${error.message}.`;
}

/** The file as plain values, with resolved aliases. */
function plainValue(document: Document, problems: Problems): unknown {
  try {
    return document.toJS();
  } catch (error) {
    // The text is valid YAML, but aliases are unresolved or expand without limit.
    problems.add(
      [],
      `The aliases in the file cannot be resolved: ${error instanceof Error ? error.message : String(error)}.`,
    );
    problems.throwIfAny();
    return null;
  }
}

function createProblems(document: Document, lines: LineCounter, file: string) {
  const found: Problem[] = [];
  function addAt(offset: number, message: string): void {
    const { line, col } = lines.linePos(offset);
    found.push({ file, line: Math.max(line, 1), column: Math.max(col, 1), message });
  }
  return {
    addAt,
    add(path: Path, message: string): void {
      addAt(nearestOffset(document, path), message);
    },
    lineOf: (path: Path) => Math.max(lines.linePos(nearestOffset(document, path)).line, 1),
    throwIfAny(): void {
      if (found.length === 0) return;
      throw new YamlFileError(found.toSorted((one, other) => one.line - other.line || one.column - other.column));
    },
  };
}

/** The node at a path, with resolved aliases; `undefined` if there is none. */
function nodeAt(document: Document, path: Path): Node | undefined {
  let node: unknown = document.contents;
  for (const step of path) {
    if (isAlias(node)) node = node.resolve(document);
    if (!isCollection(node)) return undefined;
    node = node.get(step, true);
  }
  return isNode(node) ? node : undefined;
}

function nearestOffset(document: Document, path: Path): number {
  for (let length = path.length; length >= 0; length -= 1) {
    const offset = nodeAt(document, path.slice(0, length))?.range?.[0];
    if (offset !== undefined) return offset;
  }
  return 0;
}

function keyOffset(document: Document, path: Path, key: string): number {
  const map = nodeAt(document, path);
  const target = isAlias(map) ? map.resolve(document) : map;
  if (isMap(target)) {
    for (const { key: keyNode } of target.items) {
      if (isScalar(keyNode) && String(keyNode.value) === key && keyNode.range) return keyNode.range[0];
    }
  }
  return nearestOffset(document, path);
}

/** The source text of a value, shortened for messages. */
function sourceText(text: string, node: Node | undefined): string {
  if (node === undefined) return "";
  if (isCollection(node)) return isMap(node) ? "a mapping" : "a list";
  const [start, end] = node.range ?? [0, 0];
  const source = text.slice(start, end).trim();
  if (source === "") return "empty";
  if (source.includes("\n")) return "text of several lines";
  return source.length > 40 ? `\`${source.slice(0, 40)}…\`` : `\`${source}\``;
}
