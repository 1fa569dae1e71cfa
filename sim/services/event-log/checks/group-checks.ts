/** The invariants of consumer groups, on the steps that the machine `groups` has accepted. */

import { assignmentPayload } from "../../../../device/gateway/kafka/codec/index.ts";
import type { Commit, Member, Membership, Step } from "../../../../device/machine/groups/index.ts";
import { nameOf } from "../../../../device/partitions/index.ts";
import type { Report } from "./context.ts";

type Group = {
  readonly membership: Membership;
  /** The owner of each partition in this generation. A static member keeps its partitions under a new id. */
  readonly owners: Map<string, string>;
};

/** The offset of a group in a partition, and the last one of an earlier generation. */
type Position = { readonly generation: number; readonly offset: number; readonly inherited: number };

/** All groups of a world. */
export class GroupChecks {
  readonly #report: Report;
  readonly #hasLost: (log: string) => boolean;
  readonly #groups = new Map<string, Group>();
  readonly #positions = new Map<string, Position>();

  /** @param hasLost Whether a partition has lost committed records, so that its consumers must go back. */
  constructor(report: Report, hasLost: (log: string) => boolean) {
    this.#report = report;
    this.#hasLost = hasLost;
  }

  accepted(board: string, step: Step): void {
    if (step.op === "store") this.#stored(board, step.group, step.membership);
    else if (step.op === "commit" && step.generation >= 0) this.#committed(board, step);
  }

  #stored(board: string, group: string, membership: Membership): void {
    const report = this.#report;
    const { generation, members, isAssigned } = membership;
    const before = this.#groups.get(group);
    const previous = before?.membership.generation ?? -1;
    if (generation < previous) report("a group's generation never falls", board, `${generation} follows ${previous}`);
    const owners = (generation === previous ? before?.owners : undefined) ?? new Map<string, string>();
    this.#groups.set(group, { membership, owners });
    for (const member of isAssigned ? members : []) {
      const owner = member.instance ?? member.id;
      for (const [topic, partition] of partitionsOf(member)) {
        const key = `${topic}/${partition}`;
        const known = owners.get(key) ?? owner;
        owners.set(key, owner);
        if (known !== owner)
          report(
            "a partition has one owner in each generation",
            board,
            `${consumersOf(known, owner)} both have partition ${partition} of "${topic}" in the group's assignment ${generation}`,
          );
      }
    }
  }

  /** Within a generation an offset may fall, as in Kafka: a commit that has timed out can arrive after the next. */
  #committed(board: string, { group, generation, member, topics }: Commit): void {
    const report = this.#report;
    const current = this.#groups.get(group)?.membership;
    if (generation !== current?.generation || !current.members.some(({ id }) => id === member)) {
      const detail = `the consumer ${clientOf(member)} saved a position under the group's assignment ${generation}, although ${generation === current?.generation ? "it is no member" : `assignment ${current?.generation} is in force`}`;
      report("only members of the current generation commit offsets", board, detail);
    }
    for (const { id, name, offsets } of topics) {
      for (const [partition, offset] of offsets) {
        const log = nameOf(id, partition);
        const before = this.#positions.get(`${group} ${log}`);
        const inherited = (before?.generation === generation ? before.inherited : before?.offset) ?? 0;
        this.#positions.set(`${group} ${log}`, { generation, offset, inherited });
        if (offset < inherited && !this.#hasLost(log))
          report(
            "a committed offset never falls below an earlier generation's",
            board,
            `in partition ${partition} of "${name}", the position fell from ${inherited} to ${offset}`,
          );
      }
    }
  }
}

/** A consumer that has joined again is a second member. */
function consumersOf(one: string, other: string): string {
  const [first, second] = [clientOf(one), clientOf(other)];
  return first === second ? `two members of the consumer ${first}` : `the consumers ${first} and ${second}`;
}

/** A member's id without the random part that its coordinator has added. */
function clientOf(id: string): string {
  return id.replace(/-[0-9a-f]{32}$/, "");
}

/** The partitions that a member must read. */
function partitionsOf({ assignment }: Member): readonly (readonly [topic: string, partition: number])[] {
  const topics = assignmentPayload.decode(Uint8Array.fromBase64(assignment))?.topics ?? [];
  return topics.flatMap(({ name, partitions }) => partitions.map((partition) => [name, partition] as const));
}
