import { once } from "node:events";
import { connect, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { advertisedAt } from "../../../device/board/configuration/enabled-ports.ts";
import { kafka } from "../../../device/gateway/kafka/protocol.ts";
import { zookeeper } from "../../../device/gateway/zookeeper/protocol.ts";
import { usePatientClock } from "../../../device/mqtt/patient-clock.fixture.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { listen } from "../../base/ports.ts";
import { Cabling } from "./cabling.ts";
import { placePorts } from "./forwarded-ports.ts";

usePatientClock();

test("given a board whose cable is cut, then a client beside it reaches only that board, until the cable is healed", async () => {
  const bench = parseBench("boards: [a, b]\nprotocols: { zookeeper: true }", "bench.yaml");
  const cabling = new Cabling(bench, () => undefined);
  onTestFinished(() => cabling.close());
  const ports = await placePorts({ bench, forwarders: true }, cabling);
  for (const board of ["a", "b"]) {
    const server = createServer((socket) => socket.on("error", () => undefined).once("data", () => socket.end(board)));
    await listen(server, ports.portOf(zookeeper, board));
    onTestFinished(() => void server.close());
  }
  const answers: string[] = [];
  async function ask(from: string, board: string): Promise<void> {
    const address = (await ports.addressesFor(zookeeper, from)).find((each) => each.board === board);
    const socket = connect({ host: address?.host, port: address?.port ?? 0 });
    socket.write("?");
    answers.push(`${from} reaches ${await once(socket, "data")}`);
    socket.destroy();
  }

  cabling.cut("a", "both", null);
  await ports.addressesFor(zookeeper, "a");
  const overTheCut = ask("a", "b");
  await ask("a", "a");
  await ask("controller", "b");
  expect(answers).toEqual(["a reaches a", "controller reaches b"]);
  cabling.heal("a");
  await overTheCut;
  expect(answers.at(-1)).toBe("a reaches b");
});

test("given a protocol that names addresses, then each board gives each client the addresses of that client", async () => {
  const bench = parseBench("boards: [a, b]\nprotocols: { kafka: true }", "bench.yaml");
  const cabling = new Cabling(bench, () => undefined);
  onTestFinished(() => cabling.close());
  const ports = await placePorts({ bench, forwarders: true }, cabling);
  for (const board of ["a", "b"]) {
    const advertised = ports.advertisedBy(kafka, board);
    for (const { port } of [{ port: ports.portOf(kafka, board) }, ...(advertised.listeners ?? [])]) {
      const answer = JSON.stringify(advertisedAt({ board, host: "127.0.0.1", port }, advertised));
      const server = createServer((socket) =>
        socket.on("error", () => undefined).once("data", () => socket.end(answer)),
      );
      await listen(server, port);
      onTestFinished(() => void server.close());
    }
  }
  const seen = new Set<number>();
  for (const from of ["controller", "a", "b"]) {
    const addresses = await ports.addressesFor(kafka, from);
    for (const { host, port } of addresses) {
      const socket = connect({ host, port });
      socket.write("?");
      expect(JSON.parse(String(await once(socket, "data")))).toEqual(addresses);
      socket.destroy();
      seen.add(port);
    }
  }
  expect(seen.size).toBe(6);
});
