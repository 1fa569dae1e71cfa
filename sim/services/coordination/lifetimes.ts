/** Measures in the world's time how long nodes with a TTL have lived. */

import type { Tree } from "../../../device/machine/tree/index.ts";

/** The nodes with a TTL, as the first board that applies an entry has them. */
export class Lifetimes {
  readonly #untilUs = new Map<string, number>();

  /** Follows the tree's latest entry. Describes the nodes that it deleted before their time. */
  applied(tree: Tree, nowUs: number): readonly string[] {
    const early: string[] = [];
    for (const { path, kind } of tree.latest.steps.flatMap(({ changes }) => changes)) {
      const lifetime = tree.nodes.get(path)?.lifetime;
      if (kind === "deleted") {
        const leftUs = (this.#untilUs.get(path) ?? 0) - nowUs;
        if (leftUs > 0) early.push(`${path} was deleted ${Math.ceil(leftUs / 1_000)} ms before the end of its TTL`);
        this.#untilUs.delete(path);
      } else if (lifetime?.kind === "ttl") {
        this.#untilUs.set(path, nowUs + 1_000 * lifetime.ttlMs);
      }
    }
    return early;
  }
}
