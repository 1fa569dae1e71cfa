/** Adds and removes boards in the `board.yaml` of a board that already runs. */

import { isDeepStrictEqual } from "node:util";
import { isSeq, parseDocument, visit } from "yaml";
import type { BoardConfiguration } from "../../../../device/board/configuration/configuration.ts";
import { enabledPorts } from "../../../../device/board/configuration/enabled-ports.ts";
import {
  defaultConfigurationPath,
  parseBoardConfiguration,
} from "../../../../device/board/configuration/read-configuration.ts";
import { messageOf } from "../../../../device/errors.ts";
import type { Board } from "../../../../hardware/bench.ts";
import { BenchFailure } from "../../../base/bench.ts";
import type { BrokerAddress } from "../../cluster/access.ts";

/**
 * Returns the text with these boards, the brokers of their inboxes, and their addresses for the ports' clients; the same text
 * if it has them already. Everything else stays.
 *
 * @throws {BenchFailure} if the text is not a board's configuration
 */
export function withBoards(boards: readonly Board[], brokers: readonly BrokerAddress[], text: string): string {
  const present = configurationIn(text);
  const document = parseDocument(text);
  let isChanged = false;

  function merge<Item>(
    path: readonly string[],
    key: keyof Item,
    items: readonly Item[],
    wanted: readonly Item[],
  ): void {
    const merged = [...new Map([...items, ...wanted].map((item) => [item[key], item])).values()];
    if (isDeepStrictEqual(merged, items)) return;
    document.setIn(path, document.createNode(merged));
    isChanged = true;
  }

  const others = boards.filter(({ name }) => name !== present.board);
  const entries = others.map(({ name, inbox }) => ({ name, inbox }));
  merge(["boards"], "name", present.boards, entries);
  // The board may reach the broker of its own inbox at another address than the controller does.
  const ownInbox = present.boards.find(({ name }) => name === present.board)?.inbox;
  const inboxes = brokers.filter(({ name }) => name !== ownInbox && others.some(({ inbox }) => inbox === name));
  merge(["brokers"], "name", present.brokers, inboxes);
  for (const { protocol, settings } of enabledPorts(present)) {
    const { port, addresses = [] } = settings;
    const wanted = others.flatMap(({ name, address }) =>
      address === null ? [] : [{ board: name, host: address, port }],
    );
    if (addresses.length > 0) merge([protocol.name, "addresses"], "board", addresses, wanted);
  }
  // Without this key, a board of an earlier release would count the new boards as voters at once.
  document.set("founders", document.createNode(present.founders));
  return isChanged ? document.toString({ lineWidth: 0 }) : text;
}

/** Returns the text without these boards, and without the brokers that only they needed and `brokers` lacks. Throws as above. */
export function withoutBoards(gone: readonly string[], brokers: readonly BrokerAddress[], text: string): string {
  if (gone.length === 0) return text;
  const present = configurationIn(text);
  const boards = present.boards.filter(({ name }) => !gone.includes(name));
  if (boards.length === present.boards.length) return text;
  const needed = [...brokers.map(({ name }) => name), ...boards.map(({ inbox }) => inbox), present.serves?.broker];
  const document = parseDocument(text);
  document.set("founders", document.createNode(present.founders));
  document.set("boards", document.createNode(boards));
  document.set("brokers", document.createNode(present.brokers.filter(({ name }) => needed.includes(name))));
  visit(document, {
    Map: (_, address, path) =>
      isSeq(path.at(-1)) && gone.includes(String(address.get("board"))) ? visit.REMOVE : undefined,
  });
  return document.toString({ lineWidth: 0 });
}

/** @throws {BenchFailure} if the text is not a board's configuration */
export function configurationIn(text: string): BoardConfiguration {
  try {
    return parseBoardConfiguration(text, defaultConfigurationPath, {});
  } catch (error) {
    throw new BenchFailure(`Its board.yaml cannot be read: ${messageOf(error)}`);
  }
}
