/** Three ZooKeeper servers as processes of this machine, with default settings. */

import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { CleanupProcess } from "../base/child/cleanup-process.ts";
import { reservePort } from "../base/ports.ts";
import type { Contestant } from "./contestant.ts";
import { compile, type NativeClient } from "./load/load-program.ts";
import { MemberProcess } from "./member-process.ts";
import { startPeer } from "./peer-cluster.ts";
import { askWord } from "./zookeeper-words.ts";

type Server = { readonly address: string; readonly process: MemberProcess };

/** The folder of Debian's Java libraries. */
export const jars = "/usr/share/java";

const serverCount = 3;
const archive = `${jars}/zookeeper.jar`;
const mainClass = "org.apache.zookeeper.server.quorum.QuorumPeerMain";

/** Part of the servers' archive, so only the compiler may be missing. */
export const zookeeperClient: NativeClient = {
  name: "ZooKeeper's own Java client",
  fallback:
    "The JavaScript client node-zookeeper-client limits the rates of both systems where its load is near one core.",
  packages: "default-jdk-headless",
  async build(folder) {
    const source = fileURLToPath(new URL("./load/ZooKeeperLoad.java", import.meta.url));
    await compile(["javac", "-cp", archive, "-d", folder, source], folder);
    return ["java", "-cp", `${archive}:${folder}`, "ZooKeeperLoad"];
  },
};

/** The version of Debian's package `zookeeper`; `null` if it is not installed. */
export function zookeeperVersion(): string | null {
  const names = existsSync(jars) ? readdirSync(jars) : [];
  return (
    names.map((name) => /^zookeeper-([\d.]+)\.jar$/.exec(name)?.[1]).find((version) => version !== undefined) ?? null
  );
}

/** Starts three servers. The load process asks a follower. */
export function startZooKeeper(): Promise<Contestant> {
  return startPeer({
    title: `ZooKeeper ${zookeeperVersion()}`,
    // Java needs several seconds on a busy machine.
    startMsMax: 120_000,
    configure,
    leaderOf,
    hasCaughtUp: async (server) => (await modeOf(server)) !== null,
    targetOf: (servers, leader) => {
      const followersFirst = [...servers.filter((server) => server !== leader), leader];
      return { kind: "zookeeper", endpoints: followersFirst.map(({ address }) => address) };
    },
  });
}

async function configure(folder: string, cleanup: CleanupProcess): Promise<readonly Server[]> {
  const places: { readonly client: number; readonly peer: number; readonly election: number }[] = [];
  for (let count = 0; count < serverCount; count += 1) {
    places.push({ client: await reservePort(), peer: await reservePort(), election: await reservePort() });
  }
  const ensemble = places.map(({ peer, election }, at) => `server.${at + 1}=127.0.0.1:${peer}:${election}`);
  return places.map(({ client }, at) => {
    const name = `zookeeper-${at + 1}`;
    const data = join(folder, name);
    mkdirSync(data);
    writeFileSync(join(data, "myid"), `${at + 1}\n`);
    const file = join(folder, `${name}.cfg`);
    // The limits are those of ZooKeeper's sample configuration.
    const settings = [
      "tickTime=2000",
      "initLimit=10",
      "syncLimit=5",
      `dataDir=${asProperty(data)}`,
      `clientPort=${client}`,
      "clientPortAddress=127.0.0.1",
      "admin.enableServer=false",
      "4lw.commands.whitelist=srvr",
      ...ensemble,
    ];
    writeFileSync(file, `${settings.join("\n")}\n`);
    const command = {
      name,
      program: "java",
      args: ["-cp", archive, mainClass, file],
      logFile: join(folder, `${name}.log`),
    };
    return { address: `127.0.0.1:${client}`, process: new MemberProcess(command, cleanup) };
  });
}

async function leaderOf(servers: readonly Server[]): Promise<Server | null> {
  const modes = await Promise.all(servers.map(modeOf));
  return servers[modes.indexOf("leader")] ?? null;
}

/** `leader` or `follower`; `null` for a server that does not serve clients. */
async function modeOf({ address }: Server): Promise<string | null> {
  return /^Mode: (\w+)$/m.exec(await askWord(address, "srvr"))?.[1] ?? null;
}

/** A value in a file of Java properties, which is read as Latin-1 and has backslash escapes. */
function asProperty(value: string): string {
  return value.replaceAll(/[^\w./-]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
