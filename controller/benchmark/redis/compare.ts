/** Compares the cache with Redis and Valkey, in alternating rounds. Each row has the better of the installed two. */

import { setTimeout as pause } from "node:timers/promises";
import { redis } from "../../../device/gateway/redis/protocol.ts";
import type { CacheSettings } from "../../../device/gateway/redis/settings.ts";
import { controllerNode } from "../../../hardware/bench.ts";
import { BenchFailure } from "../../base/bench.ts";
import { installCommands } from "../../base/packages.ts";
import { UserError } from "../../base/shell.ts";
import type { LocalBench } from "../../bench/local/local-bench.ts";
import { type AtEnd, withCleanup } from "../../bench/start-cleanly.ts";
import { startBoards } from "../adrift-cluster.ts";
import type { Layout, PartName } from "../choices.ts";
import type { ComparisonSettings, OwnComparison } from "../comparison.ts";
import { until } from "../contestant.ts";
import { withCost } from "../cost.ts";
import { type Metered, metered } from "../load/load-share.ts";
import { type OnStep, peerFaultsMax } from "../measure.ts";
import { type Row, rowOf } from "../row.ts";
import { ask, askInfo } from "./client.ts";
import { benchmark, type Load, writes } from "./loads.ts";
import {
  findProducts,
  masterName,
  type Product,
  type Setup,
  startServers,
  startWatched,
  type Watched,
} from "./servers.ts";

/** One row of throughput. `theirs` is the peer's load, if that differs. */
type Case = {
  readonly what: string;
  readonly part: PartName;
  readonly inFlight: number;
  readonly load: Load;
  readonly theirs?: Load;
  readonly viaStandby?: true;
};

/** The rows that need the same clusters. */
type Group = Setup & { readonly mode: CacheSettings["mode"]; readonly cases: readonly Case[] };

/** The values of one system's rounds. `name` is a layout, or the title of a product. */
type Series = { readonly name: string; readonly values: Metered[] };

const clients = 50;
const pipeline = 16;

/** The session of the cache's leader, and Sentinel's `down-after-milliseconds`. */
const timeoutMs = 1_000;

const groups: readonly Group[] = [
  {
    mode: "best-effort",
    replicas: 2,
    flushes: false,
    cases: [...casesOf("best-effort", "SET"), ...casesOf("best-effort", "GET")],
  },
  {
    mode: "majority",
    replicas: 0,
    flushes: true,
    cases: [...casesOf("majority", "SET"), ...casesOf("majority", "GET").slice(0, 1)],
  },
  {
    mode: "majority",
    replicas: 2,
    flushes: true,
    cases: [
      {
        what: "majority SET, WAITAOF",
        part: "writes",
        inFlight: clients,
        load: writes(clients, []),
        theirs: writes(clients, [["WAITAOF", "1", "1", "0"]]),
      },
    ],
  },
];

/** The comparison with the installed servers. @throws {UserError} if there are none */
export function findRedis(): OwnComparison {
  const products = findProducts();
  if (products.length === 0) {
    throw new UserError(
      `Redis is not installed. Leave out --vs, or install it with ${installCommands("redis-server")}.`,
    );
  }
  const notes = [
    `The load is redis-benchmark with 1 or ${clients} clients; pipelined: ${pipeline} commands of each in flight.`,
    "It has one thread: where its load is near one core, it limits the rate, and the ratio favours the slower system.",
    "Clients ask the cache's leader, or where stated a standby; at the peer always the master.",
    "The peer of best-effort is a master with two replicas and no persistence; of majority, one server with appendfsync always.",
    "WAITAOF: a master and two replicas with appendfsync always; JavaScript clients send WAITAOF 1 1 0 with each SET.",
    ...products.flatMap(({ title, hasWaitAof }) => (hasWaitAof ? [] : [`${title} lacks WAITAOF, which needs 7.2.`])),
    `Failover: from the cut until Sentinel's query names another leader, and that has taken a write; both time out after ${timeoutMs / 1_000} s.`,
    "Sentinel is designed for longer timeouts (default: 30 s), and its steps after the timeout do not shrink with it.",
  ];
  return {
    title: products.map(({ title }) => title).join(" or "),
    note: notes.join(" "),
    parts: ["writes", "reads", "cut"],
    async measure(settings, onStep) {
      for (const group of groups) await measureGroup(group, products, settings, onStep);
      if (settings.parts.includes("cut")) settings.onRows(await measureCuts(products, settings, onStep));
    },
  };
}

