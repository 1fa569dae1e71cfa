import { createServer, type Server, type Socket } from "node:net";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { platform } from "../../../device/board/platform.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { GuestShell } from "./guest-shell.ts";
import { executeQmp } from "./qmp.ts";

let folder: string;
let server: Server;

beforeEach(() => {
  folder = temporaryFolder();
});

afterEach(() => {
  server.close();
});

/** Starts a server that reads lines from a socket. */
function peer(greet: (socket: Socket) => void, onLine: (line: string, socket: Socket) => void): Promise<string> {
  const path = platform.socketIn(folder, "socket") ?? "";
  server = createServer((socket) => {
    greet(socket);
    socket.setEncoding("utf8").on("data", (text: string) => {
      for (const line of text.split("\n")) if (line !== "") onLine(line, socket);
    });
  });
  return new Promise((resolve) => server.listen(path, () => resolve(path)));
}

describe("QEMU's machine protocol", () => {
  const greet = (socket: Socket): void => void socket.write('{"QMP":{"version":{}}}\n');

  it("given events between replies, then the command gets its own reply", async () => {
    const path = await peer(greet, (line, socket) => {
      const { execute } = JSON.parse(line);
      socket.write(`{"event":"NIC_RX_FILTER_CHANGED"}\n{"return":${JSON.stringify(`did ${execute}`)}}\n`);
    });
    expect(await executeQmp(path, "set_link")).toBe("did set_link");
  });

  it("given a machine that ends during a command, then the command fails with that reason", async () => {
    const path = await peer(greet, (line, socket) => {
      if (line.includes("qmp_capabilities")) socket.write('{"return":{}}\n');
      else socket.destroy();
    });
    await expect(executeQmp(path, "set_link")).rejects.toThrow("QEMU did not carry out set_link: QEMU has ended.");
  });
});

describe("a root's shell in a machine", () => {
  it("given a console that echoes the input, then the result contains only the command's output", async () => {
    const path = await peer(
      () => undefined,
      (line, socket) => {
        socket.write(`${line}\r\n`);
        const [, mark] = /echo ">([0-9a-f]+)"">\$\?\."$/.exec(line) ?? [];
        if (mark !== undefined) socket.write(`<${mark}<\r\n1\r\n>${mark}>3.\r\n`);
      },
    );
    expect(await new GuestShell("pi-1", path).run("cat carrier", 1_000)).toEqual({ status: 3, out: "1" });
  });

  it("given a machine that does not answer, then the error names it", async () => {
    const path = await peer(
      () => undefined,
      () => undefined,
    );
    await expect(new GuestShell("pi-1", path).run("true", 20)).rejects.toThrow(/^pi-1 does not answer on its console/);
  });
});
