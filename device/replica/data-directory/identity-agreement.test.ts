import { expect, test } from "vitest";
import { identityFormat } from "../../cluster-identity.ts";
import { simpleConfiguration } from "../../raft/index.ts";
import { acknowledge, type Board, elect, replicate, startOneOfThree, threeBoards } from "../board.fixture.ts";

const identityOf = ({ replica }: Board) => replica.guard.stamp.founding;
const id = expect.any(String);

test("given a new cluster whose members have reported no format, then its identity is settled with the first commit", () => {
  const board = elect(startOneOfThree({}, { wire: { formatOf: () => undefined } }));
  const drawn = identityOf(board);
  expect([drawn, board.replica.founding]).toEqual([{ id, isTentative: true }, null]);
  acknowledge(board);
  expect([identityOf(board), board.replica.founding]).toEqual([{ id: drawn.id }, drawn.id]);
});

test("given a cluster that is being updated, then only an entry that updated members have stored settles its identity", () => {
  let format = identityFormat - 1;
  const board = startOneOfThree({}, { wire: { formatOf: () => format } });
  const report = (reported: number): void => {
    format = reported;
    board.replica.wake();
  };
  replicate(board, [simpleConfiguration(threeBoards)]);
  acknowledge(elect(board));
  expect(identityOf(board)).toBeNull();
  report(identityFormat);
  report(identityFormat - 1);
  acknowledge(board);
  report(identityFormat);
  expect(identityOf(board)).toEqual({ id, isTentative: true, isInherited: true });
  acknowledge(board);
  expect(identityOf(board)).toEqual({ id, isInherited: true });
});
