/**
 * A command that runs a bench offers it to `adrift panel` in the same folder, on a socket that only this user can open. Each
 * message is a line of JSON. The panel's faults are leases: its readings renew them, and they end with its connection.
 */

import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { createInterface } from "node:readline";
import * as z from "zod/mini";
import { messageOf } from "../../../device/errors.ts";
import { BenchFailure, type RealKind } from "../../base/bench.ts";
import { userSocket } from "../user-socket.ts";
import type { PanelBench } from "./panel-bench.ts";

const call = z.discriminatedUnion("do", [
  /** `kind` is answered at once, `open` when the bench runs. */
  z.object({ do: z.enum(["kind", "open", "read", "release"]) }),
  z.object({ do: z.enum(["cut", "heal"]), cable: z.string() }),
  z.object({ do: z.literal("setLoss"), lossPpm: z.int() }),
]);
const request = z.object({ id: z.int(), call });
type Call = z.output<typeof call>;
type Reply = { readonly id: number; readonly result?: unknown; readonly error?: string };

/** The panel reads ten times a second. */
const leaseMs = 5_000;

/** The side of the command that runs the bench. */
export type Offer = {
  /** Lets the panel use the bench, which now runs. */
  serve(bench: PanelBench): void;
  close(): Promise<void>;
};

/**
 * Announces a bench. Call it before the bench opens its cutters: a panel that holds them then releases them. If another
 * bench of this folder was first, or no socket can be opened, the bench runs without a panel.
 */
export async function offerBench(folder: string, kind: RealKind): Promise<Offer> {
  const { promise: served, resolve: serve } = Promise.withResolvers<PanelBench>();
  const sockets = new Set<Socket>();
  /** The connection of the one panel that may act. */
  let panel: Socket | null = null;
  const release = (): void => void served.then((bench) => bench.release()).catch(() => undefined);

  async function answer(socket: Socket, asked: Call): Promise<unknown> {
    if (asked.do === "kind") return kind;
    panel ??= socket.setTimeout(leaseMs).on("timeout", release);
    if (panel !== socket) throw new BenchFailure("Another panel drives this bench. End its command first.");
    return perform(await served, asked);
  }

  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("close", () => {
      sockets.delete(socket);
      if (panel !== socket) return;
      panel = null;
      release();
    });
    onMessage(socket, async (message) => {
      const { id, call: asked } = request.parse(message);
      const reply = await answer(socket, asked).then(
        (result) => ({ result }),
        (error: unknown) => ({ error: messageOf(error) }),
      );
      socket.write(`${JSON.stringify({ id, ...reply })}\n`);
    });
  });
  await listen(server, folder).catch(() => undefined);
  return {
    serve,
    async close() {
      // The cuts end with the bench.
      panel = null;
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

async function perform(bench: PanelBench, asked: Call): Promise<unknown> {
  switch (asked.do) {
    case "cut":
    case "heal":
      return await bench[asked.do](asked.cable);
    case "setLoss":
      return await bench.setLoss(asked.lossPpm);
    case "read":
    case "release":
      return await bench[asked.do]();
    default:
      return bench.bench;
  }
}

async function listen(server: Server, folder: string): Promise<void> {
  const place = userSocket("panels", folder);
  if (place === null) return;
  const earlier = await connectTo(place.address);
  earlier?.destroy();
  if (earlier !== null) return;
  place.clear();
  await once(server.listen(place.address), "listening");
}

/** The panel's side. */
export type OfferedBench = {
  readonly kind: RealKind;
  /** Aborted when the bench has ended, or after `close`. */
  readonly closed: AbortSignal;
  /** Waits until the bench runs. */
  open(): Promise<PanelBench>;
  close(): void;
};

/** Connects to the bench that runs in a folder; `null` if there is none, or if the signal is aborted first. */
export async function findOfferedBench(folder: string, signal: AbortSignal): Promise<OfferedBench | null> {
  const place = userSocket("panels", folder);
  const socket = place === null ? null : await connectTo(place.address);
  if (socket === null) return null;
  const closing = new AbortController();
  const close = (): void => void socket.destroy();
  signal.addEventListener("abort", close, { signal: closing.signal });
  socket.on("close", () => closing.abort());
  if (signal.aborted) close();
  const ask = createCaller(socket);
  const kind = await ask<RealKind>({ do: "kind" }).catch(close);
  if (kind === undefined) return null;
  const open = async (): Promise<PanelBench> => ({
    bench: await ask({ do: "open" }),
    read: () => ask({ do: "read" }),
    cut: (cable) => ask({ do: "cut", cable }),
    heal: (cable) => ask({ do: "heal", cable }),
    setLoss: (lossPpm) => ask({ do: "setLoss", lossPpm }),
    // The end of the connection has the same effect.
    release: () =>
      ask<void>({ do: "release" }).catch((error) => (socket.destroyed ? undefined : Promise.reject(error))),
  });
  return { kind, closed: closing.signal, open, close };
}

function createCaller(socket: Socket): <Result>(asked: Call) => Promise<Result> {
  const pending = new Map<number, (reply: Reply) => void>();
  const ended = { id: 0, error: "The bench has ended." };
  let calls = 0;
  // Both processes run the same software.
  onMessage(socket, async (reply) => pending.get((reply as Reply).id)?.(reply as Reply));
  socket.on("close", () => {
    for (const settle of pending.values()) settle(ended);
  });
  return async <Result>(asked: Call) => {
    calls += 1;
    const id = calls;
    const { result, error } = await new Promise<Reply>((resolve) => {
      pending.set(id, resolve);
      if (socket.destroyed) resolve(ended);
      else socket.write(`${JSON.stringify({ id, call: asked })}\n`);
    });
    pending.delete(id);
    if (error !== undefined) throw new BenchFailure(error);
    return result as Result;
  };
}

/** Ends the connection at a message that cannot be read. */
function onMessage(socket: Socket, listener: (message: unknown) => Promise<void>): void {
  const close = (): void => void socket.destroy();
  const receive = async (line: string): Promise<void> => listener(JSON.parse(line));
  socket.on("error", close);
  createInterface({ input: socket })
    .on("error", close)
    .on("line", (line) => void receive(line).catch(close));
}

function connectTo(address: string): Promise<Socket | null> {
  const socket = connect(address);
  return once(socket, "connect").then(
    () => socket,
    () => null,
  );
}
