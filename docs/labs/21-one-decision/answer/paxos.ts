import type { Handlers, Node, Timer } from "adrift-raft/node";

type Proposal = { ballot: number; value: string };

/**
 * `round` counts this node's attempts. The other two are what it has
 * answered to proposers.
 */
type State = {
  round: number;
  promised: number;
  accepted: Proposal | null;
};

/** Answers are kept by sender, so that a repeated one counts once. */
type Attempt = Proposal & {
  promises: Map<string, Proposal | null>;
  acceptors: Set<string>;
};

/**
 * Any two majorities share a node. It rejects the earlier ballot, or
 * reports the value of that ballot or of a later one.
 */
export default function paxos(
  node: Node,
  decide: (value: string) => void,
): Handlers {
  const state: State = {
    round: 0,
    promised: 0,
    accepted: null,
    ...Object(node.saved),
  };
  const majority = Math.floor(node.ids.length / 2) + 1;
  let attempt: Attempt | null = null;
  let retry: Timer | null = null;

  function save(change: Partial<State>) {
    node.save(Object.assign(state, change));
  }

  function begin(value: string) {
    save({ round: state.round + 1 });
    // No other node has this number, and this node never uses it again.
    const ballot =
      state.round * node.ids.length + node.ids.indexOf(node.id);
    attempt = {
      ballot,
      value,
      promises: new Map(),
      acceptors: new Set(),
    };
    retry = node.after(100 + 100 * node.random(), () => begin(value));
    for (const id of node.ids) {
      node.send(id, { type: "prepare", ballot });
    }
  }

  return {
    propose({ value }) {
      if (attempt === null) begin(value);
    },

    prepare({ ballot }, { src }) {
      if (ballot < state.promised) return;
      save({ promised: ballot });
      node.send(src, {
        type: "promise",
        ballot,
        accepted: state.accepted,
      });
    },

    promise({ ballot, accepted }, { src }) {
      if (attempt === null || ballot !== attempt.ballot) return;
      // The first majority fixes the ballot's value.
      if (attempt.promises.size >= majority) return;
      attempt.promises.set(src, accepted);
      if (attempt.promises.size < majority) return;
      const reported = [...attempt.promises.values()].filter(
        (each) => each !== null,
      );
      const [highest] = reported.sort(
        (one, other) => other.ballot - one.ballot,
      );
      attempt.value = highest?.value ?? attempt.value;
      for (const id of node.ids) {
        node.send(id, {
          type: "accept",
          ballot: attempt.ballot,
          value: attempt.value,
        });
      }
    },

    accept({ ballot, value }, { src }) {
      if (ballot < state.promised) return;
      save({ promised: ballot, accepted: { ballot, value } });
      node.send(src, { type: "accepted", ballot });
    },

    accepted({ ballot }, { src }) {
      if (attempt === null || ballot !== attempt.ballot) return;
      attempt.acceptors.add(src);
      if (attempt.acceptors.size < majority) return;
      retry?.cancel();
      decide(attempt.value);
    },
  };
}
