/**
 * What applications do with ZooKeeper's clients, request by request as in kazoo's and Curator's recipes.
 *
 * A recipe is a generator: it yields what it waits for. After a lost connection it starts again from the beginning, and
 * finds out what has become of its earlier requests.
 */

import { type Asked, readStat } from "../../../device/gateway/zookeeper/client-codec.ts";
import { treeError } from "../../../device/machine/tree/index.ts";
import type { Random } from "../../../device/random.ts";
import type { Answer } from "./stock-client.ts";

/** What a recipe waits for. */
export type Wish =
  /** The answers to all these requests, which are sent at once. */
  | { readonly kind: "answers"; readonly to: readonly Asked[] }
  /** An event that has arrived since the recipe last waited for one. */
  | { readonly kind: "event" }
  | { readonly kind: "pause"; readonly us: number }
  /** The process freezes. Afterwards the recipe continues before the client handles what it has received. */
  | { readonly kind: "freeze"; readonly us: number };

/** A running recipe. */
export type Recipe<Result = void> = Generator<Wish, Result, readonly Answer[]>;

/** The client for which a recipe runs. */
export type RecipeContext = {
  readonly name: string;
  readonly random: Random;
  readonly session: number;
  /** Data that shows the order of this client's writes. */
  nextData(): string;
  /** How long to freeze now; usually 0. */
  freezeUs(): number;
  /** The client holds a lock. `token` increases with every holder. */
  acquired(lock: string, token: number): void;
  released(): void;
  /** Writes to a resource outside the tree that the lock protects. */
  writeToResource(lock: string, token: number): void;
  /** Called each time the recipe succeeds. */
  succeeded(): void;
};

/** All recipes. */
export const recipes = {
  /** Waits in line for a lock. Each contender watches only the one before it, so that a release wakes one client. */
  lock: (context: RecipeContext) => contend(context, "/lock", 150_000),

  /** Elects a leader: like `lock`, but the holder keeps it for longer. */
  election: (context: RecipeContext) => contend(context, "/election", 1_000_000),

  /** Adds an item to a queue and takes the first one, in a transaction that also counts it. */
  *queue(context: RecipeContext): Recipe {
    const items = "/queue";
    yield* createFolder(context, items);
    yield* createFolder(context, "/taken");
    for (;;) {
      yield* ask({ type: "create", path: `${items}/item-`, data: context.nextData(), mode: "sequential" });
      for (let isTaken = false; !isTaken;) {
        const [first] = yield* childrenOf(items, true);
        if (first === undefined) yield { kind: "event" };
        else isTaken = yield* take(context, `${items}/${first}`);
      }
      context.succeeded();
      yield { kind: "pause", us: context.random.between(1_000, 300_000) };
    }
  },

  /** Closes a barrier for a moment, or waits until it is open. */
  *barrier(context: RecipeContext): Recipe {
    const path = "/barrier";
    for (;;) {
      const { error } = yield* ask({ type: "create", path, data: context.nextData(), mode: "ephemeral" });
      if (error === 0) {
        yield { kind: "pause", us: context.random.between(1_000, 300_000) };
        yield* ask({ type: "delete", path });
      } else {
        yield* waitUntilDeleted(context, path);
      }
      context.succeeded();
      yield { kind: "pause", us: context.random.between(1_000, 300_000) };
    }
  },

  /** Writes to a node that it watches, several times without waiting for the answers, and reads it again. */
  *register(context: RecipeContext): Recipe {
    const path = "/register";
    const write = (): Asked => ({ type: "setData", path, data: context.nextData() });
    yield* createFolder(context, path);
    for (;;) {
      yield* ask({ type: "getData", path, watch: true });
      yield { kind: "answers", to: [write(), write(), write()] };
      yield {
        kind: "answers",
        to: [
          { type: "sync", path },
          { type: "getData", path },
        ],
      };
      context.succeeded();
      yield { kind: "pause", us: context.random.between(1_000, 300_000) };
    }
  },

  /** Creates a node with a TTL, may renew it, and waits until the cluster deletes it. */
  *lease(context: RecipeContext): Recipe {
    const { random } = context;
    const path = `/lease-${context.name}`;
    for (;;) {
      yield* ask({ type: "createTtl", path, data: context.nextData(), mode: "ttl", ttlMs: random.between(500, 3_000) });
      while (random.chance(1, 3)) {
        yield { kind: "pause", us: random.between(1_000, 2_000_000) };
        yield* ask({ type: "setData", path, data: context.nextData() });
      }
      yield* waitUntilDeleted(context, path);
      context.succeeded();
    }
  },
} as const satisfies Readonly<Record<string, (context: RecipeContext) => Recipe>>;

