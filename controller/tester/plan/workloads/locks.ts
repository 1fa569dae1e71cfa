/** The workload `lock`: a lock that expires, and a value that only its current holder may write. */

import { type JsonNumber, magnitudeOf } from "../../../../device/node/exact-json.ts";
import { checkFencing } from "../../../check/workloads/fencing.ts";
import { lostOverwrites } from "../../../check/workloads/losses.ts";
import { answered, readOnce, type Workload } from "./workload.ts";

type Holder = { token: JsonNumber | null; writes: number; lost: JsonNumber[] };

/** Clients acquire the lock, write and release it. Some forget to release it, and write later with their old token. */
export const fencedLock: Workload = {
  answers: { acquire: { token: "a number" }, write: {}, release: {}, read: { value: "anything" } },
  patienceMs: 1_000,
  start: (random) => {
    const holders = new Map<number, Holder>();
    let values = 0;
    const write = (token: JsonNumber) => {
      values += 1;
      return { type: "write", token, value: values };
    };
    return {
      next: (client) => {
        const holder = holders.getOrInsert(client, { token: null, writes: 0, lost: [] });
        if (random.chance(1, 8)) return { type: "read" };
        if (holder.lost.length > 0 && random.chance(1, 6)) return write(random.pick(holder.lost));
        const { token } = holder;
        if (token === null) return { type: "acquire" };
        holder.writes -= 1;
        if (holder.writes >= 0) return write(token);
        holder.token = null;
        if (random.chance(2, 3)) return { type: "release", token };
        // The client keeps its token instead of releasing it, as if it slept until another client got the lock.
        holder.lost.push(token);
        return { type: "read" };
      },
      completed: (client, { request, answer, outcome }) => {
        const holder = holders.get(client);
        if (holder === undefined) return;
        if (request.type === "acquire" && outcome === "ok") {
          holder.token = answer?.["token"];
          holder.writes = random.between(1, 4);
        } else if (request.type === "write" && outcome !== "ok" && request["token"] === holder.token) {
          holder.token = null;
        }
      },
      final: readOnce,
    };
  },
  losses: (calls) => {
    const accesses = [...answered(calls, "write"), ...answered(calls, "read")].map((call) => {
      const isWrite = call.request.type === "write";
      // Before its first write, a store may return 0 or "".
      return { isWrite, key: null, value: (isWrite ? call.request : call.answer)["value"] || null, call };
    });
    return lostOverwrites(accesses, "real time");
  },
  judge: (calls) =>
    checkFencing(calls, {
      acquires: answered(calls, "acquire").map((call) => ({ token: magnitudeOf(call.answer["token"]), call })),
      writes: calls
        .filter(({ request, outcome }) => request.type === "write" && outcome !== "fail")
        .map((call) => ({ token: magnitudeOf(call.request["token"]), value: call.request["value"], call })),
      reads: answered(calls, "read").map((call) => ({ value: call.answer["value"], call })),
    }),
};
