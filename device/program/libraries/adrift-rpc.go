// This line lets the file use today's Go, whatever your go.mod says. If Run is undefined, your Go is older than 1.25.
//go:build go1.25

// A node in Go with goroutines, locks and blocking calls, for `adrift test` and for Maelstrom. It needs Go 1.25 or later.
// Copy this file beside yours, and call Run from main. See own-raft-in-go.md.
//
// It is joined from the files in Adrift's folder device/program/go/library. A program uses only its first four parts.

package main

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"hash/maphash"
	"io"
	"iter"
	"math"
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

// ---- The node: its start, and its saved state. ----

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

// ---- Calls between nodes. ----

// ErrNoReply is the error of a call that has timed out. The peer may have handled it, or may still do so.
var ErrNoReply = errors.New("no reply")

type callKey struct {
	peer string
	id   int64
}

type pendingCall struct {
	body   rpcBody
	key    callKey // zero until the call leaves
	reply  *mailbox
	timer  *time.Timer
	isOver bool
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
	body := rpcBody{kind: method}
	body.args, body.gobs = n.encode(args)
	checkArguments := watchArguments(method, args)
	call := &pendingCall{body: body, reply: n.newMailbox()}
	n.mu.Lock()
	call.timer = time.AfterFunc(n.CallTimeout, func() { n.finishCall(call, nil) })
	n.mu.Unlock()
	n.send(peer, call)

	line := call.reply.take()
	checkArguments()
	if len(line) == 0 {
		return ErrNoReply
	}
	answer := jsonText(line).message().body
	if answer.kind == "error" {
		return errors.New(answer.text)
	}
	decodeWithGobs(answer.reply, answer.gobs, reply)
	return nil
}

// watchArguments returns a function that reads the arguments of a call again, as a slow transport might. The race detector names both
// lines if it still remembers a change. The comparison finds it in any case.
func watchArguments(method string, args any) (check func()) {
	before := digestOf(reflect.ValueOf(args))
	return func() {
		if digestOf(reflect.ValueOf(args)) != before {
			problem := fmt.Sprintf("data race: the arguments of %s have changed during the call. Pass a copy of each slice, such as a part of the log.", method)
			die(problem, describeAll(only(dumpGoroutines(false), goroutine.isOwn)))
		}
	}
}

// leaving orders messages and numbers the calls among them, so that the order of their goroutines does not change the run.
func (n *Node) leaving(messages []outgoing) []outgoing {
	argsOf := func(message outgoing) []byte {
		if call, isCall := message.body.(*pendingCall); isCall {
			return call.body.args
		}
		return nil
	}
	slices.SortStableFunc(messages, func(one, other outgoing) int {
		return cmp.Or(cmp.Compare(one.dest, other.dest), bytes.Compare(argsOf(one), argsOf(other)))
	})
	n.mu.Lock()
	defer n.mu.Unlock()
	for at, message := range messages {
		if call, isCall := message.body.(*pendingCall); isCall {
			n.counts[message.dest]++
			call.key = callKey{message.dest, n.firstID + n.counts[message.dest]}
			if !call.isOver {
				n.calls[call.key] = call
			}
			body := call.body
			body.id = call.key.id
			messages[at].body = body.encoded()
		}
	}
	return messages
}

// receiveReply drops a reply that is repeated or too late.
func (n *Node) receiveReply(message incoming, line []byte) {
	n.mu.Lock()
	call := n.calls[callKey{message.src, message.body.inReplyTo}]
	n.mu.Unlock()
	if call != nil {
		n.finishCall(call, line)
	}
}

// finishCall ends a call with the line of its reply, or with nil after its timeout. Whichever comes second is dropped.
func (n *Node) finishCall(call *pendingCall, line []byte) {
	n.mu.Lock()
	wasOver := call.isOver
	call.isOver = true
	delete(n.calls, call.key)
	n.mu.Unlock()
	if !wasOver {
		call.timer.Stop()
		call.reply.put(line)
	}
}

// handle answers a peer's call or a client's request.
func (n *Node) handle(line []byte) {
	defer finishedHandlers.Add(1)
	message := jsonText(line).message()
	method := message.body.kind
	answer := rpcBody{kind: "error", inReplyTo: message.body.id}
	handler, isKnown := n.handlers[method]
	switch isCall := slices.Contains(n.IDs, message.src); {
	case !isCall && n.serve != nil:
		request := jsonText(line).request()
		n.Answer(request, n.serve(request))
		return
	case !isCall || !isKnown:
		answer.code, answer.text = NotSupported, fmt.Sprintf("%s has no handler for %q.", n.ID, method)
		fmt.Fprintln(os.Stderr, answer.text)
	default:
		args, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
		decodeWithGobs(message.body.args, message.body.gobs, args.Interface())
		results := handler.Call([]reflect.Value{args.Elem(), reply})
		if len(results) == 1 && !results[0].IsNil() {
			answer.code, answer.text = unknownOutcome, fmt.Sprint(results[0])
		} else {
			answer.kind = method + "_ok"
			answer.reply, answer.gobs = n.encode(reply.Interface())
		}
		if !n.isVirtual && n.hasBench {
			// At once, because another call could soon raise the term, and so hide a vote.
			n.observeRaft()
		}
	}
	n.send(message.src, answer.encoded())
}

// ---- The requests of clients, and a key-value store for them. ----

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
		// A leader may append entries of its own.
		if !strings.HasPrefix(command, requestPrefix) {
			return
		}
		request := jsonText(command).request()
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

// Decode fills a struct with the fields of the request's body, for workloads other than lin-kv.
func (request Request) Decode(body any) {
	var message struct{ Body json.RawMessage }
	mustDecode([]byte(request.text), &message)
	mustDecode(message.Body, body)
}

// MarshalJSON returns the request as the client has sent it.
func (request Request) MarshalJSON() ([]byte, error) {
	return []byte(cmp.Or(request.text, "null")), nil
}

// GobEncode and GobDecode let a request be a command in a log that gob encodes.
func (request Request) GobEncode() ([]byte, error)      { return request.MarshalJSON() }
func (request *Request) GobDecode(encoded []byte) error { return request.UnmarshalJSON(encoded) }

// UnmarshalJSON reads a client's message.
func (request *Request) UnmarshalJSON(encoded []byte) error {
	*request = jsonText(encoded).request()
	return nil
}

