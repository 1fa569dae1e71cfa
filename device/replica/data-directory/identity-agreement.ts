/** How a board gets the identity of its cluster: it draws one as the leader, or takes its leader's. See decision 0048. */

import { type ClusterIdentity, identityFormat, settledIdOf } from "../../cluster-identity.ts";
import { encodeCommand } from "../../machine/log-command.ts";
import type { LogIndex, Raft, Term } from "../../raft/index.ts";
import type { MemberFormats } from "../member-formats.ts";
import type { ReplicaSettings } from "../settings.ts";

/** The identity during one boot. */
export class IdentityAgreement {
  readonly #raft: Raft;
  readonly #settings: ReplicaSettings;
  readonly #formats: MemberFormats;
  /** It may not be durable yet. The id of a settled one never changes. */
  #founding: ClusterIdentity | null;
  #isUnsaved = false;
  /** The last term that this board has led without a settled identity. */
  #ledTerm: Term = 0;
  /** The first entry of that term that was sent only with the identity; `null` while there is none. */
  #settlingIndex: LogIndex | null = null;

  constructor(raft: Raft, settings: ReplicaSettings, formats: MemberFormats, stored: ClusterIdentity | null) {
    this.#formats = formats;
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
    if (raft.role !== "leader" || settledIdOf(this.#founding) !== null) return;
    const isJustElected = raft.term !== this.#ledTerm;
    this.#ledTerm = raft.term;
    if (isJustElected) this.#settlingIndex = null;
    // A member of an earlier release would acknowledge entries without storing the identity.
    if (this.#formats.common() < identityFormat) {
      this.#settlingIndex = null;
      return;
    }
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
