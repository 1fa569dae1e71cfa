/** Checks that leaders execute a request no more often than clients have sent it, and not after they have left. */

import type { Request } from "../../../device/gateway/redis/resp/index.ts";
import type { Stream } from "../../network/streams.ts";

/** The connection of each attempt, and the token of each execution. */
type Attempts = { readonly streams: Stream[]; readonly tokens: number[] };

/** Follows the requests of a campaign that have an id or a value of their own. */
export class AttemptChecks {
  readonly #byRequest = new Map<string, Attempts>();

  sent(request: Request, stream: Stream): void {
    const name = nameOf(request);
    if (name === null) return;
    const attempts = this.#byRequest.get(name) ?? { streams: [], tokens: [] };
    attempts.streams.push(stream);
    this.#byRequest.set(name, attempts);
  }

  /** How often its client has sent a request. */
  countOf(request: Request): number {
    return this.#byRequest.get(nameOf(request) ?? "")?.streams.length ?? 0;
  }

  /**
   * A request may be on its way to a leader when its client leaves. But a leader that is elected after the client's
   * board has seen it leave can get that request only by mistake.
   */
  executed(
    request: Request,
    leader: { readonly token: number; readonly sinceUs: number },
    wrong: (invariant: string, detail: string) => void,
  ): void {
    const { streams, tokens } = this.#byRequest.get(nameOf(request) ?? "") ?? {};
    if (streams === undefined || tokens === undefined) return;
    tokens.push(leader.token);
    const open = streams.filter(({ endSeenUs }) => endSeenUs >= leader.sinceUs).length;
    const runs = tokens.filter((token) => token === leader.token).length;
    const text = request.join(" ");
    if (tokens.length > streams.length) {
      const detail = `${text} was sent ${streams.length} times, and executed ${tokens.length} times`;
      wrong("a request runs at most as often as it was sent", detail);
    } else if (runs > open) {
      const detail = `it ran the command ${text}, whose client had disconnected before this leader was elected`;
      wrong("an abandoned request reaches no later leader", detail);
    }
  }
}

function nameOf(request: Request): string | null {
  const [command, key] = request;
  const isUnique =
    command === "ONCE" || (command === "SET" && key === "safe") || (command === "RPUSH" && key === "jobs");
  return isUnique ? request.join(" ") : null;
}
