/** The socket on which a running bench accepts requests of the same user's processes. */

import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import { platform } from "../../../device/board/platform.ts";
import { UserError } from "../../base/shell.ts";
import { type ControlReply, type ControlRequest, lineBytesMax, parseRequest } from "./control-protocol.ts";

type CarryOut = (request: ControlRequest) => Promise<ControlReply>;

/** The address of the socket of a bench. @throws {UserError} if the path of its temporary folder is too long */
export function controlAddress(runFolder: string): string {
  const address = platform.socketIn(runFolder, "control");
  if (address !== null) return address;
  throw new UserError(`The path ${runFolder} is too long for a socket. Set TMPDIR to a shorter one, such as /tmp.`);
}

/** Answers requests until it is closed. */
export class ControlServer {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  /** @param path the `controlAddress` of a folder that only this user can open */
  static async open(path: string, carryOut: CarryOut): Promise<ControlServer> {
    const control = new ControlServer(carryOut);
    await once(control.#server.listen(path), "listening");
    return control;
  }

  private constructor(carryOut: CarryOut) {
    this.#server = createServer((socket) => {
      this.#sockets.add(socket);
      socket.on("close", () => this.#sockets.delete(socket));
      socket.on("error", () => socket.destroy());
      answer(socket, carryOut);
    });
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }
}

function answer(socket: Socket, carryOut: CarryOut): void {
  let text = "";
  // Replies keep the order of their requests.
  let replied: Promise<unknown> = Promise.resolve();
  socket.setEncoding("utf8");
  socket.on("data", (piece: string) => {
    text += piece;
    if (text.length > lineBytesMax) socket.destroy();
    const lines = text.split("\n");
    text = lines.pop() ?? "";
    for (const line of lines) {
      replied = replied.then(async () => socket.write(`${JSON.stringify(await replyTo(line, carryOut))}\n`));
    }
  });
}

async function replyTo(line: string, carryOut: CarryOut): Promise<ControlReply> {
  const request = parseRequest(line);
  if (request === null) return { ok: false, error: "This version of Adrift does not know this request." };
  return await carryOut(request);
}
