/** How agents get onto the boards of a bench: as processes of this machine, or over SSH as `adrift deploy` works. */

import { createHash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Connection } from "../../../device/mqtt/connection.ts";
import { printable } from "../../../device/printable.ts";
import { controllerName, topicsOf } from "../../../device/transport/topics.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { benchCommand } from "../../base/advice.ts";
import { BenchFailure, type ExperimentBench, type Sites } from "../../base/bench.ts";
import type { RackAccess } from "../cluster/access.ts";
import { abortedAfter } from "../cutters/deadline.ts";
import { asRoot } from "../cutters/hosts/as-root.ts";
import { rackHosts } from "../cutters/hosts/command-host.ts";
import { sessionOverSsh } from "../cutters/hosts/ssh.ts";

/** The boards of a local or netns bench. @param agent The agent's program. */
export function localSites({ kind, placeOf }: ExperimentBench, agent: string): Sites {
  if (placeOf === undefined) throw new BenchFailure(`Your own nodes cannot run on a ${kind} bench.`);
  return {
    async install(board, run) {
      const { prefix, configuration, runFolder } = placeOf(board);
      const folder = join(runFolder, "nodes", `${board}-${run}`);
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      writeFileSync(join(folder, "agent.mjs"), agent);
      return await Promise.resolve([...prefix, process.execPath, join(folder, "agent.mjs"), configuration]);
    },
    remote: null,
    close: () => Promise.resolve(),
  };
}

const copyMsMax = 120_000;
/** Tests set `ADRIFT_ROOT`. */
const root = `"\${ADRIFT_ROOT:-}"`;
const node = `${root}/opt/adrift/bin/node`;
const folders = `${root}/var/lib/adrift-nodes`;

/** The boards of a rack. Only a user who is root on them over SSH can start an agent. @param folder that of the bench's file */
export function rackSites(bench: Bench, folder: string, { brokers, keys }: RackAccess, agent: string): Sites {
  const hosts = rackHosts(bench, folder);
  const topics = topicsOf(bench.cluster);
  const receivers = new Map<string, (payload: string) => void>();
  const message = (topic: string, payload: Buffer) => receivers.get(topic)?.(payload.toString());
  const handlers = { up: () => undefined, down: () => undefined, message };
  const connections = new Map(
    brokers.map(({ name, url }) => [name, new Connection({ url, name: `${controllerName}-nodes`, keys, handlers })]),
  );
  for (const connection of connections.values()) connection.subscribe(topics.nodeInbox(controllerName));
  const inboxes = new Map(bench.boards.map(({ name, inbox }) => [name, connections.get(inbox)]));
  const sha256 = createHash("sha256").update(agent).digest("hex");
  return {
    async install(board, run) {
      const host = hosts.hostOf(board);
      const file = `${folders}/${run}/agent.mjs`;
      const script = [
        `install -d -m 700 ${folders} ${folders}/${run}`,
        // An agent that lost its power could not remove its folder.
        `find ${folders} -mindepth 1 -maxdepth 1 -mtime +0 -exec rm -rf {} +`,
        `cat >${file}`,
        `test "$(sha256sum <${file})" = "${sha256}  -"`,
        `${node} --version`,
      ].join("; ");
      const { status, out, err } = await host.run(asRoot(["sh", "-euc", script]), agent, abortedAfter(copyMsMax));
      if (status !== 0 || host.place.kind !== "ssh") {
        const advice = err.startsWith("sudo:") ? " Let this user use sudo without a password." : "";
        throw new BenchFailure(
          `${host.name}: the program cannot be copied (${err.trim() || `status ${status}`}).${advice}`,
        );
      }
      if (Number.parseInt(out.slice(1), 10) < 26) {
        throw new BenchFailure(
          `${host.name} has Node ${printable(out.trim())}, but this run needs Node 26 there. Update the rack with "${benchCommand("deploy")}".`,
        );
      }
      const start = `exec ${node} ${file} ${root}/etc/adrift/board.yaml`;
      return sessionOverSsh(host.place, asRoot(["sh", "-c", start]));
    },
    remote: {
      send: (board, payload) => inboxes.get(board)?.publish(topics.node(board, controllerName), payload),
      listen: (board, receive) => receivers.set(topics.node(controllerName, board), receive),
    },
    close: () => Promise.all([hosts.close(), ...Array.from(connections.values(), (each) => each.close())]),
  };
}
