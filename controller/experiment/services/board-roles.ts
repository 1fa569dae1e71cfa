/** Collects the changes of the boards' roles in a service. */

import type { Bench } from "../../../hardware/model.ts";
import type { BoardRole } from "./findings.ts";

export type Role = Omit<BoardRole, "atUs" | "board">;

export class BoardRoles {
  /** In chronological order. */
  readonly changes: BoardRole[] = [];
  /** The words of each board's latest change. */
  readonly #latest = new Map<string, string>();

  constructor({ boards }: Bench, first: string) {
    for (const { name } of boards) this.#latest.set(name, "");
    this.update(0, () => ({ words: first, leads: false }));
  }

  /** Asks for the role of each board from `atUs` on. */
  update(atUs: number, roleOf: (board: string) => Role): void {
    for (const [board, before] of this.#latest) {
      const role = roleOf(board);
      if (role.words === before) continue;
      this.#latest.set(board, role.words);
      this.changes.push({ atUs, board, ...role });
    }
  }
}
