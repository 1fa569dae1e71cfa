/** The agent that runs clients on a board of a rack, so that they go on while its cable is cut. They use the board's keys. */

import { connect } from "../../../device/mqtt/client.ts";
import { Connection } from "../../../device/mqtt/connection.ts";
import { controllerName, topicsOf } from "../../../device/transport/topics.ts";
import { type AgentPlace, print, type RunningAgent, runAgent } from "../agents/agent-process.ts";
import { ControllerLink } from "../agents/controller-link.ts";
import type { Greeting } from "../agents/payloads.ts";
import { realTime, waitUntil } from "../time.ts";
import type { ClientOrder, ClientRecord, ClientsSetup } from "./agent-protocol.ts";
import { type ClientHost, createClient, type RealClient } from "./create-client.ts";
import { HeldInputs } from "./held-inputs.ts";

class ClientsAgent implements RunningAgent {
  readonly link: ControllerLink;
  /** `null` until all have connected. */
  #clients: readonly (RealClient | null)[] | null = null;
  #orders = 0;

  constructor(setup: ClientsSetup, place: AgentPlace) {
    const { board, cluster, boards, brokers } = place.configuration;
    const topics = topicsOf(cluster);
    const inbox = boards.find(({ name }) => name === board)?.inbox;
    const message = (_topic: string, payload: Buffer): void => this.link.receive(payload.toString());
    const connection = new Connection({
      url: brokers.find(({ name }) => name === inbox)?.url ?? "",
      name: `${cluster}-${board}-clients`,
      keys: place.keys,
      handlers: { up: () => undefined, down: () => undefined, message },
    });
    connection.subscribe(topics.node(board, controllerName));
    this.link = new ControllerLink(
      setup.run,
      (payload) => void connection.publish(topics.node(controllerName, board), payload),
      (line) => this.#carryOut(JSON.parse(line)),
    );
    // A failure ends the process, which the controller reports.
    void this.#connectClients(setup, place);
  }

  tick(): void {
    this.link.channel.tick();
    const clients = this.#clients?.map((client) => ({
      answered: client?.answered ?? 0,
      isQuiet: client?.isQuiet ?? true,
    }));
    if (clients !== undefined)
      this.#write({ atUs: this.link.clock.stamp(), states: { orders: this.#orders, clients } });
  }

  async #connectClients(
    { workload, clients, addresses }: ClientsSetup,
    { configuration, keys }: AgentPlace,
  ): Promise<void> {
    const { clock } = this.link;
    await waitUntil(() => clock.latestUs() !== null, Number.POSITIVE_INFINITY, realTime);
    const inputs = new HeldInputs(clock, (us, wake) => void realTime.sleep(us).then(wake));
    const host: ClientHost = {
      time: realTime,
      record: (operation) => this.#write({ atUs: clock.stamp(), operation }),
      note: (note) => this.#write({ atUs: clock.stamp(), note }),
      deliver: (input) => inputs.add(input),
      accessTo: () => Promise.resolve({ addresses, keys }),
      connect: () =>
        connect({
          cluster: configuration.cluster,
          brokers: configuration.brokers.map(({ url }) => url),
          deadlineMs: workload.timeoutUs / 1_000,
          retryAfterMs: workload.retryAfterUs / 1_000,
          ...(keys !== null && { keys }),
        }),
    };
    this.#clients = await Promise.all(clients.map((identity) => createClient(workload, identity, host)));
  }

  #carryOut(order: ClientOrder): void {
    const client = this.#clients?.[order.place];
    this.#orders += 1;
    if (order.method === "machineChanged") client?.machineChanged?.(order.action);
    else client?.[order.method]?.();
  }

  #write(record: ClientRecord): void {
    this.link.channel.write(JSON.stringify(record));
  }
}

runAgent((line, place) => {
  const greeting: Greeting = {
    problem: place.keys === null ? "has no keys. Adopt it again, with keys." : null,
  };
  print(JSON.stringify(greeting));
  return greeting.problem === null ? new ClientsAgent(JSON.parse(line), place) : null;
});
