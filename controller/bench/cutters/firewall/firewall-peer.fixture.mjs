// A test program for one network namespace. It sends a datagram for each input line "<id> <link>", prints the datagrams that
// arrive, and runs a TCP echo server. Arguments: "<local address> <remote address>" for each link.
import { createSocket } from "node:dgram";
import { createServer } from "node:net";
import { createInterface } from "node:readline";

const port = 4_000;
const links = process.argv.slice(2).map((link) => link.split(" "));

const sockets = links.map(([local], index) => {
  const socket = createSocket("udp4").bind(port, local);
  // If a firewall drops an outgoing packet, the sender gets an error.
  socket.on("error", () => undefined);
  socket.on("message", (id) => process.stdout.write(`${id} ${index}\n`));
  return socket;
});
createServer((socket) => socket.on("error", () => undefined).pipe(socket)).listen(port);

createInterface({ input: process.stdin })
  .on("line", (line) => {
    const [id = "", index = "0"] = line.split(" ");
    sockets[Number(index)]?.send(id, port, links[Number(index)]?.[1], () => undefined);
  })
  .on("close", () => process.exit());
process.stdout.write("ready\n");
