/** The commands that describe the cache: `INFO`, `ROLE`, `TIME` and `CONFIG GET`. */

import { databaseCount } from "../../../machine/cache/index.ts";
import type { CacheFigures } from "../backend.ts";
import { Glob } from "../commands/index.ts";
import { isError, map, type Reply, type Request, verbatim } from "../resp/index.ts";
import type { Connection } from "./connection.ts";
import { leaderFor, standbysFor } from "./sentinel.ts";
import { redisVersion, type Server, type ServerCommands } from "./server.ts";

type Fields = Readonly<Record<string, string | number>>;

/** The commands that describe the cache. */
export const informationCommands: ServerCommands = {
  info: { arity: -1, run: info },
  role: { arity: 1, run: role },
  time: { arity: 1, run: time },
  "config|get": { arity: -3, run: configGet },
};

function info(connection: Connection, request: Request, server: Server): Reply {
  const asked = new Set(request.slice(1).map((name) => name.toLowerCase()));
  const isAll = asked.size === 0 || ["all", "default", "everything"].some((name) => asked.has(name));
  const texts = Object.entries(sectionsOf(connection, server))
    .filter(([title]) => isAll || asked.has(title.toLowerCase()))
    .map(([title, fields]) => [`# ${title}`, ...Object.entries(fields).map((field) => field.join(":")), ""]);
  return verbatim(texts.map((lines) => lines.join("\r\n")).join("\r\n"));
}

function sectionsOf(connection: Connection, server: Server): Readonly<Record<string, Fields>> {
  const { backend, settings, connections, subscriptions, counts, nowUs } = server;
  const figures = backend.figures();
  const databases = figures.databases.map(({ index, keys, expires }) => [
    `db${index}`,
    `keys=${keys},expires=${expires},avg_ttl=0`,
  ]);
  return {
    Server: {
      redis_version: redisVersion,
      server_name: "adrift",
      redis_mode: "standalone",
      arch_bits: 64,
      uptime_in_seconds: Math.floor(nowUs / 1_000_000),
    },
    Clients: { connected_clients: connections.size },
    Memory: { used_memory: figures.usedBytes, maxmemory: figures.maxmemoryBytes, maxmemory_policy: settings.eviction },
    Persistence: { loading: 0 },
    Stats: {
      total_connections_received: counts.connections,
      total_commands_processed: counts.commands,
      expired_keys: figures.expiredKeys,
      evicted_keys: figures.evictedKeys,
      keyspace_hits: figures.hits,
      keyspace_misses: figures.misses,
      pubsub_channels: subscriptions.subscribers.channel.size,
      pubsub_patterns: subscriptions.subscribers.pattern.size,
    },
    Replication: replicationOf(connection, figures),
    Cluster: { cluster_enabled: 0 },
    Adrift: {
      mode: settings.mode,
      leader: figures.leader?.board ?? "none",
      token: figures.leader?.token ?? 0,
      standbys: figures.standbys.map(({ board }) => board).join(" "),
      unlogged_changes: figures.unlogged,
    },
    Keyspace: Object.fromEntries(databases),
  };
}

function replicationOf(connection: Connection, figures: CacheFigures): Fields {
  if (!figures.isLeader) return { role: "slave", master_link_status: "down", connected_slaves: 0 };
  const standbys = standbysFor(connection, figures).map(({ host, port }, at) => [
    `slave${at}`,
    `ip=${host},port=${port},state=online`,
  ]);
  return {
    role: "master",
    connected_slaves: figures.standbys.length,
    ...Object.fromEntries(standbys),
    master_repl_offset: figures.entries,
  };
}

/** The leader does not know how far each standby has applied the log, so their offsets are 0. */
function role(connection: Connection, _: Request, { backend }: Server): Reply {
  const figures = backend.figures();
  if (figures.isLeader) {
    const standbys = standbysFor(connection, figures).map(({ host, port }) => [host, String(port), "0"]);
    return ["master", figures.entries, standbys];
  }
  const leader = leaderFor(connection, figures);
  return ["slave", leader?.host ?? "", leader?.port ?? 0, "connect", figures.entries];
}

function time(_: Connection, _request: Request, { backend }: Server): Reply {
  const { nowMs } = backend.figures();
  return [String(Math.floor(nowMs / 1_000)), String((nowMs % 1_000) * 1_000)];
}

function configGet(_: Connection, request: Request, { backend, settings }: Server): Reply {
  const parameters: Fields = {
    databases: databaseCount,
    maxmemory: backend.figures().maxmemoryBytes,
    "maxmemory-policy": settings.eviction,
    // The cache has none of Redis's own files, and no notifications about keys.
    save: "",
    appendonly: "no",
    "notify-keyspace-events": "",
    timeout: 0,
  };
  const globs = request.slice(2).map((pattern) => Glob.compile(pattern.toLowerCase()));
  const found = Object.entries(parameters).filter(([name]) =>
    globs.some((glob) => !isError(glob) && glob.matches(name)),
  );
  return map(found.flat().map(String));
}