// request leaves a field 0 if it has another type, as in other workloads. It returns the zero value for null.
func (message jsonText) request() (request Request) {
	var body jsonText
	for name, value := range message.fields() {
		switch string(name) {
		case "src":
			request.Client = value.text()
		case "body":
			body = value
		}
	}
	if body == nil {
		return Request{}
	}
	for name, value := range body.fields() {
		switch string(name) {
		case "msg_id":
			request.ID = value.number()
		case "type":
			request.Type = value.text()
		case "key":
			request.Key = int(value.number())
		case "value":
			request.Value = int(value.number())
		case "from":
			request.From = int(value.number())
		case "to":
			request.To = int(value.number())
		}
	}
	request.text = string(appendJSONText([]byte(requestPrefix), request.Client)) + `,"body":` + string(body) + "}"
	return request
}

// ---- Raft's reports. ----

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

// Watch calls report under the lock, before any message leaves and whenever the node has come to rest.
//
// If one goroutine owns the state, the lock is nil. report then asks that goroutine to call Report, and waits until it has.
func (n *Node) Watch(lock sync.Locker, report func()) {
	n.observeLock, n.observe = lock, report
}

func (n *Node) observeRaft() {
	if n.observe == nil {
		return
	}
	defer finishedHandlers.Add(1)
	if n.observeLock != nil {
		n.observeLock.Lock()
		defer n.observeLock.Unlock()
	}
	n.observe()
}

// Report sends the bench what has changed in the state of a Raft. Call it through Watch, or else after each change and before a
// message can depend on that.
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
	n.isRoleNew = n.isRoleNew || now.role != n.reported.role || now.term != n.reported.term
	n.reported = now
}

func (n *Node) takeChange() (isRoleNew bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	isRoleNew, n.isRoleNew = n.isRoleNew, false
	return isRoleNew
}

// changesSince returns the bodies of the reports.
func (now raftState) changesSince(before raftState) (reports []json.RawMessage) {
	add := func(format string, values ...any) { reports = append(reports, fmt.Appendf(nil, format, values...)) }
	if now.role != before.role || now.term != before.term {
		add(`{"type":"raft_role","role":%s,"term":%d}`, appendJSONText(nil, now.role), now.term)
	}
	if now.votedFor != "" && (now.votedFor != before.votedFor || now.term != before.term) {
		add(`{"type":"raft_vote","term":%d,"for":%s}`, now.term, appendJSONText(nil, now.votedFor))
	}
	same := 0
	for same < min(len(now.log), len(before.log)) && now.log[same] == before.log[same] {
		same++
	}
	if now.snapshotIndex != before.snapshotIndex || now.snapshotTerm != before.snapshotTerm {
		add(`{"type":"raft_snapshot","index":%d,"term":%d,"entries":[%s]}`, now.snapshotIndex, now.snapshotTerm, listOfEntries(now.log))
	} else if same < max(len(now.log), len(before.log)) || !before.isKnown {
		add(`{"type":"raft_log","from":%d,"entries":[%s]}`, now.snapshotIndex+same+1, listOfEntries(now.log[same:]))
	}
	if now.commitIndex != before.commitIndex {
		add(`{"type":"raft_commit","index":%d}`, now.commitIndex)
	}
	return reports
}

func listOfEntries(entries []reportedEntry) string {
	objects := make([]string, len(entries))
	for at, entry := range entries {
		objects[at] = fmt.Sprintf(`{"term":%d,"command":%s}`, entry.term, cmp.Or(entry.command, "null"))
	}
	return strings.Join(objects, ",")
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
		case []byte:
			text = string(inner)
		}
	}
	if !strings.HasPrefix(text, requestPrefix) {
		return ""
	}
	return text
}

// ---- How values of the program are encoded. ----

// gobsByPath has the values in interfaces whose types JSON would lose. A path is like ".Entries.3.Command".
type gobsByPath map[string][]byte

// encode returns the JSON of a value of the program, and warns of what this leaves out.
func (n *Node) encode(value any) (json.RawMessage, gobsByPath) {
	if encoded := encodePlain(value); encoded != nil {
		return encoded, nil
	}
	encoded := mustEncode(value)
	if !n.inspect(reflect.TypeOf(value)) {
		return encoded, nil
	}
	var gobs gobsByPath
	visitInterfaces(reflect.ValueOf(value), "", false, func(path string, slot reflect.Value) {
		switch inner := slot.Interface(); inner.(type) {
		case nil, bool, float64, string, []any, map[string]any:
		default:
			var buffer bytes.Buffer
			if err := gob.NewEncoder(&buffer).Encode(&inner); err != nil {
				n.warnOnce(fmt.Sprintf("A %T in an interface arrives without its type. Register it with gob.Register (%v).", inner, err))
				return
			}
			if gobs == nil {
				gobs = gobsByPath{}
			}
			gobs[path] = buffer.Bytes()
		}
	})
	return encoded, gobs
}

// decodeWithGobs is the inverse of encode.
func decodeWithGobs(encoded []byte, gobs gobsByPath, pointer any) {
	if gobs == nil {
		if !decodePlain(encoded, pointer) {
			mustDecode(encoded, pointer)
		}
		return
	}
	// JSON skips an interface that has methods, and reports that as a wrong type.
	if err := json.Unmarshal(encoded, pointer); err != nil && !errors.As(err, new(*json.UnmarshalTypeError)) {
		panic(err)
	}
	visitInterfaces(reflect.ValueOf(pointer), "", true, func(path string, slot reflect.Value) {
		if gobs[path] == nil {
			return
		}
		var inner any
		if err := gob.NewDecoder(bytes.NewReader(gobs[path])).Decode(&inner); err != nil {
			panic(err)
		}
		slot.Set(reflect.ValueOf(inner))
	})
}

// visitInterfaces calls visit with each interface that JSON sends of a value, but not with those within them.
func visitInterfaces(value reflect.Value, path string, mayChange bool, visit func(path string, slot reflect.Value)) {
	switch value.Kind() {
	case reflect.Interface:
		visit(path, value)
	case reflect.Pointer:
		visitInterfaces(value.Elem(), path, mayChange, visit)
	case reflect.Struct:
		for _, field := range sentFieldsOf(value.Type()) {
			visitInterfaces(value.Field(field.Index[0]), path+"."+field.Name, mayChange, visit)
		}
	case reflect.Slice, reflect.Array:
		if value.Type().Elem().Kind() == reflect.Uint8 {
			return
		}
		for at := range value.Len() {
			visitInterfaces(value.Index(at), path+"."+strconv.Itoa(at), mayChange, visit)
		}
	case reflect.Map:
		for _, key := range value.MapKeys() {
			// An element of a map cannot be changed in place.
			element := reflect.New(value.Type().Elem()).Elem()
			element.Set(value.MapIndex(key))
			visitInterfaces(element, fmt.Sprintf("%s.%q", path, fmt.Sprint(key)), mayChange, visit)
			if mayChange {
				value.SetMapIndex(key, element)
			}
		}
	}
}

