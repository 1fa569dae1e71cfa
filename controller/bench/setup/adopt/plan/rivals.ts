/** Checks what is not named: a second cluster or a copy that runs, and silent boards that a restored cluster would stop. */

import { listed } from "../../../../base/words.ts";
import type { Draft, Findings } from "./draft.ts";
import { isSilent, membersOf } from "./observed.ts";

/** @param areGone whether the user has declared the silent boards dead */
export function checkRivals(draft: Draft, areGone: boolean): Findings {
  const { obstacles, losses } = checkPredecessor(draft, areGone);
  return { obstacles: [...secondLeader(draft), ...runningCopies(draft), ...obstacles], losses };
}

function secondLeader({ observed }: Draft): readonly string[] {
  const leaders = [...observed.cluster.statuses].filter(([, { role, replacedBy }]) => role === "leader" && !replacedBy);
  if (new Set(leaders.map(([, { founding }]) => founding)).size < 2) return [];
  const boards = listed(leaders.map(([board]) => board));
  return [`${boards} lead different clusters. Switch off the boards of the one that this folder is not for.`];
}

/** While the original restarts, a copy would take its place with older data. */
function runningCopies({ observed, adoptions }: Draft): readonly string[] {
  const { statuses, residents } = observed.cluster;
  const isSettingAside = adoptions.some(({ setsAside }) => setsAside);
  return adoptions.flatMap(({ machine, board, role }) => {
    const resident = residents.get(board);
    const isNamed = observed.machines.some(({ identity }) => identity === resident?.identity);
    if (role !== "continues") return [];
    const cure = "Switch that copy off, or adopt it with --set-aside.";
    if (resident !== undefined && resident.data !== "none" && !isNamed) {
      return `${machine.login}: The machine at the former address of ${board} has a copy of its data. ${cure}`;
    }
    const [, place] = statuses.get(board)?.copies ?? [];
    return place === undefined || isSettingAside
      ? []
      : `A copy of ${board} has run within the last minute, as ${place}. ${cure}`;
  });
}

/** A restored cluster stops its predecessor when they meet, and boards that do not answer may be that one. */
function checkPredecessor({ observed, bench, adoptions }: Draft, areGone: boolean): Findings {
  const { survey } = observed.cluster;
  const restored = adoptions.find(({ machine }) => machine.founding?.lineage !== undefined);
  const known = [...adoptions.map(({ board }) => board), ...(survey === null ? [] : membersOf(observed).all)];
  const unknown = bench.boards
    .map(({ name }) => name)
    .filter((name) => !known.includes(name) && isSilent(observed.cluster, name));
  if (restored === undefined || unknown.length === 0) return { obstacles: [], losses: [] };
  const risk =
    `${restored.board} has the data of a restored or recovered cluster, and there is no answer from ${listed(unknown)}. ` +
    "Boards that still have the former cluster stop when they meet it, and their later writes leave the service.";
  const mayHaveQuorum = survey === null && 2 * unknown.length >= bench.boards.length;
  if (!mayHaveQuorum || areGone) return { obstacles: [], losses: [risk] };
  return { obstacles: [`${risk} Start or name those boards. If they are dead, add --replace.`], losses: [] };
}
