/** Autocompletes the keys and values of an experiment file, with the descriptions from its JSON schema. */

import type { Completion, CompletionContext, CompletionResult } from "@codemirror/autocomplete";
import schema from "../../experiment/experiment.schema.json" with { type: "json" };
import { targetWords } from "../../experiment/file/target.ts";

type SchemaNode = {
  readonly description?: string;
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly [field: string]: unknown;
};

const keys = new Map<string, Completion>();
/** The possible values, by key. */
const values = new Map<string, Completion[]>();
collect(schema as SchemaNode, null, "");
values.set(
  "target",
  targetWords.map((label) => ({ label })),
);

/** Offers values after a key and a colon, otherwise keys. */
export function complete(context: CompletionContext): CompletionResult | null {
  const line = context.state.doc.lineAt(context.pos);
  const before = line.text.slice(0, context.pos - line.from);
  const [, key = "", written = ""] = /([\w-]+):\s*([\w-]*)$/.exec(before) ?? [];
  const ofKey = values.get(key);
  if (ofKey !== undefined) return { from: context.pos - written.length, options: ofKey };
  const word = context.matchBefore(/[\w-]+$/);
  if (word === null && !context.explicit) return null;
  return { from: word?.from ?? context.pos, options: [...keys.values()] };
}

function collect(node: SchemaNode, key: string | null, parentText: string): void {
  const info = node.description ?? parentText;
  const allowed = node.const === undefined ? (node.enum ?? []) : [node.const];
  if (key !== null) {
    for (const value of allowed) {
      const known = values.get(key) ?? [];
      if (!known.some(({ label }) => label === String(value)))
        values.set(key, [...known, { label: String(value), info }]);
    }
  }
  for (const [name, child] of Object.entries(node.properties ?? {})) {
    if (!keys.has(name)) keys.set(name, { label: name, apply: `${name}: `, info: child.description ?? "" });
  }
  for (const [field, child] of Object.entries(node)) {
    if (field === "properties") {
      for (const [name, property] of Object.entries(node.properties ?? {})) collect(property, name, info);
    } else if (Array.isArray(child)) {
      for (const each of child) if (isNode(each)) collect(each, key, info);
    } else if (isNode(child)) collect(child, key, info);
  }
}

function isNode(value: unknown): value is SchemaNode {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
