/** Checks that the cuts of a rack separate its boards: beforehand by their links, and afterwards by their connections. */

import { networkInterfaces } from "node:os";
import { messageOf } from "../../../device/errors.ts";
import type { Bypasses } from "../../base/bench.ts";
import { driverOf } from "../../experiment/devices.ts";
import { cutShowsWithinUs } from "../bench-driver.ts";
import type { CableDetector } from "../cable-detector.ts";
import type { BoardTable } from "../cluster/board-table.ts";
import type { CommandHost } from "../cutters/cutter-context.ts";
import type { BenchSettings } from "../real-bench.ts";
import { type Time, waitUntil } from "../time.ts";
import { type Link, readLinks } from "./board-links.ts";
import { describeBypass, findBypasses, type Survey, wifiOffCommand } from "./find-bypasses.ts";

/** The rack whose cuts are checked. */
export type BypassParts = Pick<BenchSettings, "bench" | "log" | "isInterrupted"> & {
  readonly hostOf: (board: string) => Pick<CommandHost, "name" | "run">;
  readonly boards: Pick<BoardTable, "rows">;
  readonly detector: Pick<CableDetector, "isBypassed">;
  readonly time: Time;
};

/** The checks of one opened rack. */
export class RackBypasses implements Bypasses {
  readonly #parts: BypassParts;
  /** Whether the first attempt to read each board has worked. Without a login, each further one could delay a cut by seconds. */
  readonly #isReadable = new Map<string, boolean>();

  constructor(parts: BypassParts) {
    this.#parts = parts;
  }

  async predict(cables: readonly string[]): Promise<readonly string[]> {
    const { bench } = this.#parts;
    // Brokers withhold messages on whatever link they arrive.
    const cut = cables.filter((cable) => driverOf(bench, cable) !== "broker");
    if (cut.length === 0) return [];
    const bypasses = findBypasses(bench, await this.#survey());
    const isAffected = bypasses.some((bypass) => bypass.cables.some((cable) => cut.includes(cable)));
    return isAffected ? bypasses.map(describeBypass) : [];
  }

  isBypassed(cable: string): boolean {
    return this.#parts.detector.isBypassed(cable);
  }

  async confirm(cable: string): Promise<string | null> {
    const { bench, time, isInterrupted } = this.#parts;
    const isOver = () => !this.isBypassed(cable) || isInterrupted?.() === true;
    if (await waitUntil(isOver, cutShowsWithinUs(bench), time)) return null;
    const ends = bench.cables.find(({ name }) => name === cable)?.ends ?? [];
    const boards = ends.map(({ node }) => node).filter((node) => bench.boards.some(({ name }) => name === node));
    const guess = `${boards.join(" or ")} has another link. If it is Wi-Fi, switch it off there with "${wifiOffCommand}".`;
    const cause = (await this.predict([cable])).join(" ") || guess;
    return `The cable ${cable} has no carrier, but the boards are still connected. ${cause}`;
  }

  async #survey(): Promise<Survey> {
    const read = await Promise.all(
      this.#reachableBoards().map(async (board) => {
        const links = await this.#read(board);
        return links === null ? [] : [[board, links] as const];
      }),
    );
    const own = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses);
    return { links: new Map(read.flat()), ownAddresses: own.map(({ address }) => address) };
  }

  #reachableBoards(): readonly string[] {
    const { bench, boards } = this.#parts;
    const online = boards.rows().flatMap(({ board, presence }) => (presence === "online" ? [board] : []));
    return bench.boards.flatMap(({ name, address }) =>
      address !== null && online.includes(name) && this.#isReadable.get(name) !== false ? [name] : [],
    );
  }

  async #read(board: string): Promise<readonly Link[] | null> {
    const { hostOf, log } = this.#parts;
    try {
      const links = await readLinks(hostOf(board));
      this.#isReadable.set(board, true);
      return links;
    } catch (error) {
      if (this.#isReadable.has(board)) return null;
      this.#isReadable.set(board, false);
      log(`Only a cut will show whether another link bypasses the cable of ${board}. ${messageOf(error)}`);
      return null;
    }
  }
}
