/**
 * Liveness: after a sufficient part of a bench is healed, the cluster must serve all clients again and converge.
 *
 * During the faults only safety is checked. Then a random part is healed that is large enough for Raft to make
 * progress. Within a time limit a leader must answer every client, and all members in that part must reach the same
 * state, byte for byte. At last the whole bench is healed, and everything that is pending must end.
 */

import { membersOf } from "../../device/raft/index.ts";
import type { Random } from "../../device/random.ts";
import { boardOf } from "../../device/transport/message-codec.ts";
import type { SimBoard } from "../cluster/sim-board.ts";
import type { World } from "../cluster/world.ts";
import { stateOf } from "./machine-state.ts";
import type { LivenessFailure } from "./violation.ts";

/** The time limit for an answer to every client. */
export const serviceWithinUs = 20_000_000;
/** The time limit for agreement of all boards. */
export const agreementWithinUs = 20_000_000;
/** The time limit for the end of all transfers, reads and requests. */
const restWithinUs = 20_000_000;
/** Enough for the reads in flight on the slowest network. */
const mutedUsMax = 1_000_000;

/** Chooses random boards that keep a quorum. `null` if not even all boards have one. */
export function chooseSufficientPart(world: World, random: Random): readonly SimBoard[] | null {
  const others = [...world.boards];
  const part: SimBoard[] = [];
  const keepsQuorum = () => world.lostDisks.keepsQuorum(others.map((board) => world.invariants.memberOf(board)));
  const needsAll = world.services.parts.some((each) => each.needsAllBoards);
  while (others.length > 0) {
    const [next] = others.splice(random.between(0, others.length), 1);
    if (next !== undefined) part.push(next);
    // Half of the parts are no larger than necessary.
    if (!needsAll && keepsQuorum() && random.chance(1, 2)) break;
  }
  return keepsQuorum() ? part : null;
}

/** Heals these boards and the whole bench, except the cables and brokers of other boards. */
export function healPart(world: World, part: readonly SimBoard[]): void {
  const { bench, network } = world;
  const broken = new Set(world.boards.filter((board) => !part.includes(board)).map((board) => board.name));
  network.setNoise(null);
  for (const from of bench.boards) for (const to of bench.boards) network.setWithheld(from.name, to.name, false);
  for (const { name } of bench.switches) network.switchOn(name);
  for (const { name, node } of bench.brokers) if (!broken.has(node)) network.restartBroker(name);
  for (const { name, ends } of bench.cables) if (!ends.some(({ node }) => broken.has(node))) network.healCable(name);
  for (const board of part) {
    board.disk.setFull(false);
    board.disk.setErrorRate(0);
    board.disk.setWriteDelay(0);
    board.disk.resume();
    world.setClockDrift(board.name, 0);
    world.resume(board.name);
    world.start(board.name);
  }
  world.noteFault(`${part.map((board) => board.name).join(", ")} work again`, false);
}

/** Checks that a healed part serves all clients and agrees. Stops the workload. */
export function demandLiveness(world: World, part: readonly SimBoard[]): LivenessFailure | null {
  const healedAtUs = world.nowUs;
  const answered = world.clients.map((client) => client.answered);
  for (const each of world.services.parts) each.healed?.();
  for (const client of world.clients) client.startWork();
  const isServed = (): boolean => world.clients.every((client, place) => client.answered > (answered[place] ?? 0));
  const served = runUntil(world, () => isServed() || isLost(world), serviceWithinUs);
  for (const client of world.clients) client.stopWork();
  if (!served) {
    const waiting = world.clients.filter((client, place) => client.answered === answered[place]);
    return {
      demand: "every client is served",
      withinUs: serviceWithinUs,
      detail: `${waiting.map((client) => client.name).join(", ")} got no answer since ${(healedAtUs / 1_000_000).toFixed(2)} s; ${describe(world)}`,
    };
  }
  for (const each of world.services.parts) {
    const failure = each.demandProgress?.(part, (condition, withinUs) => runUntil(world, condition, withinUs));
    if (failure) return { ...failure, detail: `${failure.detail}; ${describe(world)}` };
  }
  return demandAgreement(world, part);
}

/** Checks that a healed part reaches the same state, and that everything pending ends. */
export function demandAgreement(world: World, part: readonly SimBoard[]): LivenessFailure | null {
  const isQuiet = (): boolean => world.clients.every((client) => client.isQuiet) || isLost(world);
  const agreed = awaitAgreement(world, part, () => isQuiet() && agree(world, part));
  if (agreed) return demandRest(world, part);
  return {
    demand: "all healed boards come to the same state",
    withinUs: agreementWithinUs,
    detail: describe(world),
  };
}

function isLost({ services }: World): boolean {
  return services.parts.some((each) => each.isLost?.());
}

