/**
 * The driver `firewall`: nftables on the boards at a cable's ends drops incoming or outgoing packets, also of established
 * connections. It can cut one direction alone. Each cut interface is an element of a set with the lease as its timeout, so
 * the board's kernel heals a cut that is not renewed.
 *
 * The controller's own SSH connection stays open, because the controller needs it to heal.
 */

import type { Cable, Cutter, Port } from "../../../../hardware/bench.ts";
import { type CircuitState, CutterFailure, type OpenCutter } from "../cutter.ts";
import type { CommandHost, CutterContext } from "../cutter-context.ts";
import { abortedAfter } from "../deadline.ts";
import { circuitOf, deleteTable, dropsAtEnd, parseSets, ruleset } from "./firewall-rules.ts";

/** A cable's end at a board, where packets can be dropped. */
type BoardEnd = { readonly host: CommandHost; readonly port: Port; readonly isFirstEnd: boolean };

/** Opens the cutter. Connects to the boards with the first call. */
export function openFirewallCutter(
  { name, user }: Extract<Cutter, { readonly driver: "firewall" }>,
  { bench, hostOf }: Pick<CutterContext, "bench" | "hostOf">,
): Promise<OpenCutter> {
  function hostOfBoard(board: string): CommandHost {
    const host = hostOf(board);
    const { place } = host;
    if (place.kind !== "ssh" || user === null || user === (place.user ?? place.login?.user)) return host;
    return place.user === null ? hostOf({ host: place.host, user }) : host;
  }

  /** The ends of a cable that are at boards. A cable without such an end always reads as whole. */
  function endsOf({ ends }: Cable): readonly BoardEnd[] {
    return ends.flatMap((port, index) => {
      if (!bench.boards.some((board) => board.name === port.node)) return [];
      return [{ host: hostOfBoard(port.node), port, isFirstEnd: index === 0 }];
    });
  }

  /** The boards that have been called, by their names. */
  const called = new Map<string, CommandHost>();

  /** Runs a script that lists the rules at its end. */
  async function run(host: CommandHost, script: string, args: readonly string[], input: string, signal: AbortSignal) {
    called.set(host.name, host);
    const { status, out, err } = await host.run(
      ["sh", "-c", `${findNft}\n${script}`, "adrift", ...args],
      input,
      signal,
    );
    const sets = status === 0 ? parseSets(out) : null;
    if (sets !== null) return sets;
    const reason = err.trim().split("\n")[0] ?? "";
    const problems: Readonly<Record<number, string>> = {
      0: `nft on ${host.name} printed invalid JSON: ${out.slice(0, 200).trim() || "nothing"}`,
      [noNft]: `${host.name} has no nft. Install it there: apt-get install nftables`,
      [noInterface]:
        `${host.name} has no interface ${args[0]}. Write the right one on its cable in the bench's file, as in ` +
        `"ends: [pi-1:eth0, ...]"; "ip link" lists them.`,
    };
    const failed = `nft on ${host.name} failed with status ${status} (${reason}). It needs root or sudo without a password.`;
    throw new CutterFailure(`${name}: ${problems[status] ?? failed}`);
  }

  /** Sets the state of a cable; resolves when the kernels of its boards confirm it. */
  async function apply(cable: Cable, wanted: CircuitState, leaseMs: number, signal: AbortSignal): Promise<void> {
    const applyAt = async ({ host, port: { port }, isFirstEnd }: BoardEnd): Promise<void> => {
      const drops = dropsAtEnd(wanted, isFirstEnd);
      const { incoming, outgoing } = await run(host, applyScript, [port], ruleset(port, drops, leaseMs), signal);
      if (incoming.has(port) === drops.incoming && outgoing.has(port) === drops.outgoing) return;
      throw new CutterFailure(
        `${name}: ${host.name} accepted the rules for ${port}, but lists different ones. Does another program change the ` +
          'table "inet adrift" there? "nft list ruleset" shows it.',
      );
    };
    await Promise.all(endsOf(cable).map(applyAt));
  }

  return Promise.resolve({
    name,
    healsByItself: true,
    cutsOneWay: true,
    async cut(cable, direction, leaseMs, signal) {
      if (endsOf(cable).length > 0) return await apply(cable, direction, leaseMs, signal);
      throw new CutterFailure(
        `${name} needs a board at an end of the cable ${cable.name}, which has none. Choose another cutter for this cable.`,
      );
    },
    heal: (cable, signal) => apply(cable, "whole", 0, signal),
    async read(cable, signal) {
      const ends = endsOf(cable);
      const drops = ends.map(async ({ host, port: { port } }) => {
        const { incoming, outgoing } = await run(host, listScript, [], "", signal);
        return { incoming: incoming.has(port), outgoing: outgoing.has(port) };
      });
      return circuitOf(await Promise.all(drops), ends);
    },
    async identify(signal) {
      const own = bench.cables.filter(({ cutter }) => cutter.name === name).flatMap(endsOf);
      const hosts = new Map(own.map(({ host }) => [host.name, host]));
      const versions = [...hosts.values()].map(async (host) => {
        const { out } = await host.run(["sh", "-c", `${findNft}\nnft --version`], "", signal);
        return `${host.name}: ${out.trim()}`;
      });
      const device = (await Promise.all(versions)).join("; ");
      return { device, remarks: ["It drops IP packets; the carrier of the cable stays."] };
    },
    /** Removes the table from boards without cuts. The boards heal remaining cuts when the leases expire. */
    async close() {
      const signal = abortedAfter(closeMsMax);
      const removals = [...called.values()].map(async (host) => {
        const { exists, incoming, outgoing } = await run(host, listScript, [], "", signal);
        if (exists && incoming.size + outgoing.size === 0) await run(host, changeScript, [], deleteTable, signal);
      });
      await Promise.allSettled(removals);
    },
  });
}

/** The time for removing the tables, also from boards that are off. */
const closeMsMax = 4_500;
const noInterface = 66;
const noNft = 67;

/** Finds nft, which is often not on the `PATH` of normal users, and runs it as root or with sudo. */
const findNft = `PATH="$PATH:/usr/sbin:/sbin"
command -v nft >/dev/null || exit ${noNft}
if [ "$(id -u)" != 0 ]; then nft() { sudo -n nft "$@"; }; fi`;

const listScript = `nft -j list ruleset inet`;
const changeScript = `nft -f - && ${listScript}`;

/** Applies the rules and lists the result in one SSH command. Exempts this SSH connection from the cut. */
const applyScript = `[ -e "/sys/class/net/$1" ] || exit ${noInterface}
{
  cat
  set -- \${SSH_CONNECTION:-}
  case "\${1:-}" in
    '') ;;
    *:*) echo "add element inet adrift controllers6 { \${1%%%*} . $4 }" ;;
    *) echo "add element inet adrift controllers4 { $1 . $4 }" ;;
  esac
} | nft -f - || exit 1
${listScript}`;
