/** A damaged data directory that its board may erase, while it waits for a majority that does not need what is left on it. */

import type { PeerMessage } from "../../transport/protocol.ts";
import type { Stamp } from "../../transport/stamp.ts";
import { type BoardId, createIncarnation } from "../identity.ts";
import type { ReplicaSettings } from "../settings.ts";
import { MajorityProbe } from "./majority-probe.ts";

/** The wait during one boot. */
export class DamagedDirectory {
  /** Where the damage is, for people. */
  readonly damage: string;
  /** Under an incarnation that no member draws. With the cluster's identity, no other cluster answers the probe. */
  readonly stamp: Stamp;
  readonly strangers: ReadonlySet<BoardId> = new Set();
  readonly probe: MajorityProbe;
  readonly #erase: () => void;

  /** `id`: the identity in the file `peers`, if that is left. */
  constructor(settings: ReplicaSettings, id: string | null, damage: string, erase: () => void) {
    const member = createIncarnation(settings.board, 0);
    this.damage = damage;
    this.stamp = {
      member,
      life: 0,
      started: 0,
      saved: 0,
      ...(id === null ? { founding: null, isBlank: true } : { founding: { id } }),
    };
    this.probe = new MajorityProbe(settings, member);
    this.#erase = erase;
  }

  receive(message: PeerMessage): void {
    if (this.probe.isConfirmedBy(message)) this.#erase();
  }
}
