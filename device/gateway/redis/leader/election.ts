/**
 * Elects the cache's leader: each board has an ephemeral sequential node, and the oldest one leads. A board reads its own
 * tree, so it takes over at the entry that deletes its predecessor's node.
 *
 * The nodes are children of `/zookeeper`, which ZooKeeper reserves and which always exists. A folder of their own could
 * already exist in a data folder, with any permissions and children.
 */

import type { Client, FinishedCall } from "../../../client/client.ts";
import { briefly, type Recipe, type RecipeStep } from "../../../client/coordination/recipe.ts";
import { openSession } from "../../../client/coordination/session.ts";
import {
  errorOf,
  stepResultsOf,
  treeCommand,
  treeErrorText,
  treeQuery,
} from "../../../client/coordination/tree-call.ts";
import { listOr, objectOr } from "../../../json.ts";
import { Tree } from "../../../machine/tree/index.ts";
import type { Candidate } from "../backend.ts";
import { type Context, sessionUsOf } from "./context.ts";

/** The path of a node is this, its board, a hyphen and ten digits. Its data is the board's mode. */
const candidatePrefix = "/zookeeper/cache-leader-";

const folder = "/zookeeper";
const reportsPerSession = 5;

/** A board gives up its place if it needs this many reports to apply what the tree of Raft's leader had. */
const reportsPerCheck = 15;

const beforeRetry: RecipeStep = { kind: "pause", durationUs: 1_000_000 };

/** The candidates in a tree, the leader first. */
export function candidatesIn({ nodes }: Tree): readonly (Candidate & { readonly session: number })[] {
  const candidates = [...nodes.childrenOf(folder)].flatMap((name) => {
    const path = `${folder}/${name}`;
    const node = nodes.get(path);
    if (node === undefined || !("session" in node.lifetime)) return [];
    if (!path.startsWith(candidatePrefix) || !/-\d{10}$/.test(path)) return [];
    return [
      { board: path.slice(candidatePrefix.length, -11), token: node.czxid, path, session: node.lifetime.session },
    ];
  });
  return candidates.sort((one, other) => one.token - other.token);
}

/**
 * One board's part in the election. Unlike a lock's holder, it never gives up by its own clock: the fence makes a deposed
 * leader harmless, and the session outlasts an election of Raft.
 */
export class Election {
  readonly #context: Context;
  readonly #client: Client;
  #candidates: ReturnType<typeof candidatesIn> = [];
  /** The zxid of the last change to the folder's children that `#candidates` shows. */
  #readZxid = 0;
  /** The session of this board's node. `null` as soon as it is known to be lost, or given up. */
  #session: number | null = null;
  /** A change that this board must have applied to stay a candidate, or to become one again. */
  #wantedZxid = 0;
  #reportSentUs = Number.POSITIVE_INFINITY;
  /** `null` until `join`. It waits for the call `#handle`, or else until `#resumeAtUs`. */
  #recipe: Recipe<never> | null = null;
  #handle: number | null = null;
  #resumeAtUs = Number.POSITIVE_INFINITY;
  #nowUs = 0;

  constructor(context: Context, client: Client) {
    this.#context = context;
    this.#client = client;
  }

  /** By this board's tree, the leader first. */
  get candidates(): readonly Candidate[] {
    return this.#candidates;
  }

  /** This board's position in `candidates`; -1 if it has no node that it may use. */
  get place(): number {
    return this.#candidates.findIndex(({ session }) => session === this.#session);
  }

  /** When the unanswered report of the session was sent; infinite if there is none. */
  get waitingSinceUs(): number {
    return this.#reportSentUs;
  }

  get hasJoined(): boolean {
    return this.#recipe !== null;
  }

  get nextWakeUs(): number {
    return this.#resumeAtUs;
  }

  /** Makes this board a candidate for the rest of this boot. */
  join(nowUs: number): void {
    this.#recipe = this.#campaign();
    this.#resumeAtUs = nowUs;
  }

