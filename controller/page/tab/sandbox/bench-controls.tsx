/** Chooses the number of boards and the other clients, splits the bench, and heals it. */

import { useEffect, useState } from "preact/hooks";
import type { Bench } from "../../../../hardware/model.ts";
import type { PageProps } from "../props.ts";
import { Action, type OnNote } from "./action.tsx";
import { leaderAt, planSplit, sandboxSeed, sidesAt } from "./split.ts";

type BenchControlsProps = PageProps & { readonly onBoard: (board: string) => void; readonly onNote: OnNote };

const counts = [1, 2, 3, 4, 5, 6, 7] as const;
const fixedBench = "A live bench keeps its boards and its clients.";

export function BenchControls(props: BenchControlsProps) {
  const { player, branch, onOpen, onNote } = props;
  const { bench, experiment } = branch.run;
  const { length } = bench.boards;
  const isLive = player.live !== null;
  const { raft, workload } = (player.run ?? branch.run).experiment;
  const whyFixedRaft = isLive ? "Only the simulator has it." : raft.leaseReads ? "Lease reads are unsafe in it." : null;
  const open: typeof onOpen = (choice) => {
    onNote(null);
    onOpen(choice);
  };
  return (
    <div role="group" aria-label="The boards">
      <select
        aria-label="Number of boards"
        title={isLive ? fixedBench : undefined}
        disabled={isLive}
        value={length}
        onChange={({ currentTarget }) =>
          open({ bench: `boards-${currentTarget.value}`, experiment: experiment.name === "free" ? "free" : "quiet" })
        }
      >
        {[...new Set([...counts, length])].map((count) => (
          <option key={count} value={count}>
            {count === 1 ? "1 board" : `${count} boards`}
          </option>
        ))}
      </select>
      <Split {...props} />
      <Action
        refusal={player.live?.refusalOf("healAll", "") ?? null}
        onNote={onNote}
        onAct={() => {
          player.acts.perform("healAll", "");
          player.isPlaying.value = true;
        }}
      >
        Heal
      </Action>
      <label title={isLive ? fixedBench : "Starts a new run"}>
        <input
          type="checkbox"
          disabled={isLive}
          checked={workload.clients > 0}
          onChange={({ currentTarget }) => open({ experiment: currentTarget.checked ? "free" : "quiet" })}
        />{" "}
        other clients
      </label>
      <label
        title={whyFixedRaft ?? "No pre-vote, no resignation of leaders, no entries for sessions. Starts a new run"}
      >
        <input
          type="checkbox"
          disabled={whyFixedRaft !== null}
          checked={raft.paper === true}
          onChange={({ currentTarget }) => open({ paper: currentTarget.checked })}
        />{" "}
        paper's Raft
      </label>
    </div>
  );
}

function Split({ player, branch, onOpen, onBoard, onNote }: BenchControlsProps) {
  const { film, run } = branch;
  const { length } = run.bench.boards;
  const small = Math.floor(length / 2);
  const { live } = player;
  /** The bench that could not split, once the user has tried. */
  const [unable, setUnable] = useState<string | null>(null);
  /** The bench to split as soon as it is shown. */
  const [awaited, setAwaited] = useState<string | null>(null);
  const leader = leaderAt(film, player.nowUs.value)?.name ?? null;
  const split = (): void => {
    const plan = leader === null ? null : planSplit(run.bench, leader, live === null);
    if (leader === null || plan === null) {
      if (live === null) setUnable(run.bench.name);
      onNote(whyNoSplit(run.bench));
    } else if (live !== null) {
      for (const cable of plan.cables) player.acts.perform("cut", cable);
    } else {
      player.acts.perform("split", plan.side.join("."));
      player.isPlaying.value = false;
      onBoard(leader);
      onNote(
        `Time stands still, so that you can write at ${leader} while it believes that it leads. Or press Play.`,
        true,
      );
    }
  };
  useEffect(() => {
    if (awaited !== run.bench.name || leader === null) return;
    setAwaited(null);
    split();
  });
  const openAble = (): void => {
    const bench = `boards-${Math.min(length, counts.length)}`;
    setUnable(null);
    setAwaited(bench);
    onOpen({ bench, experiment: "quiet", seed: sandboxSeed });
  };
  const isOffering = unable === run.bench.name;
  const refusal = (): string | null => {
    if (live?.opened.refusal != null) return live.opened.refusal;
    if (length === 1) return "One board cannot be split. Choose more boards.";
    if (sidesAt(film, player.nowUs.value).length > 1) return "The boards are apart already. Heal them first.";
    return leader === null ? "No board leads yet. Let the run play on." : null;
  };
  return (
    <Action refusal={isOffering ? null : refusal()} onNote={onNote} onAct={isOffering ? openAble : split}>
      {isOffering ? "Use a bench that can" : `Split ${small} | ${length - small}`}
    </Action>
  );
}

function whyNoSplit({ name, switches }: Bench): string {
  return switches.length > 1
    ? `The bench ${name} can split only between its switches, and the leader is not on the smaller side.`
    : `The bench ${name} cannot split like that: it has one switch, so a cut cable leaves a board all alone.`;
}
