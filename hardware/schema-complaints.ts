/** Converts zod's issues to messages with the value found, the values allowed, and a suggestion. */

import * as z from "zod";
import { counterpartAdvice, valuesMeantBy } from "../device/spelling/foreign-words.ts";
import { misplacedKeyAdvice } from "../device/spelling/misplaced-key.ts";
import { colonAdvice } from "../device/spelling/words.ts";
import { mistakesMax } from "../device/spelling/yaml-document.ts";
import { closest, suggestion } from "./suggestion.ts";

/** A value or key that does not match the schema. */
export type Complaint = {
  readonly path: readonly (string | number)[];
  /** The unknown key; `null` if a value is wrong. */
  readonly key: string | null;
  /** Creates the message from the path and the value found (`""` if absent). */
  readonly message: (place: string, found: string) => string;
};

type Issue = z.core.$ZodIssue;

/** The first complaints of `schema` about `value`. */
export function schemaComplaints(schema: z.ZodType, value: unknown): readonly Complaint[] {
  const result = schema.safeParse(value, { error: allowedText, reportInput: true });
  if (result.success) return [];
  const issues = flatten(result.error.issues.slice(0, mistakesMax));
  return issues.flatMap((issue) => complaints(issue, schema, unknownKeysBeside(issue, issues))).slice(0, mistakesMax);
}

function complaints(issue: Issue, schema: z.ZodType, unknownKeys: readonly string[]): readonly Complaint[] {
  const path = issue.path.map((step) => (typeof step === "symbol" ? String(step) : step));
  if (issue.code === "unrecognized_keys") {
    const known = knownKeys(schema, path, issue.input);
    const adviceFor = (key: string): string =>
      colonAdvice(key) ||
      counterpartAdvice(key, known) ||
      misplacedKeyAdvice(path, key, schema) ||
      suggestion(key, known);
    return issue.keys.map((key) => ({
      path,
      key,
      message: (place) => `${place} is not a setting; use one of ${known.join(", ")}.${adviceFor(key)}`,
    }));
  }
  const missing = issue.input === undefined && path.length > 0;
  // Otherwise a misspelt setting would be reported twice: as unknown and as missing.
  if (missing && unknownKeys.some((key) => closest(key, [String(path.at(-1))]) !== null)) return [];
  const hint = valueAdvice(issue, schema, path);
  return [
    {
      path,
      key: null,
      message: (place, found) =>
        found === ""
          ? `${place} is missing; it must be ${issue.message}.`
          : `${place} is ${found}, but must be ${issue.message}.${hint}`,
    },
  ];
}

/** A sentence, after a space, about what a wrong value may have meant; or "". */
function valueAdvice(issue: Issue, schema: z.ZodType, path: Complaint["path"]): string {
  const word = writtenWord(issue);
  const allowed = allowedWords(issue);
  if (word === null) return typeof issue.input === "number" ? counterpartAdvice(String(issue.input), allowed) : "";
  const isForMapping = issue.code === "invalid_type" && issue.expected === "object";
  const advice = isForMapping
    ? colonAdvice(word) || selectorAdvice(schema, path, word)
    : counterpartAdvice(word, allowed);
  return advice || suggestion(word, allowed);
}

/** Advice for a word in place of a mapping that one of its keys could have, as in `workload: cache`; or "". */
function selectorAdvice(schema: z.ZodType, path: Complaint["path"], word: string): string {
  for (const own of valuesMeantBy(word)) {
    const key = knownKeys(schema, path, null).find((each) =>
      schemasAt(schema, [...path, each]).some(
        (field) => !(field instanceof z.ZodString) && field.safeParse(own).success,
      ),
    );
    if (key !== undefined) return ` Did you mean "{ ${key}: ${own} }"?`;
  }
  return "";
}

/** The unknown keys in the same mapping as the issue's key. */
function unknownKeysBeside(issue: Issue, issues: readonly Issue[]): readonly string[] {
  const around = issue.path.slice(0, -1).join("/");
  return issues.flatMap((other) =>
    other.code === "unrecognized_keys" && other.path.join("/") === around ? other.keys : [],
  );
}

/**
 * Replaces an issue "no alternative matches" by the issues of the alternative that was probably meant: the first of the
 * right kind (a word, a list, a mapping).
 */
