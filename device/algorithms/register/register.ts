/** What all registers have in common. */

import type { Json } from "../../json.ts";
import { errorCodes, type Handlers, type Node, type Program, Refusal } from "../../node/index.ts";

/** One node's access to shared values, each with a key. */
export type Register = {
  /** `null` if there is no value. */
  readonly read: (key: string, then: (value: Json) => void) => void;
  readonly write: (key: string, value: Json, then: () => void) => void;
  /** The handlers of the messages between nodes. */
  readonly handlers: Handlers;
};

/** Makes a node for the workload `lin-kv`. */
export function asNode(algorithm: (node: Node) => Register): Program {
  return (node) => {
    const { read, write, handlers } = algorithm(node);
    return {
      ...handlers,
      read({ key }, request) {
        const missing = new Refusal(errorCodes.keyDoesNotExist, `There is no ${key}.`);
        read(String(key), (value) => node.reply(request, value === null ? missing.body : { value }));
      },
      write({ key, value }, request) {
        write(String(key), value, () => node.reply(request, {}));
      },
      cas() {
        throw new Refusal(
          errorCodes.notSupported,
          "Only consensus can compare and swap: two nodes could both succeed.",
        );
      },
    };
  };
}
