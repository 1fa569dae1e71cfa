/** The file in which a browser saves a learner's work. It is a stored format: see `docs/internals/encodings.md`. */

import { isList, isObject, isText, type Json, objectOr, parseJson } from "../../../device/json.ts";

/** The work on one lab. A teacher's grading ignores `isPassed`. */
export type SavedLab = { readonly source: string; readonly prediction: string | null; readonly isPassed: boolean };

/** All work of one learner. */
export type SavedWork = {
  /** As the learner typed it; may be empty. */
  readonly name: string;
  /** By the names of the labs' folders. */
  readonly labs: Readonly<Record<string, SavedLab>>;
  /** The ids of the stories that were read to their end. */
  readonly stories: readonly string[];
};

/** A larger file is refused unread. */
export const savedWorkBytesMax = 5_000_000;

/** The first key of such a file. Its value is the format. */
export const savedWorkMark = "adriftWork";
const format = 1;

/** The text of the file. */
export function formatSavedWork(work: SavedWork): string {
  return `${JSON.stringify({ [savedWorkMark]: format, ...work }, null, 2)}\n`;
}

/** Returns the work, or a sentence about what is wrong with the text. */
export function parseSavedWork(text: string): SavedWork | string {
  const parsed = parseJson(text.trim());
  const { [savedWorkMark]: label, name, labs, stories } = objectOr(parsed);
  if (typeof label === "number" && label > format) return "A later version of Adrift has saved it. Update Adrift.";
  if (label === format && isText(name) && areLabs(labs) && isList(stories) && stories.every(isText)) {
    return { name, labs, stories };
  }
  const what = text.includes(savedWorkMark) ? "It is damaged or incomplete" : "It is not a file of saved work";
  return `${what}. "Save my work", in the list of labs, writes a new one.`;
}

function areLabs(labs: Json | undefined): labs is SavedWork["labs"] {
  const isLab = (lab: Json): boolean => {
    const { source, prediction, isPassed } = objectOr(lab);
    return isText(source) && (prediction === null || isText(prediction)) && typeof isPassed === "boolean";
  };
  return isObject(labs) && Object.values(labs).every(isLab);
}
