import { describe, expect, it } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { rosterOf } from "./roster.ts";

const noClients = { clients: [], hosts: [] };

describe("given a bench, when its roster is computed", () => {
  it("then it has each board, each broker with its own machine, the controller and the clients", () => {
    const roster = rosterOf(parseBench("boards: 2", "b.yaml"), { clients: ["anna"], hosts: ["10.0.0.3"] });
    expect(roster.map(({ name }) => name)).toEqual(["pi-1", "pi-2", "broker", "controller", "anna"]);
    expect(roster.filter(({ servesAt }) => servesAt !== null).map(({ name }) => name)).toEqual([
      "pi-1",
      "pi-2",
      "broker",
    ]);
    expect(roster.filter(({ name }) => name === "broker")).toEqual([
      { name: "broker", servesAt: ["localhost", "broker", "broker.local", "127.0.0.1", "::1", "10.0.0.3"] },
    ]);
  });

  it("then each board is a server with its own name, since it may serve clients of other systems", () => {
    const text = "boards: [pi-1, pi-2]\nbrokers: [{ name: inbox-1, board: pi-1 }]";
    const roster = rosterOf(parseBench(text, "b.yaml"), noClients);
    expect(roster.map(({ name, servesAt }) => [name, servesAt?.[1] ?? null])).toEqual([
      ["pi-1", "pi-1"],
      ["pi-2", "pi-2"],
      ["controller", null],
    ]);
  });

  it("then brokers and boards have their addresses in the bench, without ports", () => {
    const text = `boards: [{ name: pi-1, address: 192.168.7.11 }, { name: pi-2, inbox: broker, address: 192.168.7.12 }]
brokers: [{ name: broker, address: "rack.example.org:8884" }, { name: inbox-1, board: pi-1, address: "[fd00::1]:8883" }]`;
    const roster = rosterOf(parseBench(text, "b.yaml"), noClients);
    expect(roster.map(({ name, servesAt }) => [name, servesAt?.slice(5) ?? null])).toEqual([
      ["pi-1", ["fd00::1", "192.168.7.11"]],
      ["pi-2", ["192.168.7.12"]],
      ["broker", ["rack.example.org"]],
      ["controller", null],
    ]);
    const none = parseBench("boards: 1\nbrokers: [{ name: broker, address: 192.168.7.300 }]", "b.yaml");
    expect(() => rosterOf(none, noClients)).toThrow(/192\.168\.7\.300" is neither an address/);
  });

  it("then a client's name must be unique", () => {
    const bench = parseBench("boards: 2", "b.yaml");
    for (const name of ["pi-1", "PI-1", "broker", "controller", "authority"]) {
      expect(() => rosterOf(bench, { clients: [name], hosts: [] })).toThrow(/Choose another name/);
    }
    expect(() => rosterOf(bench, { clients: ["anna", "anna"], hosts: [] })).toThrow(/Choose another name/);
  });

  it("then invalid names of clients and hosts are rejected", () => {
    const bench = parseBench("boards: 2", "b.yaml");
    for (const name of ["", "a/b", "../x", "anna.key", "x".repeat(65)]) {
      expect(() => rosterOf(bench, { clients: [name], hosts: [] })).toThrow(/is not a valid client name/);
    }
    for (const host of ["", "a b", "1.2.3", "-x", "mqtt://x", "*.x"]) {
      expect(() => rosterOf(bench, { clients: [], hosts: [host] })).toThrow(/neither an address/);
    }
  });
});
