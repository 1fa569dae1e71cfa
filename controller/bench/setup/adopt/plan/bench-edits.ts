/** Edits the text of a `bench.yaml`. Its comments stay, and so does the layout of the lines that do not change. */

import { type Document, isMap, isNode, isScalar, isSeq, parseDocument, visit, type YAMLMap, YAMLSeq } from "yaml";
import { plainPunctuation } from "../../../../../device/spelling/punctuation.ts";
import { findWord } from "../../../../../device/spelling/words.ts";
import { type Bench, parseBench, YamlFileError } from "../../../../../hardware/bench.ts";
import { UserError } from "../../../../base/shell.ts";
import { splitAddress } from "../../../cluster/access.ts";
import { freeName, withPort } from "./new-bench.ts";

/** A bench's file with what it describes. `name` is for messages. */
export type BenchText = { readonly name: string; readonly text: string; readonly bench: Bench };

/** Gives a board another address, and with it the brokers on that board. */
export function withAddress(file: BenchText, board: string, host: string): BenchText {
  return edited(file, `Giving ${board} the address ${host}`, (document) => {
    const own = entryOf(document, listOf(document, "boards", file.bench), board);
    own.set(keyIn(own, "address"), host);
    for (const { name, node, address } of file.bench.brokers) {
      if (node !== board || address === null) continue;
      const entry = entryOf(document, listOf(document, "brokers", file.bench), name);
      entry.set(keyIn(entry, "address"), withPort(host, splitAddress(address).port));
    }
  });
}

/** A board for the bench's file. Without an `inbox`, a broker of its own gets a free name. */
export type NewBoard = {
  readonly name: string;
  readonly address: string;
  readonly inbox?: string;
  /** That of its own broker, unless the port is the usual one. */
  readonly brokerAddress?: string | undefined;
};

/** Adds a board that is connected like the last one. It runs a broker if all others do. */
export function withBoard(file: BenchText, board: NewBoard): BenchText {
  const { name, address } = board;
  const { boards, brokers, switches, cables } = file.bench;
  const last = boards.at(-1);
  const runsBroker = boards.every((other) => brokers.some(({ node }) => node === other.name));
  const ends = cables.find((cable) => cable.ends.some(({ node }) => node === last?.name))?.ends ?? [];
  const entry = {
    name,
    address,
    inbox: runsBroker || brokers.length === 1 ? undefined : (board.inbox ?? last?.inbox),
    switch: switches.length === 1 ? undefined : ends.find(({ node }) => node !== last?.name)?.node,
  };
  const inbox = board.inbox ?? freeName("inbox", boards.length + 1, namesIn(file.bench));
  return edited(file, `Adding the board ${name}`, (document) => {
    append(document, listOf(document, "boards", file.bench), entry);
    if (!runsBroker) return;
    const broker = { name: inbox, board: name, address: board.brokerAddress };
    append(document, listOf(document, "brokers", file.bench), broker);
  });
}

/** Opens the port of a protocol. @param choice `true`, or its settings */
export function withProtocol(file: BenchText, protocol: string, choice: unknown): BenchText {
  return edited(file, `Adding the protocol ${protocol}`, (document) => {
    const key = keyIn(document.contents, "protocols");
    if (!isMap(document.get(key))) document.set(key, document.createNode({}));
    document.setIn([key, protocol], document.createNode(choice));
  });
}

/** Takes out a board, with its brokers and its cables. */
export function withoutBoard(file: BenchText, board: string): BenchText {
  const { brokers, cables } = file.bench;
  const gone = {
    boards: [board],
    brokers: brokers.filter(({ node }) => node === board).map(({ name }) => name),
    cables: cables.filter(({ ends }) => ends.some(({ node }) => node === board)).map(({ name }) => name),
  };
  return edited(file, `Taking out the board ${board}`, (document) => {
    listOf(document, "boards", file.bench);
    for (const [key, names] of Object.entries(gone)) {
      const list = document.get(keyIn(document.contents, key));
      if (isSeq(list)) for (const name of names) removeEntry(list, name);
    }
  });
}

