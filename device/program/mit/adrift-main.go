//go:build go1.25

// The node around a Raft in the layout of MIT's 6.824 and 6.5840. It is built with adrift-rpc.go, and with the Raft in place of "course/raft".
package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"course/labrpc"
	raft "course/raft"
)

// courseRaft is what the Rafts of all years have.
type courseRaft interface {
	GetState() (term int, isLeader bool)
}

// persister is in the package tester or raft, depending on the year.
type persister interface {
	Save(state, snapshot []byte)
	AdriftContent() (state, snapshot []byte)
}

// disk is what the node saves.
type disk struct{ State, Snapshot []byte }

// A host connects one Raft to the node.
type host struct {
	node      *Node
	persister persister
	handlers  map[string]reflect.Method // by the name in calls, without "Raft."
	// Closed when Make has returned. The fields below are set before.
	isMade  chan struct{}
	raft    courseRaft
	watcher *watcher
}

// The arguments confirm fields of the Raft. With ADRIFT_CHECK, the program only checks them and the Raft's interface.
func main() {
	raftType := reflect.TypeFor[*raft.Raft]()
	fields, err := findFields(raftType, os.Args[1:])
	if err := cmp.Or(checkInterface(reflect.TypeOf(raft.Make), raftType), err); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(refusedStatus)
	}
	if os.Getenv("ADRIFT_CHECK") != "" {
		return
	}
	os.Stdout = labrpc.Stdout
	libraryName, programFolder = "labrpc", filepath.Join(programFolder, "raft")
	Run(func(node *Node) {
		takesSnapshots := os.Getenv("ADRIFT_SNAPSHOTS") != ""
		// The fields do not show where a compacted log begins. And only in virtual time do all goroutines rest while they are read.
		if takesSnapshots || !node.isVirtual {
			fields = fields.withoutLog(node.isVirtual)
		}
		node.addCaveat(fields.describe())
		var saved disk
		node.Load(&saved)
		h := &host{node: node, handlers: handlersOf(raftType), isMade: make(chan struct{})}
		h.persister = reflect.New(reflect.TypeOf(raft.Make).In(2).Elem()).Interface().(persister)
		h.persister.Save(saved.State, saved.Snapshot)
		service := newService(node, takesSnapshots, saved.Snapshot, !fields.areConfirmed)
		for name, method := range h.handlers {
			node.Handle(name, func(args json.RawMessage, reply *wire) { reply.Value = h.handle(method, args) })
		}
		node.Serve(func(request Request) Reply {
			<-h.isMade
			return service.submit(h.raft, request)
		})
		h.watch(saved, fields.areConfirmed)
		// Make may sleep, which the start function must not.
		go func() {
			applied := h.make(fields)
			service.applyAll(h.raft, applied)
		}()
	})
}

// make calls Make, and returns the apply channel. The type of its messages has changed over the years.
func (h *host) make(fields raftFields) reflect.Value {
	var peers []*labrpc.ClientEnd
	for _, peer := range h.node.IDs {
		peers = append(peers, labrpc.Connect(func(method string, args, reply any) bool { return h.call(peer, method, args, reply) }))
	}
	makeRaft := reflect.ValueOf(raft.Make)
	applied := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, makeRaft.Type().In(3).Elem()), 0)
	me := slices.Index(h.node.IDs, h.node.ID)
	made := makeRaft.Call([]reflect.Value{reflect.ValueOf(peers), reflect.ValueOf(me), reflect.ValueOf(h.persister), applied})
	h.raft = any(made[0].Interface().(*raft.Raft)).(courseRaft)
	h.watcher = newWatcher(h.node, h.raft, fields)
	close(h.isMade)
	return applied
}

func handlersOf(raftType reflect.Type) map[string]reflect.Method {
	handlers := map[string]reflect.Method{}
	for at := range raftType.NumMethod() {
		method := raftType.Method(at)
		if kind := method.Type; kind.NumIn() == 3 && kind.In(2).Kind() == reflect.Pointer && kind.NumOut() == 0 {
			handlers[method.Name] = method
		}
	}
	return handlers
}

func (h *host) call(peer, method string, args, reply any) bool {
	name, isOfRaft := strings.CutPrefix(method, "Raft.")
	if _, isKnown := h.handlers[name]; !isKnown || !isOfRaft {
		panic(fmt.Sprintf("%q is no handler. Call needs \"Raft.Name\" for an exported func (rf *Raft) Name(args *A, reply *R)", method))
	}
	defer watchArguments(name, args)()
	return h.node.Call(peer, name, wire{args}, &wire{reply}) == nil
}

func (h *host) handle(method reflect.Method, encoded json.RawMessage) any {
	<-h.isMade
	args, reply := reflect.New(method.Type.In(1)), reflect.New(method.Type.In(2).Elem())
	wire{args.Interface()}.UnmarshalJSON(encoded)
	method.Func.Call([]reflect.Value{reflect.ValueOf(h.raft), args.Elem(), reply})
	return reply.Interface()
}

// watch reports the Raft's state, and saves the persister's content, before any message leaves.
//
// GetState may wait for a lock or a goroutine that waits for the network. So messages wait for it only if confirmed fields
// are checked, whose changes must be known before their effects.
func (h *host) watch(saved disk, holdsMessages bool) {
	var isAsking atomic.Bool
	var saving sync.Mutex // in real time, several goroutines report
	ask := func() {
		<-h.isMade
		h.watcher.report()
		isAsking.Store(false)
	}
	h.node.Watch(nil, func() {
		if holdsMessages {
			ask()
		} else if !isAsking.Swap(true) {
			go ask()
		}
		saving.Lock()
		defer saving.Unlock()
		if state, snapshot := h.persister.AdriftContent(); !bytes.Equal(state, saved.State) || !bytes.Equal(snapshot, saved.Snapshot) {
			saved = disk{state, snapshot}
			h.node.Save(saved)
		}
	})
}