// digestOf hashes what JSON sends of a value. It calls no code of the program, and so skips a struct that encodes itself.
func digestOf(value reflect.Value) (digest uint64) {
	const prime = 1099511628211
	switch kind := value.Kind(); {
	case kind == reflect.Pointer || kind == reflect.Interface:
		return digestOf(value.Elem())
	case kind == reflect.Struct:
		for _, field := range sentFieldsOf(value.Type()) {
			digest = digest*prime + digestOf(value.Field(field.Index[0]))
		}
	case kind == reflect.Slice && value.Type().Elem().Kind() == reflect.Uint8:
		return maphash.Bytes(digestSeed, value.Bytes())
	case kind == reflect.Slice || kind == reflect.Array:
		for at := range value.Len() {
			digest = digest*prime + digestOf(value.Index(at))
		}
	case kind == reflect.Map:
		for key, element := range value.Seq2() {
			digest += digestOf(key)*prime + digestOf(element)
		}
	case kind == reflect.String:
		return maphash.String(digestSeed, value.String())
	case value.CanInt() || value.CanUint():
		return uint64(wholeNumber(value))
	}
	return digest
}

var (
	digestSeed = maphash.MakeSeed()
	sentFields sync.Map // the result of sentFieldsOf for each type
)

func sentFieldsOf(kind reflect.Type) (fields []reflect.StructField) {
	if known, isKnown := sentFields.Load(kind); isKnown {
		return known.([]reflect.StructField)
	}
	for at := 0; at < kind.NumField() && !encodesItself(kind); at++ {
		field := kind.Field(at)
		if (field.IsExported() || field.Anonymous && field.Type.Kind() == reflect.Struct) && field.Tag.Get("json") != "-" {
			fields = append(fields, field)
		}
	}
	sentFields.Store(kind, fields)
	return fields
}

func encodesItself(kind reflect.Type) bool {
	return reflect.PointerTo(kind).Implements(reflect.TypeFor[json.Marshaler]())
}

// checkedTypes has the result of inspect for each type.
var checkedTypes sync.Map

