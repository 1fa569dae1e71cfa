/** The steps that need a terminal. Each command is also in the step's guide, whose examples are tested. */

import { adrift } from "../../base/invocation.ts";

export const terminalTasks = {
  experiments: {
    guide: "experiments.md#run-three-experiments",
    task: "Run a split, a power cut and a long absence. Before each, predict whether the clients still get answers.",
    commands: [`${adrift} run trunk-split`, `${adrift} run power-cut-all`, `${adrift} run long-partition-snapshot`],
  },
  "own-experiment": {
    guide: "experiments.md#write-an-experiment",
    task: "Save the experiment below as slow-clock.yaml, and run it. Then change the drift until no read is wrong.",
    commands: [`${adrift} run slow-clock.yaml --seed 1`],
  },
  "own-node": {
    guide: "own-node.md",
    task: "Save adrift.py and echo.py from the guide below, and test them. Then go on to a set that survives a cut.",
    commands: [`${adrift} test -w echo --node-count 1 -- python3 echo.py`],
  },
  "own-raft": {
    needs: 19,
    guide: "own-node.md#your-own-raft",
    task: "Once lab 19 passes, run your Raft as real processes, with real timers. Does it still keep its guarantees?",
    commands: [`${adrift} lab 19 --bench local`],
  },
  "multi-paxos": {
    guide: "../reference/algorithms.md#multi-paxos",
    task: "Save multi-paxos.ts from the text below, and test it under faults. Then read its four files. Where does a new leader fill the gaps?",
    commands: [`${adrift} test -w lin-kv --nemesis all multi-paxos.ts`],
  },
  "real-time": {
    guide: "experiments.md#run-it-in-real-time",
    task: "Cut off a leader that is a real process. Do the clients wait as long as in the simulator?",
    commands: [`${adrift} run cut-leader --bench local`],
  },
  cluster: {
    guide: "local.md",
    task: "Start a cluster. In a second terminal, write a value, cut a cable, and read the value again.",
    commands: [`${adrift} up`, `${adrift} put x 1`, `${adrift} cut pi-1 --for 10s`, `${adrift} get x`],
  },
} as const;
