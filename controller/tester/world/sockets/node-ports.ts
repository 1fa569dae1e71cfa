/** Which node has which port, so that nodes that were written for one machine find each other on `localhost`. */

import { appendTo } from "../../../../device/lists.ts";
import type { Listening } from "../../../../device/program/protocol/sockets.ts";
import { type NodeAddress, serverPort } from "../../programs/addresses.ts";

/** A port that a program has chosen and opened. */
export type OpenedPort = Pick<Listening, "protocol" | "port" | "servesHttp"> & { readonly node: string };

/** What runs without requests and faults have shown. It does not depend on the seed of the test. */
export type KnownPorts = {
  readonly opened: readonly OpenedPort[];
  /** The servers that ignore `PORT`, with the port for their clients. */
  readonly fixed: readonly NodeAddress[];
  /** Set in those runs themselves, which go on after an unknown port and after the failure of a node. */
  readonly isTentative?: true;
};

/** The ports of one run. */
export class NodePorts {
  readonly #known: KnownPorts | undefined;
  /** Those of this run. A node keeps them when it closes them or dies. */
  readonly #opened = new Map<string, OpenedPort>();
  /** For each ephemeral port, the nodes that have got it, the latest one last. */
  readonly #ephemeral = new Map<string, string[]>();

  constructor(known: KnownPorts | undefined) {
    this.#known = known;
  }

  get opened(): readonly OpenedPort[] {
    return [...this.#opened.values()];
  }

  note(node: string, { protocol, port, servesHttp, isEphemeral }: Listening): void {
    if (isEphemeral) appendTo(this.#ephemeral, `${protocol} ${port}`, node);
    else this.#opened.set(`${node} ${protocol} ${port}`, { node, protocol, port, servesHttp });
  }

  /** Where the clients of a server send their requests. */
  clientPortOf(node: string): number {
    return this.#known?.fixed.find(({ name }) => name === node)?.port ?? serverPort;
  }

  /**
   * The node that a port of this node's `localhost` leads to; `undefined` if no node has it, or several others.
   * An answer without known ports is also the answer with them, so a run does not depend on when they were discovered.
   */
  ownerOf(node: string, protocol: Listening["protocol"], port: number): string | undefined {
    const ofEphemeral = this.#ephemeral.get(`${protocol} ${port}`) ?? [];
    if (this.#opened.has(`${node} ${protocol} ${port}`) || ofEphemeral.includes(node)) return node;
    if (this.#known === undefined) return undefined;
    const same = [...this.#known.opened, ...this.opened].filter(
      (each) => each.protocol === protocol && each.port === port,
    );
    const [owner, ...others] = new Set(same.map((each) => each.node));
    if (owner !== undefined && others.length === 0) return owner;
    if (port === serverPort || same.some((each) => each.node === node)) return node;
    return owner === undefined ? ofEphemeral.at(-1) : undefined;
  }
}

/** Whether a node serves HTTP, but not yet on `PORT`. */
export function mayIgnorePort(opened: readonly OpenedPort[]): boolean {
  const ready = opened.filter(isOnPort).map(({ node }) => node);
  return opened.some(({ node, servesHttp }) => servesHttp && !ready.includes(node));
}

/** The servers that ignore `PORT`. None if any node has several HTTP ports, since another may yet open its second one. */
export function fixedPortsIn(opened: readonly OpenedPort[]): readonly NodeAddress[] {
  const ofHttp = opened.filter((each) => each.servesHttp || isOnPort(each));
  if (new Set(ofHttp.map(({ node }) => node)).size < ofHttp.length) return [];
  return ofHttp.filter(({ port }) => port !== serverPort).map(({ node, port }) => ({ name: node, host: node, port }));
}

function isOnPort({ protocol, port }: OpenedPort): boolean {
  return protocol === "tcp" && port === serverPort;
}
