/** The steps of a stage that limit what a long log may cost: round trips, and saved state. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import { count, grouped } from "../../base/words.ts";
import { rules } from "../../check/raft/rules.ts";
import { isClient } from "../clients/clients.ts";
import { agree, limitUsOf, pause, type StageContext, Stall, until, type Waiting } from "./progress.ts";
import type { Sessions } from "./sessions.ts";

const roundTripsMax = 20;
/** How many committed entries may follow a node's snapshot. */
export const uncompactedMax = 50;
/** In characters of JSON. */
const savedLengthMax = { base: 10_000, perClient: 200 };
/** A node may take its snapshots from a timer. */
const compactionTimeouts = 10;
/** How many of each fit into an election timeout. A round trip outlasts several requests, so the leader is never idle. */
const rushPerTimeout = { requests: 25, messageDelays: 16 };

/** Like `agree`, and limits the round trips that each of these nodes needs. @throws {Stall} */
export function* rejoin(scene: StageContext, nodes: readonly string[]): Waiting {
  const sinceUs = scene.world.nowUs;
  yield* agree(scene);
  const { world, network, view } = scene;
  const leader = view.leaderOf(network.majority());
  // MIT's course sets no limit for round trips.
  if (leader === undefined || network.isDisturbed || view.service !== null) return;
  for (const node of nodes.filter((each) => each !== leader)) {
    const trips = roundTrips(scene, leader, node, Math.max(sinceUs, view.of(leader).changedUs));
    if (trips <= roundTripsMax) continue;
    const problem = `${node} needed ${trips} round trips to get the log of its leader ${leader}. At most ${roundTripsMax} are allowed.`;
    const property = "a follower catches up in few round trips";
    throw new Stall({ property, atUs: world.nowUs, nodes: [node, leader], problem, rule: rules.skip, reports: [] });
  }
}

/** Like `agree`, and then demands short logs and small saved states. @throws {Stall} */
export function* staySmall(scene: StageContext): Waiting {
  const { world, network, view } = scene;
  if (network.isDisturbed) return;
  yield* agree(scene);
  for (const node of network.majority()) {
    yield* until(
      world,
      () => excessOf(scene, node) === null,
      () => compactionTimeouts * view.timeoutUs,
    );
    const problem = excessOf(scene, node);
    if (problem !== null) throw excess(scene, node, problem);
  }
}

/** Keeps the leader busy until each node of the majority has a snapshot with one of these requests. @throws {Stall} */
export function* rush(scene: StageContext, sessions: Sessions, note: (text: string) => void): Waiting {
  const { world, network, view } = scene;
  if (network.isDisturbed) return;
  yield* agree(scene);
  const nodes = network.majority();
  const leader = view.leaderOf(nodes);
  if (leader === undefined) return;
  note(`Clients send ${leader} writes without a pause.`);
  const { commitIndex: before, term } = view.of(leader);
  const endUs = world.nowUs + limitUsOf(scene);
  const lacking = () => nodes.filter((node) => view.of(node).snapshotIndex <= before);
  /** By node: when its snapshot is due. Set once it has too many entries. */
  const duesUs = new Map<string, number>();
  network.delayUs = Math.round(view.timeoutUs / rushPerTimeout.messageDelays);
  while (lacking().length > 0 && view.of(leader).term === term && world.nowUs < endUs) {
    sessions.overlap(leader);
    yield* pause(world, view.timeoutUs / rushPerTimeout.requests);
    for (const node of lacking().filter((each) => view.of(each).commitIndex - before > uncompactedMax)) {
      const dueUs = duesUs.get(node) ?? world.nowUs + compactionTimeouts * view.timeoutUs;
      duesUs.set(node, dueUs);
      if (world.nowUs < dueUs) continue;
      throw excess(scene, node, `${longLogText(scene, node)} That also holds while clients keep sending requests.`);
    }
  }
  network.delayUs = 0;
  yield* sessions.insist();
}

function excess({ world }: StageContext, node: string, problem: string): Stall {
  const property = "the saved state stays small";
  return new Stall({ property, atUs: world.nowUs, nodes: [node], problem, rule: rules.compact, reports: [] });
}

function longLogText({ view }: StageContext, node: string): string {
  const { commitIndex, snapshotIndex } = view.of(node);
  const snapshot = snapshotIndex === 0 ? "has reported no snapshot" : `its snapshot ends at entry ${snapshotIndex}`;
  return `${node} has committed ${commitIndex} entries, and ${snapshot}. At most ${uncompactedMax} may stay in the log.`;
}

/**
 * The round trips up to the follower's last change of its log. Each begins after the previous one has ended, so messages
 * that travel together count once. A message that the leader only repeats, such as a heartbeat, begins none.
 */
function roundTrips({ world, view }: StageContext, leader: string, follower: string, sinceUs: number): number {
  const bodies = new Set<string>();
  let [from, to, readyUs, legs] = [leader, follower, sinceUs, 0];
  for (const event of world.log) {
    if (event.kind !== "message" || event.arrivedUs === null || event.atUs > view.of(follower).appendedUs) continue;
    if (event.by !== from || event.message.dest !== to || event.atUs < readyUs) continue;
    const body = stringifyExact({ ...event.message.body, msg_id: 0 });
    if (from === leader && bodies.has(body)) continue;
    bodies.add(body);
    [from, to, readyUs, legs] = [to, from, event.arrivedUs, legs + 1];
  }
  return Math.ceil(legs / 2);
}

function excessOf(scene: StageContext, node: string): string | null {
  const { world, view } = scene;
  const { commitIndex, snapshotIndex } = view.of(node);
  if (commitIndex - snapshotIndex > uncompactedMax) return longLogText(scene, node);
  const saved = world.savedBy(node);
  // The state of a process is kept as a text.
  const { length } = typeof saved === "string" ? saved : stringifyExact(saved);
  const clients = new Set(world.log.flatMap((each) => (each.kind === "message" && isClient(each.by) ? each.by : [])));
  const lengthMax = savedLengthMax.base + savedLengthMax.perClient * clients.size;
  if (length <= lengthMax) return null;
  const limit = `With ${count(clients.size, "client")}, at most ${grouped(lengthMax)} are allowed.`;
  return `${node} saves ${grouped(length)} characters of JSON, although its snapshot covers ${grouped(snapshotIndex)} of ${grouped(commitIndex)} entries. ${limit}`;
}
