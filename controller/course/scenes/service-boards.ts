/** Simulated boards that run one service, whose clients are a lab's own. */

import { defaultReplicaOptions, raftTimersOf } from "../../../device/replica/options.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { defaultWorkload } from "../../../sim/cluster/workload.ts";
import { World } from "../../../sim/cluster/world.ts";
import type { ClientPlace } from "../../../sim/services/client.ts";
import type { ServicePart, ServiceWorld } from "../../../sim/services/service.ts";
import { tcp } from "../../../sim/services/tcp.ts";
import { beat } from "../judge/pulse.ts";
import { boardsOf } from "./scene.ts";

/** The boards n1, n2 and so on, with their power on. */
export class ServiceBoards {
  readonly world: World;
  #connect: ServiceWorld["connect"] | undefined;

  constructor(name: string, size: number, seed: number, parts: readonly ServicePart[]) {
    const bench = parseBench(`boards: [${boardsOf(size).join(", ")}]`, "bench.yaml");
    const start = ({ connect }: Pick<ServiceWorld, "connect">) => {
      this.#connect = connect;
      return parts;
    };
    this.world = new World({
      bench,
      seed,
      replica: { ...defaultReplicaOptions, raft: { ...defaultReplicaOptions.raft, ...raftTimersOf(bench.timing) } },
      workload: { ...defaultWorkload, clients: 0 },
      services: [{ name, tcp, rules: null, start }],
    });
    this.world.powerOn();
  }

  /** Where a client runs that reaches this board even if its cable is cut. */
  placeBeside(board: string): Pick<ClientPlace, "name" | "queue" | "boards" | "open"> {
    const connect = this.#connect;
    if (connect === undefined) throw new Error("The service has not started.");
    return {
      name: "lab",
      queue: this.world.queue,
      boards: [board],
      open: (to, handlers) => connect(board, to, handlers),
    };
  }

  /** Advances virtual time. A broken invariant is a bug in Adrift, and throws. */
  pass(us: number): void {
    beat();
    this.world.runFor(us);
    const { violation } = this.world;
    if (violation !== null) throw new Error(`"${violation.invariant}" does not hold: ${violation.detail}`);
  }
}
