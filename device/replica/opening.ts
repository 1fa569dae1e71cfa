/** Opens a board's disk, and formats it for a new member if it is empty or damaged. */

import type { MemberId } from "../raft/index.ts";
import {
  type BootRecord,
  type Damage,
  type Disk,
  formatStorage,
  type OnRecoveredPart,
  openStorage,
  type Recovered,
  type Storage,
  type StorageOptions,
} from "../storage/index.ts";
import type { BoardId } from "./identity.ts";

/** Settings for opening a disk. */
export type OpenSettings = {
  readonly disk: Disk;
  readonly cluster: string;
  readonly board: BoardId;
  readonly storage: StorageOptions;
  readonly onPart: OnRecoveredPart;
  /** Creates the identity under which the board starts over. */
  readonly createMember: () => MemberId;
  readonly rejoinAfterDamage: boolean;
};

/** Called in the order of the events. The last call is `ready` or `failed`. */
export type OpeningHandlers = {
  damaged(damage: Damage): void;
  /** Follows with `rejoinAfterDamage`. The opening continues when `erase` is called. */
  erasable(place: string, erase: () => void): void;
  reborn(member: MemberId): void;
  ready(storage: Storage, boot: BootRecord, recovered: Recovered): void;
  failed(reason: string): void;
};

/** Opens the disk. An empty disk, or a damaged one with `rejoinAfterDamage`, is formatted for a new member. */
export function open(settings: OpenSettings, handlers: OpeningHandlers): void {
  const { disk, cluster, board } = settings;
  openStorage(disk, { cluster, board }, settings.storage, settings.onPart, (opened) => {
    switch (opened.kind) {
      case "ready":
        handlers.ready(opened.storage, opened.boot, opened.recovered);
        return;
      case "empty":
        startOver(settings, handlers);
        return;
      case "damaged":
        handlers.damaged(opened.damage);
        if (settings.rejoinAfterDamage) handlers.erasable(placeOf(opened.damage), () => startOver(settings, handlers));
        else
          handlers.failed(
            `${placeOf(opened.damage)}: ${opened.damage.reason}. If the other boards have a leader, move this data directory aside to rejoin as a new member. Otherwise keep it: it may be the only copy.`,
          );
        return;
      case "refused":
        handlers.failed(`${opened.file}: ${opened.reason}`);
        return;
      case "failed":
        handlers.failed(opened.error.message);
        return;
      default:
        opened satisfies never;
    }
  });
}

/** Formats the disk under a new identity, because the votes and acknowledgements of the old one are lost. */
function startOver(settings: OpenSettings, handlers: OpeningHandlers): void {
  const { disk, cluster, board } = settings;
  const member = settings.createMember();
  formatStorage(disk, { cluster, board, member }, (formatted) => {
    if (!formatted.ok) {
      handlers.failed(formatted.error.message);
      return;
    }
    handlers.reborn(member);
    open(settings, handlers);
  });
}

function placeOf(damage: Damage): string {
  return `${damage.file} is damaged at offset ${damage.offset}`;
}