function casesOf(mode: string, command: "SET" | "GET"): readonly Case[] {
  const what = `${mode} ${command}`;
  const part = command === "SET" ? "writes" : "reads";
  return [
    { what, part, inFlight: clients, load: benchmark(command, clients, 1) },
    { what, part, inFlight: 1, load: benchmark(command, 1, 1) },
    { what: `${what}, pipelined`, part, inFlight: clients * pipeline, load: benchmark(command, clients, pipeline) },
    { what: `${what}, standby`, part, inFlight: clients, load: benchmark(command, clients, 1), viaStandby: true },
  ];
}

async function measureGroup(group: Group, products: readonly Product[], settings: ComparisonSettings, onStep: OnStep) {
  const { parts, layouts, seconds, warmUpSeconds } = settings;
  const cases = group.cases.filter(({ part }) => parts.includes(part));
  if (cases.length === 0) return;
  await withCleanup(async (atEnd) => {
    const systems: { name: string; local?: LocalBench; leader: number; standby: number }[] = [];
    for (const layout of layouts) {
      onStep(`starting three boards, ${group.mode}, ${layout}`);
      const { local, find } = await startCache(layout, group.mode, false, atEnd);
      const { leader, sentinels } = await find();
      systems.push({ name: layout, local, leader, standby: sentinels[0] ?? leader });
    }
    for (const product of products.filter(({ hasWaitAof }) => hasWaitAof || cases[0]?.theirs === undefined)) {
      onStep(`starting ${product.title}`);
      const master = await startServers(product, group, atEnd);
      systems.push({ name: product.title, leader: master, standby: master });
    }
    // Reads must find values.
    for (const { leader } of systems) await benchmark("SET", clients, pipeline)(leader, 10_000);

    for (const { what, inFlight, load, theirs = load, viaStandby = false } of cases) {
      const series: (Series & { readonly run: () => Promise<Metered> })[] = [];
      for (const { name, local, leader, standby } of systems) {
        const isOurs = local !== undefined;
        onStep(`${what}, ${inFlight} in flight, warming up ${name}`);
        const run = (count: number) => (isOurs ? load : theirs)(viaStandby ? standby : leader, count);
        const perSecond = await warmUp(run, inFlight, isOurs ? warmUpSeconds : Math.min(warmUpSeconds, 0.5));
        const count = Math.ceil(inFlight + perSecond * seconds);
        const round = () => metered(process.pid, () => run(count));
        series.push({ name, values: [], run: () => withCost(local, round, () => count) });
      }
      for (let round = 1; round <= settings.rounds; round += 1) {
        for (const { name, values, run } of series) {
          onStep(`${what}, ${inFlight} in flight, round ${round} of ${settings.rounds}: ${name}`);
          values.push(await run());
        }
      }
      settings.onRows(rowsOf({ what, inFlight, unit: "operations a second" }, layouts, series));
    }
  });
}

/** Runs a load for about this long, and returns its last rate: redis-benchmark takes a count, not a time. */
async function warmUp(run: (count: number) => Promise<number>, inFlight: number, seconds: number): Promise<number> {
  const endMs = performance.now() + 1_000 * seconds;
  let perSecond = await run(4 * inFlight);
  while (performance.now() < endMs) perSecond = await run(Math.ceil(inFlight + (perSecond * seconds) / 4));
  return perSecond;
}

