/** Benches in network namespaces: the command continues in a namespace of its own, but its page is served outside. */

import { createServer } from "node:net";
import type { ListeningPlace } from "../../../device/broker/loopback-server.ts";
import type { BenchKind } from "../../base/bench.ts";
import { listen, portsFrom } from "../../base/ports.ts";
import { type ExitStatus, exitStatus } from "../../base/shell.ts";

/**
 * Continues this command in its own network namespace.
 *
 * @param pagePort The port of the command's page; `null` without a page.
 * @returns the exit status of the inner process; `null` in the inner process, which must do the work
 */
export async function enterNamespace(pagePort: number | null): Promise<ExitStatus | null> {
  const { runInNamespace } = await import("./enter.ts");
  const openServer = async () => {
    const server = createServer();
    await listen(server, await portsFrom(pagePort)());
    return server;
  };
  const ended = await runInNamespace(pagePort === null ? null : openServer);
  if (ended === null) return null;
  return Object.values(exitStatus).find((status) => status === ended) ?? exitStatus.fault;
}

/** The place of the page of a bench. Call it once. */
export async function placeOfPage(kind: BenchKind, port: number): Promise<ListeningPlace> {
  if (kind !== "netns") return await portsFrom(port)();
  const { outerServer } = await import("./enter.ts");
  return await outerServer();
}
