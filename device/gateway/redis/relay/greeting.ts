/**
 * Finds the connections that listen for Sentinel's events. The board that a client has dialled must serve those itself:
 * the events are needed when the leader is out of reach.
 */

import { ReplyParser, type Request, RequestParser } from "../resp/index.ts";

/** What libraries send to a Sentinel besides their subscriptions. Any board can execute it again. */
const greetingCommand = /^(?:hello|auth|ping|sentinel|client (?:setname|setinfo|maint_notifications|id))(?: |$)/;

/** The channels to which libraries subscribe at a Sentinel. node-redis sends them as patterns, one without its sign. */
const sentinelChannel =
  /^(?:switch-master|(?:[-+]|\[-\+\])(?:switch-master|[so]down|(?:slave|replica)(?:-reconf-done)?|sentinel|reboot))$/;

/** The replies to a greeting of this size fit into one message of a link, so none of them arrives in part. */
const requestsMax = 16;
const bytesMax = 4_096;

/** `open`: it may still subscribe. `other`: it needs the cache, and its further bytes are of no interest. */
export type Purpose = "open" | "listener" | "other";

/** Reads the first requests of a connection, and all those of a listener. */
export class Greeting {
  /** The client's bytes, up to those that made it a listener. */
  readonly chunks: Uint8Array[] = [];
  /** The number of replies that it has got from another board. */
  answered = 0;
  readonly #requests = new RequestParser();
  readonly #replies = new ReplyParser();
  #isListener = false;
  #count = 0;
  #bytes = 0;

  /** Adds bytes of the client. */
  add(bytes: Uint8Array): Purpose {
    this.#bytes = bytes.length + (this.#isListener ? this.#requests.unfinishedBytes : this.#bytes);
    if (this.#bytes > bytesMax) return "other";
    if (!this.#isListener) this.chunks.push(bytes);
    this.#requests.add(bytes);
    for (let request = this.#requests.next(); request !== null; request = this.#requests.next()) {
      if ("kind" in request) return "other";
      if (isSentinelSubscription(request)) this.#isListener = true;
      else if (!isGreeting(request)) return "other";
      this.#count += 1;
    }
    if (this.#isListener) return "listener";
    return this.#count > requestsMax ? "other" : "open";
  }

  /** Adds bytes that the client gets from another board. Returns `false` unless they are replies. */
  replied(bytes: Uint8Array): boolean {
    try {
      this.answered += this.#replies.add(bytes).length;
      return true;
    } catch {
      return false;
    }
  }
}

function isGreeting(request: Request): boolean {
  return greetingCommand.test(request.slice(0, 2).join(" ").toLowerCase());
}

function isSentinelSubscription([command = "", ...names]: Request): boolean {
  return /^p?subscribe$/i.test(command) && names.length > 0 && names.every((name) => sentinelChannel.test(name));
}
