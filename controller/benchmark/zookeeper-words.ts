/** ZooKeeper's four-letter commands. */

import { connect } from "node:net";

const silenceMsMax = 10_000;

/** Sends a command such as `srvr` to a server. Returns its answer; empty if there is none. */
export function askWord(address: string, word: string): Promise<string> {
  const { hostname, port } = new URL(`tcp://${address}`);
  return new Promise((resolve) => {
    let answer = "";
    const socket = connect({ host: hostname, port: Number(port) });
    // A ZooKeeper server that is still starting may never close the connection.
    socket.setTimeout(silenceMsMax, () => socket.destroy());
    socket.on("connect", () => socket.write(word));
    socket.on("data", (text) => {
      answer += text;
    });
    // The end of the connection follows.
    socket.on("error", () => undefined);
    socket.on("close", () => resolve(answer));
  });
}
