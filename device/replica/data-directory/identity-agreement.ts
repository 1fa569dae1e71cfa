/**
 * Gives all boards of a cluster the same random ID, by which they recognize data directories of other clusters. A log entry would
 * come too late, because Raft compares logs before it applies them. Instead, a leader without an ID draws a tentative one and
 * sends it with every payload, and followers store it before that leader's entries. See decision 0048.
 *
 * The leader settles the ID once an entry that was only ever sent with it has committed. Every later leader has that entry, and
 * so the ID. A tentative ID yields to the current leader's, but a settled ID never changes.
 *
 * For example, pi-1 wins term 1 and draws the ID a3f, but is cut off before any follower receives it. pi-2 wins term 2, draws
 * 7c0, and settles it when its first entry commits with pi-3. When pi-1 returns, it replaces its tentative a3f with 7c0. Had pi-2
 * received a3f before its election, it would have kept and settled that ID.
 */

import { type ClusterIdentity, settledIdOf } from "../../cluster-identity.ts";
import { encodeCommand } from "../../machine/log-command.ts";
import type { LogIndex, Raft, Term } from "../../raft/index.ts";
import type { ReplicaSettings } from "../settings.ts";

/** The identity during one boot. */
export class IdentityAgreement {
  readonly #raft: Raft;
  readonly #settings: ReplicaSettings;
  /** It may not be durable yet. The id of a settled one never changes. */
  #founding: ClusterIdentity | null;
  #isUnsaved = false;
  /** The last term that this board has led without a settled identity. */
  #ledTerm: Term = 0;
  /** The first entry of that term that was sent only with the identity; `null` while there is none. */
  #settlingIndex: LogIndex | null = null;

  constructor(raft: Raft, settings: ReplicaSettings, stored: ClusterIdentity | null) {
    this.#raft = raft;
    this.#settings = settings;
    this.#founding = stored;
  }

  get founding(): ClusterIdentity | null {
    return this.#founding;
  }

  /** Call before the core gets a message from the leader of its own or a later term. */
  follow(leaders: ClusterIdentity | null): void {
    const own = this.#founding;
    if (leaders === null || settledIdOf(own) !== null) return;
    if (leaders.id !== own?.id || !leaders.isTentative) this.#set(leaders);
  }

  /** Takes the lineage from another member. A board that joined with an earlier release has stored only the id. */
  complete(others: ClusterIdentity | null): void {
    const own = this.#founding;
    if (others?.lineage !== undefined && others.id === own?.id && own.lineage === undefined) this.#set(others);
  }

  /** Call before each drain of the core. A leader draws the identity, and settles it. */
  lead(): void {
    const raft = this.#raft;
    if (raft.role !== "leader" || !this.#settings.memberRules.needsIdentity(this.#founding)) return;
    const isJustElected = raft.term !== this.#ledTerm;
    this.#ledTerm = raft.term;
    if (isJustElected) this.#settlingIndex = null;
    const { isTentative: _, ...settled } = this.#founding ?? this.#draw(isJustElected && raft.termAt(1) === raft.term);
    this.#settlingIndex ??= isJustElected ? raft.lastIndex : this.#proposeAnything();
    if (this.#settlingIndex === null) return;
    if (this.#settings.memberRules.maySettleIdentity(this.#settlingIndex, raft.commitIndex)) this.#set(settled);
  }

  /** The identity, once after each change. The caller saves it with the effects of the same drain. */
  takeUnsaved(): ClusterIdentity | null {
    if (!this.#isUnsaved) return null;
    this.#isUnsaved = false;
    return this.#founding;
  }

  #draw(isNewCluster: boolean): ClusterIdentity {
    const id = this.#settings.random.fork("founding").between(0, Number.MAX_SAFE_INTEGER).toString(16);
    const founding: ClusterIdentity = { id, isTentative: true, ...(!isNewCluster && { isInherited: true }) };
    this.#set(founding);
    return founding;
  }

  /** An idle cluster commits nothing by itself. The session of this entry expires unused. */
  #proposeAnything(): LogIndex | null {
    const { board, clock } = this.#settings;
    const proposed = this.#raft.propose(encodeCommand({ kind: "register", client: board, timeMs: clock.wallMs() }));
    return proposed.ok ? proposed.index : null;
  }

  #set(founding: ClusterIdentity): void {
    this.#founding = founding;
    this.#isUnsaved = true;
  }
}
