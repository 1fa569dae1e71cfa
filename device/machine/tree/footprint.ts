/** The memory that the tree takes, and how much a command may add to it. */

import type { Json } from "../../json.ts";
import { heapBytesOf } from "../heap-size.ts";
import type { Fitted, Footprint } from "../machine.ts";
import type { Operation, Step, TreeCommand } from "./command.ts";
import { type Acl, openAcl } from "./node.ts";
import type { Nodes } from "./nodes.ts";
import type { TreeSessions } from "./sessions.ts";
import { aclBytesOf, dataBytesOf, nodeBytes, sessionBytesOf } from "./sizes.ts";

/** Sessions may take this much even in a full tree, because a client needs one to delete nodes: about 6,000 of them. */
const sessionReserveBytes = 4_000_000;

/** A session may move to any connection with up to this much of identities. Its client would take a refusal for expiry. */
const moveBytesFree = 1_024;

/** The ten digits at the end of a sequential node's path, of up to two bytes each. */
const sequenceNumberBytes = 20;

/**
 * Replaces an operation for which there is no room. Versions without a quota reject its path, so it has no effect on any
 * board.
 */
const refusal: Operation = { op: "check", path: "", version: 0, full: true };

/** The footprint of a tree. Refuses single steps, because one command of a gateway has the requests of many clients. */
export class TreeFootprint implements Footprint {
  readonly #nodes: Nodes;
  readonly #sessions: TreeSessions;

  constructor(nodes: Nodes, sessions: TreeSessions) {
    this.#nodes = nodes;
    this.#sessions = sessions;
  }

  sizeBytes(): number {
    return this.#nodes.sizeBytes + this.#sessions.sizeBytes;
  }

  fit(command: Json, roomBytes: number): Fitted {
    const checked = command as TreeCommand;
    let growthBytes = 0;
    let reserveBytes = sessionReserveBytes - this.#sessions.sizeBytes;
    const steps = checked.steps.map((step) => {
      const bytes = this.#growthOf(step);
      const isForSession = step.op === "open" || step.op === "move" || step.op === "identify";
      if (isForSession && bytes <= reserveBytes) reserveBytes -= bytes;
      else if (growthBytes + bytes <= roomBytes) growthBytes += bytes;
      else return this.#refuse(step);
      return step;
    });
    const isWhole = steps.every((step, at) => step === checked.steps[at]);
    return { command: isWhole ? command : { ...checked, steps }, growthBytes };
  }

  #growthOf(step: Step): number {
    switch (step.op) {
      case "open":
        return sessionBytesOf(step);
      case "move":
        return Math.max(0, sessionBytesOf(step) - moveBytesFree);
      case "identify":
        return heapBytesOf(step.identity);
      case "close":
      case "setLockDelay":
        return 0;
      case "multi":
        return step.operations.reduce((sum, operation) => sum + this.#operationGrowthOf(operation, step.session), 0);
      default:
        return this.#operationGrowthOf(step, step.session);
    }
  }

  /** Assumes that the operation succeeds, since entries before it may create or delete its node. */
  #operationGrowthOf(operation: Operation, session = 0): number {
    if (operation.op === "delete" || operation.op === "check") return 0;
    const isSequential = operation.op === "create" && operation.sequential === true;
    const node = isSequential ? undefined : this.#nodes.get(operation.path);
    let bytes = operation.op === "create" && node === undefined ? nodeBytes + heapBytesOf(operation.path) : 0;
    if (isSequential) bytes += sequenceNumberBytes;
    if (operation.op !== "setAcl") {
      bytes += Math.max(0, dataBytesOf(operation.data) - (node === undefined ? 0 : dataBytesOf(node.data)));
    }
    if (operation.op !== "setData") {
      bytes += Math.max(
        0,
        this.#storedAclBytesOf(operation.acl ?? openAcl, session) - aclBytesOf(node?.acl ?? openAcl),
      );
    }
    return bytes;
  }

  /** Each entry with the scheme `auth` is stored once for each identity of the session. */
  #storedAclBytesOf(acl: Acl, session: number): number {
    const copies = acl.filter(([, scheme]) => scheme === "auth").length;
    return aclBytesOf(acl) + (copies === 0 ? 0 : copies * heapBytesOf(this.#sessions.get(session)?.identities ?? []));
  }

  #refuse(step: Step): Step {
    if (step.op === "open" || step.op === "move") return refusal;
    const { session = 0 } = step;
    if (step.op !== "multi") return { ...refusal, session };
    const operations = step.operations.map((one) => (this.#operationGrowthOf(one, session) > 0 ? refusal : one));
    return { ...step, operations };
  }
}
