/**
 * The process of a board that must not use its data folder. It opens no file there, and takes no part in Raft. It keeps its broker
 * running, so that `adrift status` shows the reason even if all boards of a rack have it.
 */

import { type BrokerConnection, Connection, type ConnectionHandlers } from "../mqtt/connection.ts";
import { encodeStatus } from "../transport/status-codec.ts";
import { topicsOf } from "../transport/topics.ts";
import { type BoardRuntimeSettings, ownBrokerOf, readKeyTexts } from "./board-runtime.ts";
import { Lights } from "./indicators/lights.ts";
import { SystemdNotifier } from "./indicators/systemd-notifier.ts";

/** Settings of `reportRefusal`. */
export type RefusalSettings = Pick<BoardRuntimeSettings, "configuration" | "log" | "environment">;

/** Reports the reason on all brokers, to systemd and by the LEDs. Returns the function that disconnects. */
export async function reportRefusal(settings: RefusalSettings, reason: string): Promise<() => Promise<void>> {
  const { configuration, log, environment = {} } = settings;
  const { board, cluster, brokers, leds } = configuration;
  const keys = configuration.keys === null ? null : readKeyTexts(configuration.keys);
  const ownBroker = ownBrokerOf(configuration, keys, log);
  await ownBroker?.start();
  // With the lowest boot number, a copy of a card cannot make the other boards think that the original has gone.
  const offline = { from: board, boot: 0, seq: 1, online: false, status: null, failure: reason };
  const connections = brokers.map(({ name, url }) => {
    const handlers: ConnectionHandlers = {
      up: (number) =>
        connection.publish(topicsOf(cluster).status(board), encodeStatus({ ...offline, connection: number }), true),
      down: () => undefined,
      message: () => undefined,
    };
    const connection: BrokerConnection =
      ownBroker?.name === name
        ? ownBroker.connect(board, handlers)
        : new Connection({ url, name: `${cluster}-${board}`, keys, handlers });
    return connection;
  });
  new Lights(leds, (problem) => log.warn({ reason: problem }, "an LED does not work")).signalFailure();
  const systemd = new SystemdNotifier({
    environment,
    describe: () => `not taking part: ${reason}`,
    failed: (problem) => log.warn({ reason: problem }, "systemd cannot be notified"),
  });
  systemd.changed();
  return async () => {
    systemd.close();
    await Promise.all(connections.map((connection) => connection.close()));
    await ownBroker?.stop();
  };
}
