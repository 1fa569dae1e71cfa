/**
 * The load process runs the clients of a measurement, separately so that their cost does not count as the cluster's. It ends with
 * its parent process.
 */

import { messageOf } from "../../../device/errors.ts";
import { joinParent } from "../../base/child/parent.mjs";
import { runLoop, write } from "./closed-loop.ts";
import type { LoadClient, LoadTarget } from "./load-client.ts";
import { type Acknowledgement, type LoadAnswer, type LoadOrder, monotonicUs } from "./orders.ts";
import { HistoryRecorder } from "./recorder.ts";

let client: LoadClient | null = null;
let recorder: HistoryRecorder | null = null;
let isWriting = false;
let writing: Promise<void> = Promise.resolve();
let acknowledgements: Acknowledgement[] = [];

async function carryOut(order: LoadOrder): Promise<LoadAnswer> {
  switch (order.type) {
    case "connect":
      client = await connectTo(order.target);
      if (order.historyFile !== null) recorder = new HistoryRecorder(order.historyFile);
      return { type: "done" };
    case "loop":
      return { type: "loop", result: await runLoop(connected(), recorder, order.settings) };
    case "beginWriting":
      acknowledgements = [];
      isWriting = true;
      writing = keepWriting(connected(), order.valueBytes);
      return { type: "done" };
    case "acknowledgements":
      return { type: "acknowledgements", all: acknowledgements };
    case "endWriting":
      isWriting = false;
      await writing;
      return { type: "done" };
    case "close":
      recorder?.close();
      await client?.close();
      return { type: "done" };
  }
}

/** Loads only the libraries of the client that is used. */
async function connectTo(target: LoadTarget): Promise<LoadClient> {
  switch (target.kind) {
    case "adrift":
      return await (await import("./adrift-client.ts")).connectToAdrift(target);
    case "etcd":
      return (await import("./etcd-client.ts")).connectToEtcd(target);
    case "zookeeper":
      return await (await import("./zookeeper-client.ts")).connectToZooKeeper(target);
  }
}

async function keepWriting(to: LoadClient, valueBytes: number): Promise<void> {
  while (isWriting) {
    const beganUs = monotonicUs();
    await write(to, recorder, "fail-over", valueBytes, (leader) => {
      acknowledgements.push({ beganUs, atUs: monotonicUs(), leader });
    });
  }
}

function connected(): LoadClient {
  if (client === null) throw new Error("The load process is not connected.");
  return client;
}

const answer = joinParent<LoadAnswer>();
process.on("message", (order: LoadOrder) => {
  carryOut(order).then(answer, (error: unknown) => answer({ type: "failed", error: messageOf(error) }));
});
