/** Pairs the messages between nodes with their replies, and folds their repeats. */

import { appendTo, countLeading } from "../../../../device/lists.ts";
import type { Flight } from "../../../../sim/nodes/nodes.ts";
import { isHttpResponse } from "../../../check/workloads/http-calls.ts";
import { bodyText } from "../../clients/body-text.ts";
import { textLengthMax } from "./call-steps.ts";

/** A message and its reply, which are shown or left out together. */
type Exchange = { readonly first: Flight; reply?: Flight };

/** An exchange that stands for its repeats. */
export type Candidate = Exchange & {
  readonly times: number;
  readonly lastUs: number;
  /** Whether no earlier exchange was the same. */
  readonly isNew: boolean;
  /** 0 for the first two of its kind between two anchors and for the last one, and ever higher for the others. */
  readonly rank: number;
};

/** Fewer equal messages may be retries, whose order matters. */
const foldedMin = 4;

/** HTTP has no ids. If several equal requests are open, a reply may be for any of them, and so stays alone. */
export function exchangesOf(flights: readonly Flight[]): readonly Exchange[] {
  const exchanges: Exchange[] = [];
  const open = new Map<string, Exchange[]>();
  for (const flight of flights) {
    const { dest, body } = flight.message;
    const route = `${body["method"]} ${body["path"]}`;
    const requests = isReply(flight) ? open.get(`${dest} ${flight.by} ${body.in_reply_to ?? route}`) : undefined;
    const [request, rival] = requests?.splice(0) ?? [];
    if (request !== undefined && rival === undefined) {
      request.reply = flight;
      continue;
    }
    const exchange = { first: flight };
    exchanges.push(exchange);
    if (!isReply(flight) && flight.lost === null)
      appendTo(open, `${flight.by} ${dest} ${body.msg_id ?? route}`, exchange);
  }
  return exchanges;
}

/** @param anchorsUs The times of the other steps, in order. Repeats are folded only between two of them. */
export function candidatesOf(exchanges: readonly Exchange[], anchorsUs: readonly number[]): readonly Candidate[] {
  const seen = new Set<string>();
  const kindOf = ({ first }: Exchange): string => {
    const gap = countLeading(anchorsUs, (atUs) => atUs <= first.atUs);
    return [gap, first.by, first.message.dest, first.lost, first.message.body.type].join(" ");
  };
  return [...Map.groupBy(exchanges, kindOf).values()].flatMap((ofKind) => {
    const contents = [...Map.groupBy(ofKind, contentOf)];
    return contents.flatMap(([content, equal], at) => {
      const isNew = !seen.has(content);
      seen.add(content);
      const rank = at === contents.length - 1 ? 0 : Math.max(0, at - 1);
      const common = { isNew, rank, lastUs: equal.at(-1)?.first.atUs ?? 0 };
      if (equal.length < foldedMin && equal[0]?.first.lost === null)
        return equal.map((exchange) => ({ ...exchange, ...common, times: 1 }));
      return equal.slice(0, 1).map((exchange) => ({ ...exchange, ...common, times: equal.length }));
    });
  });
}

function contentOf({ first, reply }: Exchange): string {
  const texts = [first, reply].map((flight) => flight && [bodyText(flight.message.body, textLengthMax), flight.lost]);
  return JSON.stringify([first.by, first.message.dest, texts]);
}

export function isReply({ message: { body } }: Flight): boolean {
  return body.in_reply_to !== undefined || isHttpResponse(body);
}
