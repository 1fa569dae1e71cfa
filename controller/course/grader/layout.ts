/** Decides which files belong to which learner. `docs/guide/grading.md` describes the layouts for teachers. */

import { basename, dirname, join } from "node:path";
import { labsFolderName } from "../workspace.ts";
import type { Item } from "./handed-in.ts";

/** An item of one learner. Shares with the same `key` make one row. A `note` is for the teacher. */
export type Share = { readonly item: Item; readonly key: string; readonly name: string; readonly note?: string };

/** Splits an argument, which is a class or one learner's work. Returns at least one share. */
export function sharesOf(item: Item): readonly Share[] {
  if (item.kind !== "folder" || item.owner?.isCertain || item.name === labsFolderName) return [shareOf(item)];
  const items = item.items.filter((each) => !isPaperwork(each));
  if (items.some(isExported)) return sharesOfExport(item, items);
  if (item.owner !== null) return [shareOfOneLearner(item)];
  if (differ(items.filter(isNamedWork), authorOf)) return items.flatMap(inClass);
  if (items.some(isNameless)) return [mayMixLearners(items) ? ambiguous(item) : shareOf(item)];
  return sharesOfOneAuthor(item, items);
}

/** A folder whose entries have a platform's names is a class, unless these names may be chance. */
function sharesOfExport(folder: Item, items: readonly Item[]): readonly Share[] {
  const hasOneOwner = !differ(items.filter(isExported), (each) => shareOf(each).key);
  const mayBeChance = items.every(({ owner }) => owner?.isCertain === false);
  if (hasOneOwner && mayBeChance && hasSeveralLearners(folder)) {
    return [ambiguous(folder, "remove the numbers that look like Canvas's ids from the names")];
  }
  return items.flatMap(inClass);
}

/** Whether the entries of a folder with nameless work may belong to more than one learner. */
function mayMixLearners(items: readonly Item[]): boolean {
  const saved = items.filter(({ kind }) => kind === "saved");
  const folders = items.filter((each) => each.kind === "folder" && hasWork(each));
  return differ(saved, authorOf) || differ(folders, stemOf) || folders.some(isNamedWork);
}

/** A folder with work under at most one name wraps a class, is a class in which the others have no work, or is one learner's. */
function sharesOfOneAuthor(folder: Item, items: readonly Item[]): readonly Share[] {
  const candidates = items.filter(({ kind }) => kind !== "other");
  const [first] = candidates;
  if (first === undefined) return [shareOf(folder)];

  const inner = sharesOf(first);
  const wrapsClass = candidates.length === 1 && (inner.length > 1 || hasOwner(first));
  if (wrapsClass) return inner;
  if (isNamedLikeClass(folder)) return items.flatMap(inClass);

  // A report beside Adrift's own file is no sign of another learner.
  const documents = isNamedByAdrift(first) ? [] : items.filter(isReportOrCode);
  if (differ([...candidates, ...documents], authorOf)) {
    const note = `${folder.source} was read as a class. If it is one learner's work, grade the folder around it.`;
    return items.flatMap(inClass).map((share) => ({ note, ...share }));
  }
  const wrapsUnreadable = first.kind === "folder" && inner[0]?.item.kind === "unreadable";
  return wrapsUnreadable ? inner : [shareAround(folder, first)];
}

/** One learner's folder, with a note if the entry in it may have the learner's name. */
function shareAround(folder: Item, entry: Item): Share {
  if (entry.kind !== "folder" || stemOf(entry) === stemOf(folder) || isNamedByAdrift(entry)) return shareOf(folder);
  return { ...shareOf(folder), note: `It may also be a class whose only learner is ${stemOf(entry)}.` };
}

/** An entry of a class is one learner's, unless it is a platform's export. */
function inClass(item: Item): readonly Share[] {
  if (item.owner !== null) return [shareOf(item)];
  if (hasOwner(item)) return sharesOf(item);
  if (isNameless(item))
    return [
      { ...shareOf(item), name: stemOf(item), note: "Its owner is ambiguous. Move it into its learner's folder." },
    ];
  return [shareOfOneLearner(item)];
}

function shareOfOneLearner(item: Item): Share {
  return hasSeveralLearners(item) ? ambiguous(item) : shareOf(item);
}

