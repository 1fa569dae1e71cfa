/**
 * The process of one broker, for benches of local processes: the bench can kill and restart it. The parent sends the
 * settings, and the process exits with its parent.
 */

import type { RunningBroker } from "../broker/broker.ts";
import { startBroker } from "../broker/embedded-broker.ts";
import { messageOf } from "../errors.ts";
import type { BrokerOrder, BrokerReport } from "./broker-orders.ts";

const usageError = 64;

if (process.send === undefined) {
  process.stderr.write(
    "This program is started by benches of local processes. To start a broker yourself, use `adrift broker`.\n",
  );
  process.exit(usageError);
}
// Only the parent, which runs the same software, writes to the channel, so the message needs no validation.
process.once("message", (order) => void run(order as BrokerOrder));
process.once("disconnect", () => process.exit());

async function run({ settings }: BrokerOrder): Promise<void> {
  try {
    const broker = await startBroker(settings);
    process.once("SIGTERM", () => void end(broker));
    report({ type: "started", port: broker.port, webSocketPort: broker.webSocketPort });
  } catch (error) {
    report({ type: "failed", message: messageOf(error) });
    process.exitCode = 1;
    process.disconnect?.();
  }
}

async function end(broker: RunningBroker): Promise<void> {
  await broker.close();
  process.exit();
}

function report(report: BrokerReport): void {
  process.send?.(report);
}
