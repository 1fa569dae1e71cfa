/**
 * Finds data that has passed through a file outside the nodes' own folders, where no fault reaches it: from one node to another,
 * from an earlier run, or from before a node's restart.
 *
 * Settings are only read, and a log is only written, so neither counts.
 */

import { dirname } from "node:path";
import type { OutsideUse } from "../../../../device/program/protocol/files.ts";
import { isWithin } from "../../../base/file-system.ts";
import type { Bypass } from "../../programs/bypass.ts";
import { foldersUpFrom } from "../../programs/project-files.ts";

/** `sharing` is why the run can have no verdict; `null` if it can. */
export type OutsideFindings = { readonly sharing: string | null; readonly bypasses: readonly Bypass[] };

/** Modules, the ledgers of timestamps, the caches of loaders and build tools, and devices hold no state of the program. */
const stateless = new RegExp(
  [
    "^/(?:dev(?!/shm/)|proc|sys)/",
    "/(?:adrift-timestamps-[^/]+|tsx-[^/]+|(?:node|v8)-compile-cache[^/]*|jiti|node_modules/\\.cache|\\.npm|__pycache__)(?:/|$)",
    "/(?:go-build[^/]*|go/telemetry|hsperfdata_[^/]*|\\.gradle|\\.m2|\\.cargo|\\.bun|\\.cache/deno)/",
  ].join("|"),
);

/** For all messages about such files. */
export const ownFolderAdvice =
  "Keep the data in the project's folder or in the directory ADRIFT_DATA, which each node has for itself.";

/** The other files of one test. */
export class OutsideFiles {
  readonly #folder: string;
  /** The uses since the last run. */
  #probed: readonly OutsideUse[] = [];
  /** What earlier runs have written. */
  readonly #leftOver = new Set<string>();
  /** Those of them that still exist, and are no logs. Their existence may be the data. */
  readonly #markers = new Set<string>();

  /** @param folder Has the nodes' temporary files, which are private and gone in the next run, but survive a power cut. */
  constructor(folder: string) {
    this.#folder = folder;
  }

  noteProbe(uses: readonly OutsideUse[]): void {
    this.#probed = [...this.#probed, ...uses.filter(({ isCopy }) => !isCopy)];
  }

  /** Takes the files that runs in other processes have changed. */
  noteLeftOver(paths: readonly string[]): void {
    for (const path of paths) this.#leftOver.add(path);
  }

