/** The machines and cables of a qemu bench. systemd controls the boards' processes as on a rack. */

import type { Bench, NodeName } from "../../../hardware/bench.ts";
import type { CutDirection } from "../../../sim/network/network-types.ts";
import { BenchFailure } from "../../base/bench.ts";
import type { Cabling } from "../local/cabling.ts";
import type { SupervisedProcess } from "../local/supervised-process.ts";
import { RackMachines } from "../rack/machines.ts";
import type { MachineOrder } from "../real-bench.ts";
import type { EmulatedBoard } from "./emulated-board.ts";

/** The parts of a qemu bench. */
export type EmulatedParts = {
  readonly bench: Bench;
  readonly cabling: Pick<Cabling, "cut" | "heal" | "cuts" | "setPower">;
  readonly boardOf: (name: NodeName) => Pick<EmulatedBoard, "name" | "run" | "powerOff" | "setCarrier">;
  /** The brokers with their own machine. */
  readonly brokers: ReadonlyMap<NodeName, Pick<SupervisedProcess, "start" | "kill">>;
  /** Boots a board that has no power. */
  readonly boot: (board: NodeName) => Promise<void>;
  /** Gives a board without power a new card, with which it asks to join. */
  readonly replaceCard: (board: NodeName) => Promise<void>;
};

/** Adds to a rack's machines what only emulated ones can do. */
export class EmulatedMachines extends RackMachines {
  readonly #parts: EmulatedParts;
  readonly #switchesOff = new Set<NodeName>();

  constructor(parts: EmulatedParts) {
    const { bench, cabling, boardOf, boot } = parts;
    super(bench, boardOf, {
      async switchOff(board) {
        // First, since a board without power sends no FIN.
        cabling.setPower(board, false);
        await boardOf(board).powerOff();
      },
      async switchOn(board) {
        cabling.setPower(board, true);
        await boot(board);
      },
    });
    this.#parts = parts;
  }

  async cut(cable: string, direction: CutDirection): Promise<void> {
    // No lease: the cut ends with this process.
    this.#parts.cabling.cut(cable, direction, null);
    await this.#updateCarriers();
  }

  async heal(cable: string): Promise<void> {
    this.#parts.cabling.heal(cable);
    await this.#updateCarriers();
  }

  override async order(action: MachineOrder): Promise<void> {
    switch (action.kind) {
      case "switchOff":
      case "switchOn":
        if (action.kind === "switchOn") this.#switchesOff.delete(action.switch);
        else this.#switchesOff.add(action.switch);
        this.#parts.cabling.setPower(action.switch, action.kind === "switchOn");
        return await this.#updateCarriers();
      case "stopBroker":
        return await this.#broker(action.broker).kill();
      case "startBroker":
        if (await this.#broker(action.broker).start()) return;
        throw new BenchFailure(`The broker ${action.broker} did not start.`);
      case "eraseCard":
        // A board that has only crashed still uses its card.
        await this.powerOff(action.board);
        return await this.#parts.replaceCard(action.board);
      default:
        throw new BenchFailure("A qemu bench does not support this action.");
    }
  }

  #broker(name: NodeName) {
    const broker = this.#parts.brokers.get(name);
    if (broker !== undefined) return broker;
    throw new BenchFailure(`The broker ${name} runs in a board's process, and cannot be stopped alone.`);
  }

  /** A board has one network card, so only a board with one cable can lose its carrier. */
  async #updateCarriers(): Promise<void> {
    const { bench, cabling, boardOf } = this.#parts;
    const updates = bench.boards.map(async ({ name }) => {
      const [cable, ...others] = bench.cables.filter(({ ends }) => ends.some(({ node }) => node === name));
      if (cable === undefined || others.length > 0) return;
      const isCut = cabling.cuts.some((cut) => cut.cable === cable.name && cut.direction === "both");
      await boardOf(name).setCarrier(!isCut && !cable.ends.some(({ node }) => this.#switchesOff.has(node)));
    });
    await Promise.all(updates);
  }
}