/** The name of a recipe. */
export type RecipeName = keyof typeof recipes;

/** The names of the recipes in which clients compete. */
export const recipeNames: readonly RecipeName[] = ["lock", "election", "queue", "barrier", "register"];

function* ask(to: Asked): Recipe<Answer> {
  const [answer] = yield { kind: "answers", to: [to] };
  if (answer === undefined) throw new Error("A recipe continued without an answer.");
  return answer;
}

function* createFolder(context: RecipeContext, path: string): Recipe {
  yield* ask({ type: "create", path, data: context.nextData() });
}

/** The names of a node's children, in the order of their numbers. */
function* childrenOf(path: string, watch = false): Recipe<readonly string[]> {
  const { error, record } = yield* ask({ type: "getChildren", path, watch });
  return error === 0
    ? record.list((reader) => reader.string()).sort((one, other) => numberOf(one) - numberOf(other))
    : [];
}

function numberOf(name: string): number {
  return Number(name.slice(-10));
}

function* waitUntilDeleted({ session }: RecipeContext, path: string): Recipe {
  for (;;) {
    const { error, record } = yield* ask({ type: "exists", path, watch: true });
    if (error !== 0) return;
    // After a lost connection, the client may find its own node.
    if (readStat(record).ephemeralOwner === session) yield* ask({ type: "delete", path });
    else yield { kind: "event" };
  }
}

/** Takes an item. Returns `false` if another client was faster. */
function* take(context: RecipeContext, path: string): Recipe<boolean> {
  const count = { type: "setData", path: "/taken", data: context.nextData() } as const;
  const { record } = yield* ask({ type: "multi", operations: [count, { type: "delete", path }] });
  // The header of the first result contains its type, or -1 if the transaction failed.
  return record.int() !== -1;
}

function* contend(context: RecipeContext, folder: string, holdUsMax: number): Recipe {
  const { random } = context;
  yield* createFolder(context, folder);
  for (;;) {
    const { path, token } = yield* waitInLine(context, folder);
    context.acquired(folder, token);
    for (let left = random.between(1, 4); left > 0; left -= 1) {
      context.writeToResource(folder, token);
      const us = context.freezeUs();
      yield us > 0 ? { kind: "freeze", us } : { kind: "pause", us: random.between(1_000, holdUsMax) };
    }
    context.released();
    yield* ask({ type: "delete", path });
    context.succeeded();
    yield { kind: "pause", us: random.between(1_000, 100_000) };
  }
}

/** Waits until the client's own node is first in line. Returns its path and fencing token. */
function* waitInLine(
  context: RecipeContext,
  folder: string,
): Recipe<{ readonly path: string; readonly token: number }> {
  // A node of an earlier session is not the client's own, although it may still exist.
  const prefix = `${context.name}-${context.session}-`;
  for (;;) {
    const names = yield* childrenOf(folder);
    const place = names.findIndex((name) => name.startsWith(prefix));
    const path = `${folder}/${names[place] ?? prefix}`;
    if (place === -1) {
      yield* ask({ type: "create", path, data: context.nextData(), mode: "ephemeralSequential" });
    } else if (place === 0) {
      const { error, record } = yield* ask({ type: "exists", path });
      if (error === 0) return { path, token: readStat(record).czxid };
    } else {
      const before = yield* ask({ type: "getData", path: `${folder}/${names[place - 1]}`, watch: true });
      if (before.error !== treeError.noNode) yield { kind: "event" };
    }
  }
}
