/** Turns the model answer in Go into a Raft that knows nothing of Adrift, with the interfaces that the guide assumes. */

const newRaft = `
type Transport interface {
	Call(peer, method string, args, reply any) bool
}

type Storage interface {
	Write(state []byte)
	Read() []byte
}

type host struct {
	ID         string
	IDs, Peers []string
	Transport
	Storage
	committed chan<- any
}

func NewRaft(id string, peers []string, transport Transport, storage Storage, committed chan<- any) *Raft {
	r := &Raft{node: &host{id, append([]string{id}, peers...), peers, transport, storage, committed}, role: follower}
	r.load()
	r.resetElectionTimer()
	go r.runElectionTimer()
	return r
}
`;

const changes: readonly (readonly [RegExp, string])[] = [
  [/"math\/rand"/, '"encoding/json"\n\t"math/rand"'],
  [/node \*Node\n/, "node *host\n"],
  [/Command Request/, "Command any"],
  [/^func main\(\).*?go r\.runElectionTimer\(\)\n\}\n/ms, newRaft],
  [
    /\t\tentry := r\.log\[r\.commitIndex-1\].*?\n\t\}\n/s,
    "\t\tr.node.committed <- r.log[r.commitIndex-1].Command\n\t}\n",
  ],
  [/r\.node\.Save\((.*)\)\n/, "state, _ := json.Marshal($1)\n\tr.node.Write(state)\n"],
  [/r\.node\.Load\(&saved\)/, "json.Unmarshal(r.node.Read(), &saved)"],
  [/if (r\.node\.Call\(.*\)) != nil/g, "if !$1"],
  [/Submit\(request Request\) Reply/, "Submit(request any) bool"],
  [/return Refuse\(.*/, "return false"],
  [/return nil \/\/.*/, "return true"],
];

export function existingRaft(answer: string): string {
  return changes.reduce((source, [pattern, text]) => source.replace(pattern, text), answer);
}
