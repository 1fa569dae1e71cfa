/** Three members of etcd as processes of this machine. */

import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CleanupProcess } from "../base/child/cleanup-process.ts";
import { reservePort } from "../base/ports.ts";
import type { Contestant, Purpose } from "./contestant.ts";
import { compile, type NativeClient } from "./load/load-program.ts";
import { MemberProcess } from "./member-process.ts";
import { startPeer } from "./peer-cluster.ts";

const memberNames = ["etcd-1", "etcd-2", "etcd-3"];

type Member = { readonly clientUrl: string; readonly process: MemberProcess };

const tunings: { readonly [Each in Purpose]: { readonly flags: readonly string[]; readonly attemptMs: number } } = {
  // A fast machine would fill the default quota of 2 GB.
  rates: { flags: ["--quota-backend-bytes", "8000000000"], attemptMs: 5_000 },
  // The boards' pre-vote and election timeout, in ten ticks as by default. A write that was forwarded to a dead leader gets no
  // answer, so the client must soon retry it.
  elections: { flags: ["--election-timeout", "300", "--heartbeat-interval", "30", "--pre-vote"], attemptMs: 50 },
};

/** The folder of Debian's Go libraries. */
const goPath = "/usr/share/gocode";

/** Built from Debian's sources, without a download. */
export const etcdClient: NativeClient = {
  name: "etcd's own Go client",
  fallback:
    "The JavaScript client @grpc/grpc-js limits etcd's rates and adds to its latencies, so these ratios favour Adrift.",
  packages: "golang-go golang-etcd-server-dev",
  async build(folder) {
    const source = readFileSync(new URL("./load/etcd-load.go", import.meta.url), "utf8");
    // The client has moved in etcd 3.5.
    const library = existsSync(`${goPath}/src/go.etcd.io/etcd/client/v3`) ? "etcd/client/v3" : "etcd/clientv3";
    writeFileSync(join(folder, "etcd-load.go"), source.replace("etcd/clientv3", library));
    const env = { GO111MODULE: "off", GOPATH: goPath, GOTMPDIR: folder, GOFLAGS: "", CGO_ENABLED: "0" };
    await compile(["go", "build", "etcd-load.go"], folder, env);
    return [join(folder, "etcd-load")];
  },
};

/** The installed version of etcd; `null` if it is not installed. */
export function etcdVersion(): string | null {
  const { stdout, status } = spawnSync("etcd", ["--version"], { encoding: "utf8" });
  if (status !== 0) return null;
  return /^etcd Version: (\S+)/m.exec(stdout)?.[1] ?? "of unknown version";
}

/** Starts three members. The load process asks the leader. */
export function startEtcd(purpose: Purpose): Promise<Contestant> {
  const { flags, attemptMs } = tunings[purpose];
  return startPeer({
    title: `etcd ${etcdVersion()}`,
    startMsMax: 20_000,
    configure: (folder, cleanup) => configure(folder, cleanup, flags),
    leaderOf,
    hasCaughtUp,
    targetOf: (members, leader) => {
      const inOrder = [leader, ...members.filter((member) => member !== leader)];
      return { kind: "etcd", endpoints: inOrder.map(({ clientUrl }) => new URL(clientUrl).host), attemptMs };
    },
  });
}

async function configure(
  folder: string,
  cleanup: CleanupProcess,
  flags: readonly string[],
): Promise<readonly Member[]> {
  const ports: number[] = [];
  for (let count = 0; count < 2 * memberNames.length; count += 1) ports.push(await reservePort());
  const urlOf = (at: number): string => `http://127.0.0.1:${ports[at]}`;
  const cluster = memberNames.map((name, at) => `${name}=${urlOf(2 * at + 1)}`).join(",");
  return memberNames.map((name, at) => {
    const clientUrl = urlOf(2 * at);
    const peerUrl = urlOf(2 * at + 1);
    const args = [
      ["--name", name],
      ["--data-dir", join(folder, name)],
      ["--listen-client-urls", clientUrl],
      ["--advertise-client-urls", clientUrl],
      ["--listen-peer-urls", peerUrl],
      ["--initial-advertise-peer-urls", peerUrl],
      ["--initial-cluster", cluster],
      ["--initial-cluster-token", folder],
      ["--logger", "zap"],
      ["--log-level", "error"],
      flags,
    ].flat();
    const command = { name, program: "etcd", args, logFile: join(folder, `${name}.log`) };
    return { clientUrl, process: new MemberProcess(command, cleanup) };
  });
}

/** Clients write continuously, so a member counts as caught up if it is at most this number of entries behind. */
const behindMax = 1_000;

type Status = { readonly member: string; readonly leader: string; readonly appliedIndex: number };

async function leaderOf(members: readonly Member[]): Promise<Member | null> {
  const statuses = await Promise.all(members.map(statusOf));
  const at = statuses.findIndex((status) => status !== null && status.leader === status.member);
  return members[at] ?? null;
}

async function hasCaughtUp(member: Member, members: readonly Member[]): Promise<boolean> {
  const status = await statusOf(member);
  const leader = await leaderOf(members);
  if (status === null || leader === null || status.leader === "0") return false;
  const leading = await statusOf(leader);
  return leading !== null && status.appliedIndex >= leading.appliedIndex - behindMax;
}

/** A member's status, from its JSON gateway; `null` if it does not answer. */
async function statusOf({ clientUrl }: Member): Promise<Status | null> {
  try {
    const response = await fetch(`${clientUrl}/v3/maintenance/status`, {
      method: "POST",
      body: "{}",
      signal: AbortSignal.timeout(1_000),
    });
    const { header, leader, raftAppliedIndex } = (await response.json()) as {
      readonly header?: { readonly member_id?: string };
      readonly leader?: string;
      readonly raftAppliedIndex?: string;
    };
    return { member: header?.member_id ?? "", leader: leader ?? "0", appliedIndex: Number(raftAppliedIndex ?? 0) };
  } catch {
    return null;
  }
}