  /** Gives up this board's node. It gets a new one, behind all others. */
  resign(): void {
    this.#session = null;
    if (this.#handle === null) this.#resumeAtUs = this.#nowUs;
  }

  /** Reads the candidates. Cheap if they have not changed. */
  read(): void {
    const tree = this.#tree();
    const zxid = tree?.nodes.get(folder)?.pzxid ?? 0;
    if (tree === null || zxid === this.#readZxid) return;
    this.#readZxid = zxid;
    const hadNode = this.place !== -1;
    this.#candidates = candidatesIn(tree);
    this.#compareModes(tree);
    if (hadNode && this.place === -1) this.resign();
  }

  wake(nowUs: number): void {
    if (nowUs >= this.#resumeAtUs) this.#resume({ type: "ok", result: null }, nowUs);
  }

  finished({ handle, outcome }: FinishedCall, nowUs: number): void {
    if (handle === this.#handle) this.#resume(outcome, nowUs);
  }

  #resume(outcome: FinishedCall["outcome"], nowUs: number): void {
    this.#nowUs = nowUs;
    const step = this.#recipe?.next(outcome).value;
    if (step === undefined) return;
    this.#handle = step.kind === "pause" ? null : this.#client.submit(step, nowUs);
    this.#resumeAtUs = step.kind === "pause" ? nowUs + step.durationUs : Number.POSITIVE_INFINITY;
  }

  *#campaign(): Recipe<never> {
    const { host } = this.#context;
    for (;;) {
      while (!this.#hasApplied()) yield briefly;
      const timeoutUs = sessionUsOf(this.#context);
      const session = yield* openSession({
        timeoutMs: timeoutUs / 1_000,
        nowUs: () => this.#nowUs,
        random: host.random,
      });
      const reason = typeof session === "string" ? session : yield* this.#stand(session.id, timeoutUs);
      this.#session = null;
      if (typeof session !== "string") yield treeCommand([{ op: "close", session: session.id }]);
      if (reason === null) continue;
      host.warn("this board cannot create its node for the cache's election", { path: candidatePrefix, reason });
      yield beforeRetry;
    }
  }

  /** Creates a node, and keeps it as long as possible. Returns why the node was refused, if it was. */
  *#stand(session: number, timeoutUs: number): Recipe<string | null> {
    const { board } = this.#context.host;
    const { mode } = this.#context.settings;
    this.#session = session;
    // A node of an earlier boot would keep its place until its session expires.
    const former = this.#candidates.filter((candidate) => candidate.board === board);
    const created = yield treeCommand([
      ...former.map(({ path }) => ({ op: "delete", path, version: -1 })),
      { op: "create", path: `${candidatePrefix}${board}-`, data: mode, kind: "ephemeral", sequential: true, session },
    ]);
    if (created.type !== "ok") return created.error;
    const error = errorOf(stepResultsOf(created.result).at(-1));
    if (error !== 0) return treeErrorText(error);
    this.#wantedZxid = Number(objectOr(created.result)["zxid"]);
    yield* this.#keepAlive(session, timeoutUs / reportsPerSession);
    return null;
  }

  *#keepAlive(session: number, everyUs: number): Recipe<void> {
    for (let count = 1; this.#session === session && (this.place !== -1 || !this.#hasApplied()); count += 1) {
      const sentUs = this.#nowUs;
      this.#reportSentUs = sentUs;
      const report = yield treeQuery({ op: "active", sessions: [session], watches: [] });
      this.#reportSentUs = Number.POSITIVE_INFINITY;
      if (this.#session !== session || (report.type === "ok" && listOr(report.result).length > 0)) return;
      if (count % reportsPerCheck === 0) {
        // A board that cannot apply the log, as with a full disk, would never notice that it leads.
        if (!this.#hasApplied()) return;
        const last = yield treeQuery({ op: "last", watches: [] });
        if (last.type === "ok") this.#wantedZxid = Number(last.result);
      }
      yield { kind: "pause", durationUs: Math.max(0, Math.floor(sentUs + everyUs - this.#nowUs)) };
    }
  }

  /** A failover to a board with another mode would silently change what replies promise. */
  #compareModes({ nodes }: Tree): void {
    const { host, settings } = this.#context;
    const other = this.#candidates.find(
      ({ board, path }) => board !== host.board && nodes.get(path)?.data !== settings.mode,
    );
    if (other === undefined) return;
    const message = "another board has a different mode of the cache, and the leader's applies; set the same on all";
    host.warn(message, { other: other.board, ownMode: settings.mode });
  }

  #hasApplied(): boolean {
    return (this.#tree()?.lastZxid ?? -1) >= this.#wantedZxid;
  }

  #tree(): Tree | null {
    const tree = this.#context.host.machine("tree");
    return tree instanceof Tree ? tree : null;
  }
}
