// The node: its start, its calls, and its saved state.

package main

import (
	"bufio"
	"bytes"
	"encoding/gob"
	"encoding/json"
	"errors"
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

	isVirtual bool
	hasBench  bool // Maelstrom has no bench, so it gets no reports and saves.
	seed      uint64
	handlers  map[string]reflect.Value
	serve     func(Request) Reply
	observe   func()
	hasOutput chan struct{} // wakes the writer in real time
	warnings  sync.Map

	mu        sync.Mutex
	outbox    []outgoing
	reports   []any
	reported  raftState
	isRoleNew bool // whether the role or the term has changed since takeChange
	saved     json.RawMessage
	isSaving  bool
	firstID   int64
	counts    map[string]int64 // the calls to each peer
	calls     map[callKey]pendingCall
}

// ErrNoReply is the error of a call that has timed out. The peer may have handled it, or may still do so.
var ErrNoReply = errors.New("no reply")

type callKey struct {
	peer string
	id   int64
}

type pendingCall struct {
	reply *mailbox
	timer *time.Timer
}

type outgoing struct {
	dest string
	body any
}

type incoming struct {
	Src        string  `json:"src"`
	At         int64   `json:"at"`
	DelayMsMax int64   `json:"delay_max"` // how long a goroutine may be delayed in this turn
	Body       rpcBody `json:"body"`
}

// rpcBody is the body of a call, of its reply, or of an error.
type rpcBody struct {
	Type      string          `json:"type"`
	MsgID     int64           `json:"msg_id,omitempty"`
	InReplyTo int64           `json:"in_reply_to,omitempty"`
	Args      json.RawMessage `json:"args,omitempty"`
	Reply     json.RawMessage `json:"reply,omitempty"`
	Gobs      gobsByPath      `json:"gobs,omitempty"`
	Code      int             `json:"code,omitempty"`
	Text      string          `json:"text,omitempty"`
}

// Run calls start once the node knows its name, also after a crash, and never returns. The node receives messages when start has
// returned. Create all timers, channels and goroutines within start or later: only those can use virtual time.
func Run(start func(node *Node)) {
	runtime.GOMAXPROCS(1)
	gob.Register(Request{})
	// What the program prints must not mix with its messages.
	link := stdio{bufio.NewReader(os.Stdin), os.Stdout}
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
	for first.Body.Type != "init" {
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
		calls:   map[callKey]pendingCall{},
	}, first
}

// Handle runs handler in a new goroutine for each call of method. It is a func(args A, reply *R), where A may be a pointer too.
// It may return an error, which Call then returns.
func (n *Node) Handle(method string, handler any) {
	kind := reflect.TypeOf(handler)
	isValid := kind != nil && kind.Kind() == reflect.Func && kind.NumIn() == 2 && kind.In(1).Kind() == reflect.Pointer
	if !isValid || kind.NumOut() > 1 || kind.NumOut() == 1 && kind.Out(0) != reflect.TypeFor[error]() {
		panic(fmt.Sprintf("the handler of %s is a %v, but must be a func(args A, reply *R), and may return an error", method, kind))
	}
	n.handlers[method] = reflect.ValueOf(handler)
}

// Call runs a handler of a peer, waits for it, and fills reply, which is a pointer. Both are sent as JSON, so only exported fields
// arrive. A value in an interface keeps its type if gob knows that, as after gob.Register. Calls can be lost, late or repeated.
//
// Call may read args until it returns, so pass a copy of a slice that may change. Never hold the lock of Watch during a call.
func (n *Node) Call(peer, method string, args, reply any) error {
	if reflect.ValueOf(reply).Kind() != reflect.Pointer {
		panic(fmt.Sprintf("the reply of %s is a %T, but must be a pointer: write &reply", method, reply))
	}
	body := rpcBody{Type: method}
	body.Args, body.Gobs = n.encode(args)
	box := n.newMailbox()
	n.mu.Lock()
	n.counts[peer]++
	body.MsgID = n.firstID + n.counts[peer]
	key := callKey{peer, body.MsgID}
	n.calls[key] = pendingCall{box, time.AfterFunc(n.CallTimeout, func() { n.finishCall(key, nil) })}
	n.mu.Unlock()
	n.send(peer, body)

	line := box.take()
	// Before anything that the race detector could take for synchronization with a goroutine that has changed args.
	readAgain(reflect.ValueOf(args))
	if len(line) == 0 {
		return ErrNoReply
	}
	var answer incoming
	mustDecode(line, &answer)
	if answer.Body.Type == "error" {
		return errors.New(answer.Body.Text)
	}
	decodeWithGobs(answer.Body.Reply, answer.Body.Gobs, reply)
	return nil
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

// finishCall ends a call with the line of its reply, or with nil after its timeout. Whichever comes second is dropped.
func (n *Node) finishCall(key callKey, line []byte) {
	n.mu.Lock()
	call, isPending := n.calls[key]
	delete(n.calls, key)
	n.mu.Unlock()
	if isPending {
		call.timer.Stop()
		call.reply.put(line)
	}
}

// handle answers a peer's call or a client's request.
func (n *Node) handle(line []byte) {
	defer finishedHandlers.Add(1)
	var message incoming
	mustDecode(line, &message)
	method := message.Body.Type
	answer := rpcBody{Type: "error", InReplyTo: message.Body.MsgID}
	handler, isKnown := n.handlers[method]
	switch isCall := slices.Contains(n.IDs, message.Src); {
	case !isCall && n.serve != nil:
		var request Request
		mustDecode(line, &request)
		n.Answer(request, n.serve(request))
		return
	case !isCall || !isKnown:
		answer.Code, answer.Text = NotSupported, fmt.Sprintf("%s has no handler for %q.", n.ID, method)
		fmt.Fprintln(os.Stderr, answer.Text)
	default:
		args, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
		decodeWithGobs(message.Body.Args, message.Body.Gobs, args.Interface())
		results := handler.Call([]reflect.Value{args.Elem(), reply})
		if len(results) == 1 && !results[0].IsNil() {
			answer.Code, answer.Text = unknownOutcome, fmt.Sprint(results[0])
		} else {
			answer.Type = method + "_ok"
			answer.Reply, answer.Gobs = n.encode(reply.Interface())
		}
		if !n.isVirtual && n.hasBench {
			// At once, because another call could soon raise the term, and so hide a vote.
			n.observeRaft()
		}
	}
	n.send(message.Src, answer)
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
