/** The server's process, as a child of the adapter. Each ends with the other. */

import { isIPv4 } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { spawn } from "cross-spawn";
import { type NodeAddress, serverVariables } from "../../programs/addresses.ts";
import { listeningHost, loopbackHosts, ownSource } from "../../programs/local-ports.ts";
import { endWith } from "../../programs/process/wrapper.ts";
import type { Endpoint } from "./adapter-client.ts";

const pollMs = 10;

/** Starts the server. Returns a function that waits until it listens, for which the bench limits the time. */
export async function startServer(
  [file = "", ...args]: readonly string[],
  node: string,
  addresses: readonly NodeAddress[],
): Promise<() => Promise<Endpoint>> {
  const own = addresses.find(({ name }) => name === node);
  if (own === undefined) throw new Error(`The adapter has no address for ${node}.`);
  const { port } = own;
  const hosts = [...new Set([...loopbackHosts, own.host])];
  const source = own.forwarders !== undefined || own.isWatched ? ownSource : undefined;
  // After a crash, the previous server may still be dying, and must not pass for the new one.
  while ((await listeningHost(port, hosts, source)) !== null) await sleep(pollMs);

  const env = { ...process.env, ...serverVariables(node, addresses) };
  // It stays in the adapter's process group, which the bench signals. Its input stays open, since some tools exit at its end.
  const server = spawn(file, args, { env, stdio: ["pipe", "inherit", "inherit"], windowsHide: true });
  endWith(server);
  process.once("exit", () => server.kill("SIGKILL"));

  return async () => {
    for (;;) {
      const host = await listeningHost(port, hosts, source);
      if (host !== null)
        return { host, port, authority: `${own.host}:${port}`, localAddress: isIPv4(host) ? source : undefined };
      await sleep(pollMs);
    }
  };
}
