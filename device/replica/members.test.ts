import { expect, test } from "vitest";
import { simpleConfiguration } from "../raft/index.ts";
import { Cluster } from "../raft/scripted/cluster.ts";
import { answerJoin, memberRules, promoteLearners } from "./members.ts";

test("given a learner, when it has caught up and not before, then the leader promotes it to a voter", () => {
  const cluster = new Cluster({ initial: simpleConfiguration(["a", "b"], ["c"]) });
  cluster.isolate("c");
  cluster.elect("a");
  const votersAfterPromotion = (): readonly string[] => {
    promoteLearners(cluster.raft("a"), cluster.board("a").now, cluster.options.electionTimeoutMinUs, memberRules);
    return cluster.raft("a").configuration.voters;
  };
  expect(votersAfterPromotion()).toEqual(["a", "b"]);
  cluster.heal();
  cluster.heartbeat("a");
  cluster.settle();
  expect(votersAfterPromotion()).toEqual(["a", "b", "c"]);
});

test.each([
  { about: "made just now", offer: {}, isValid: true },
  { about: "of an earlier term", offer: { term: 1 }, isValid: false },
  { about: "made too long ago", offer: { atUs: 699 }, isValid: false },
  { about: "from before the last change of members", offer: { index: 4 }, isValid: false },
])("given an offer to join $about, then its validity is $isValid", ({ offer, isValid }) => {
  const now = { term: 2, index: 9, atUs: 1_000 };
  const configurationIndex = 5;
  expect(memberRules.isOfferValid({ ...now, ...offer }, now, configurationIndex, 300)).toBe(isValid);
});

test("given a change of members that is not committed, then the leader makes no offer, since the board would accept it in vain", () => {
  const cluster = new Cluster({ initial: simpleConfiguration(["a", "b", "c"]) });
  cluster.elect("a");
  const raft = cluster.raft("a");
  const ask = () => {
    const nowUs = cluster.board("a").now;
    const request = { type: "join", from: "d", to: "a", offer: null } as const;
    return answerJoin(raft, request, { nowUs, offerValidUs: 1_000_000, rules: memberRules });
  };
  expect(ask()).toMatchObject({ type: "joinOffer", to: "d" });
  cluster.isolate("a");
  raft.changeMembers({ voters: ["a", "b"], learners: ["c"] });
  expect(ask()).toBeNull();
});
