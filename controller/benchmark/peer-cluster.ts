/** Three members of a peer as processes of this machine: what all peers have in common. */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BenchFailure } from "../base/bench.ts";
import { CleanupProcess } from "../base/child/cleanup-process.ts";
import { type Contestant, until } from "./contestant.ts";
import type { LoadTarget } from "./load/load-client.ts";
import { LoadProcess } from "./load/load-process.ts";
import { monotonicUs } from "./load/orders.ts";
import type { MemberProcess } from "./member-process.ts";

/** What distinguishes a peer. */
export type PeerSystem<Member extends { readonly process: MemberProcess }> = {
  /** The name with the version. */
  readonly title: string;
  /** How long a member may take to start. */
  readonly startMsMax: number;
  /** Writes the members' settings into a folder. */
  configure(folder: string, cleanup: CleanupProcess): Promise<readonly Member[]>;
  /** The member that leads now; `null` if none does. */
  leaderOf(members: readonly Member[]): Promise<Member | null>;
  hasCaughtUp(member: Member, members: readonly Member[]): Promise<boolean>;
  /** The addresses for the load process. */
  targetOf(members: readonly Member[], leader: Member): LoadTarget;
};

/** Starts the members, waits until all have caught up with a leader, and connects a load process. */
export async function startPeer<Member extends { readonly process: MemberProcess }>(
  system: PeerSystem<Member>,
): Promise<Contestant> {
  const { title, startMsMax } = system;
  const cleanup = new CleanupProcess();
  const folder = mkdtempSync(join(tmpdir(), "adrift-peer-"));
  cleanup.remove(folder);
  let load: LoadProcess | null = null;

  async function close(): Promise<void> {
    await load?.kill();
    await cleanup.release();
  }

  try {
    const members = await system.configure(folder, cleanup);

    function awaitElection(): Promise<void> {
      return until(`a leader of ${title}`, async () => (await system.leaderOf(members)) !== null, startMsMax);
    }

    async function findLeader(): Promise<Member> {
      await awaitElection();
      const leader = await system.leaderOf(members);
      if (leader === null) throw new BenchFailure(`${title} lost its leader without a fault.`);
      return leader;
    }

    function awaitMember(member: Member): Promise<void> {
      return until(`${member.process.name} has caught up`, () => system.hasCaughtUp(member, members), startMsMax);
    }

    for (const { process } of members) process.start();
    await awaitElection();
    for (const member of members) await awaitMember(member);
    const target = system.targetOf(members, await findLeader());
    load = await LoadProcess.start(target, null);
    return {
      name: title,
      load,
      target,
      folder,
      members: () => new Map(members.flatMap(({ process: { name, pid } }) => (pid === null ? [] : [[name, pid]]))),
      async restart() {
        await Promise.all(members.map(({ process }) => process.kill()));
        const beganUs = monotonicUs();
        for (const { process } of members) process.start();
        await awaitElection();
        return monotonicUs() - beganUs;
      },
      faults: {
        async kill() {
          const leader = await findLeader();
          const atUs = monotonicUs();
          await leader.process.kill();
          return {
            atUs,
            async repair() {
              leader.process.start();
              await awaitMember(leader);
            },
          };
        },
      },
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}
