/** Parses the YAML that people write, within limits, and locates its values for messages. */

import type { Document, Node, Pair, YAMLError } from "yaml";
import { isAlias, isCollection, isMap, isNode, isPair, isScalar, isSeq, LineCounter, parseDocument, visit } from "yaml";
import { messageOf } from "../errors.ts";
import { findDeepBrackets } from "./deep-brackets.ts";
import { plainPunctuation } from "./punctuation.ts";
import { thousandsDoubt } from "./thousands.ts";
import { characterAdvice, colonAdvice, findWord } from "./words.ts";

/** The path of a value in a file, as keys and positions: `["boards", 2, "inbox"]`. */
export type Path = readonly PropertyKey[];

/** A place in a file. Both count from 1. */
export type Position = { readonly line: number; readonly column: number };

/** What is wrong at a place. */
export type Mistake = Position & { readonly message: string };

/** Far more than a file written by hand. */
const charactersMax = 262_144;
/** The library searches the whole document for each alias. */
const aliasesMax = 1_000;
/** With expanded aliases. */
const valuesMax = 50_000;
/** How many mistakes are reported. A file with more is of another kind, and the rest would not help. */
export const mistakesMax = 50;

/** The keys of percentages, which end at 100, and of a command's words. */
const withoutThousands = /percent|program/i;

/** A YAML file. Its keys are found in any spelling that `respell` accepts. */
export class YamlDocument {
  /** The content as plain values, with resolved aliases; `null` if there are mistakes. */
  readonly value: unknown;
  readonly #mistakes: Mistake[] = [];
  readonly #lines = new LineCounter();
  readonly #text: string;
  readonly #document: Document;