/** The names that a new part of the bench cannot have. */
export function namesIn({ boards, brokers, switches, cables }: Bench): readonly string[] {
  return [...boards, ...brokers, ...switches, ...cables].map(({ name }) => name);
}

/** @throws {UserError} if the result is not a valid bench, as when a switch has no free port */
function edited({ name, text: before }: BenchText, title: string, edit: (document: Document) => void): BenchText {
  const document = parseDocument(plainPunctuation(before));
  edit(document);
  const text = inLayoutOf(before, document.toString({ lineWidth: 0 }));
  try {
    return { name, text, bench: parseBench(text, name) };
  } catch (error) {
    if (!(error instanceof YamlFileError)) throw error;
    const problems = error.problems.map(({ message }) => `\n  ${message}`).join("");
    throw new UserError(`${title} would make ${name} invalid. Change that file, and repeat this command.${problems}`);
  }
}

/** The YAML library normalizes spaces and line ends. This puts back each line that differs only in those. */
function inLayoutOf(before: string, after: string): string {
  const essence = (line: string): string => line.replaceAll(/(?<=\S)\s+/g, "");
  const lines = new Map(before.split(/\r\n?|\n/).map((line) => [essence(line), line]));
  const restored = after.split(/\r?\n/).map((line) => lines.get(essence(line)) ?? line);
  return restored.join(before.includes("\r\n") ? "\r\n" : "\n");
}

/** The list under a key. A short form, such as `boards: 3`, is written out first. */
function listOf(document: Document, key: "boards" | "brokers", bench: Bench): YAMLSeq {
  const written = keyIn(document.contents, key);
  const present = document.get(written, true);
  if (isSeq(present)) return present;
  const list = new YAMLSeq();
  for (const { name } of bench[key]) list.add(document.createNode(name));
  list.commentBefore = commentsIn(present);
  document.set(written, list);
  return list;
}

/** The mapping with this name. A bare name becomes one first. */
function entryOf(document: Document, list: YAMLSeq, name: string): YAMLMap {
  const at = list.items.findIndex((item) => nameOf(item) === name);
  const present = list.items[at];
  if (isMap(present)) return present;
  const entry = document.createNode({ name }, { flow: true });
  if (isScalar(present)) Object.assign(entry, { comment: present.comment, commentBefore: present.commentBefore });
  list.items[at] = entry;
  return entry;
}

function append(document: Document, list: YAMLSeq, fields: object): void {
  const last = list.items.at(-1);
  list.add(document.createNode(fields, { flow: !isMap(last) || last.flow === true }));
}

/** The comments of the entry move to what follows it. */
function removeEntry(list: YAMLSeq, name: string): void {
  const at = list.items.findIndex((item) => nameOf(item) === name);
  if (at < 0) return;
  const [removed] = list.items.splice(at, 1);
  const next = list.items[at];
  if (isNode(next)) next.commentBefore = joined([commentsIn(removed), next.commentBefore]);
  else list.comment = joined([commentsIn(removed), list.comment]);
}

function commentsIn(node: unknown): string | null {
  const comments: (string | null | undefined)[] = [];
  if (isNode(node))
    visit(node, { Node: (_, { commentBefore, comment }) => void comments.push(commentBefore, comment) });
  return joined(comments);
}

function joined(comments: readonly (string | null | undefined)[]): string | null {
  return comments.filter(Boolean).join("\n") || null;
}

/** A key as the mapping spells it, such as `Address`. */
function keyIn(map: unknown, key: string): string {
  const written = isMap(map) ? map.items.map((pair) => String(pair.key)) : [];
  return written.find((each) => findWord(each, [key]) === key) ?? key;
}

function nameOf(item: unknown): unknown {
  if (isMap(item)) return item.get(keyIn(item, "name"));
  return isScalar(item) ? item.value : undefined;
}