// inspect warns of the fields that JSON leaves out, and returns whether a type contains an interface.
func (n *Node) inspect(kind reflect.Type) (hasInterface bool) {
	if kind == nil {
		return false
	}
	// A type that contains itself counts as one with an interface, which only costs time.
	if known, isChecked := checkedTypes.LoadOrStore(kind, true); isChecked {
		return known.(bool)
	}
	switch kind.Kind() {
	case reflect.Interface:
		hasInterface = true
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		hasInterface = n.inspect(kind.Elem())
	case reflect.Struct:
		for at := 0; at < kind.NumField() && !encodesItself(kind); at++ {
			if field := kind.Field(at); field.IsExported() || field.Anonymous {
				hasInterface = n.inspect(field.Type) || hasInterface
			} else {
				n.warnOnce(fmt.Sprintf("The field %s of %v is neither sent nor saved, because it begins with a small letter.", field.Name, kind))
			}
		}
	}
	checkedTypes.Store(kind, hasInterface)
	return hasInterface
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

// ---- The JSON of plain values. It equals that of encoding/json, which the race detector makes several times slower. ----

// encodePlain returns nil unless a value is plain, or points to a plain one.
func encodePlain(value any) []byte {
	const usualLength = 128
	if inner := reflect.Indirect(reflect.ValueOf(value)); inner.IsValid() {
		if appendValue := jsonAppenderOf(inner.Type()); appendValue != nil {
			return appendValue(make([]byte, 0, usualLength), inner)
		}
	}
	return nil
}

// decodePlain returns false if encoding/json must fill the value instead.
func decodePlain(encoded []byte, pointer any) bool {
	value := reflect.Indirect(reflect.ValueOf(pointer))
	return value.CanSet() && jsonAppenderOf(value.Type()) != nil && readPlain(encoded, value)
}

// A jsonAppender adds the JSON of a value to a buffer.
type jsonAppender func(encoded []byte, value reflect.Value) []byte

// jsonAppenders has the result of jsonAppenderOf for each type.
var jsonAppenders sync.Map

// jsonAppenderOf returns nil unless a type is plain: an int, a bool, a string, a Request, or a slice or a struct of plain types.
// It has no exported methods, and no fields that are hidden, embedded or tagged.
func jsonAppenderOf(kind reflect.Type) jsonAppender {
	// A type that contains itself is not plain.
	if known, isKnown := jsonAppenders.LoadOrStore(kind, jsonAppender(nil)); isKnown {
		return known.(jsonAppender)
	}
	created := newJSONAppender(kind)
	jsonAppenders.Store(kind, created)
	return created
}

func newJSONAppender(kind reflect.Type) jsonAppender {
	switch zero := reflect.Zero(kind); {
	case kind == reflect.TypeFor[Request]():
		return func(encoded []byte, value reflect.Value) []byte {
			request, _ := reflect.TypeAssert[Request](value)
			return append(encoded, cmp.Or(request.text, "null")...)
		}
	case reflect.PointerTo(kind).NumMethod() > 0:
		return nil
	case zero.CanInt():
		return func(encoded []byte, value reflect.Value) []byte { return strconv.AppendInt(encoded, value.Int(), 10) }
	case kind.Kind() == reflect.Bool:
		return func(encoded []byte, value reflect.Value) []byte { return strconv.AppendBool(encoded, value.Bool()) }
	case kind.Kind() == reflect.String:
		return func(encoded []byte, value reflect.Value) []byte { return appendJSONText(encoded, value.String()) }
	case kind.Kind() == reflect.Slice:
		return jsonSliceAppender(jsonAppenderOf(kind.Elem()))
	case kind.Kind() == reflect.Struct:
		return jsonStructAppender(kind)
	}
	return nil
}

func jsonSliceAppender(appendElement jsonAppender) jsonAppender {
	if appendElement == nil {
		return nil
	}
	return func(encoded []byte, value reflect.Value) []byte {
		if value.IsNil() {
			return append(encoded, "null"...)
		}
		encoded = append(encoded, '[')
		for at := range value.Len() {
			if at > 0 {
				encoded = append(encoded, ',')
			}
			encoded = appendElement(encoded, value.Index(at))
		}
		return append(encoded, ']')
	}
}

func jsonStructAppender(kind reflect.Type) jsonAppender {
	names, fields := make([]string, kind.NumField()), make([]jsonAppender, kind.NumField())
	for at := range fields {
		field := kind.Field(at)
		names[at], fields[at] = `"`+field.Name+`":`, jsonAppenderOf(field.Type)
		if fields[at] == nil || !field.IsExported() || field.Anonymous || field.Tag != "" {
			return nil
		}
	}
	return func(encoded []byte, value reflect.Value) []byte {
		encoded = append(encoded, '{')
		for at, appendField := range fields {
			if at > 0 {
				encoded = append(encoded, ',')
			}
			encoded = appendField(append(encoded, names[at]...), value.Field(at))
		}
		return append(encoded, '}')
	}
}

// readPlain fills a value of a plain type. It gives up at anything that a jsonAppender would not write.
func readPlain(encoded jsonText, value reflect.Value) bool {
	switch kind := value.Kind(); {
	case !value.IsValid() || len(encoded) == 0:
		return false
	case value.Type() == reflect.TypeFor[Request]():
		value.Set(reflect.ValueOf(encoded.request()))
	case value.CanInt():
		number, err := strconv.ParseInt(string(encoded), 10, value.Type().Bits())
		if err != nil {
			return false
		}
		value.SetInt(number)
	case kind == reflect.Bool && (encoded[0] == 't' || encoded[0] == 'f'):
		value.SetBool(encoded[0] == 't')
	case kind == reflect.String && encoded[0] == '"':
		value.SetString(encoded.text())
	case kind == reflect.Slice && encoded[0] == 'n':
		value.SetZero()
	case kind == reflect.Slice && encoded[0] == '[' && value.IsNil():
		elements := encoded.elements()
		value.Set(reflect.MakeSlice(value.Type(), len(elements), len(elements)))
		for at, element := range elements {
			if !readPlain(element, value.Index(at)) {
				return false
			}
		}
	case kind == reflect.Struct && encoded[0] == '{':
		for name, part := range encoded.fields() {
			if !readPlain(part, value.FieldByName(string(name))) {
				return false
			}
		}
	default:
		return false
	}
	return true
}

// ---- The JSON around the program's values. encoding/json would read each message several times, and the race detector makes that slow. ----

// jsonText is valid JSON.
type jsonText []byte

type incoming struct {
	src        string
	atMs       int64
	delayMsMax int64 // how long a goroutine may be delayed in this turn
	pollMs     int64 // how late the next turn may be
	body       rpcBody
}

// rpcBody is the body of a call, of its reply, or of an error.
type rpcBody struct {
	kind          string
	id, inReplyTo int64
	args, reply   []byte // JSON
	gobs          gobsByPath
	code          int64
	text          string
}

// message leaves a field empty if a client's request uses its name for another type.
func (line jsonText) message() (message incoming) {
	for name, value := range line.fields() {
		switch string(name) {
		case "src":
			message.src = value.text()
		case "at":
			message.atMs = value.number()
		case "delay_max":
			message.delayMsMax = value.number()
		case "poll":
			message.pollMs = value.number()
		case "body":
			message.body = value.body()
		}
	}
	return message
}

func (object jsonText) body() (body rpcBody) {
	for name, value := range object.fields() {
		switch string(name) {
		case "type":
			body.kind = value.text()
		case "msg_id":
			body.id = value.number()
		case "in_reply_to":
			body.inReplyTo = value.number()
		case "args":
			body.args = value
		case "reply":
			body.reply = value
		case "gobs":
			var gobs gobsByPath
			_ = json.Unmarshal(value, &gobs)
			body.gobs = gobs
		case "text":
			body.text = value.text()
		}
	}
	return body
}

// encoded returns the JSON of a body.
func (body rpcBody) encoded() json.RawMessage {
	const usualExtra = 100
	object := make([]byte, 0, len(body.args)+len(body.reply)+usualExtra)
	object = appendJSONText(append(object, `{"type":`...), body.kind)
	if body.id != 0 {
		object = strconv.AppendInt(append(object, `,"msg_id":`...), body.id, 10)
	}
	if body.inReplyTo != 0 {
		object = strconv.AppendInt(append(object, `,"in_reply_to":`...), body.inReplyTo, 10)
	}
	if body.args != nil {
		object = append(append(object, `,"args":`...), body.args...)
	}
	if body.reply != nil {
		object = append(append(object, `,"reply":`...), body.reply...)
	}
	if body.gobs != nil {
		object = append(append(object, `,"gobs":`...), mustEncode(body.gobs)...)
	}
	if body.code != 0 {
		object = fmt.Appendf(object, `,"code":%d,"text":%s`, body.code, mustEncode(body.text))
	}
	return append(object, '}')
}

// fields yields the name of each field of an object, and the JSON of its value.
func (object jsonText) fields() iter.Seq2[jsonText, jsonText] {
	return func(yield func(name, value jsonText) bool) {
		for at := bytes.IndexByte(object, '{'); at >= 0 && at < len(object) && object[at] != '}'; {
			colon := object.endOfValue(at + 1)
			if colon == len(object) || object[colon] != ':' {
				return
			}
			end := object.endOfValue(colon + 1)
			if !yield(object[at+1:colon].trimmed('"'), object[colon+1:end].trimmed(' ')) {
				return
			}
			at = end
		}
	}
}

// elements returns the JSON of each element of an array.
func (array jsonText) elements() (elements []jsonText) {
	for at := 1; at < len(array)-1; {
		end := array.endOfValue(at)
		elements, at = append(elements, array[at:end].trimmed(' ')), end+1
	}
	return elements
}

// endOfValue returns the position of the colon, comma or bracket that follows the value at a position.
//
//go:norace
func (encoded jsonText) endOfValue(at int) int {
	for depth, isInText := 0, false; at < len(encoded); at++ {
		switch sign := encoded[at]; {
		case sign == '\\':
			at++
		case sign == '"':
			isInText = !isInText
		case isInText:
		case sign == '{' || sign == '[':
			depth++
		case depth == 0 && (sign == ':' || sign == ',' || sign == '}' || sign == ']'):
			return at
		case sign == '}' || sign == ']':
			depth--
		}
	}
	return len(encoded)
}

// trimmed removes white space and one other sign from both ends.
//
//go:norace
func (text jsonText) trimmed(other byte) jsonText {
	for len(text) > 0 && (text[0] <= ' ' || text[0] == other) {
		text = text[1:]
	}
	for len(text) > 0 && (text[len(text)-1] <= ' ' || text[len(text)-1] == other) {
		text = text[:len(text)-1]
	}
	return text
}

// number returns 0 for all but a whole number.
func (value jsonText) number() int64 {
	if number, err := strconv.ParseInt(string(value), 10, 64); err == nil {
		return number
	}
	return 0
}

// text returns "" for all but a string.
func (value jsonText) text() string {
	if len(value) >= 2 && value[0] == '"' && bytes.IndexByte(value, '\\') < 0 {
		return string(value[1 : len(value)-1])
	}
	var text string
	_ = json.Unmarshal(value, &text)
	return text
}

func appendJSONText(encoded []byte, text string) []byte {
	if strings.ContainsFunc(text, func(sign rune) bool { return sign < ' ' || sign > '~' || sign == '"' || sign == '\\' }) {
		return append(encoded, mustEncode(text)...)
	}
	return append(append(append(encoded, '"'), text...), '"')
}

// ---- The link to the bench. ----

// stdio is the link to the bench: one message on each line.
type stdio struct {
	input  *bufio.Reader
	output io.Writer
	lines  []byte // the buffer of write, so goroutines that write at the same time need links of their own
}

// receive ends the process when its input ends.
func (link stdio) receive() ([]byte, incoming) {
	line, err := link.input.ReadBytes('\n')
	if err != nil {
		os.Exit(0)
	}
	return line, jsonText(line).message()
}

func (link *stdio) write(src string, messages ...outgoing) {
	lines := link.lines[:0]
	for _, message := range messages {
		body, isEncoded := message.body.(json.RawMessage)
		if !isEncoded {
			body = mustEncode(message.body)
		}
		lines = appendJSONText(append(lines, `{"src":`...), src)
		lines = appendJSONText(append(lines, `,"dest":`...), message.dest)
		lines = append(append(append(lines, `,"body":`...), body...), "}\n"...)
	}
	link.lines = lines
	if _, err := link.output.Write(lines); err != nil {
		os.Exit(0)
	}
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

// libraryName lets the bench word its advice for this library.
var libraryName = "adrift-rpc.go"

func initAnswer(init incoming) map[string]any {
	return map[string]any{"type": "init_ok", "in_reply_to": init.body.id, "library": libraryName}
}

// ---- Virtual time: the node acts in turns. ----

// wakeEvery is how late a message may leave after a timer has ended. Go does not reveal when its next timer ends, so the node asks the
// bench for a turn this often, unless the bench allows a longer wait.
const wakeEvery = 10 * time.Millisecond

const noRaceDetector = "This run was without Go's race detector. Adrift uses it if you give it the .go file, and this machine has a C compiler."

// adriftScheduler delays goroutines, and has locks whose waits do not stop the clock. Adrift sets it when it builds the program.
var adriftScheduler interface {
	Direct(file *os.File) io.ReadWriter
	Begin(seed uint64)
	Bind(lock sync.Locker) sync.Locker
	AllowDelays(turn, msMax int64)
	MayUnlockForOthers() bool
	NoteChange()
	ResumeOne() bool
	ReportDelays(report func(id int, place, before string, isOver bool)) (isDelaying bool)
	ReportWaits(durationMin time.Duration, report func(waiter, holder int, file string, line int))
} = withoutScheduler{}

type withoutScheduler struct{}

func (withoutScheduler) Direct(file *os.File) io.ReadWriter                     { return file }
func (withoutScheduler) Begin(uint64)                                           {}
func (withoutScheduler) Bind(lock sync.Locker) sync.Locker                      { return lock }
func (withoutScheduler) AllowDelays(int64, int64)                               {}
func (withoutScheduler) MayUnlockForOthers() bool                               { return true }
func (withoutScheduler) NoteChange()                                            {}
func (withoutScheduler) ResumeOne() bool                                        { return false }
func (withoutScheduler) ReportDelays(func(int, string, string, bool)) bool      { return false }
func (withoutScheduler) ReportWaits(time.Duration, func(int, int, string, int)) {}

// runInVirtualTime runs the program in a bubble of testing/synctest. A bubble has its own clock, which moves only when all of its
// goroutines wait.
func (n *Node) runInVirtualTime(link stdio, first incoming, start func(*Node)) {
	// Before start, whose failure the bench would otherwise take for a refusal of turns.
	answer := initAnswer(first)
	answer["turns"], answer["threads"] = true, true
	answer["delays"] = adriftScheduler != withoutScheduler{}
	link.write(n.ID, outgoing{first.src, answer})
	go watchTurns(stdio{output: link.output}, n.ID)
	// The bench sends nothing between "init" and the end of this turn, so the buffer is empty.
	link.input.Reset(adriftScheduler.Direct(os.Stdin))
	link.output = adriftScheduler.Direct(link.output.(*os.File))
	if !strings.Contains(os.Getenv("GORACE"), "halt_on_error=1") {
		n.addCaveat(noRaceDetector)
	}
	// Only a test can enter a bubble. The program's own arguments are not for that test.
	arguments := os.Args
	os.Args = arguments[:1]
	test := func(t *testing.T) {
		os.Args = arguments
		synctest.Test(t, func(*testing.T) { (&turnTaker{Node: n}).run(link, first, start) })
	}
	testing.Main(func(_, _ string) (bool, error) { return true, nil }, []testing.InternalTest{{Name: "node", F: test}}, nil, nil)
}

// A turnTaker makes the bubble's clock follow that of the bench. It is the bubble's main goroutine.
type turnTaker struct {
	*Node
	handling, observing *mailbox
	isObserving         atomic.Bool // whether the function of Watch has begun and not returned

	turn       int64
	delayMsMax int64 // 0 if no delay may begin in this turn
	isDelaying bool  // whether a goroutine was delayed when the last turn ended
	// Since when messages have waited for a report. Zero if none waits.
	heldSince time.Time
	locks     lockWatch
	turnLine  json.RawMessage // the buffer of endTurn
}

func (t *turnTaker) run(link stdio, first incoming, start func(*Node)) {
	// Every bubble's clock begins at the same instant, which stands for the start of the run. Machines differ by a few nanoseconds,
	// and a process takes up to a millisecond to start, so a seed from the clock differs between nodes and between runs.
	origin := time.Now().Add(time.Duration(slices.Index(t.IDs, t.ID)))
	clockAt := func(message incoming) time.Time { return origin.Add(time.Duration(message.atMs) * time.Millisecond) }
	time.Sleep(time.Until(clockAt(first)) + time.Duration(1+t.seed%999)*time.Microsecond)
	adriftScheduler.Begin(t.seed)
	t.startProgram(start)
	t.settle()
	for message := first; ; {
		link.write(t.ID, t.endTurn(message.atMs+max(message.pollMs, wakeEvery.Milliseconds()))...)
		turnPhases.Add(1)
		var line []byte
		line, message = link.receive()
		turnPhases.Add(1)

		t.beginTurn(message.delayMsMax)
		if elapsed := time.Until(clockAt(message)); elapsed > 0 {
			time.Sleep(elapsed)
			t.settle()
		}
		if message.src != "bench" {
			t.deliver(message, line)
			t.settle()
		}
		// After the message, which so arrives within the delay.
		for adriftScheduler.ResumeOne() {
			t.settle()
		}
	}
}

// startProgram runs start, and the goroutines that wait for work. The main goroutine must not start handlers itself: the race
// detector would order them after all that it has waited for.
func (t *turnTaker) startProgram(start func(*Node)) {
	t.handling, t.observing = t.newMailbox(), t.newMailbox()
	var hasStarted atomic.Bool
	go func() {
		start(t.Node)
		hasStarted.Store(true)
		go func() {
			t.observeLock = adriftScheduler.Bind(t.observeLock)
			for {
				t.observing.take()
				t.isObserving.Store(true)
				t.observeRaft()
				t.isObserving.Store(false)
			}
		}()
		for {
			go t.handle(t.handling.take())
		}
	}()
	synctest.Wait()
	if !hasStarted.Load() {
		die("the start function waits, but must return at once. Run its loop or its calls in a goroutine.", describeAll(only(allGoroutines(), goroutine.isOwn)))
	}
}

// beginTurn allows no delay while a lock or a report is overdue, so that delays do not add up without end.
func (t *turnTaker) beginTurn(delayMsMax int64) {
	t.turn++
	t.delayMsMax = delayMsMax
	if !t.heldSince.IsZero() || t.locks.isOverdue {
		t.delayMsMax = 0
	}
	adriftScheduler.AllowDelays(t.turn, t.delayMsMax)
}

func (t *turnTaker) deliver(message incoming, line []byte) {
	if message.body.inReplyTo != 0 {
		t.receiveReply(message, line)
	} else {
		t.handling.put(line)
	}
}

// settle waits until all goroutines are blocked, and then has the state reported in which they have left the node.
func (t *turnTaker) settle() {
	synctest.Wait()
	if t.observe != nil && !t.isObserving.Load() {
		adriftScheduler.AllowDelays(t.turn, 0)
		t.observing.put(nil)
		synctest.Wait()
		adriftScheduler.AllowDelays(t.turn, t.delayMsMax)
	}
	if t.takeChange() {
		adriftScheduler.NoteChange()
	}
}

// endTurn returns all that a turn has produced.
func (t *turnTaker) endTurn(wakeMs int64) (lines []outgoing) {
	t.isDelaying = adriftScheduler.ReportDelays(func(id int, place, before string, isOver bool) {
		lines = append(lines, outgoing{"bench", delayLine{"delay", id, place, before, isOver}})
	})
	t.locks.check(t)
	reports, saved := t.takeState()
	turn := strconv.AppendInt(append(t.turnLine[:0], `{"type":"turn","wake":`...), wakeMs, 10)
	if t.isDelaying || t.isObserving.Load() {
		turn = append(turn, `,"awaits":true`...)
	}
	if saved != nil {
		turn = append(append(turn, `,"save":`...), saved...)
	}
	t.turnLine = append(turn, '}')
	return append(append(append(lines, reports...), t.takeReported()...), outgoing{"bench", t.turnLine})
}

type delayLine struct {
	Type   string `json:"type"`
	ID     int    `json:"id"`
	Place  string `json:"place"`
	Before string `json:"before"`
	IsOver bool   `json:"over"`
}

// takeReported holds messages back while they may depend on a change that is not reported yet. That is so while the function of Watch
// waits. Without Watch, a delay may have come between a change and its report.
func (t *turnTaker) takeReported() []outgoing {
	t.mu.Lock()
	isReporting := t.reported.isKnown
	t.mu.Unlock()
	messages := t.takeOutbox()
	if !t.isObserving.Load() && !(t.observe == nil && isReporting && t.isDelaying) {
		t.heldSince = time.Time{}
		return t.leaving(messages)
	}
	for _, each := range only(messages, func(each outgoing) bool { return each.dest != "bench" }) {
		t.send(each.dest, each.body)
		if t.heldSince.IsZero() {
			t.heldSince = time.Now()
		}
	}
	return only(messages, func(each outgoing) bool { return each.dest == "bench" })
}

// ---- Real time. ----

func (n *Node) runInRealTime(link stdio, first incoming, start func(*Node)) {
	if n.hasBench {
		go watchLocks(stdio{output: link.output}, n.ID)
	}
	n.hasOutput = make(chan struct{}, 1)
	start(n)
	link.write(n.ID, outgoing{first.src, initAnswer(first)})
	go n.keepWriting(link)
	for {
		if line, message := link.receive(); message.body.inReplyTo != 0 {
			n.receiveReply(message, line)
		} else {
			go n.handle(line)
		}
	}
}

// keepWriting sends each message after the saved state and the reports on which it may depend.
func (n *Node) keepWriting(link stdio) {
	ticks := time.Tick(wakeEvery)
	for {
		messages := n.leaving(n.takeOutbox())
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

// ---- The watchdog, which finds a deadlock, or a reason to change to real time. ----

var (
	turnPhases       atomic.Int64 // even during a turn, and odd between two
	finishedHandlers atomic.Int64
)

// stuckAfter is how long a lock must have stood still to be reported. A wait of any length may still end, so that proves no deadlock.
const stuckAfter = 10 * time.Second

// watchTurns runs outside the bubble. A bubble's clock stops for ever if a goroutine waits for anything but time and other
// goroutines of the bubble, and that includes Go's own locks.
func watchTurns(link stdio, id string) {
	const busyChecksMax = 60
	changeToRealTime := func(format string, values ...any) {
		link.write(id, outgoing{"bench", map[string]any{"type": "turns", "obstacle": fmt.Sprintf(format, values...)}})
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
		} else if slices.ContainsFunc(all, goroutine.waitsForLockOfGo) {
			obstacle := "a goroutine waits while it holds a lock, in code that Adrift has not built from its source"
			if waiting := only(own, goroutine.waitsForLockOfGo); len(waiting) > 0 {
				obstacle += fmt.Sprintf(", and another needs that lock at %v", waiting[0].places[0])
			}
			changeToRealTime("%s", obstacle)
		}
	}
}

// A lockWatch finds a deadlock among the scheduler's locks, whose holders are known.
type lockWatch struct {
	isOverdue bool // whether a goroutine waits for a holder that has stood still for a second
	isStuck   bool // whether the last line for the bench has reported a lock
	nextCheck time.Time
}

// check runs at the end of each turn. The dump of all stacks is slow, so it looks at those only when a lock has stood still.
func (w *lockWatch) check(t *turnTaker) {
	const heldMax, checkEvery = 100 * time.Millisecond, time.Second
	w.isOverdue = false
	adriftScheduler.ReportWaits(time.Second, func(int, int, string, int) { w.isOverdue = true })
	isHeld := !t.heldSince.IsZero() && time.Since(t.heldSince) >= heldMax
	if !w.isOverdue {
		w.reportStuck(t, nil)
	}
	if t.isDelaying || !w.isOverdue && !isHeld || time.Now().Before(w.nextCheck) {
		return
	}
	w.nextCheck = time.Now().Add(checkEvery)
	all := allGoroutines()
	for _, wait := range lockWaitsAmong(all, 0) {
		if wait.waiter.isObserver && wait.holder.isInCall {
			die("a goroutine holds a lock during a call, so all that need the lock must wait for the network. Unlock before the call.", wait.describe())
		}
	}
	overdue := lockWaitsAmong(all, time.Second)
	endless := only(overdue, func(wait lockWait) bool { return wait.isEndless(overdue, len(overdue)) })
	if len(endless) > 0 && !adriftScheduler.MayUnlockForOthers() {
		dieOfDeadlock(endless)
	}
	// A sleep and a call end by themselves.
	w.reportStuck(t, only(lockWaitsAmong(all, stuckAfter), func(wait lockWait) bool {
		return !wait.holder.isInCall && !wait.holder.isIn("sleep")
	}))
	for _, wait := range lockWaitsAmong(all, heldMax) {
		if wait.holder.isOwn() && (wait.waiter.isObserver && isHeld || w.isOverdue) {
			t.warnOnce(fmt.Sprintf("A goroutine holds up its node: it %s", wait.holder.describe()))
		}
	}
}

func (w *lockWatch) reportStuck(t *turnTaker, waits []lockWait) {
	if isStuck := len(waits) > 0; isStuck != w.isStuck {
		w.isStuck = isStuck
		t.send("bench", stuckLine(describeWaits(waits)))
	}
}

// stuckLine reports a lock that stands still or, without sentences, that it no longer does.
func stuckLine(sentences []string) map[string]any {
	return map[string]any{"type": "stuck", "waits": strings.Join(firstOf(sentences), " ")}
}

// A lockWait is a goroutine that waits for a lock, and one that holds it. If that has ended, it has only its lock.
type lockWait struct {
	waiter, holder goroutine
}

func lockWaitsAmong(all []goroutine, stillFor time.Duration) (waits []lockWait) {
	find := func(id int) goroutine {
		if at := slices.IndexFunc(all, func(each goroutine) bool { return each.id == id }); at >= 0 {
			return all[at]
		}
		return goroutine{}
	}
	adriftScheduler.ReportWaits(stillFor, func(waiter, holder int, file string, line int) {
		wait := lockWait{find(waiter), find(holder)}
		wait.holder.lock = place{file, line}
		waits = append(waits, wait)
	})
	return waits
}

// isEndless reports whether the holder never runs again: it has ended, waits for nothing, or is in a cycle of locks.
func (wait lockWait) isEndless(stuck []lockWait, stepsLeft int) bool {
	if !wait.holder.waitsForLock() {
		return wait.holder.id == 0 || wait.holder.isIn("select (no cases)", "chan send (nil chan)", "chan receive (nil chan)")
	}
	return stepsLeft == 0 || slices.ContainsFunc(stuck, func(next lockWait) bool {
		return next.waiter.id == wait.holder.id && next.isEndless(stuck, stepsLeft-1)
	})
}

func (wait lockWait) describe() []string {
	return describeAll(only([]goroutine{wait.holder, wait.waiter}, goroutine.isOwn))
}

// describeWaits begins with the likeliest cause.
func describeWaits(waits []lockWait) []string {
	var holders, waiters []goroutine
	var returns []string
	for _, wait := range waits {
		waiters = append(waiters, wait.waiter)
		if wait.holder.id != 0 {
			holders = append(holders, wait.holder)
		} else {
			returns = append(returns, returnsThatKeep(wait.holder.lock)...)
		}
	}
	return slices.Concat(returns, describeAll(only(slices.Concat(holders, waiters), goroutine.isOwn)))
}

func dieOfDeadlock(waits []lockWait) {
	some := func(test func(lockWait) bool) bool { return slices.ContainsFunc(waits, test) }
	problem := "goroutines hold locks, and wait for each other's. Always take locks in the same order."
	switch {
	case some(func(wait lockWait) bool { return wait.holder.id == 0 }):
		problem = "a lock is never released. Is an Unlock missing?"
	case some(func(wait lockWait) bool { return wait.holder.id == wait.waiter.id }):
		problem = "a goroutine waits for a lock that it holds. Go's locks cannot be taken twice."
	case some(func(wait lockWait) bool { return !wait.holder.waitsForLock() }):
		problem = "a goroutine waits for ever while it holds a lock that others need. Is a channel nil?"
	}
	die("deadlock: "+problem, describeWaits(waits))
}

// watchLocks is for real time, where the holders of locks are unknown. It reports a handler or the function of Watch that waits for
// a lock at every check for ten seconds, in which none of those returns.
func watchLocks(link stdio, id string) {
	finished, checks, isStuck := int64(0), map[int]time.Duration{}, false
	for range time.Tick(time.Second) {
		earlier := checks
		checks = map[int]time.Duration{}
		var sentences []string
		if now := finishedHandlers.Load(); now != finished {
			finished = now
		} else {
			all := allGoroutines()
			for _, each := range only(all, goroutine.waitsForLock) {
				if checks[each.id] = earlier[each.id] + time.Second; checks[each.id] >= stuckAfter && (each.isHandler || each.isObserver) {
					own := only(all, goroutine.isOwn)
					sentences = append(describeAll(slices.Concat(only(own, goroutine.waitsForLock), own)), "Its holder is unknown in real time.")
					break
				}
			}
		}
		if isStuck != (len(sentences) > 0) {
			isStuck = !isStuck
			// Not through the outbox, which may wait for this lock.
			link.write(id, outgoing{"bench", stuckLine(sentences)})
		}
	}
}

// die ends the process as Go's own fatal errors do.
func die(problem string, sentences []string) {
	fmt.Fprintf(os.Stderr, "fatal error: %s\n", problem)
	for _, sentence := range firstOf(sentences) {
		fmt.Fprintf(os.Stderr, "  %s\n", sentence)
	}
	os.Exit(2)
}

// firstOf returns the first few different sentences.
func firstOf(sentences []string) (first []string) {
	const sentencesMax = 5
	for _, sentence := range sentences {
		if len(first) < sentencesMax && !slices.Contains(first, sentence) {
			first = append(first, sentence)
		}
	}
	return first
}

// ---- Go's dump of all stacks, and its goroutines in words. ----

// A goroutine is an entry of Go's dump of all stacks.
type goroutine struct {
	id     int
	state  string
	places []place // the program's own lines, the innermost call first
	lock   place   // where it has taken a lock that it holds, if that is known

	isInCall, isInQueue, isHandler, isObserver bool
}

type place struct {
	file string
	line int
}

// programFolder is where the paths in messages begin, since packages may have files of the same name.
var programFolder = func() string {
	_, libraryFile, _, _ := runtime.Caller(0)
	return filepath.Dir(libraryFile)
}()

func (at place) String() string {
	name, err := filepath.Rel(programFolder, at.file)
	if err != nil || !filepath.IsLocal(name) {
		name = filepath.Base(at.file)
	}
	return fmt.Sprintf("%s:%d", filepath.ToSlash(name), at.line)
}

// describeAll leaves out a goroutine that does the same as an earlier one.
func describeAll(all []goroutine) (sentences []string) {
	var deeds []string
	for _, each := range all {
		if deed := each.describe(); !slices.Contains(deeds, deed) {
			deeds = append(deeds, deed)
			sentences = append(sentences, fmt.Sprintf("Goroutine %d %s", each.id, deed))
		}
	}
	return sentences
}

func (g goroutine) describe() string {
	text := fmt.Sprintf("%s at %v", g.activity(), g.places[0])
	for _, caller := range g.places[1:min(3, len(g.places))] {
		text += fmt.Sprintf(", called from %v", caller)
	}
	if g.lock.line > 0 {
		text += fmt.Sprintf(", and has held a lock since %v", g.lock)
	}
	return text + "."
}

func (g goroutine) activity() string {
	switch {
	case g.waitsForLock():
		return "waits for a lock"
	case g.isActive():
		return "runs"
	case g.isInCall:
		return "waits for the reply to its call"
	case g.isIn("sleep"):
		return "sleeps"
	case g.isIn("chan send"):
		return "waits to send on a channel"
	case g.isIn("chan receive", "select"):
		return "waits for a channel"
	default:
		return "waits"
	}
}

func (g goroutine) isIn(states ...string) bool {
	return slices.ContainsFunc(states, func(state string) bool { return strings.HasPrefix(g.state, state) })
}

func (g goroutine) isOwn() bool            { return len(g.places) > 0 }
func (g goroutine) waitsForLock() bool     { return g.isInQueue || g.waitsForLockOfGo() }
func (g goroutine) waitsForLockOfGo() bool { return g.isIn("sync.Mutex", "sync.RWMutex") }
func (g goroutine) isActive() bool {
	return g.isIn("running", "runnable", "syscall", "preempted", "copystack", "GC assist", "semacquire")
}

// waitsOutside is for a goroutine that is not active. Go marks the waits that a bubble understands as "durable".
func (g goroutine) waitsOutside() bool {
	return strings.Contains(g.state, "synctest") && !strings.Contains(g.state, "durable") && !g.waitsForLock()
}

// returnsThatKeep guesses from the source where a goroutine that has ended has left its lock behind: at the first return below it
// with no Unlock in its own block, or in a block around that.
func returnsThatKeep(lock place) []string {
	source, err := os.ReadFile(lock.file)
	if err != nil {
		// A sandbox shows the program's folder under another path.
		source, _ = os.ReadFile(filepath.Base(lock.file))
	}
	lines := strings.Split(string(source), "\n")
	returnStatement := regexp.MustCompile(`^return\b`)
	unlockedAt := math.MaxInt // the indent of the block that has unlocked
	for at := lock.line; at < len(lines) && lines[at] != "}"; at++ {
		code := strings.TrimLeft(lines[at], " \t")
		indent := len(lines[at]) - len(code)
		if indent < unlockedAt && code != "" {
			unlockedAt = math.MaxInt
		}
		if strings.Contains(code, "Unlock()") {
			unlockedAt = min(unlockedAt, indent)
		} else if unlockedAt == math.MaxInt && returnStatement.MatchString(code) {
			return []string{fmt.Sprintf("The return at %v keeps the lock of %v.", place{lock.file, at + 1}, lock)}
		}
	}
	return []string{fmt.Sprintf("The goroutine that took the lock at %v has ended.", lock)}
}

// allGoroutines returns all but the caller.
func allGoroutines() []goroutine {
	return dumpGoroutines(true)[1:]
}

// dumpGoroutines returns the caller first.
func dumpGoroutines(withOthers bool) (all []goroutine) {
	dumpHeading := regexp.MustCompile(`^goroutine (\d+) \[(.*)\]`)
	dumpFrame := regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t(.+):(\d+)`)
	// A goroutine that is cut off would seem to have ended.
	dump := make([]byte, 1<<20)
	length := runtime.Stack(dump, withOthers)
	for ; length == len(dump); length = runtime.Stack(dump, withOthers) {
		dump = make([]byte, 4*len(dump))
	}
	_, libraryFile, _, _ := runtime.Caller(0)
	// Go's own files are beside that of any of its functions.
	sprint := reflect.ValueOf(fmt.Sprint).Pointer()
	sprintFile, _ := runtime.FuncForPC(sprint).FileLine(sprint)
	goRoot := strings.TrimSuffix(sprintFile, "fmt/print.go")
	for _, entry := range bytes.Split(dump[:length], []byte("\n\n")) {
		heading := dumpHeading.FindStringSubmatch(string(entry))
		if heading == nil {
			continue
		}
		each := goroutine{state: heading[2]}
		each.id, _ = strconv.Atoi(heading[1])
		for _, frame := range dumpFrame.FindAllStringSubmatch(string(entry), -1) {
			function, file := frame[1], frame[2]
			line, _ := strconv.Atoi(frame[3])
			if file == libraryFile {
				each.isInCall = each.isInCall || strings.HasSuffix(function, ".Call")
				each.isHandler = each.isHandler || strings.HasSuffix(function, ".handle")
				each.isObserver = each.isObserver || strings.HasSuffix(function, ".observeRaft")
			} else if strings.HasPrefix(filepath.Base(file), "adrift-") {
				each.isInQueue = each.isInQueue || strings.HasSuffix(function, "/adrift_scheduler.(*queue).join")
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

func only[T any](all []T, test func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(each T) bool { return !test(each) })
}
