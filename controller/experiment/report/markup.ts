/** Builds HTML and SVG safely: inserted text is escaped unless it is markup itself. */

/** A piece of markup. Only `markup` and `trusted` create it. */
export class Markup {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** A value that can be inserted into markup; `null` inserts nothing. */
export type Insertion = Markup | readonly Markup[] | string | number | null;

/** Template tag for markup. Inserted strings are escaped. */
export function markup(pieces: TemplateStringsArray, ...insertions: readonly Insertion[]): Markup {
  let text = pieces[0] ?? "";
  insertions.forEach((insertion, at) => {
    text += textOf(insertion) + (pieces[at + 1] ?? "");
  });
  return new Markup(text);
}

/** Marks a project file's text as markup, without escaping. */
export function trusted(text: string): Markup {
  return new Markup(text);
}

function textOf(insertion: Insertion): string {
  if (insertion === null) return "";
  if (insertion instanceof Markup) return insertion.text;
  if (typeof insertion === "number") return String(insertion);
  if (typeof insertion === "string") return escaped(insertion);
  // Check each item again, since a browser worker can send anything.
  return insertion.map(textOf).join("");
}

/** A text as the content of an element or of a quoted attribute. */
export function escaped(text: string): string {
  return text.replaceAll(/[&<>"']/g, (sign) => entities[sign] ?? sign);
}

const entities: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};
