import { describe, expect, it } from "vitest";
import type { ProbeResult } from "./broker-probe.ts";
import { judgeBoardBroker, judgeBroker } from "./brokers.ts";
import type { Finding } from "./finding.ts";

describe("a broker", () => {
  const timing = { heartbeatMs: 50, electionMinMs: 300, electionMaxMs: 600 };
  const judge = (result: ProbeResult): readonly Finding[] => judgeBroker("broker", result, timing);

  it.each(["connack timeout", "connect EHOSTUNREACH"])("given %s at a board's broker, then it may be off", (reason) => {
    const [finding] = judgeBoardBroker("inbox-1", { kind: "unreachable", reason }, timing);
    expect(finding?.advice).toMatch(/^Check its board's power and cable/);
  });

  it("given one that answers in time, then it is ok", () => {
    expect(conditionsOf(judge({ kind: "answers", roundTripMs: 0.4, burstMs: 1 }))).toEqual(["ok"]);
  });

  it("given one that delays small messages, then its setting is named", () => {
    expect(judge({ kind: "answers", roundTripMs: 0.2, burstMs: 41 })).toMatchObject([
      { condition: "warning", advice: expect.stringContaining("set_tcp_nodelay true") },
    ]);
  });

  it("given one that takes a third of the heartbeat interval, then that is reported", () => {
    expect(judge({ kind: "answers", roundTripMs: 17, burstMs: 18 })).toMatchObject([
      { condition: "warning", what: expect.stringContaining("heartbeat interval is 50 ms") },
    ]);
  });

  it("given one on a board, then the delays of Wi-Fi are ok, and the user is not asked to start it", () => {
    const onBoard = (result: ProbeResult) => judgeBoardBroker("inbox-1", result, timing);
    expect(conditionsOf(onBoard({ kind: "answers", roundTripMs: 30, burstMs: 90 }))).toEqual(["ok"]);
    expect(conditionsOf(onBoard({ kind: "answers", roundTripMs: 300, burstMs: 310 }))).toEqual(["warning"]);
    expect(onBoard({ kind: "unreachable", reason: "connect ECONNREFUSED 192.0.2.1:8883" })).toMatchObject([
      { condition: "wrong", advice: expect.stringContaining("first boot") },
    ]);
  });

  it.each([
    ["getaddrinfo EAI_AGAIN pi-1.local", /guest Wi-Fi/],
    ["getaddrinfo ENOTFOUND pi-1.local.example.org", /^This host name is unknown/],
    ["connect ECONNREFUSED 192.168.7.2:1883", /No program listens there/],
    ["getaddrinfo ENOTFOUND rack.local", /IP address/],
    ["connack timeout", /does not answer/],
    ["Hostname/IP does not match certificate's altnames", /adrift init/],
    ["certificate has expired", /not valid today/],
    ["wrong version number", /Another program listens/],
    ["the broker closed the connection before it accepted the client", /Do both sides have the keys/],
  ])("given that it cannot be reached (%s), then the advice fits the reason", (reason, advice) => {
    expect(judge({ kind: "unreachable", reason })).toMatchObject([
      { condition: "wrong", what: expect.stringContaining(reason), advice: expect.stringMatching(advice) },
    ]);
  });

  it.each([
    [{ kind: "unresolved", host: "pi-1.local" }, /guest Wi-Fi/],
    [{ kind: "unresolved", host: "pi-1.local.example.org" }, /^Write its IP address/],
    [{ kind: "unanswered" }, /cable plugged in/],
  ])("given the obstacle %j, then the advice fits it, whatever the reason says", (obstacle, advice) => {
    expect(judge({ kind: "unreachable", reason: "it fails", obstacle })).toMatchObject([
      { condition: "wrong", what: expect.stringContaining("it fails"), advice: expect.stringMatching(advice) },
    ]);
  });

  it("given one with other keys, then it is not called unreachable", () => {
    expect(judgeBoardBroker("inbox-1", { kind: "otherKeys", name: "pi-1" }, timing)).toMatchObject([
      {
        condition: "wrong",
        what: expect.stringMatching(/^it answers with other keys.*another authority/),
        advice: expect.stringContaining("--new-keys"),
      },
    ]);
  });

  it("given another protocol, then that is reported instead of the parser's error", () => {
    const reason = "Invalid header flag bits, must be 0x0 for puback packet";
    expect(judge({ kind: "unreachable", reason })).toMatchObject([
      {
        what: "the program at this address does not speak MQTT",
        advice: expect.stringMatching(/Another program listens/),
      },
    ]);
  });
});

function conditionsOf(findings: readonly Finding[]): readonly string[] {
  return findings.map(({ condition }) => condition);
}
