import { describe, expect, inject, test } from "vitest";
import { asNode, reliable } from "../../../../device/algorithms/broadcast/index.ts";
import { bracha, consistent } from "../../../../device/algorithms/byzantine/index.ts";
import type { Json } from "../../../../device/json.ts";
import { findLie, type HonestViews, type LyingCase } from "../../../../sim/nodes/lies.ts";

function deliveredBy(views: HonestViews): string[] {
  return Array.from(views.values(), ({ messages }) => JSON.stringify(messages));
}

/** No two honest nodes deliver different messages. */
function judgeConsistency(views: HonestViews): string | null {
  const different = new Set(deliveredBy(views).filter((messages) => messages !== "[]"));
  return different.size > 1 ? `Honest nodes deliver ${[...different].join(" and ")}.` : null;
}

/** In addition, if one honest node delivers, all do. */
function judgeAgreement(views: HonestViews): string | null {
  const different = new Set(deliveredBy(views));
  return different.size > 1 ? `Honest nodes deliver ${[...different].sort().join(" and ")}.` : null;
}

function eitherMessage(note: { readonly [field: string]: Json }): Json[] {
  return ["A", "B"].map((message) => ({ ...note, from: "n1", number: 0, message }));
}

function kindsOf(notes: readonly Json[]): (string | undefined)[] {
  return notes.map((note) => /"kind":"(\w+)"/.exec(JSON.stringify(note))?.[1]);
}

const lyingSender: LyingCase = {
  ids: ["n1", "n2", "n3", "n4"],
  liar: "n1",
  messages: [eitherMessage({ kind: "message" }), eitherMessage({ kind: "echo" }), eitherMessage({ kind: "ready" })],
};

const withoutReady: LyingCase = { ...lyingSender, messages: lyingSender.messages.slice(0, 2) };
const aboutOne: LyingCase = { ...lyingSender, messages: lyingSender.messages.map((contents) => contents.slice(0, 1)) };

describe("with four nodes and a sender that lies", () => {
  test("a reliable broadcast delivers different messages", () => {
    const { failure } = findLie(asNode(reliable), { ...lyingSender, messages: [eitherMessage({})] }, judgeConsistency);
    expect(failure?.problem).toBe('Honest nodes deliver ["A"] and ["B"].');
    expect([...(failure?.lie.values() ?? [])].flat()).toHaveLength(2);
  });

  test("a consistent broadcast does not, but perhaps only some nodes deliver", () => {
    expect(findLie(asNode(consistent), withoutReady, judgeConsistency)).toEqual({ lies: 165, failure: null });
    const { failure } = findLie(asNode(consistent), withoutReady, judgeAgreement);
    expect(failure?.problem).toBe('Honest nodes deliver ["A"] and [].');
    // A false echo to n4 alone makes three with those of n3 and n4.
    expect(failure && Array.from(failure.lie.values(), kindsOf)).toEqual([[], ["message"], ["message", "echo"]]);
  });

  // Up to the names of the honest nodes, these are all 27 × 27 × 27 lies. The quick tests try two smaller sets.
  test.each<[string, LyingCase, number]>(
    inject("isThorough")
      ? [["every lie", lyingSender, 3_654]]
      : [
          ["every false echo", withoutReady, 165],
          ["every lie about one message", aboutOne, 120],
        ],
  )("Bracha's broadcast holds against %s", (_name, lying, lies) => {
    expect(findLie(asNode(bracha), lying, judgeAgreement)).toEqual({ lies, failure: null });
  });
});

describe("with four nodes and an honest sender", () => {
  test.each([
    ["consistent", consistent, 18],
    ["bracha", bracha, 405],
  ] as const)("%s: all honest nodes deliver its message, whatever another node claims", (_name, broadcast, lies) => {
    const notes = ["echo", "ready"].map((kind) => {
      return ["A", "B"].map((message) => ({ kind, from: "n2", number: 0, message }));
    });
    const request = { node: "n2", body: { type: "broadcast", message: "A" } };
    const judge = (views: HonestViews) => {
      const wrong = deliveredBy(views).find((messages) => messages !== '["A"]');
      return wrong === undefined ? null : `An honest node delivers ${wrong}.`;
    };
    const messages = broadcast === consistent ? notes.slice(0, 1) : notes;
    expect(findLie(asNode(broadcast), { ...lyingSender, messages, request }, judge)).toEqual({ lies, failure: null });
  });
});
