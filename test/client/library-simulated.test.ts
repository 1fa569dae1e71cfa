import { ClientLibrary } from "../../device/mqtt/client-library.ts";
import { createRandom } from "../../device/random.ts";
import type { Reply } from "../../device/transport/protocol.ts";
import { SimulatedClientPort } from "../../sim/cluster/library-client.fixture.ts";
import { simulate } from "../../sim/harness.ts";
import { describeClientLibrary, type LibraryBench } from "./library.suite.ts";

describeClientLibrary("a simulated bench", createSimulatedLibraryBench);

/** Five boards in virtual time, which advances while a client is connected. */
function createSimulatedLibraryBench(): LibraryBench {
  const bench = simulate({ clients: 8, seed: 1 });
  bench.expectReady();
  const freeNames = bench.world.clients.map(({ name }) => name);
  let created = 0;
  let connected = 0;

  /** Advances the bench in steps, so that promises of the test can settle in between. */
  function advance(): void {
    if (connected === 0) return;
    bench.advance(1_000);
    setImmediate(advance);
  }

  return {
    connect({ name = freeNames[0] ?? "", deadlineMs } = {}) {
      const place = freeNames.shift();
      if (place === undefined) throw new RangeError("The simulated bench has no more clients.");
      const onReply = (reply: Reply): void => library.receive([reply]);
      const port = new SimulatedClientPort(bench.world, place, onReply);
      created += 1;
      const library = new ClientLibrary({
        name,
        port: Object.assign(port, {
          close() {
            freeNames.push(place);
            connected -= 1;
            return Promise.resolve();
          },
        }),
        random: createRandom(`client ${created}`),
        firstRequest: 1_000_000 * created,
        ...(deadlineMs === undefined ? {} : { deadlineMs }),
      });
      connected += 1;
      if (connected === 1) advance();
      return library;
    },
    cutClients: () => bench.brokerDown("broker"),
    heal: () => bench.healAll(),
    loseLeader: () => bench.crash(bench.expectOneLeader().board),
    close: () => bench.expectLawful(),
  };
}