  constructor(written: string) {
    const refusal = refusalOf(written);
    this.#text = refusal === null ? plainPunctuation(written) : "";
    // The library's own search for repeated keys takes quadratic time.
    const options = { lineCounter: this.#lines, prettyErrors: false, logLevel: "error", uniqueKeys: false } as const;
    this.#document = parseDocument(this.#text, options);
    this.#addSyntaxErrors([...this.#document.errors, ...this.#document.warnings]);
    if (this.#document.contents === null && this.#mistakes.length === 0) this.#add(0, refusal ?? "The file is empty.");
    if (this.#mistakes.length === 0) this.#checkKeysAndAliases();
    this.value = this.#mistakes.length === 0 ? this.#plainValue() : null;
  }

  /** Why the file has no value; empty if it has one. */
  get mistakes(): readonly Mistake[] {
    return this.#mistakes;
  }

  /** Where the value at `path` begins, or its nearest existing parent. */
  positionOf(path: Path): Position {
    const offset = this.#nodeAt(path)?.range?.[0];
    return offset === undefined && path.length > 0 ? this.positionOf(path.slice(0, -1)) : this.#positionAt(offset ?? 0);
  }

  /** Where a key of the mapping at `path` begins. */
  positionOfKey(path: Path, key: string): Position {
    const node = pairIn(this.#resolved(this.#nodeAt(path)), key)?.key;
    return isNode(node) && node.range ? this.#positionAt(node.range[0]) : this.positionOf(path);
  }

  /** The value at `path` as it is written, shortened for messages; "" if there is none. */
  sourceOf(path: Path): string {
    const node = this.#nodeAt(path);
    if (node === undefined) return "";
    if (isCollection(node)) return isMap(node) ? "a mapping" : "a list";
    const [start, end] = node.range ?? [0, 0];
    const source = this.#text.slice(start, end).trim();
    if (source === "") return "empty";
    if (source.includes("\n")) return "text of several lines";
    return source.length > 40 ? `\`${source.slice(0, 40)}…\`` : `\`${source}\``;
  }

  /** The numbers whose dot may separate thousands. Their values no longer show that: YAML reads `1.000` as 1. */
  doubtfulNumbers(): readonly Mistake[] {
    const doubts: Mistake[] = [];
    visit(this.#document, {
      Scalar: (place, { source = "", range }, ancestors) => {
        const key = String(ancestors.findLast(isPair)?.key);
        const doubt = place === "key" || withoutThousands.test(key) ? null : thousandsDoubt(source);
        if (doubt !== null) doubts.push({ ...this.#positionAt(range?.[0] ?? 0), message: `\`${key}\`: ${doubt}` });
      },
    });
    return doubts.slice(0, mistakesMax);
  }

  #add(offset: number, message: string): void {
    if (this.#mistakes.length < mistakesMax) this.#mistakes.push({ ...this.#positionAt(offset), message });
  }

  #addSyntaxErrors(errors: readonly YAMLError[]): void {
    if (errors.length === 0) return;
    // These two cause other errors, also in the lines around them.
    const tooDeep = findDeepBrackets(this.#text) ?? errors.find(({ code }) => code === "RESOURCE_EXHAUSTION")?.pos[0];
    const tab = this.#text.search(/^ *\t[ \t]*[^\s#]/m);
    if (tooDeep !== undefined) this.#add(tooDeep, "Lists or mappings are nested too deeply here.");
    else if (tab >= 0) this.#add(tab, "This line is indented with a tab, which YAML does not allow. Use spaces.");
    else for (const error of errors) this.#addSyntaxError(error);
  }

  #addSyntaxError({ code, message, pos: [offset] }: YAMLError): void {
    if (this.#mistakes.length === mistakesMax) return;
    const { line } = this.#positionAt(offset);
    const source = this.#text.slice(this.#lines.lineStarts[line - 1], this.#lines.lineStarts[line]);
    const advice = colonAdvice(source);
    // One missing space causes several errors.
    if (advice !== "" && this.#mistakes.some((earlier) => earlier.line === line)) return;
    if (code === "MULTIPLE_DOCS") this.#add(offset, 'The file may contain only one document. Remove the line "---".');
    else if (advice !== "") this.#add(offset, `This is not valid YAML.${advice}`);
    else this.#add(offset, `This is not valid YAML: ${message}.${characterAdvice(source.replace(/#.*/, ""))}`);
  }

  #checkKeysAndAliases(): void {
    let aliases = 0;
    visit(this.#document, {
      Alias: (_, { range }) => {
        aliases += 1;
        if (aliases === aliasesMax + 1) this.#add(range?.[0] ?? 0, `The file has more than ${aliasesMax} aliases.`);
      },
      Map: (_, { items }) => {
        const seen = new Set<string>();
        for (const { key } of items) {
          if (!isScalar(key)) continue;
          if (seen.has(String(key))) this.#add(key.range?.[0] ?? 0, "This key occurs twice. Remove one of the two.");
          seen.add(String(key));
        }
      },
    });
  }

  #plainValue(): unknown {
    try {
      // The library's own limit on aliases takes cubic time.
      if (countValues(this.#document.contents) <= valuesMax) return this.#document.toJS({ maxAliasCount: -1 });
      this.#add(0, `The file has more than ${valuesMax} values, counting those that aliases repeat.`);
    } catch (error) {
      // The text is valid YAML, but an alias has no anchor.
      this.#add(0, `The aliases in the file cannot be resolved: ${messageOf(error)}.`);
    }
    return null;
  }

  #positionAt(offset: number): Position {
    const { line, col } = this.#lines.linePos(offset);
    return { line: Math.max(line, 1), column: Math.max(col, 1) };
  }

  #nodeAt(path: Path): Node | undefined {
    let node: unknown = this.#document.contents;
    for (const step of path) {
      const parent = this.#resolved(node);
      node = isSeq(parent) ? parent.get(step, true) : pairIn(parent, String(step))?.value;
    }
    return isNode(node) ? node : undefined;
  }

  #resolved(node: unknown): unknown {
    return isAlias(node) ? node.resolve(this.#document) : node;
  }
}

/** Why the text is not worth parsing; `null` if it is. */
function refusalOf(text: string): string | null {
  if (text.length > charactersMax) {
    return `The file has ${text.length} characters; at most ${charactersMax} are read. Is it the right file?`;
  }
  const isText = !text.startsWith("{\\rtf") && !text.includes("\0");
  return isText ? null : "The file is a word processor's document, or binary. Save it as plain text.";
}

/** The number of values in a node if its aliases were written out; infinite if one contains itself. */
function countValues(node: unknown, anchors = new Map<string, { values: number }>()): number {
  if (isAlias(node)) return anchors.get(node.source)?.values ?? 1;
  // A plain key is no value.
  if (isPair(node)) return countValues(node.key, anchors) - 1 + countValues(node.value, anchors);
  if (!isNode(node)) return 1;
  const counted = { values: Number.POSITIVE_INFINITY };
  if (node.anchor !== undefined) anchors.set(node.anchor, counted);
  const items: readonly unknown[] = isCollection(node) ? node.items : [];
  counted.values = items.reduce((sum: number, item) => sum + countValues(item, anchors), 1);
  return counted.values;
}

function pairIn(map: unknown, key: string): Pair | undefined {
  if (!isMap(map)) return undefined;
  const keyOf = (pair: Pair): string => (isScalar(pair.key) ? String(pair.key.value) : "");
  return (
    map.items.find((pair) => keyOf(pair) === key) ?? map.items.find((pair) => findWord(keyOf(pair), [key]) === key)
  );
}
