/** Serves a board's metrics to Prometheus on this machine, at `http://127.0.0.1:<port>/metrics`. */

import { type LoopbackServer, serveOnLoopback } from "../../broker/loopback-server.ts";
import { messageOf } from "../../errors.ts";
import type { Metrics } from "./metrics.ts";

/** Starts the server. Port 0: any free port. Rejects if the port cannot be used. */
export async function serveMetrics(
  metrics: Pick<Metrics, "text" | "contentType">,
  port: number,
): Promise<LoopbackServer> {
  try {
    return await serveOnLoopback(port, async (path) => {
      if (path !== "/metrics") return { status: 404, content: "The metrics are at /metrics.\n" };
      return { status: 200, headers: { "content-type": metrics.contentType }, content: await metrics.text() };
    });
  } catch (error) {
    throw new Error(
      `The metrics cannot be served on 127.0.0.1:${port} (${messageOf(error)}): set another metricsPort.`,
    );
  }
}