  /** The files that these uses change, and that other runs can see. */
  findChanges(uses: readonly OutsideUse[]): readonly string[] {
    const paths = new Set(uses.filter((use) => isChange(use) && !use.isCopy).map(({ path }) => path));
    return [...paths].filter((path) => hasState(path) && !isWithin(path, this.#folder));
  }

  /** @param uses Those of one run, in order. */
  judgeRun(uses: readonly OutsideUse[]): OutsideFindings {
    const all = [...this.#probed, ...uses].filter(({ path }) => hasState(path));
    this.#probed = [];
    const flow = new DataFlow(all);
    const isShared = ({ path, isCopy }: OutsideUse): boolean => !isCopy && !isWithin(path, this.#folder);
    this.noteLeftOver(this.findChanges(all));
    const old = flow.readsOfOld.find(({ path }) => this.#leftOver.has(path)) ?? this.#findOldMarker(all);
    for (const { use, path } of all.filter(isShared)) {
      if (use === "write" || use === "replace") this.#markers.add(path);
      if (use === "remove") this.#markers.delete(path);
    }
    const bypasses = flow.readsAfterRestart
      .slice(0, 1)
      .map(({ node, path }): Bypass => ({ node, way: "outside files", file: path }));
    const [between] = flow.betweenNodes;
    if (between !== undefined) {
      const { reader, writer } = between;
      const sharing = `${reader} has read ${writer.path}, which ${writer.node} wrote. No fault reaches data that passes this way. ${ownFolderAdvice}`;
      return { sharing, bypasses };
    }
    if (old === undefined) return { sharing: null, bypasses };
    const sharing = `${old.node} keeps data in ${old.path}, and has read what was there before this run. ${ownFolderAdvice}`;
    return { sharing, bypasses };
  }

  /** A look at an earlier run's file that this run has not changed yet. A program may look for what it then clears away. */
  #findOldMarker(uses: readonly OutsideUse[]): OutsideUse | undefined {
    const removed = new Set(uses.filter(({ use }) => use === "remove").map(({ path }) => path));
    const old = new Set([...this.#markers].filter((path) => !foldersUpFrom(path).some((each) => removed.has(each))));
    for (const use of uses) {
      if (isChange(use)) old.delete(use.path);
      else if (old.has(use.path)) return use;
      const listed = use.use === "list" ? [...old].find((path) => dirname(path) === use.path) : undefined;
      if (listed !== undefined) return { ...use, path: listed };
    }
    return undefined;
  }
}

/** Whether a file may hold data of the program. */
export function hasState(path: string): boolean {
  return !stateless.test(path.replaceAll("\\", "/"));
}

export function isChange({ use }: OutsideUse): boolean {
  return onlyAdds(use) || use === "write" || use === "replace" || use === "remove";
}

/** Like an append, a new folder takes nothing away from other nodes. */
function onlyAdds(use: OutsideUse["use"]): boolean {
  return use === "append" || use === "mkdir";
}

function beginsContent({ use, wasEmpty }: OutsideUse): boolean {
  return use === "replace" || use === "remove" || use === "mkdir" || wasEmpty === true;
}

/** Follows each read back to the changes that it can show. */
class DataFlow {
  readonly betweenNodes: { readonly reader: string; readonly writer: OutsideUse }[] = [];
  readonly readsAfterRestart: OutsideUse[] = [];
  /** The reads of content that the run has not written. */
  readonly readsOfOld: OutsideUse[] = [];
  /** By path, the changes since the file was last replaced or removed: one of each kind for each start. */
  readonly #changes = new Map<string, Map<string, OutsideUse>>();
  /** By folder, the changed paths in it. */
  readonly #changedIn = new Map<string, Set<string>>();
  /** A node and a path, for each file that it changes at any time, and each folder above. */
  readonly #contributions: ReadonlySet<string>;

  constructor(uses: readonly OutsideUse[]) {
    this.#contributions = new Set(
      uses.filter(isChange).flatMap(({ node, path }) => foldersUpFrom(path).map((each) => `${node} ${each}`)),
    );
    for (const use of uses) {
      if (isChange(use)) this.#change(use);
      else if (use.use === "read") this.#read(use);
      else if (use.use === "look") this.#look(use.node, this.#changesOf(use.path));
      else if (use.use === "list") this.#list(use);
    }
  }

  #change(change: OutsideUse): void {
    const { node, start, use, path, wasEmpty } = change;
    const earlier = use === "replace" || use === "remove" ? undefined : this.#changes.get(path);
    this.#changes.set(path, (earlier ?? new Map()).set(`${node} ${start} ${use} ${wasEmpty}`, change));
    this.#changedIn.getOrInsert(dirname(path), new Set()).add(path);
  }

  #read(read: OutsideUse): void {
    const changes = this.#changesOf(read.path);
    const writer = changes.find(({ node }) => node !== read.node);
    if (writer !== undefined) this.betweenNodes.push({ reader: read.node, writer });
    else if (changes.some(({ start }) => start !== read.start && read.start > 0)) this.readsAfterRestart.push(read);
    if (read.start > 0 && read.wasEmpty !== true && !changes.some(beginsContent)) this.readsOfOld.push(read);
  }

  /** A logger may check the size of a common log, or whether its folder exists. */
  #look(reader: string, changes: readonly OutsideUse[]): void {
    const isLog = ({ use, path }: OutsideUse) => onlyAdds(use) && this.#contributions.has(`${reader} ${path}`);
    const writer = changes.find((change) => change.node !== reader && !isLog(change));
    if (writer !== undefined) this.betweenNodes.push({ reader, writer });
  }

  #list({ node, path }: OutsideUse): void {
    const below = [...(this.#changedIn.get(path) ?? [])].flatMap((each) => this.#changesOf(each));
    this.#look(node, [...this.#changesOf(path), ...below.filter(({ use }) => use !== "remove")]);
  }

  /** A file that was not changed itself may have come or gone with a folder above. */
  #changesOf(path: string): readonly OutsideUse[] {
    const own = this.#changes.get(path);
    if (own !== undefined) return [...own.values()];
    const above = foldersUpFrom(path).flatMap((folder) => [...(this.#changes.get(folder)?.values() ?? [])]);
    return above.filter(({ use }) => !onlyAdds(use));
  }
}