function shareOf(item: Item): Share {
  const { owner, path, source } = item;
  const place = item.name === labsFolderName ? basename(dirname(path)).normalize() : stemOf(item);
  // A typed name is never part of the key, so that it cannot add to another learner's row.
  const key = join(dirname(path), owner === null ? stemOf(item) : `${owner.name}/${owner.id}`);
  return { item, key, name: owner?.name ?? (typedNameOf(item) || place || source) };
}

function ambiguous(item: Item, advice = "name each entry after --grade"): Share {
  const problem = `The layout is ambiguous. If it has several learners, ${advice}. If it has one, move all into a folder ${labsFolderName}.`;
  return shareOf({ ...item, kind: "unreadable", problem });
}

/** Whether it has saved files under different names, or work in folders with different names. */
function hasSeveralLearners(item: Item): boolean {
  if (item.kind !== "folder" || item.name === labsFolderName) return false;
  const folders = item.items.filter((each) => each.kind === "folder" && !isNameless(each));
  const overlap = (a: Item, b: Item) => stemOf(a) !== stemOf(b) && labsOf(a).some((lab) => labsOf(b).includes(lab));
  const entries = entriesOf(item).filter(isNamedWork);
  const unsigned = entries.filter((each) => each.kind === "saved" && typedNameOf(each) === "");
  const typedNames = entriesOf(item).map((each) => typedNameOf(each).toLowerCase());
  return (
    new Set(typedNames.filter(Boolean)).size > 1 ||
    differ(unsigned, ({ name }) => name.replace(/ ?\(\d+\)/, "")) ||
    new Set(entries.filter(({ kind }) => kind === "folder").map(stemOf)).size > 1 ||
    folders.some((folder) => hasSeveralLearners(folder) || folders.some((other) => overlap(folder, other)))
  );
}

/** A folder's entries. A folder such as `lab 5` or `week-2` names no learner, so its own entries take its place. */
function entriesOf(item: Item): readonly Item[] {
  if (item.kind !== "folder") return [item];
  return item.items.flatMap((each) => (/^(?:lab|week)[\W_]*\d+$/i.test(stemOf(each)) ? entriesOf(each) : [each]));
}

/** The name that a learner typed into a file of saved work, or "". */
export function typedNameOf(item: Item): string {
  return item.kind === "saved" ? item.work.name.normalize().trim().slice(0, 80) : "";
}

/** Whether it has a name from Adrift, which is the same for all learners. */
function isNameless(item: Item): boolean {
  if (item.kind === "lab" || item.kind === "code") return true;
  return /^(?:my-labs|adrift-work)[\W\d]*$/i.test(stemOf(item)) && typedNameOf(item) === "";
}

/** The teacher's own files in a class's folder. */
function isPaperwork({ kind, owner, name }: Item): boolean {
  return kind === "other" && owner === null && /^(?:readme\b|index\.html$)|\.(?:csv|xlsx|ods)$/i.test(name);
}

/** Whether it is or contains a platform's export. One name in Canvas's pattern may be chance. */
function hasOwner(item: Item): boolean {
  const items = item.kind === "folder" ? item.items : [];
  const names = new Set(items.filter(isExported).map(({ owner }) => owner?.name));
  return item.owner?.isCertain || names.size > 1 || items.some(hasOwner);
}

function labsOf(item: Item): readonly string[] {
  if (item.kind === "folder") return item.items.flatMap(labsOf);
  if (item.kind === "saved") return Object.keys(item.work.labs);
  return "lab" in item ? [item.lab.name] : [];
}

/** Whether the items have more than one key. */
function differ(items: readonly Item[], keyOf: (item: Item) => string): boolean {
  return new Set(items.map(keyOf)).size > 1;
}

const hasWork = (item: Item) => labsOf(item).length > 0;
const isNamedWork = (item: Item) => hasWork(item) && !isNameless(item);
const isNamedByAdrift = ({ name }: Item) => /^adrift\b/.test(name);
const isNamedLikeClass = (item: Item) => /^class\b|submissions$/i.test(stemOf(item));
const isReportOrCode = ({ name }: Item) => /\.(?:pdf|docx?|odt|ts|py)$/i.test(name);
const isExported = ({ owner, name }: Item) =>
  owner !== null && (owner.isCertain || !/\.(?:png|jpe?g|log)$/i.test(name));
const stemOf = ({ name }: Item) => name.replace(/\.(?:zip|json|pdf|docx|rar|7z)$/i, "");
const authorOf = (item: Item) => (item.name.startsWith("adrift-") && typedNameOf(item)) || stemOf(item);
