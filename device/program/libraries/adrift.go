// A node in Go, for `adrift test` and for Maelstrom. Copy this file beside yours, which is then a handler for each type of
// message and a call of Run. See own-node.md.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"sort"
	"time"
)

// Body is the content of a message. Numbers are float64.
type Body = map[string]any

// Refusal is a panic with which a handler answers with an error. With 0, 13, or a code that Maelstrom does not list, the outcome is unknown.
type Refusal struct {
	Code int
	Text string
}

// Node acts only when a message arrives or one of its timers ends, so a run can be repeated exactly.
type Node struct {
	ID     string
	IDs    []string                                    // the names of all nodes
	NowMs  int64                                       // the time of this turn
	Random *rand.Rand                                  // use this, and no other source of randomness
	Saved  any                                         // what Save stored last, also after a crash
	On     map[string]func(body Body, src string) Body // the returned body is sent as the answer, unless it is nil
	Start  func()                                      // called once, when the node knows its name
	timers []timer
	turns  bool
	saves  bool
	outbox []string
}

type timer struct {
	endMs int64
	then  func()
}

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
	At   *int64 `json:"at,omitempty"`
}

// Send sends a message, which may be lost.
func (n *Node) Send(to string, body Body) {
	line, err := json.Marshal(message{Src: n.ID, Dest: to, Body: body})
	if err != nil {
		panic(err)
	}
	n.outbox = append(n.outbox, string(line))
}

// After calls a function after this time.
func (n *Node) After(ms int64, then func()) {
	n.timers = append(n.timers, timer{n.NowMs + max(1, ms), then})
	sort.SliceStable(n.timers, func(i, j int) bool { return n.timers[i].endMs < n.timers[j].endMs })
}

// Save stores a state that survives a crash.
func (n *Node) Save(state any) { n.Saved, n.saves = state, true }

// Run reads messages until standard input ends.
func (n *Node) Run() {
	lines := make(chan message)
	go func() {
		input := bufio.NewReader(os.Stdin)
		for {
			line, err := input.ReadBytes('\n')
			if err != nil {
				os.Exit(0)
			}
			var received message
			if err := json.Unmarshal(line, &received); err != nil {
				panic(err)
			}
			lines <- received
		}
	}()
	started := time.Now()
	for {
		var wake <-chan time.Time
		if !n.turns && len(n.timers) > 0 {
			wake = time.After(time.Until(started.Add(time.Duration(n.timers[0].endMs) * time.Millisecond)))
		}
		var received message
		select {
		case received = <-lines:
		case <-wake:
		}
		n.NowMs = time.Since(started).Milliseconds()
		if received.At != nil {
			n.NowMs = *received.At
		}
		n.act(received)
	}
}

func (n *Node) act(received message) {
	kind, _ := received.Body["type"].(string)
	if kind == "init" {
		n.begin(received)
	}
	for len(n.timers) > 0 && n.timers[0].endMs <= n.NowMs {
		then := n.timers[0].then
		n.timers = n.timers[1:]
		then()
	}
	if handler := n.On[kind]; handler != nil {
		if answer := answerOf(handler, received); answer != nil && received.Body["msg_id"] != nil {
			if answer["type"] == nil {
				answer["type"] = kind + "_ok"
			}
			answer["in_reply_to"] = received.Body["msg_id"]
			n.Send(received.Src, answer)
		}
	}
	if n.turns {
		turn := Body{"type": "turn", "wake": nil}
		if len(n.timers) > 0 {
			turn["wake"] = n.timers[0].endMs
		}
		if n.saves {
			turn["save"], n.saves = n.Saved, false
		}
		n.Send("bench", turn)
	} else if n.saves && os.Getenv("ADRIFT_SEED") != "" { // Maelstrom has no bench.
		waiting := n.outbox
		n.outbox, n.saves = nil, false
		n.Send("bench", Body{"type": "save", "state": n.Saved})
		n.outbox = append(n.outbox, waiting...)
	}
	for _, line := range n.outbox {
		fmt.Println(line)
	}
	n.outbox = nil
}

func (n *Node) begin(init message) {
	n.ID, n.Saved = init.Body["node_id"].(string), init.Body["saved"]
	for _, id := range init.Body["node_ids"].([]any) {
		n.IDs = append(n.IDs, id.(string))
	}
	n.turns, _ = init.Body["turns"].(bool)
	seed := time.Now().UnixNano()
	if text, ok := init.Body["seed"].(string); ok {
		seed = 0
		for _, letter := range text {
			seed = seed*31 + int64(letter)
		}
	}
	n.Random = rand.New(rand.NewSource(seed))
	n.Send(init.Src, Body{"type": "init_ok", "in_reply_to": init.Body["msg_id"], "turns": n.turns})
	if n.Start != nil {
		n.Start()
	}
}

func answerOf(handler func(Body, string) Body, received message) (answer Body) {
	defer func() {
		if failure := recover(); failure != nil {
			refusal, ok := failure.(Refusal)
			if !ok {
				panic(failure)
			}
			answer = Body{"type": "error", "code": refusal.Code, "text": refusal.Text}
		}
	}()
	return handler(received.Body, received.Src)
}

func max(one, other int64) int64 {
	if one > other {
		return one
	}
	return other
}
