// This line lets the file use today's Go, whatever your go.mod says. If Run is undefined, your Go is older than 1.25.
//go:build go1.25

// A node in Go with goroutines, locks and blocking calls, for `adrift test` and for Maelstrom. It needs Go 1.25 or later.
// Copy this file beside yours, and call Run from main. See own-raft-in-go.md.
//
// The file has five parts: the node, clients, Raft's reports, time, and the watchdog that explains a deadlock.

package main

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"math/rand"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// ---- The node ----

// Node is one member of the cluster. Call Handle, Serve and Watch in the start function, and all other methods from any goroutine.
type Node struct {
	ID          string        // the name of this node, such as "n1"
	IDs         []string      // the names of all nodes
	Peers       []string      // the names of the other nodes
	CallTimeout time.Duration // how long Call waits for a reply; 2 s unless the start function changes it

	isVirtual bool
	hasBench  bool // Maelstrom has no bench, so it gets no reports and saves.
	handlers  map[string]reflect.Value
	serve     func(Request) Reply
	observe   func()
	hasOutput chan struct{} // wakes the writer in real time

	mu       sync.Mutex
	outbox   []outgoing
	reports  []any
	reported raftState
	saved    json.RawMessage
	isSaving bool
	firstID  int64
	counts   map[string]int64 // the calls to each peer
	calls    map[callKey]pendingCall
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
	Src  string  `json:"src"`
	At   int64   `json:"at"`
	Body rpcBody `json:"body"`
}

// rpcBody is the body of a call, of its reply, or of an error.
type rpcBody struct {
	Type      string          `json:"type"`
	MsgID     int64           `json:"msg_id,omitempty"`
	InReplyTo int64           `json:"in_reply_to,omitempty"`
	Args      json.RawMessage `json:"args,omitempty"`
	Reply     json.RawMessage `json:"reply,omitempty"`
	Code      int             `json:"code,omitempty"`
	Text      string          `json:"text,omitempty"`
}

