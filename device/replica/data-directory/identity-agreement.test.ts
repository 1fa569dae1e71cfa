import { expect, test } from "vitest";
import { simpleConfiguration } from "../../raft/index.ts";
import { acknowledge, type Board, elect, replicate, startOneOfThree, threeBoards } from "../board.fixture.ts";

const identityOf = ({ replica }: Board) => replica.guard.stamp.founding;
const id = expect.any(String);

test("given a new cluster, then its identity is settled with the first commit", () => {
  const board = elect(startOneOfThree());
  const drawn = identityOf(board);
  expect([drawn, board.replica.founding]).toEqual([{ id, isTentative: true }, null]);
  acknowledge(board);
  expect([identityOf(board), board.replica.founding]).toEqual([{ id: drawn.id }, drawn.id]);
});

test("given a log without an identity, then the next leader's first commit settles an inherited one", () => {
  const board = startOneOfThree();
  replicate(board, [simpleConfiguration(threeBoards)]);
  elect(board);
  expect(identityOf(board)).toEqual({ id, isTentative: true, isInherited: true });
  acknowledge(board);
  expect(identityOf(board)).toEqual({ id, isInherited: true });
});