async function measureCuts(products: readonly Product[], { layouts, faults }: ComparisonSettings, onStep: OnStep) {
  const series: Series[] = [];

  async function measure(name: string, times: number, measureOnce: () => Promise<Metered>): Promise<void> {
    const values: Metered[] = [];
    for (let time = 1; time <= times; time += 1) {
      onStep(`failover after a cut, ${time} of ${times}: ${name}`);
      values.push(await measureOnce());
    }
    series.push({ name, values });
  }

  for (const layout of layouts) {
    await withCleanup(async (atEnd) => {
      const cache = await startCache(layout, "majority", true, atEnd);
      await measure(layout, faults, async () => await measureCut(await cache.find()));
    });
  }
  // Sentinels need much longer to take back a former master than new ones need to start.
  for (const product of products) {
    await measure(product.title, Math.min(faults, peerFaultsMax), () =>
      withCleanup(async (atEnd) => await measureCut(await startWatched(product, timeoutMs, atEnd))),
    );
  }
  return rowsOf({ what: "fail-over, leader cut off", inFlight: 1, unit: "milliseconds" }, layouts, series);
}

/** Cuts off the leader. Returns the milliseconds until a client that asks all Sentinels has written to its successor. */
async function measureCut({ leader, sentinels, cut }: Watched): Promise<Metered> {
  // Both systems send periodic reports, so the cut must come at any point between two.
  await pause(timeoutMs * Math.random());
  cut();
  const cutMs = performance.now();
  let tookMs: number | null = null;

  async function hasSuccessor(sentinel: number): Promise<boolean> {
    const address = await ask(sentinel, `SENTINEL get-master-addr-by-name ${masterName}`, timeoutMs / 4);
    const port = Array.isArray(address) ? Number(address[1]) : leader;
    if (port !== leader && (await ask(port, "SET fail-over 1")) !== undefined) tookMs ??= performance.now() - cutMs;
    return tookMs !== null;
  }

  return await metered(process.pid, async () => {
    await Promise.all(sentinels.map((port) => until("another leader", () => hasSuccessor(port), 60_000)));
    return tookMs ?? Number.NaN;
  });
}

/** Starts three boards. `find` heals the last cut, and waits until the cache has a leader and two standbys. */
async function startCache(layout: Layout, mode: CacheSettings["mode"], cables: boolean, atEnd: AtEnd) {
  const local = await startBoards(layout, { redis: { mode, sessionMs: timeoutMs } }, cables);
  atEnd(() => local.close());
  const addresses = await local.addressesFor(redis, controllerNode);
  let cutOff: string | null = null;

  async function find(): Promise<Watched> {
    if (cutOff !== null) local.cabling.heal(cutOff);
    let leaders: readonly (string | undefined)[] = [];
    await until("the cache has a leader and two standbys", async () => {
      const infos = await Promise.all(addresses.map(({ port }) => askInfo(port)));
      leaders = infos.map((info) => /^connected_slaves:2\b.*^leader:(\S+)/ms.exec(info)?.[1]);
      return leaders.every((each) => each !== undefined && each === leaders[0]);
    });
    const leader = addresses.find(({ board }) => board === leaders[0]);
    if (leader === undefined) throw new BenchFailure(`The cache's leader, ${leaders[0]}, is not on the bench.`);
    return {
      leader: leader.port,
      sentinels: addresses.filter((each) => each !== leader).map(({ port }) => port),
      cut() {
        cutOff = leader.board;
        local.cabling.cut(cutOff, "both", null);
      },
    };
  }

  return { local, find };
}

/** One row for each layout. The series of the products follow those of the layouts. */
function rowsOf(row: Pick<Row, "what" | "inFlight" | "unit">, layouts: readonly Layout[], series: readonly Series[]) {
  const sign = row.unit === "milliseconds" ? -1 : 1;
  return layouts.map((layout, at): Row => {
    const ours = series[at]?.values ?? [];
    const [best = rowOf({ ...row, layout }, [ours, []])] = series
      .slice(layouts.length)
      .map(({ name, values }) => ({ ...rowOf({ ...row, layout }, [ours, values]), peerName: name }))
      .sort((one, other) => sign * ((one.ratio ?? 0) - (other.ratio ?? 0)));
    return best;
  });
}
