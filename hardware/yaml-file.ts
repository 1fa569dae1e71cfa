/**
 * Reads YAML files against a schema. Errors contain the file, the line, the value found and the values allowed.
 *
 * Works on text only: the caller reads the file and passes its name for messages.
 */

import * as z from "zod";
import { respell } from "../device/spelling/respell.ts";
import { type Mistake, YamlDocument } from "../device/spelling/yaml-document.ts";
import { schemaComplaints } from "./schema-complaints.ts";
import { YamlFileError } from "./yaml-file-error.ts";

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

/** Where a text comes from. */
export type Origin = {
  /** From a stored run. It is read as that run has read it, even where a new file would be refused as misleading. */
  readonly isStored?: true;
};

/**
 * Reads a file and checks it against a schema. Accepts other spellings of its keys and values.
 *
 * @throws YamlFileError if the text is not YAML or does not match the schema
 */
export function readYamlFile<Schema extends z.ZodType>(
  text: string,
  fileName: string,
  schema: Schema,
  { isStored }: Origin = {},
): YamlFile<z.output<Schema>> {
  const document = new YamlDocument(text);
  const found: Mistake[] = [...document.mistakes];
  const problems: Problems = {
    add: (path, message) => void found.push({ ...document.positionOf(path), message }),
    lineOf: (path) => document.positionOf(path).line,
    throwIfAny() {
      if (found.length === 0) return;
      const sorted = found.toSorted((one, other) => one.line - other.line || one.column - other.column);
      throw new YamlFileError(sorted.map((mistake) => ({ file: fileName, ...mistake })));
    },
  };
  if (found.length === 0 && !isStored) found.push(...document.doubtfulNumbers());
  problems.throwIfAny();

  const value = respell(document.value, schema);
  for (const { path, key, message } of schemaComplaints(schema, value)) {
    if (key === null) problems.add(path, message(pathText(path), document.sourceOf(path)));
    else found.push({ ...document.positionOfKey(path, key), message: message(pathText([...path, key]), "") });
  }
  problems.throwIfAny();
  return { value: schema.parse(value), problems };
}

/** A path as text: `boards[2].inbox`, or "The file" for the empty path. */
function pathText(path: Path): string {
  let text = "";
  for (const step of path) text += typeof step === "number" ? `[${step}]` : text === "" ? step : `.${step}`;
  return text === "" ? "The file" : `\`${text}\``;
}

/** The JSON Schema of a file, for editors. Names may have capitals there, since `readYamlFile` accepts them. */
export function jsonSchemaText(schema: z.ZodType): string {
  const text = JSON.stringify(z.toJSONSchema(schema, { io: "input" }), null, 2);
  return `${text.replaceAll("^[a-z][a-z0-9-]", "^[A-Za-z][A-Za-z0-9-]")}\n`;
}
