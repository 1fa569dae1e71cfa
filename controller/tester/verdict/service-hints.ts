/** Points out what is easy to miss among the commands to backing services. */

import { seconds, shortened } from "../../base/words.ts";
import { kindOf, type ServiceExchange } from "./service-exchanges.ts";

const commandLengthMax = 60;

/** Sentences on the exchanges that are shown; `null` if there are none. */
export function hintsOn(exchanges: readonly ServiceExchange[]): string | null {
  const hints = [expiredKeyHint, resendHint].flatMap(
    (hint) => exchanges.flatMap((exchange, at) => hint(exchange, exchanges.slice(at + 1)) ?? []).at(-1) ?? [],
  );
  return hints.join(" ") || null;
}

type Later = readonly ServiceExchange[];

/** Redis sends nothing when a lock expires. */
function expiredKeyHint(first: ServiceExchange, later: Later): string | null {
  const { node, atUs, message } = first;
  const lifeUs = lifeUsOf(first);
  const next = later.find((each) => each.message.isMiss !== true && each.message.subject.includes(message.subject));
  if (lifeUs === null || next?.message.subject !== message.subject || lifeUsOf(next) === null) return null;
  if (next.atUs < atUs + lifeUs) return null;
  return (
    `${node} set ${message.subject} at ${seconds(atUs)} with a time to live of ${seconds(lifeUs)}. ` +
    `That had passed when ${next.node} set it at ${seconds(next.atUs)}.`
  );
}

/** `null` unless this is a successful `SET` with `NX` and a time to live. */
function lifeUsOf({ message: { command = "", reply } }: ServiceExchange): number | null {
  const [, unit, amount] = /^SET (?=.* NX\b).* ([PE])X (\d+)/i.exec(command) ?? [];
  if (reply !== "OK" || unit === undefined) return null;
  return Number(amount) * (unit.toUpperCase() === "P" ? 1_000 : 1_000_000);
}

/** With the same reply, the second execution has probably changed nothing. */
function resendHint(first: ServiceExchange, later: Later): string | null {
  const { node, message, flights } = first;
  const { type, command = "", reply } = message;
  const isUnanswered = reply !== undefined && flights.at(-1)?.arrivedUs === null;
  const again = later.find((each) => kindOf(each) === kindOf(first) && each.message.command === command);
  const isRead = /^(?:[HM]?GET|[LZ]RANGE|exists|fetch)/i.test(command);
  if (!isUnanswered || isRead || again?.message.reply === undefined || again.message.reply === reply) return null;
  return (
    `${type} executed “${shortened(command, commandLengthMax)}” at ${seconds(first.atUs)}, but ${node} never got the reply, ` +
    `and sent the same command at ${seconds(again.atUs)}. Some client libraries do that on their own.`
  );
}
