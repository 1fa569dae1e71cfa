/** The client's access to the nodes of the tree, which stock ZooKeeper clients see too. */

import { latestChange, nextChanges, type TreeChange } from "../client/coordination/changes.ts";
import {
  errorOf,
  parentSteps,
  stepResultsOf,
  treeCommand,
  treeError,
  treeErrorText,
  treeQuery,
} from "../client/coordination/tree-call.ts";
import { type Json, type JsonObject, listOr, objectOr } from "../json.ts";
import type { ReadMode } from "../transport/protocol.ts";
import { DefiniteError, IndefiniteError, resultOf } from "./client-errors.ts";
import type { RecipeDriver } from "./recipe-driver.ts";

/** A node of the tree. */
export type TreeNode = {
  /** `null` differs from empty data. Bytes that are not UTF-8 are replaced. */
  readonly data: string | null;
  /** The number of changes of the data. */
  readonly version: number;
  /** The change that created the node: the fencing token of a lock's holder. */
  readonly czxid: number;
  /** The last change of the data. */
  readonly mzxid: number;
  /** The session with which the node ends; `null`: none. */
  readonly session: number | null;
  /** The number of its children. */
  readonly children: number;
};

/** The nodes of the tree. Operations reject like those on keys. */
export type TreeNodes = {
  /** Returns a node; `null` if there is none. */
  get(path: string, options?: { readonly mode?: ReadMode }): Promise<TreeNode | null>;
  /** Returns the names of a node's children, sorted; `null` if there is no such node. */
  list(path: string, options?: { readonly mode?: ReadMode }): Promise<readonly string[] | null>;
  /** Sets a node's data. Without `version` it creates the node and those above it, if they do not exist. */
  set(path: string, data: string, options?: { readonly version?: number }): Promise<void>;
  /** Deletes a node without children. */
  delete(path: string, options?: { readonly version?: number }): Promise<void>;
  /**
   * Deletes a node and all below it. A large subtree takes several commands: if a later one fails, it rejects with an
   * `IndefiniteError` that says how many nodes were deleted.
   */
  deleteAll(path: string): Promise<void>;
  /**
   * Returns all changes of a node and of those below it, in order and without gaps, until the client is closed.
   *
   * `after` is the `zxid` of the last change that you have seen, such as a node's `mzxid`. Default: the latest one.
   *
   * @throws {ChangesLostError} if the cluster no longer has the changes after `after`.
   */
  watch(path: string, options?: { readonly after?: number }): AsyncGenerator<TreeChange, void>;
};

/** The cluster keeps only the latest changes. Read the nodes again, then watch from there on. */
export class ChangesLostError extends Error {
  override readonly name = "ChangesLostError";
  /** The cluster has all changes after this one. */
  readonly oldest: number;

  constructor(after: number, oldest: number) {
    super(
      `The changes after ${after} are no longer stored, only those after ${oldest}. Read the nodes again, then watch ` +
        "from the latest change.",
    );
    this.oldest = oldest;
  }
}

/** The tree of a connected client. */
export class ClientTree implements TreeNodes {
  readonly #driver: RecipeDriver;

  constructor(driver: RecipeDriver) {
    this.#driver = driver;
  }

  async get(path: string, { mode }: { readonly mode?: ReadMode } = {}): Promise<TreeNode | null> {
    const result = await this.#query(`get ${path}`, { op: "get", path }, mode);
    if (result === null) return null;
    const { data = null, session = null, ...rest } = objectOr(result);
    const numberOf = (name: string): number => Number(rest[name]);
    return {
      data: textOf(data),
      version: numberOf("version"),
      czxid: numberOf("czxid"),
      mzxid: numberOf("mzxid"),
      session: typeof session === "number" ? session : null,
      children: numberOf("children"),
    };
  }

  async list(path: string, { mode }: { readonly mode?: ReadMode } = {}): Promise<readonly string[] | null> {
    const names = await this.#query(`list ${path}`, { op: "list", path }, mode);
    return Array.isArray(names) ? names.map(String) : null;
  }

  async set(path: string, text: string, { version = anyVersion }: { readonly version?: number } = {}): Promise<void> {
    const data = dataOf(text);
    for (;;) {
      const error = await this.#execute("set", path, [{ op: "setData", path, data, version }]);
      if (error === 0) return;
      if (error !== treeError.noNode || version !== anyVersion) throw refusal("set", path, error);
      const failed = await this.#execute("set", path, [...parentSteps(path), { op: "create", path, data }]);
      if (failed === 0) return;
      // Another client was faster.
      if (failed !== treeError.nodeExists) throw refusal("set", path, failed);
    }
  }