// Run calls start once the node knows its name, also after a crash, and never returns. The node receives messages when start has
// returned. Create all timers, channels and goroutines within start or later: only those can use virtual time.
func Run(start func(node *Node)) {
	runtime.GOMAXPROCS(1)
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
	if body.Seed != "" {
		hash := fnv.New64a()
		hash.Write([]byte(body.Seed))
		rand.Seed(int64(hash.Sum64()))
	}
	return &Node{
		ID:          body.ID,
		IDs:         body.IDs,
		Peers:       slices.DeleteFunc(slices.Clone(body.IDs), func(id string) bool { return id == body.ID }),
		CallTimeout: 2 * time.Second,
		isVirtual:   body.Turns,
		hasBench:    os.Getenv("ADRIFT_SEED") != "",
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
// arrive. Calls can be lost, late or repeated. Never hold a lock during a call.
func (n *Node) Call(peer, method string, args, reply any) error {
	if reflect.ValueOf(reply).Kind() != reflect.Pointer {
		panic(fmt.Sprintf("the reply of %s is a %T, but must be a pointer: write &reply", method, reply))
	}
	body := rpcBody{Type: method, Args: n.encode(args)}
	box := n.newMailbox()
	n.mu.Lock()
	n.counts[peer]++
	body.MsgID = n.firstID + n.counts[peer]
	key := callKey{peer, body.MsgID}
	n.calls[key] = pendingCall{box, time.AfterFunc(n.CallTimeout, func() { n.finishCall(key, nil) })}
	n.mu.Unlock()
	n.send(peer, body)

	line := box.take()
	if len(line) == 0 {
		return ErrNoReply
	}
	var answer incoming
	mustDecode(line, &answer)
	if answer.Body.Type == "error" {
		return errors.New(answer.Body.Text)
	}
	mustDecode(answer.Body.Reply, reply)
	return nil
}

// Save replaces the state that survives a crash. It is stored as JSON before any later call or reply leaves.
func (n *Node) Save(state any) {
	encoded := n.encode(state)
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
	mustDecode(saved, state)
	return true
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
		mustDecode(message.Body.Args, args.Interface())
		results := handler.Call([]reflect.Value{args.Elem(), reply})
		if len(results) == 1 && !results[0].IsNil() {
			answer.Code, answer.Text = unknownOutcome, fmt.Sprint(results[0])
		} else {
			answer.Type, answer.Reply = method+"_ok", n.encode(reply.Interface())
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

// addCaveat puts a sentence below the verdict.
func (n *Node) addCaveat(text string) {
	if n.hasBench {
		n.send("bench", map[string]any{"type": "caveat", "caveat": text})
	}
}

// checkedTypes holds the types that encode has looked at.
var checkedTypes sync.Map

// encode returns the JSON of a value of the program, and warns of fields that this leaves out.
func (n *Node) encode(value any) json.RawMessage {
	n.warnOfHiddenFields(reflect.TypeOf(value))
	return mustEncode(value)
}

func (n *Node) warnOfHiddenFields(kind reflect.Type) {
	if _, isChecked := checkedTypes.LoadOrStore(kind, true); isChecked || kind == nil {
		return
	}
	switch kind.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		n.warnOfHiddenFields(kind.Elem())
	case reflect.Struct:
		if reflect.PointerTo(kind).Implements(reflect.TypeFor[json.Marshaler]()) {
			return
		}
		for at := range kind.NumField() {
			if field := kind.Field(at); field.IsExported() || field.Anonymous {
				n.warnOfHiddenFields(field.Type)
			} else {
				warning := fmt.Sprintf("The field %s of %v is neither sent nor saved, because it begins with a small letter.", field.Name, kind)
				fmt.Fprintf(os.Stderr, "%s has a warning: %s\n", n.ID, warning)
				n.addCaveat(warning)
			}
		}
	}
}

func mustEncode(value any) []byte {
	encoded, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return encoded
}

func mustDecode(encoded []byte, value any) {
	if err := json.Unmarshal(encoded, value); err != nil {
		panic(err)
	}
}

// ---- Clients ----

// The codes of errors. After each of these, the client knows that its request had no effect.
const (
	NotSupported           = 10
	TemporarilyUnavailable = 11
	KeyDoesNotExist        = 20
	PreconditionFailed     = 22
)

const unknownOutcome = 13

// Request is a client's request. It can be compared with ==, and be part of arguments and of the saved state. The zero value is none.
type Request struct {
	Client string // such as "c4"
	ID     int64  // the same in all copies of a request, and higher in the client's next one
	Type   string // "read", "write" or "cas"
	Key    int
	Value  int // what a write stores
	From   int // what a cas expects
	To     int // what a cas stores
	text   string
}

// Reply holds the fields of an answer to a client, such as Reply{"value": 7}. An empty one means "done", and nil means no answer.
type Reply map[string]any

// Refuse returns an error as a reply.
func Refuse(code int, text string) Reply {
	return Reply{"type": "error", "code": code, "text": text}
}

// Serve runs handler in a new goroutine for each request of a client. It may block until it knows the reply.
func (n *Node) Serve(handler func(Request) Reply) {
	n.serve = handler
}

// Answer sends a reply for which the request's handler has not waited.
func (n *Node) Answer(request Request, reply Reply) {
	if reply == nil {
		return
	}
	body := Reply{"type": request.Type + "_ok", "in_reply_to": request.ID}
	for field, value := range reply {
		body[field] = value
	}
	n.send(request.Client, json.RawMessage(mustEncode(body)))
}

// ServeStore puts a key-value store on a Raft whose commands are strings. submit proposes a command, and returns false only if
// it was not appended. Call apply with each committed command, in order, and from the first one after a restart.
func (n *Node) ServeStore(submit func(command string) bool) (apply func(command string)) {
	var mu sync.Mutex
	store, waiting := Store{}, map[Request]bool{}
	n.Serve(func(request Request) Reply {
		mu.Lock()
		waiting[request] = true
		mu.Unlock()
		if !submit(request.text) {
			return Refuse(TemporarilyUnavailable, n.ID+" is not the leader")
		}
		return nil
	})
	return func(command string) {
		var request Request
		// A leader may append entries of its own.
		if !strings.HasPrefix(command, requestPrefix) {
			return
		}
		mustDecode([]byte(command), &request)
		mu.Lock()
		defer mu.Unlock()
		if reply := store.Execute(request); waiting[request] {
			delete(waiting, request)
			n.Answer(request, reply)
		}
	}
}

// Store is the state machine that the workload lin-kv expects.
type Store map[int]int

// Execute carries out a request, and returns its reply.
func (store Store) Execute(request Request) Reply {
	value, exists := store[request.Key]
	switch {
	case request.Type == "write":
		store[request.Key] = request.Value
	case !exists:
		return Refuse(KeyDoesNotExist, fmt.Sprintf("%d has no value", request.Key))
	case request.Type == "read":
		return Reply{"value": value}
	case value != request.From:
		return Refuse(PreconditionFailed, fmt.Sprintf("%d is not %d", request.Key, request.From))
	default:
		store[request.Key] = request.To
	}
	return Reply{}
}

// requestPrefix begins the JSON of each request.
const requestPrefix = `{"src":`

type wireRequest struct {
	Src  string          `json:"src"`
	Body json.RawMessage `json:"body"`
}

// Decode fills a struct with the fields of the request's body, for workloads other than lin-kv.
func (request Request) Decode(body any) {
	var wire wireRequest
	mustDecode([]byte(request.text), &wire)
	mustDecode(wire.Body, body)
}

// MarshalJSON returns the request as the client has sent it.
func (request Request) MarshalJSON() ([]byte, error) {
	return []byte(cmp.Or(request.text, "null")), nil
}

// UnmarshalJSON reads a client's message.
func (request *Request) UnmarshalJSON(encoded []byte) error {
	var wire *wireRequest
	if err := json.Unmarshal(encoded, &wire); err != nil || wire == nil {
		*request = Request{}
		return err
	}
	var body struct {
		ID                   int64 `json:"msg_id"`
		Type                 string
		Key, Value, From, To int
	}
	// In other workloads, these fields may have other types, and then stay 0.
	_ = json.Unmarshal(wire.Body, &body)
	text := requestPrefix + strconv.Quote(wire.Src) + `,"body":` + string(wire.Body) + "}"
	*request = Request{wire.Src, body.ID, body.Type, body.Key, body.Value, body.From, body.To, text}
	return nil
}

// ---- Raft's reports ----

// Compacted is a log whose beginning a snapshot has replaced.
type Compacted struct {
	Index, Term int // those of the snapshot's last entry
	Entries     any // the entries after that one
}

// raftState is what the bench knows of a node.
type raftState struct {
	isKnown                     bool
	role, votedFor              string
	term, commitIndex           int
	snapshotIndex, snapshotTerm int
	log                         []reportedEntry
}

type reportedEntry struct {
	term    int64
	command string // the JSON of a request, or empty
}

func (entry reportedEntry) MarshalJSON() ([]byte, error) {
	return fmt.Appendf(nil, `{"term":%d,"command":%s}`, entry.term, cmp.Or(entry.command, "null")), nil
}

// Watch calls report under the lock, before any message leaves and whenever the node has come to rest. So no change goes unreported.
func (n *Node) Watch(lock sync.Locker, report func()) {
	n.observe = func() {
		lock.Lock()
		defer lock.Unlock()
		report()
	}
}

func (n *Node) observeRaft() {
	if n.observe != nil {
		n.observe()
	}
}

// Report tells the bench what has changed in the state of a Raft. Call it under the lock on that state, best through Watch.
//
// The role is "follower", "candidate" or "leader". votedFor is a node's name, or empty. The log is a slice that begins with the
// entry 1, or a Compacted. Each entry is a struct with the fields Term and Command. A command is a Request, or a string from
// ServeStore; any other counts as the leader's own.
func (n *Node) Report(role string, term int, votedFor string, log any, commitIndex int) {
	now := raftState{isKnown: true, role: strings.ToLower(role), term: term, votedFor: votedFor, commitIndex: commitIndex}
	if compacted, ok := log.(Compacted); ok {
		now.snapshotIndex, now.snapshotTerm, log = compacted.Index, compacted.Term, compacted.Entries
	}
	now.log = entriesOf(log)
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.hasBench {
		n.reports = append(n.reports, now.changesSince(n.reported)...)
	}
	n.reported = now
}

// changesSince returns the bodies of the reports.
func (now raftState) changesSince(before raftState) (reports []any) {
	type body = map[string]any
	if now.role != before.role || now.term != before.term {
		reports = append(reports, body{"type": "raft_role", "role": now.role, "term": now.term})
	}
	if now.votedFor != "" && (now.votedFor != before.votedFor || now.term != before.term) {
		reports = append(reports, body{"type": "raft_vote", "term": now.term, "for": now.votedFor})
	}
	same := 0
	for same < min(len(now.log), len(before.log)) && now.log[same] == before.log[same] {
		same++
	}
	if now.snapshotIndex != before.snapshotIndex || now.snapshotTerm != before.snapshotTerm {
		reports = append(reports, body{"type": "raft_snapshot", "index": now.snapshotIndex, "term": now.snapshotTerm, "entries": now.log})
	} else if same < max(len(now.log), len(before.log)) || !before.isKnown {
		reports = append(reports, body{"type": "raft_log", "from": now.snapshotIndex + same + 1, "entries": now.log[same:]})
	}
	if now.commitIndex != before.commitIndex {
		reports = append(reports, body{"type": "raft_commit", "index": now.commitIndex})
	}
	return reports
}

func entriesOf(log any) []reportedEntry {
	list := reflect.ValueOf(log)
	var term, command reflect.StructField
	if list.Kind() == reflect.Slice {
		kind := list.Type().Elem()
		if kind.Kind() == reflect.Pointer {
			kind = kind.Elem()
		}
		if kind.Kind() == reflect.Struct {
			term, _ = kind.FieldByName("Term")
			command, _ = kind.FieldByName("Command")
		}
	}
	if term.Type == nil || command.Type == nil {
		panic(fmt.Sprintf("the log in Report is a %T, but must be a slice of structs with the fields Term and Command", log))
	}
	entries := make([]reportedEntry, list.Len())
	for at := range entries {
		entry := reflect.Indirect(list.Index(at))
		entries[at] = reportedEntry{wholeNumber(entry.FieldByIndex(term.Index)), requestText(entry.FieldByIndex(command.Index))}
	}
	return entries
}

func wholeNumber(value reflect.Value) int64 {
	if value.CanUint() {
		return int64(value.Uint())
	}
	return value.Int()
}

// requestText returns the JSON of the request in a command, or "" if there is none.
func requestText(command reflect.Value) string {
	var text string
	switch command := command.Addr().Interface().(type) {
	case *Request:
		return command.text
	case **Request:
		if *command != nil {
			return (*command).text
		}
	case *string:
		text = *command
	case *[]byte:
		text = string(*command)
	case *any:
		switch inner := (*command).(type) {
		case string:
			text = inner
		case Request:
			text = inner.text
		case map[string]any:
			panic("a Command of the type any has become a map on its way through JSON. Give the field the type Request")
		}
	}
	if !strings.HasPrefix(text, requestPrefix) {
		return ""
	}
	return text
}

// ---- Time ----

// wakeEvery is how late a message may leave after a timer has ended. Go does not tell when its next timer ends, so the node asks the
// bench for a turn this often.
const wakeEvery = 10 * time.Millisecond

const noRaceDetector = "This run was without Go's race detector. Adrift uses it if you give it the .go file, and this machine has a C compiler."

// stdio is the link to the bench: one message on each line.
type stdio struct {
	input  *bufio.Reader
	output *os.File
}

var fromBench, wakeBody = []byte(`{"src":"bench",`), []byte(`"body":{"type":"wake"},"at":`)

// receive ends the process when its input ends.
func (link stdio) receive() ([]byte, incoming) {
	line, err := link.input.ReadBytes('\n')
	if err != nil {
		os.Exit(0)
	}
	var message incoming
	// Most lines are wakes, and the race detector makes JSON slow.
	if _, rest, isWake := bytes.Cut(line, wakeBody); isWake && bytes.HasPrefix(line, fromBench) {
		if at, err := strconv.ParseInt(string(bytes.TrimRight(rest, "}\r\n")), 10, 64); err == nil {
			return line, incoming{Src: "bench", At: at}
		}
	}
	// A client's request may use the name of one of these fields for another type.
	if err := json.Unmarshal(line, &message); err != nil && !errors.As(err, new(*json.UnmarshalTypeError)) {
		panic(err)
	}
	return line, message
}

func (link stdio) write(src string, messages ...outgoing) {
	var lines []byte
	for _, message := range messages {
		body, isEncoded := message.body.(json.RawMessage)
		if !isEncoded {
			body = mustEncode(message.body)
		}
		lines = append(lines, `{"src":`+strconv.Quote(src)+`,"dest":`+strconv.Quote(message.dest)+`,"body":`+string(body)+"}\n"...)
	}
	if _, err := link.output.Write(lines); err != nil {
		os.Exit(0)
	}
}

// runInVirtualTime runs the program in a bubble of testing/synctest. A bubble has its own clock, which moves only when all of its
// goroutines wait. This function makes it follow the bench's clock.
func (n *Node) runInVirtualTime(link stdio, first incoming, start func(*Node)) {
	// Before start, whose failure the bench would otherwise take for a refusal of turns.
	link.write(n.ID, outgoing{first.Src, map[string]any{"type": "init_ok", "in_reply_to": first.Body.MsgID, "turns": true, "threads": true}})
	go watchTurns(link, n.ID)
	bubble := func(*testing.T) {
		origin := time.Now().Add(-time.Duration(first.At) * time.Millisecond)
		spawner := n.startSpawner(start)
		// Waits until all goroutines are blocked, and then reports the state in which they have left the node.
		settle := func() {
			synctest.Wait()
			spawner.put(nil)
			synctest.Wait()
		}
		if !strings.Contains(os.Getenv("GORACE"), "halt_on_error=1") {
			n.addCaveat(noRaceDetector)
		}
		for message := first; ; {
			settle()
			link.write(n.ID, n.takeTurn(message.At+wakeEvery.Milliseconds())...)
			turnPhases.Add(1)

			var line []byte
			line, message = link.receive()
			turnPhases.Add(1)
			delay := time.Until(origin.Add(time.Duration(message.At) * time.Millisecond))
			time.Sleep(delay)
			if message.Src == "bench" {
				continue
			}
			if delay > 0 {
				settle()
			}
			if message.Body.InReplyTo != 0 {
				n.finishCall(callKey{message.Src, message.Body.InReplyTo}, line)
			} else {
				spawner.put(line)
			}
		}
	}
	// Only a test can enter a bubble. The program's own arguments are not for that test.
	arguments := os.Args
	os.Args = arguments[:1]
	test := func(t *testing.T) {
		os.Args = arguments
		synctest.Test(t, bubble)
	}
	testing.Main(func(_, _ string) (bool, error) { return true, nil }, []testing.InternalTest{{Name: "node", F: test}}, nil, nil)
}

// startSpawner runs start, and then a new goroutine for each line in the mailbox. An empty line stands for a report.
func (n *Node) startSpawner(start func(*Node)) *mailbox {
	box := n.newMailbox()
	var hasStarted atomic.Bool
	go func() {
		start(n)
		hasStarted.Store(true)
		for {
			if line := box.take(); len(line) == 0 {
				go n.observeRaft()
			} else {
				go n.handle(line)
			}
		}
	}()
	synctest.Wait()
	if !hasStarted.Load() {
		die("the start function waits, but must return at once. Run its loop or its calls in a goroutine.", describeAll(only(allGoroutines(), goroutine.isOwn)))
	}
	return box
}

// takeTurn returns all that a turn has produced.
func (n *Node) takeTurn(wakeMs int64) []outgoing {
	messages := n.takeOutbox()
	// The order of goroutines that talk to different peers then does not change the run.
	slices.SortStableFunc(messages, func(one, other outgoing) int { return cmp.Compare(one.dest, other.dest) })
	reports, saved := n.takeState()
	turn := `{"type":"turn","wake":` + strconv.FormatInt(wakeMs, 10)
	if saved != nil {
		turn += `,"save":` + string(saved)
	}
	return slices.Concat(reports, messages, []outgoing{{"bench", json.RawMessage(turn + "}")}})
}

func (n *Node) takeOutbox() (messages []outgoing) {
	n.mu.Lock()
	defer n.mu.Unlock()
	messages, n.outbox = n.outbox, nil
	return messages
}

// takeState returns the new reports, and the saved state if it is new.
func (n *Node) takeState() (reports []outgoing, saved json.RawMessage) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, body := range n.reports {
		reports = append(reports, outgoing{"bench", body})
	}
	if n.isSaving {
		saved = n.saved
	}
	n.reports, n.isSaving = nil, false
	return reports, saved
}

func (n *Node) runInRealTime(link stdio, first incoming, start func(*Node)) {
	if n.hasBench {
		go watchLocks()
	}
	n.hasOutput = make(chan struct{}, 1)
	start(n)
	link.write(n.ID, outgoing{first.Src, rpcBody{Type: "init_ok", InReplyTo: first.Body.MsgID}})
	go n.keepWriting(link)
	for {
		if line, message := link.receive(); message.Body.InReplyTo != 0 {
			n.finishCall(callKey{message.Src, message.Body.InReplyTo}, line)
		} else {
			go n.handle(line)
		}
	}
}

// keepWriting sends each message after the saved state and the reports on which it may depend.
func (n *Node) keepWriting(link stdio) {
	ticks := time.Tick(wakeEvery)
	for {
		messages := n.takeOutbox()
		if n.hasBench {
			n.observeRaft()
			reports, saved := n.takeState()
			messages = append(reports, messages...)
			if saved != nil {
				messages = slices.Insert(messages, 0, outgoing{"bench", map[string]any{"type": "save", "state": saved}})
			}
		}
		if len(messages) > 0 {
			link.write(n.ID, messages...)
		}
		select {
		case <-n.hasOutput:
		case <-ticks:
		}
	}
}

// A mailbox passes one line at a time to one goroutine.
//
// A channel would tell the race detector that all earlier turns come before the receiver, and so hide races between turns.
// A mailbox in virtual time is invisible to it. It needs no lock there, because it is filled only while its receiver waits.
type mailbox struct {
	filled *sync.Cond
	line   []byte
	isFull bool
}

type noLock struct{}

func (noLock) Lock()   {}
func (noLock) Unlock() {}

func (n *Node) newMailbox() *mailbox {
	if n.isVirtual {
		return &mailbox{filled: sync.NewCond(noLock{})}
	}
	return &mailbox{filled: sync.NewCond(&sync.Mutex{})}
}

//go:norace
func (box *mailbox) put(line []byte) {
	box.filled.L.Lock()
	defer box.filled.L.Unlock()
	box.line, box.isFull = line, true
	box.filled.Signal()
}

//go:norace
func (box *mailbox) take() []byte {
	box.filled.L.Lock()
	defer box.filled.L.Unlock()
	for !box.isFull {
		box.filled.Wait()
	}
	// The race detector would see the built-in copy.
	line := make([]byte, len(box.line))
	for at, each := range box.line {
		line[at] = each
	}
	box.isFull = false
	return line
}

// ---- The watchdog ----

var (
	turnPhases       atomic.Int64 // even during a turn, and odd between two
	finishedHandlers atomic.Int64
)

// A goroutine is an entry of Go's dump of all stacks.
type goroutine struct {
	id, state string
	places    []place // the program's own lines, the innermost call first
	isInCall  bool
}

type place struct {
	file string
	line int
}

func (at place) String() string {
	return fmt.Sprintf("%s:%d", filepath.Base(at.file), at.line)
}

// watchTurns runs outside the bubble. A bubble's clock stops for ever if a goroutine waits for anything but time and other
// goroutines of the bubble, and that includes a lock. A failure rests on the goroutines' states, never on how long a turn takes.
func watchTurns(link stdio, id string) {
	const busyChecksMax = 60
	changeToRealTime := func(format string, at place) {
		link.write(id, outgoing{"bench", map[string]any{"type": "turns", "obstacle": fmt.Sprintf(format, at)}})
		select {}
	}
	phase, checks := int64(-1), 0
	for range time.Tick(50 * time.Millisecond) {
		if now := turnPhases.Load(); now != phase || now%2 == 1 {
			phase, checks = now, 0
			continue
		}
		checks++
		all := allGoroutines()
		own := only(all, goroutine.isOwn)
		if slices.ContainsFunc(all, goroutine.isActive) {
			if busy := only(own, goroutine.isActive); len(busy) > 0 && checks > busyChecksMax {
				// The loop is most likely in the function with which the goroutine began.
				changeToRealTime("the program loops at %v without a time.Sleep or another wait", busy[0].places[len(busy[0].places)-1])
			}
		} else if outside := only(own, goroutine.waitsOutside); len(outside) > 0 {
			changeToRealTime("the program waits at %v for a socket, or for a channel that it has made before Run", outside[0].places[0])
		} else if slices.ContainsFunc(all, goroutine.waitsForLock) {
			if sleepers := only(own, goroutine.sleepsWithLock); len(sleepers) > 0 {
				changeToRealTime("the program sleeps at %v while it holds a lock", sleepers[0].places[0])
			}
			if waiting := holdersAwaitingTime(own); len(waiting) > 0 {
				changeToRealTime("the program holds a lock while it waits at %v for a timer, or for a goroutine that sleeps", waiting[0].places[0])
			}
			dieOfDeadlock(own)
		}
	}
}

// holdersAwaitingTime guesses which goroutines hold a lock while they wait for a channel that the clock will serve. They are in no
// deadlock, although a bubble's clock cannot move on.
func holdersAwaitingTime(own []goroutine) []goroutine {
	hasSleepingPartner := slices.ContainsFunc(own, func(each goroutine) bool {
		return each.isIn("sleep") && slices.ContainsFunc(each.places, usesChannel)
	})
	return only(own, func(each goroutine) bool {
		if !each.isIn("chan", "select") || !each.holdsLock() {
			return false
		}
		_, rest := functionAround(each.places[0])
		return hasSleepingPartner || !each.isIn("chan send") && timerChannel.MatchString(rest)
	})
}

// usesChannel tells whether the function around a place sends or receives, perhaps by a range loop around that place.
func usesChannel(at place) bool {
	before, rest := functionAround(at)
	return strings.Contains(before+rest, "<-") || rangeOfValues.MatchString(before)
}

// watchLocks finds a deadlock in real time: one goroutine waits for a lock for ten seconds, in which no handler returns.
func watchLocks() {
	const checksMax = 10
	finished, checks := int64(0), map[string]int{}
	for range time.Tick(time.Second) {
		all, earlier := allGoroutines(), checks
		checks = map[string]int{}
		if now := finishedHandlers.Load(); now != finished || slices.ContainsFunc(all, goroutine.sleepsWithLock) {
			finished = now
			continue
		}
		for _, each := range all {
			if !each.waitsForLock() {
				continue
			}
			if checks[each.id] = earlier[each.id] + 1; checks[each.id] == checksMax {
				dieOfDeadlock(only(all, goroutine.isOwn))
			}
		}
	}
}

func dieOfDeadlock(own []goroutine) {
	holders := only(own, goroutine.holdsLock)
	involved := describeAll(slices.Concat(holders, only(own, goroutine.waitsForLock)))
	switch returns := returnsWithLock(own); {
	case slices.ContainsFunc(holders, func(each goroutine) bool { return each.isInCall }):
		die("a goroutine holds a lock during a call, so all that need the lock must wait for the network. Unlock before the call.", involved)
	case slices.ContainsFunc(holders, goroutine.waitsForLock):
		die("deadlock: a goroutine that holds a lock waits for a lock. Go's locks cannot be taken twice.", involved)
	case len(holders) > 0:
		die("deadlock: a goroutine waits while it holds a lock that others need. Unlock before it waits.", involved)
	case len(returns) > 0:
		die("deadlock: a lock is never released. Is an Unlock missing?", slices.Concat(returns, involved))
	default:
		die("deadlock: a lock is never released. Is an Unlock missing, or does a goroutine wait while it holds the lock?", slices.Concat(involved, describeAll(own)))
	}
}

// die ends the process as Go's own fatal errors do.
func die(problem string, sentences []string) {
	const sentencesMax = 5
	fmt.Fprintf(os.Stderr, "fatal error: %s\n", problem)
	for at, sentence := range sentences[:min(len(sentences), sentencesMax)] {
		if slices.Index(sentences, sentence) == at {
			fmt.Fprintf(os.Stderr, "  %s\n", sentence)
		}
	}
	os.Exit(2)
}

// describeAll leaves out a goroutine that does the same as an earlier one.
func describeAll(all []goroutine) (sentences []string) {
	var deeds []string
	for _, each := range all {
		if deed := each.describe(); !slices.Contains(deeds, deed) {
			deeds = append(deeds, deed)
			sentences = append(sentences, fmt.Sprintf("Goroutine %s %s", each.id, deed))
		}
	}
	return sentences
}

func (g goroutine) describe() string {
	text := fmt.Sprintf("%s at %v", g.activity(), g.places[0])
	for _, caller := range g.places[1:min(3, len(g.places))] {
		text += fmt.Sprintf(", called from %v", caller)
	}
	if lock, ok := g.lockPlace(); ok {
		text += fmt.Sprintf(", and has held a lock since %v", lock)
	}
	return text + "."
}

func (g goroutine) activity() string {
	switch {
	case g.waitsForLock():
		return "waits for a lock"
	case g.isInCall:
		return "waits for the reply to its call"
	case g.isIn("sleep"):
		return "sleeps"
	case g.isIn("chan send"):
		return "waits to send on a channel"
	case g.isIn("chan receive", "select"):
		return "waits for a channel"
	case g.isActive():
		return "runs"
	default:
		return "waits"
	}
}

func (g goroutine) isIn(states ...string) bool {
	return slices.ContainsFunc(states, func(state string) bool { return strings.HasPrefix(g.state, state) })
}

func (g goroutine) isOwn() bool        { return len(g.places) > 0 }
func (g goroutine) waitsForLock() bool { return g.isIn("sync.Mutex", "sync.RWMutex") }
func (g goroutine) isActive() bool {
	return g.isIn("running", "runnable", "syscall", "preempted", "copystack", "GC assist", "semacquire")
}

// waitsOutside is for a goroutine that is not active. Go marks the waits that a bubble understands as "durable".
func (g goroutine) waitsOutside() bool {
	return strings.Contains(g.state, "synctest") && !strings.Contains(g.state, "durable") && !g.waitsForLock()
}

func (g goroutine) sleepsWithLock() bool { return g.isIn("sleep") && g.holdsLock() }

func (g goroutine) holdsLock() bool {
	_, ok := g.lockPlace()
	return ok
}

// lockPlace guesses where a goroutine has taken a lock that it still holds, since Go's locks have no owner.
func (g goroutine) lockPlace() (place, bool) {
	// A condition variable gives the lock up.
	if g.isIn("sync.Cond") && !g.isInCall {
		return place{}, false
	}
	for _, at := range g.places {
		if line, _ := lockBefore(linesOf(at.file), at.line); line > 0 {
			return place{at.file, line}, true
		}
	}
	return place{}, false
}

// returnsWithLock describes each return that seems to keep a lock, in the files that these goroutines are in.
func returnsWithLock(own []goroutine) (sentences []string) {
	var files []string
	for _, each := range own {
		for _, at := range each.places {
			files = append(files, at.file)
		}
	}
	slices.Sort(files)
	for _, file := range slices.Compact(files) {
		lines := linesOf(file)
		for at, line := range lines {
			if !returnStatement.MatchString(line) {
				continue
			}
			if lock, isDeferred := lockBefore(lines, at+1); lock > 0 && !isDeferred {
				sentences = append(sentences, fmt.Sprintf("The return at %v keeps the lock of %v.", place{file, at + 1}, place{file, lock}))
			}
		}
	}
	return sentences
}

var (
	lockCall        = regexp.MustCompile(`^\s*(defer )?[\w.]+\.R?(Lock|Unlock)\(\)`)
	returnStatement = regexp.MustCompile(`^\s*return\b`)
	timerChannel    = regexp.MustCompile(`<-\s*(time\.After\(|[\w.]+\.(C\b|Done\(\)))`)
	rangeOfValues   = regexp.MustCompile(`\bfor (\w+ := )?range\b`)
)

// lockBefore reads a function upwards from a line, and skips the blocks that have ended. It returns the line of a Lock that no
// Unlock follows, or 0, and whether an Unlock is deferred.
func lockBefore(lines []string, from int) (lock int, isDeferred bool) {
	if from > len(lines) {
		return 0, false
	}
	depth := indentOf(lines[from-1])
	for number := from - 1; number > 0; number-- {
		line := lines[number-1]
		if strings.TrimSpace(line) == "" || indentOf(line) > depth {
			continue
		}
		if indentOf(line) < depth && beginsFunction(line) {
			break
		}
		depth = indentOf(line)
		switch call := lockCall.FindStringSubmatch(line); {
		case call == nil:
		case call[1] != "":
			isDeferred = true
		case call[2] == "Lock":
			return number, isDeferred
		default:
			return 0, false
		}
	}
	return 0, false
}

// functionAround returns the source of the innermost function around a place: the lines before that place, and the rest.
func functionAround(at place) (before, rest string) {
	lines := linesOf(at.file)
	if at.line > len(lines) {
		return "", ""
	}
	first, depth := at.line-1, indentOf(lines[at.line-1])
	for ; first > 0; first-- {
		if line := lines[first-1]; strings.TrimSpace(line) != "" && indentOf(line) < depth {
			if depth = indentOf(line); beginsFunction(line) {
				break
			}
		}
	}
	end := at.line
	for end < len(lines) && (strings.TrimSpace(lines[end]) == "" || indentOf(lines[end]) > depth) {
		end++
	}
	return strings.Join(lines[first:at.line-1], ""), strings.Join(lines[at.line-1:end], "")
}

func beginsFunction(line string) bool {
	return strings.Contains(line, "func(") || strings.HasPrefix(line, "func ")
}

// linesOf returns no lines if the source is not on this machine.
func linesOf(file string) []string {
	source, err := os.ReadFile(file)
	if err != nil {
		// A sandbox shows the program's folder under another path.
		source, _ = os.ReadFile(filepath.Base(file))
	}
	return slices.Collect(strings.Lines(string(source)))
}

func indentOf(line string) int {
	return len(line) - len(strings.TrimLeft(line, " \t"))
}

var (
	dumpHeading = regexp.MustCompile(`^goroutine (\d+) \[(.*)\]`)
	dumpFrame   = regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t(.+):(\d+)`)
)

// allGoroutines returns all but the caller.
func allGoroutines() (all []goroutine) {
	dump := make([]byte, 4<<20)
	_, libraryFile, _, _ := runtime.Caller(0)
	// Go's own files are beside that of any of its functions.
	sprint := reflect.ValueOf(fmt.Sprint).Pointer()
	sprintFile, _ := runtime.FuncForPC(sprint).FileLine(sprint)
	goRoot := strings.TrimSuffix(sprintFile, "fmt/print.go")
	for _, entry := range bytes.Split(dump[:runtime.Stack(dump, true)], []byte("\n\n"))[1:] {
		heading := dumpHeading.FindStringSubmatch(string(entry))
		if heading == nil {
			continue
		}
		each := goroutine{id: heading[1], state: heading[2]}
		for _, frame := range dumpFrame.FindAllStringSubmatch(string(entry), -1) {
			function, file := frame[1], frame[2]
			line, _ := strconv.Atoi(frame[3])
			if file == libraryFile {
				each.isInCall = each.isInCall || strings.HasSuffix(function, ".Call")
			} else if !strings.HasPrefix(file, goRoot) || strings.HasPrefix(function, "main.") {
				each.places = append(each.places, place{file, line})
			}
			// The rest of the main goroutine is the call of Run.
			if file == libraryFile && strings.HasSuffix(function, ".Run") {
				break
			}
		}
		all = append(all, each)
	}
	return all
}

func only(all []goroutine, test func(goroutine) bool) []goroutine {
	return slices.DeleteFunc(slices.Clone(all), func(each goroutine) bool { return !test(each) })
}
