/** How a board gets the identity of its cluster: it draws one as the leader, or takes its leader's. See decision 0048. */

import { type Founding, foundingFormat, settledIdOf } from "../../cluster-identity.ts";
import { encodeCommand } from "../../machine/log-command.ts";
import type { LogIndex, Raft, Term } from "../../raft/index.ts";
import type { MemberFormats } from "../member-formats.ts";
import type { ReplicaSettings } from "../settings.ts";

/** The identity during one boot. */
export class ClusterIdentity {
  readonly #raft: Raft;
  readonly #settings: ReplicaSettings;
  readonly #formats: MemberFormats;
  /** It may not be durable yet. The id of a settled one never changes. */
  #founding: Founding | null;
  #isUnsaved = false;
  /** The last term that this board has led without a settled identity. */
  #ledTerm: Term = 0;
  /** The first entry of that term that was sent only with the identity; `null` while there is none. */
  #settlingIndex: LogIndex | null = null;

  constructor(raft: Raft, settings: ReplicaSettings, formats: MemberFormats, stored: Founding | null) {
    this.#formats = formats;
    this.#raft = raft;
    this.#settings = settings;
    this.#founding = stored;
  }

  get founding(): Founding | null {
    return this.#founding;
  }

  /** Call before the core gets a message from the leader of its own or a later term. */
  follow(leaders: Founding | null): void {
    const own = this.#founding;
    if (leaders === null || settledIdOf(own) !== null) return;
    if (leaders.id !== own?.id || !leaders.isTentative) this.#set(leaders);
  }

  /** Takes the lineage from another member. A board that joined with an earlier release has stored only the id. */
  complete(others: Founding | null): void {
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
    if (this.#formats.common() < foundingFormat) {
      this.#settlingIndex = null;
      return;
    }
    const { isTentative: _, ...settled } = this.#founding ?? this.#draw(isJustElected && raft.termAt(1) === raft.term);
    this.#settlingIndex ??= isJustElected ? raft.lastIndex : this.#proposeAnything();
    if (this.#settlingIndex === null) return;
    if (this.#settings.memberRules.maySettleIdentity(this.#settlingIndex, raft.commitIndex)) this.#set(settled);
  }

  /** The identity, once after each change. The caller saves it with the effects of the same drain. */
  takeUnsaved(): Founding | null {
    if (!this.#isUnsaved) return null;
    this.#isUnsaved = false;
    return this.#founding;
  }

  #draw(isNewCluster: boolean): Founding {
    const id = this.#settings.random.fork("founding").between(0, Number.MAX_SAFE_INTEGER).toString(16);
    const founding: Founding = { id, isTentative: true, ...(!isNewCluster && { isInherited: true }) };
    this.#set(founding);
    return founding;
  }

  /** An idle cluster commits nothing by itself. The session of this entry expires unused. */
  #proposeAnything(): LogIndex | null {
    const { board, clock } = this.#settings;
    const proposed = this.#raft.propose(encodeCommand({ kind: "register", client: board, timeMs: clock.wallMs() }));
    return proposed.ok ? proposed.index : null;
  }

  #set(founding: Founding): void {
    this.#founding = founding;
    this.#isUnsaved = true;
  }
}
