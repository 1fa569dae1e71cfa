/**
 * Only one process can hold a rack's cutters. So the command that has opened them also carries out the `cut`, `heal` and
 * `partition` of this user's other terminals.
 */

import type { ExperimentBench } from "../../base/bench.ts";
import { type Controllable, carryOutRequest } from "../local/control.ts";
import { askBench, NoBenchError } from "../local/control-client.ts";
import type { ControlReply, ControlRequest } from "../local/control-protocol.ts";
import { ControlServer } from "../local/control-server.ts";
import { userSocket } from "../user-socket.ts";
import type { RackCabling } from "./rack-cabling.ts";

/** Sends a request, and waits as long as the cutters or the person need. */
export type AskRack = (request: ControlRequest) => Promise<ControlReply>;

/** The side of the command that holds the cutters. */
export type RackControl = { readonly ask: AskRack; close(): Promise<void> };

/** Accepts requests for an open rack. If no socket can be opened, only this process can ask. @param path of the rack's file */
export async function openRackControl(path: string, rack: ExperimentBench, cabling: RackCabling): Promise<RackControl> {
  const controlled: Controllable = {
    bench: rack.bench,
    cabling,
    machines: { boards: [] },
    view: () => rack.view(),
    query: (query) => rack.query(query),
  };
  const ask: AskRack = (request) => carryOutRequest(controlled, request);
  const server = await listen(path, ask).catch(() => null);
  return { ask, close: async () => await server?.close() };
}

async function listen(path: string, ask: AskRack): Promise<ControlServer | null> {
  const socket = userSocket("racks", path);
  socket?.clear();
  return socket && (await ControlServer.open(socket.address, ask));
}

/** Finds the command that holds a rack's cutters; `null` if none answers. @param path of the rack's file */
export async function findRackControl(path: string): Promise<AskRack | null> {
  const socket = userSocket("racks", path);
  if (socket === null) return null;
  try {
    await askBench(socket.address, { do: "state" });
    return (request) => askBench(socket.address, request, null);
  } catch (error) {
    if (error instanceof NoBenchError) return null;
    throw error;
  }
}
