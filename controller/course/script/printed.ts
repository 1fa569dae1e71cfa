/** What a learner's code prints, as text. */

const depthMax = 3;
const lengthMax = 1_000;

/** The text of printed values. */
export function printed(values: readonly unknown[]): string {
  return values
    .map((each) => (typeof each === "string" ? each : textOf(each, depthMax)))
    .join(" ")
    .slice(0, lengthMax);
}

function textOf(value: unknown, depth: number): string {
  const inner = (each: unknown) => textOf(each, depth - 1);
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "bigint") return `${value}n`;
  // A function that has crossed the border has lost its name, and has a text of its own.
  if (typeof value === "function") return Object.hasOwn(value, "toString") ? String(value) : `[function ${value.name}]`;
  if (typeof value !== "object" || value === null || value instanceof Error) return String(value);
  if (depth === 0) return "…";
  if (Array.isArray(value)) return `[${value.map(inner).join(", ")}]`;
  if (value instanceof Set) return `Set ${inBraces(Array.from(value, inner))}`;
  if (value instanceof Map)
    return `Map ${inBraces(Array.from(value, ([key, each]) => `${inner(key)}: ${inner(each)}`))}`;
  return inBraces(Object.entries(value).map(([name, each]) => `${name}: ${inner(each)}`));
}

function inBraces(parts: readonly string[]): string {
  return parts.length === 0 ? "{}" : `{ ${parts.join(", ")} }`;
}