function flatten(issues: readonly Issue[]): readonly Issue[] {
  return issues.flatMap((issue) => {
    if (issue.code !== "invalid_union" || issue.errors.length === 0) return [issue];
    const meant = issue.errors.find((branch) => !branch.some(isOfWrongKind));
    if (meant === undefined) return [issue];
    return flatten(meant).map((inner) => ({ ...inner, path: [...issue.path, ...inner.path] }));
  });
}

function isOfWrongKind(issue: Issue): boolean {
  if (issue.path.length > 0) return false;
  if (issue.code === "invalid_union") return issue.errors.every((branch) => branch.some(isOfWrongKind));
  return issue.code === "invalid_type" || issue.code === "invalid_value";
}

/** The allowed values, for issues whose schema has no error text. */
function allowedText(issue: z.core.$ZodRawIssue): string {
  switch (issue.code) {
    case "invalid_type":
      return kindTexts[issue.expected] ?? `a ${issue.expected}`;
    case "invalid_value":
      return wordsText(issue.values.map(String));
    case "invalid_union":
      return Array.isArray(issue.options) ? wordsText(issue.options.map(String)) : alternativesText(issue.errors);
    case "too_small":
      return `${sizedText(issue.origin)}at least ${issue.minimum}`;
    case "too_big":
      return `${sizedText(issue.origin)}at most ${issue.maximum}`;
    default:
      return "something else";
  }
}

function alternativesText(branches: readonly (readonly Issue[])[]): string {
  const texts = branches.map((branch) => branch.find(isOfWrongKind)?.message ?? "something else");
  return [...new Set(texts)].join(" or ");
}

const kindTexts: Readonly<Record<string, string>> = {
  object: "a mapping",
  record: "a mapping",
  array: "a list",
  tuple: "a list",
  int: "a whole number",
  string: "text",
};

function sizedText(origin: string): string {
  if (origin === "array") return "a list whose length is ";
  return origin === "string" ? "a string whose length is " : "";
}

function wordsText(words: readonly string[]): string {
  return words.length === 1 ? String(words[0]) : `one of ${words.join(", ")}`;
}

/** The word found in place of one of the allowed words; for a mapping, the word that selects its variant. */
function writtenWord(issue: Issue): string | null {
  const variant =
    issue.code === "invalid_union" && typeof issue.discriminator === "string" ? issue.discriminator : null;
  const word = variant === null ? issue.input : entryAt(issue.input, variant);
  return typeof word === "string" ? word : null;
}

function entryAt(mapping: unknown, key: string): unknown {
  if (typeof mapping !== "object" || mapping === null) return undefined;
  return Object.entries(mapping).find(([own]) => own === key)?.[1];
}

function allowedWords(issue: Issue): readonly string[] {
  if (issue.code === "invalid_value") return issue.values.map(String);
  if (issue.code !== "invalid_union") return [];
  if ("options" in issue && Array.isArray(issue.options)) return issue.options.map(String);
  return issue.errors.flatMap((branch) => branch.flatMap(allowedWords));
}

/** The allowed keys of the mapping at this path. */
function knownKeys(schema: z.ZodType, path: readonly (string | number)[], input: unknown): readonly string[] {
  const objects = schemasAt(schema, path).filter((each) => each instanceof z.ZodObject);
  const fitting = objects.filter((each) => literalsFit(each, input));
  return [...new Set((fitting.length === 0 ? objects : fitting).flatMap((each) => Object.keys(each.shape)))];
}

function schemasAt(schema: z.ZodType, path: readonly (string | number)[]): readonly z.ZodType[] {
  let candidates = alternatives(schema);
  for (const step of path) candidates = candidates.flatMap((each) => inside(each, step)).flatMap(alternatives);
  return candidates;
}

function alternatives(schema: unknown): readonly z.ZodType[] {
  if (schema instanceof z.ZodOptional) return alternatives(schema.unwrap());
  if (schema instanceof z.ZodUnion) return schema.options.flatMap(alternatives);
  return schema instanceof z.ZodType ? [schema] : [];
}

function inside(schema: z.ZodType, step: string | number): readonly unknown[] {
  if (schema instanceof z.ZodObject) return [schema.shape[step]];
  if (schema instanceof z.ZodArray) return [schema.element];
  return [];
}

/** Whether a mapping selects this variant by its `driver`, `fault` or similar key. */
function literalsFit(schema: z.ZodObject, input: unknown): boolean {
  return Object.entries(schema.shape).every(([key, field]) => {
    if (!(field instanceof z.ZodLiteral)) return true;
    const written = entryAt(input, key);
    return [...field.values].some((value) => value === written);
  });
}
