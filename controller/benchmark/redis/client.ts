/** A small client of Redis's protocol, for servers and boards on this machine. */

import { connect, type Socket } from "node:net";
import { encodeRequest, isError, type Reply, ReplyParser } from "../../../device/gateway/redis/resp/index.ts";

/** One connection, with one pipeline in flight at a time. */
export class RedisClient {
  readonly #socket: Socket;
  #replies: Reply[] = [];
  #onInput: () => void = () => undefined;

  /** @param silenceMsMax the connection ends after this long without traffic */
  constructor(port: number, silenceMsMax = 10_000) {
    const parser = new ReplyParser();
    const socket = connect({ host: "127.0.0.1", port, noDelay: true });
    this.#socket = socket;
    socket.setTimeout(silenceMsMax, () => socket.destroy());
    socket.on("data", (bytes: Buffer) => {
      for (const reply of parser.add(bytes)) this.#replies.push(reply);
      this.#onInput();
    });
    // The end of the connection follows.
    socket.on("error", () => undefined);
    socket.on("close", () => this.#onInput());
  }

  /** Sends encoded requests. Returns the last of `count` replies; `undefined` if any is an error, or the connection ends. */
  send(requests: Uint8Array, count: number): Promise<Reply | undefined> {
    this.#replies = [];
    this.#socket.write(requests);
    return new Promise((resolve) => {
      this.#onInput = () => {
        if (this.#replies.length === count) resolve(this.#replies.some(isError) ? undefined : this.#replies.at(-1));
        else if (this.#socket.destroyed) resolve(undefined);
      };
      this.#onInput();
    });
  }

  close(): void {
    this.#socket.destroy();
  }
}

/** Sends one command on a new connection. Words are separated by spaces. Returns `undefined` if it fails. */
export async function ask(port: number, command: string, silenceMsMax?: number): Promise<Reply | undefined> {
  const client = new RedisClient(port, silenceMsMax);
  const reply = await client.send(encodeRequest(command.split(" ")), 1);
  client.close();
  return reply;
}

/** The text of `INFO`; empty if it fails. */
export async function askInfo(port: number): Promise<string> {
  const reply = await ask(port, "INFO");
  return typeof reply === "string" ? reply : "";
}
