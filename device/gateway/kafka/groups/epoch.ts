/** What a coordinator has in memory from its claim until it loses the groups. */

import { groupLimits } from "../../../machine/groups/index.ts";
import { errors } from "../codec/index.ts";
import { Group, type GroupContext } from "./group.ts";
import { type Context, machineOf } from "./host.ts";
import { Writer } from "./writer.ts";

/** Dropping a topic visits all groups, so many are dropped a few at a time. */
const sweptTopicsMax = 4;
const sweepPauseMs = 1_000;

/** One epoch of a coordinator. */
export class Epoch {
  readonly context: Context;
  readonly writer: Writer;
  /** The groups that are not idle. All others are only in the machine. */
  readonly groups = new Map<string, Group>();
  /** Whether the claim has succeeded, and `groups` is complete. */
  isLoaded = false;
  readonly #groupContext: GroupContext;
  /** No group has an earlier deadline. */
  #wakeUs = Number.POSITIVE_INFINITY;
  #sweepUs = Number.POSITIVE_INFINITY;

  constructor(context: Context) {
    this.context = context;
    this.writer = new Writer(context, (result, nowUs) => {
      if (result === "ok") this.#load(nowUs);
    });
    this.#groupContext = {
      ...context,
      store: (group, done) => {
        this.writer.add({ op: "store", group: group.id, membership: group.membership }, (result, nowUs) => {
          if (result !== "lost") this.change(group, () => done(result, nowUs));
        });
      },
      roomBytes: () => {
        let bytes = context.limits.allMembersBytesMax;
        for (const { sessions } of this.groups.values()) bytes -= sessions.bytes;
        return Math.max(0, bytes);
      },
    };
  }

  /** A group for `change`, which is created if needed; `null` if there are too many. */
  open(id: string, nowUs: number): Group | null {
    const known = this.groups.get(id);
    if (known !== undefined) return known;
    const stored = machineOf(this.context.host).groups;
    if (!stored.has(id) && Math.max(stored.size, this.groups.size) >= groupLimits.groupsMax) return null;
    return new Group(id, this.#groupContext, nowUs);
  }

  /** Runs an action that may give a group an earlier deadline, or make it idle. */
  change(group: Group, action: () => void): void {
    action();
    if (group.isIdle) this.groups.delete(group.id);
    else this.groups.set(group.id, group);
    this.#wakeUs = Math.min(this.#wakeUs, group.nextWakeUs());
  }

  nextWakeUs(): number {
    return this.writer.hasResult ? 0 : Math.min(this.#wakeUs, this.#sweepUs);
  }

  wake(nowUs: number): void {
    if (nowUs >= this.#sweepUs) this.#sweep(nowUs);
    if (nowUs < this.#wakeUs) return;
    this.#wakeUs = Number.POSITIVE_INFINITY;
    for (const group of this.groups.values()) {
      this.change(group, () => {
        if (nowUs >= group.nextWakeUs()) group.wake(nowUs);
      });
    }
  }

  /** Sends all parked requests to the next coordinator. */
  close(nowUs: number): void {
    this.writer.close(nowUs);
    for (const { sessions } of this.groups.values())
      for (const session of sessions.all) session.refuse(errors.notCoordinator, nowUs);
  }

  #load(nowUs: number): void {
    for (const { id, membership } of machineOf(this.context.host).groups.values())
      if (membership.members.length > 0) this.groups.set(id, new Group(id, this.#groupContext, nowUs));
    this.isLoaded = true;
    this.#wakeUs = nowUs;
    this.#sweepUs = nowUs;
  }

  /** Removes the offsets of deleted topics. The machine cannot do that itself, since it cannot read `topics`. */
  #sweep(nowUs: number): void {
    const { host, limits } = this.context;
    const names = new Map<number, string>();
    for (const { topics } of machineOf(host).groups.values()) for (const [id, { name }] of topics) names.set(id, name);
    const deleted = [...names].filter(([id, name]) => host.topic(name)?.id !== id);
    this.#sweepUs = nowUs + 1_000 * (deleted.length > sweptTopicsMax ? sweepPauseMs : limits.sweepEveryMs);
    for (const [topicId] of deleted.slice(0, sweptTopicsMax)) this.writer.add({ op: "dropTopic", topicId }, () => {});
  }
}
