/** A scripted run as pictures of the cluster view, and the movement between them. */

import type { Body } from "../../../../device/node/index.ts";
import type { BarChart } from "../../cluster-view/bar-chart.ts";
import type { ClusterData, Message } from "../../cluster-view/model.ts";
import type { Handover } from "./handover.ts";
import { type Past, pastBetween } from "./past.ts";

/** The cluster view after one move of a script. */
export type Frame = Omit<ClusterData, "messages"> & {
  /** Those that arrived or were lost in this move, and those that are held. A message keeps its `id`. */
  readonly messages: readonly (Message & { readonly id: number; readonly sentMove: number })[];
  /** The number of the move, from 0. */
  readonly move: number;
  readonly calls: readonly ScriptedCall[];
  readonly barChart?: BarChart;
  readonly past?: Past;
  /** Present if the reader can take over here. */
  readonly handover?: Handover;
};

/** A client's request. Its times are numbers of moves; `answer` and `toMove` are `null` while the client waits. */
export type ScriptedCall = {
  readonly client: string;
  readonly request: Body;
  readonly answer: Body | null;
  readonly fromMove: number;
  readonly toMove: number | null;
};

/** The cluster view before some moves, and after each of them. */
export type Clip = readonly [Frame, ...Frame[]];

const moveMs = 1_500;
const clipMsMax = 12_000;
/** The part of a move in which messages travel. The rest shows their effect. */
export const travelShare = 0.8;

export function durationMsOf(clip: Clip): number {
  return Math.min(clipMsMax, (clip.length - 1) * moveMs);
}

/** The picture after a clip has played for some time. */
export function frameAt(clip: Clip, playedMs: number): Frame {
  const moves = playedMs === 0 ? 0 : ((clip.length - 1) * playedMs) / durationMsOf(clip);
  const [before, after] = clip.slice(Math.floor(moves));
  if (before === undefined || after === undefined) return endOf(clip);
  if (playedMs === 0) return before;
  const part = (moves % 1) / travelShare;
  if (part >= 1 || after.messages.length === 0) return after;
  const messages = after.messages.map((message) => {
    const start = before.messages.find(({ id }) => id === message.id)?.progress ?? 0;
    return { ...message, progress: start + (message.progress - start) * part };
  });
  return {
    ...before,
    messages,
    ...(before.past && after.past && { past: pastBetween(before.past, after.past, part) }),
  };
}

/** The last frame, with the latest message between every two machines, so that a still picture shows what happened. */
function endOf(clip: Clip): Frame {
  const last = clip.at(-1) ?? clip[0];
  const pairOf = ({ from, to }: Message): string => JSON.stringify([from, to].sort());
  const ended = clip.flatMap(({ messages }) => messages).filter(({ progress }) => progress === 1);
  const latest = new Map(ended.map((message) => [pairOf(message), message]));
  for (const message of last.messages) latest.delete(pairOf(message));
  return { ...last, messages: [...last.messages, ...[...latest.values()].reverse()] };
}