/** Heals the other boards too, since a leader rightly keeps appends in flight to a board that does not answer. */
function demandRest(world: World, part: readonly SimBoard[]): LivenessFailure | null {
  if (part.length < world.boards.length) healPart(world, world.boards);
  for (const each of world.services.parts) each.rest?.();
  const pending = (): readonly string[] => pendingIn(world);
  const isAtRest = (): boolean => pending().length === 0;
  if (runUntil(world, isAtRest, restWithinUs) || holdsWithoutGateways(world, isAtRest)) return null;
  const detail = `${pending().join(", ")}; ${describe(world)}`;
  return { demand: "everything pending ends", withinUs: restWithinUs, detail };
}

/** Gateways keep reporting their sessions. On a slow network these reads overlap, although each of them ends. */
function holdsWithoutGateways(world: World, condition: () => boolean): boolean {
  const all = world.boards.flatMap(({ ports }) => ports ?? []);
  for (const ports of all) ports.isMuted = true;
  const holds = all.length > 0 && runUntil(world, condition, mutedUsMax);
  for (const ports of all) ports.isMuted = false;
  return holds;
}

/** Names each counter that is not 0. A removed board gets no more entries, so only its requests can end. */
function pendingIn({ leader, boards }: World): readonly string[] {
  const configuration = leader?.replica?.raft?.configuration;
  if (configuration === undefined) return ["no board leads"];
  return boards.flatMap(({ name, replica }) => {
    if (replica === null) return [`${name} is not running`];
    const { raft, pending, status } = replica;
    if (raft === null || pending === null) return [`${name} is ${status.role}`];
    const isMember = membersOf(configuration).includes(raft.id);
    const counters = isMember ? { ...raft.pending, ...pending } : { requests: pending.requests };
    return Object.entries(counters).flatMap(([what, count]) =>
      count === 0 ? [] : [`${name} has ${inWords(what)}: ${count}`],
    );
  });
}

/** Whether all members among these boards have applied the same log and have the same state. */
export function agree(world: World, part: readonly SimBoard[]): boolean {
  const leader = world.leader?.replica;
  const raft = leader?.raft;
  if (raft === undefined || raft === null || raft.appliedIndex !== raft.lastIndex) return false;
  const { configuration } = raft;
  // Every board becomes a voter again, unless an operator demoted or removed it.
  const isPinned = ({ name }: SimBoard): boolean => configuration.pinned.includes(name);
  const isVoter = (board: SimBoard): boolean => configuration.voters.includes(world.invariants.memberOf(board));
  if (configuration.votersOutgoing.length > 0 || !part.every((board) => isPinned(board) || isVoter(board)))
    return false;
  const members = membersOf(configuration);
  const expected = part.filter((board) => members.some((member) => boardOf(member) === board.name));
  for (const board of expected) {
    const replica = board.replica;
    if (replica?.raft?.appliedIndex !== raft.appliedIndex || !members.includes(replica.raft.id)) return false;
  }
  const state = leader?.machines ? stateOf(leader.machines) : null;
  for (const board of expected) {
    if (board.replica?.machines && stateOf(board.replica.machines) === state) continue;
    world.invariants.report("boards that applied the same log are in the same state", board.name, "its state differs");
    return false;
  }
  return true;
}

/** Advances time in steps until the condition holds. A check after every event would cost more than the events. */
export function runUntil(world: World, condition: () => boolean, withinUs: number): boolean {
  const untilUs = world.nowUs + withinUs;
  while (!condition()) {
    if (world.nowUs >= untilUs || world.isStopped) return false;
    world.runUntil(Math.min(untilUs, world.nowUs + stepUs));
  }
  return true;
}

/** Waits beyond the time limit while boards are catching up. With one entry in each slow round trip, a long log takes longer. */
export function awaitAgreement(world: World, part: readonly SimBoard[], condition: () => boolean): boolean {
  const lag = (): number =>
    part.reduce((sum, { status }) => sum + world.invariants.committedIndex - (status?.appliedIndex ?? 0), 0);
  for (let lagBefore = Infinity; !runUntil(world, condition, agreementWithinUs / 2); lagBefore = lag()) {
    if (lag() >= lagBefore) return false;
  }
  return true;
}

const stepUs = 50_000;

/** The state of each board, for the detail of a failure. */
export function describe(world: World): string {
  const boards = world.boards.map((board) => {
    const { status } = board;
    if (status === null) return `${board.name} is ${board.state}`;
    const { role, term, appliedIndex, lastIndex } = status;
    return `${board.name} is a ${board.state} ${inWords(role)} in term ${term}, and has applied ${appliedIndex} of ${lastIndex} entries`;
  });
  return boards.join("; ");
}

/** `bytesInFlight` as `bytes in flight`. */
function inWords(name: string): string {
  return name.replaceAll(/[A-Z]/g, (capital) => ` ${capital.toLowerCase()}`);
}