  async delete(path: string, { version = anyVersion }: { readonly version?: number } = {}): Promise<void> {
    const error = await this.#execute("delete", path, [{ op: "delete", path, version }]);
    if (error !== 0) throw refusal("delete", path, error);
  }

  async deleteAll(path: string): Promise<void> {
    // The first attempt also finds a node that cannot be deleted at all, before anything below it is.
    const error = await this.#execute("delete", path, [{ op: "delete", path, version: anyVersion }]);
    if (error === 0) return;
    if (error !== treeError.notEmpty) throw refusal("delete", path, error);
    const paths = (await this.#subtreeOf(path)).reverse();
    let deleted = 0;
    for (const batch of batchesOf(paths)) {
      const operations = batch.map((each) => ({ op: "delete", path: each, version: anyVersion }));
      try {
        const failed = await this.#execute("delete", path, [{ op: "multi", operations }]);
        if (failed !== 0) throw refusal("delete", path, failed);
      } catch (failure) {
        if (deleted === 0 || !(failure instanceof DefiniteError)) throw failure;
        throw new IndefiniteError(`${deleted} of ${paths.length} nodes were deleted. Then ${failure.message}`);
      }
      deleted += batch.length;
    }
  }

  async *watch(path: string, { after }: { readonly after?: number } = {}): AsyncGenerator<TreeChange, void> {
    for (let seen = after ?? (await this.#driver.run(latestChange())); seen !== null;) {
      const next = await this.#driver.run(nextChanges(path, seen));
      if (next === null) return;
      if ("oldest" in next) throw new ChangesLostError(seen, next.oldest);
      yield* next.changes;
      seen = next.zxid;
    }
  }

  /** The paths of a node and of all below it, each parent before its children. */
  async #subtreeOf(top: string): Promise<string[]> {
    const paths = [top];
    for (let listed = 0; listed < paths.length;) {
      const parents = paths.slice(listed, listed + listsAtOnceMax);
      const lists = await Promise.all(parents.map((parent) => this.list(parent)));
      for (const [at, names] of lists.entries()) for (const name of names ?? []) paths.push(`${parents[at]}/${name}`);
      listed += parents.length;
    }
    return paths;
  }

  async #query(what: string, query: JsonObject, mode?: ReadMode): Promise<Json> {
    return resultOf(await this.#driver.submit(treeQuery(query, mode)), what, "Try again.", "failed");
  }

  /** Executes steps and returns the error of the last one; 0 if there is none. */
  async #execute(what: string, path: string, steps: readonly JsonObject[]): Promise<number> {
    const outcome = await this.#driver.submit(treeCommand(steps));
    const result = resultOf(outcome, `${what} ${path}`, `Read ${path} before you do it again.`);
    const last = stepResultsOf(result).at(-1) ?? {};
    const results = [last, ...listOr(last["operations"]).map(objectOr)];
    return results.map(errorOf).find((error) => error !== 0) ?? 0;
  }
}

const anyVersion = -1;
const listsAtOnceMax = 64;

/** The approximate size of one command of `deleteAll`, in characters. Each deletion adds 40 to its path. */
const batchLengthMax = 64 * 1_024;

function* batchesOf(paths: readonly string[]): Generator<readonly string[]> {
  let batch: string[] = [];
  let length = 0;
  for (const path of paths) {
    batch.push(path);
    length += 40 + path.length;
    if (length < batchLengthMax) continue;
    yield batch;
    batch = [];
    length = 0;
  }
  if (batch.length > 0) yield batch;
}

function refusal(what: string, path: string, error: number): DefiniteError {
  return new DefiniteError(`${what} ${path} had no effect: ${treeErrorText(error)}`);
}

/** Data as it stands in the log: ASCII as it is, anything else in base64. */
export function dataOf(text: string): Json {
  return /[\u0080-\uffff]/.test(text) ? { base64: Buffer.from(text).toString("base64") } : text;
}

function textOf(data: Json): string | null {
  if (data === null || typeof data === "string") return data;
  const { base64 } = objectOr(data);
  return Buffer.from(String(base64), "base64").toString();
}
