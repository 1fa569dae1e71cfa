// The node: its start, and its saved state.

package main

import (
	"bufio"
	"bytes"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"math/rand"
	"os"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"time"
)

// Node is one member of the cluster. Call Handle, Serve and Watch in the start function, and all other methods from any goroutine.
type Node struct {
	ID          string        // the name of this node, such as "n1"
	IDs         []string      // the names of all nodes
	Peers       []string      // the names of the other nodes
	CallTimeout time.Duration // how long Call waits for a reply; 2 s unless the start function changes it

	isVirtual   bool
	hasBench    bool // Maelstrom has no bench, so it gets no reports and saves.
	seed        uint64
	handlers    map[string]reflect.Value
	serve       func(Request) Reply
	observe     func()
	observeLock sync.Locker   // the lock of Watch, or nil
	hasOutput   chan struct{} // wakes the writer in real time
	warnings    sync.Map

	mu        sync.Mutex
	outbox    []outgoing
	reports   []json.RawMessage
	reported  raftState
	isRoleNew bool // whether the role or the term has changed since takeChange
	saved     json.RawMessage
	isSaving  bool
	firstID   int64
	counts    map[string]int64         // the calls to each peer
	calls     map[callKey]*pendingCall // those that have left, and not ended
}

type outgoing struct {
	dest string
	body any
}

// Run calls start once the node knows its name, also after a crash, and never returns. The node receives messages when start has
// returned. Create all timers, channels and goroutines within start or later: only those can use virtual time.
func Run(start func(node *Node)) {
	runtime.GOMAXPROCS(1)
	gob.Register(Request{})
	// What the program prints must not mix with its messages.
	link := stdio{input: bufio.NewReader(os.Stdin), output: os.Stdout}
	os.Stdout = os.Stderr
	node, first := newNode(link)
	if node.isVirtual {
		node.runInVirtualTime(link, first, start)
	} else {
		node.runInRealTime(link, first, start)
	}
}

// newNode waits for the message "init". Under Maelstrom, a faster peer's call may come before it, and is lost.
func newNode(link stdio) (*Node, incoming) {
	line, first := link.receive()
	for first.body.kind != "init" {
		line, first = link.receive()
	}
	var init struct {
		Body struct {
			ID    string   `json:"node_id"`
			IDs   []string `json:"node_ids"`
			Turns bool
			Seed  string
			Saved json.RawMessage
		}
	}
	mustDecode(line, &init)
	body := init.Body
	// Virtual time needs the timers of Go 1.23, whatever go.mod says. And Seed has no effect by default.
	os.Setenv("GODEBUG", os.Getenv("GODEBUG")+",asynctimerchan=0,randseednop=0")
	hash := fnv.New64a()
	hash.Write([]byte(body.Seed))
	if body.Seed != "" {
		rand.Seed(int64(hash.Sum64()))
	}
	return &Node{
		ID:          body.ID,
		IDs:         body.IDs,
		Peers:       slices.DeleteFunc(slices.Clone(body.IDs), func(id string) bool { return id == body.ID }),
		CallTimeout: 2 * time.Second,
		isVirtual:   body.Turns,
		hasBench:    os.Getenv("ADRIFT_SEED") != "",
		seed:        hash.Sum64(),
		handlers:    map[string]reflect.Value{},
		saved:       body.Saved,
		// A late reply to a call from before a crash must not match a new call.
		firstID: rand.Int63n(1<<20) * 1e9,
		counts:  map[string]int64{},
		calls:   map[callKey]*pendingCall{},
	}, first
}

// Save replaces the state that survives a crash. It is encoded as in Call, and stored before any later call or reply leaves.
func (n *Node) Save(state any) {
	encoded, gobs := n.encode(state)
	if gobs != nil {
		encoded = mustEncode(savedWithGobs{gobs, encoded})
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.saved, n.isSaving = encoded, true
}

// Load fills state, which is a pointer, with what was saved last. It returns false if nothing was.
func (n *Node) Load(state any) bool {
	n.mu.Lock()
	saved := n.saved
	n.mu.Unlock()
	if saved == nil || string(saved) == "null" {
		return false
	}
	parts := savedWithGobs{State: saved}
	if bytes.HasPrefix(saved, []byte(`{"adrift_gobs":`)) {
		parts = savedWithGobs{}
		mustDecode(saved, &parts)
	}
	decodeWithGobs(parts.State, parts.Gobs, state)
	return true
}

type savedWithGobs struct {
	Gobs  gobsByPath      `json:"adrift_gobs"`
	State json.RawMessage `json:"state"`
}

func (n *Node) send(dest string, body any) {
	n.mu.Lock()
	n.outbox = append(n.outbox, outgoing{dest, body})
	n.mu.Unlock()
	select {
	case n.hasOutput <- struct{}{}:
	default:
	}
}

// warnOnce writes a warning to the node's log, and below the verdict.
func (n *Node) warnOnce(warning string) {
	if _, isKnown := n.warnings.LoadOrStore(warning, true); !isKnown {
		fmt.Fprintf(os.Stderr, "%s has a warning: %s\n", n.ID, warning)
		n.addCaveat(warning)
	}
}

// addCaveat puts a sentence below the verdict.
func (n *Node) addCaveat(text string) {
	if n.hasBench {
		n.send("bench", map[string]any{"type": "caveat", "caveat": text})
	}
}
