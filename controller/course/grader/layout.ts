/** Decides which files belong to which learner. `docs/labs/README.md` states these rules for teachers. */

import { basename, dirname, join } from "node:path";
import { labsFolderName } from "../../course/workspace.ts";
import type { Item } from "./handed-in.ts";

/** An item of one learner. Shares with the same `key` make one row. A `note` is for the teacher. */
export type Share = { readonly item: Item; readonly key: string; readonly name: string; readonly note?: string };

/** Splits an argument, which is a class or one learner's work. Returns at least one share. */
export function sharesOf(item: Item): readonly Share[] {
  if (item.kind !== "folder" || item.owner?.isCertain || item.name === labsFolderName) return [shareOf(item)];
  const items = item.items.filter((each) => !isPaperwork(each));
  const owners = new Set(items.filter(isExported).map((each) => shareOf(each).key));
  if (owners.size === 1 && items.every(({ owner }) => owner?.isCertain === false) && hasSeveralLearners(item))
    return [ambiguous(item, "remove the numbers that look like Canvas's ids from the names")];
  if (owners.size > 0) return items.flatMap(inClass);
  if (item.owner !== null) return [hasSeveralLearners(item) ? ambiguous(item) : shareOf(item)];

  const named = items.filter((each) => !isNameless(each));
  const authors = new Set(named.filter(hasWork).map(authorOf));
  if (authors.size > 1) return items.flatMap(inClass);
  if (named.length < items.length) {
    const saved = new Set(items.filter(({ kind }) => kind === "saved").map(authorOf));
    const folders = new Set(items.filter((each) => each.kind === "folder" && hasWork(each)).map(stemOf));
    const hasNamedFolder = named.some((each) => each.kind === "folder" && hasWork(each));
    return [saved.size > 1 || folders.size > 1 || hasNamedFolder ? ambiguous(item) : shareOf(item)];
  }

  const candidates = items.filter(({ kind }) => kind !== "other");
  const [first] = candidates;
  if (first === undefined) return [shareOf(item)];
  const inner = sharesOf(first);
  const wrapsClass = inner.length > 1 || hasOwner(first);
  if (candidates.length === 1 && wrapsClass) return inner;
  if (/^class\b|submissions$/i.test(stemOf(item))) return items.flatMap(inClass);
  // Notes and pictures are no sign of another learner, and nor is a report beside Adrift's own file.
  const others = items.filter(({ name }) => /\.(?:pdf|docx?|odt|ts|py)$/i.test(name) && !/^adrift\b/.test(first.name));
  if (new Set([...candidates, ...others].map(authorOf)).size > 1) {
    const note = `${item.source} was read as a class. If it is one learner's work, grade the folder around it.`;
    return items.flatMap(inClass).map((share) => ({ note, ...share }));
  }
  if (first.kind !== "folder") return [shareOf(item)];
  if (inner[0]?.item.kind === "unreadable") return inner;
  if (stemOf(first) === stemOf(item) || /^adrift\b/.test(first.name)) return [shareOf(item)];
  return [{ ...shareOf(item), note: `It may also be a class whose only learner is ${stemOf(first)}.` }];
}

/** An entry of a class is one learner's, unless it is a platform's export. */
function inClass(item: Item): readonly Share[] {
  if (item.owner !== null) return [shareOf(item)];
  if (hasOwner(item)) return sharesOf(item);
  if (isNameless(item))
    return [
      { ...shareOf(item), name: stemOf(item), note: "Its owner is ambiguous. Move it into its learner's folder." },
    ];
  return [hasSeveralLearners(item) ? ambiguous(item) : shareOf(item)];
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
  const entries = entriesOf(item).filter((each) => hasWork(each) && !isNameless(each));
  const unsigned = entries.filter((each) => each.kind === "saved" && typedNameOf(each) === "");
  const typedNames = entriesOf(item).map((each) => typedNameOf(each).toLowerCase());
  return (
    new Set(typedNames.filter(Boolean)).size > 1 ||
    new Set(unsigned.map(({ name }) => name.replace(/ ?\(\d+\)/, ""))).size > 1 ||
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

const hasWork = (item: Item) => labsOf(item).length > 0;
const isExported = ({ owner, name }: Item) =>
  owner !== null && (owner.isCertain || !/\.(?:png|jpe?g|log)$/i.test(name));
const stemOf = ({ name }: Item) => name.replace(/\.(?:zip|json|pdf|docx|rar|7z)$/i, "");
const authorOf = (item: Item) => (item.name.startsWith("adrift-") && typedNameOf(item)) || stemOf(item);
