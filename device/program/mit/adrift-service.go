//go:build go1.25

// The key-value service on top of the Raft. It reports what it applies, and the bench judges that.

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"strings"
	"sync"
	"time"
)

const entriesPerSnapshot = 10

type service struct {
	node           *Node
	takesSnapshots bool

	// Only the goroutine of applyAll uses these two.
	state     serviceState
	installed int // the index of the last snapshot that CondInstallSnapshot has accepted

	mu      sync.Mutex
	starts  int
	waiting map[Request]bool
	// By command: the index from Start or from the apply channel, until the other one is known. 0 if Start has refused it.
	indexes map[string]int
}

// serviceState is the content of a snapshot.
type serviceState struct {
	Index    int
	Store    Store
	Sessions map[string]session // by client
}

// A session has a client's latest request, which may be in the log more than once.
type session struct {
	ID    int64
	Reply Reply
}

// applyMessage has the fields of ApplyMsg. Those of snapshots came in 2021.
type applyMessage struct {
	CommandValid, SnapshotValid               bool
	Command                                   any
	Snapshot                                  []byte
	CommandIndex, SnapshotIndex, SnapshotTerm int
}

func newService(node *Node, takesSnapshots bool, snapshot []byte, guessesFields bool) *service {
	s := &service{node: node, takesSnapshots: takesSnapshots, waiting: map[Request]bool{}, indexes: map[string]int{}}
	s.state = serviceState{Store: Store{}, Sessions: map[string]session{}}
	if takesSnapshots && len(snapshot) > 0 {
		s.restore(snapshot, "The persister has")
	}
	node.send("bench", Reply{"type": "raft_service", "step": "start", "index": s.state.Index, "guesses": guessesFields})
	return s
}

// submit proposes a client's request. applyCommand answers it.
func (s *service) submit(raft courseRaft, request Request) Reply {
	s.mu.Lock()
	s.waiting[request] = true
	s.starts++
	// No two calls of Start get the same command, also after a crash.
	command := fmt.Sprintf(`%s,"start":"%s %d %d"}`, strings.TrimSuffix(request.text, "}"), s.node.ID, time.Now().UnixMilli()%1e7, s.starts)
	s.mu.Unlock()
	// The parameter's type may have a name of its own.
	results := reflect.ValueOf(raft).MethodByName("Start").Call([]reflect.Value{reflect.ValueOf(command)})
	index, isLeader := int(results[0].Int()), results[2].Bool()
	if !isLeader {
		index = 0
	}
	if applied, isKnown := s.exchangeIndex(command, index); isKnown {
		checkIndex(index, applied)
	}
	if !isLeader {
		return Refuse(TemporarilyUnavailable, s.node.ID+" is not the leader")
	}
	return nil
}

// exchangeIndex returns the index that is known for a command, or else keeps this one.
func (s *service) exchangeIndex(command string, index int) (other int, isKnown bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	other, isKnown = s.indexes[command]
	if isKnown {
		delete(s.indexes, command)
	} else if strings.Contains(command, `"start":"`+s.node.ID+" ") {
		s.indexes[command] = index
	}
	return other, isKnown
}

func checkIndex(promised, applied int) {
	if promised == 0 {
		die(fmt.Sprintf("Start returned false or the index 0 for a command, but it was applied as entry %d.", applied), nil)
	} else if promised != applied {
		die(fmt.Sprintf("Start returned the index %d for a command, but it was applied as entry %d.", promised, applied), nil)
	}
}

// applyAll reads the apply channel. Like the course's services, it calls Snapshot before it receives the next message.
func (s *service) applyAll(raft courseRaft, channel reflect.Value) {
	for received := range channel.Seq() {
		var message applyMessage
		for at, target := 0, reflect.ValueOf(&message).Elem(); at < target.NumField(); at++ {
			if field := received.FieldByName(target.Type().Field(at).Name); field.IsValid() && field.CanConvert(target.Field(at).Type()) {
				target.Field(at).Set(field.Convert(target.Field(at).Type()))
			}
		}
		if message.SnapshotValid && s.takesSnapshots {
			s.install(raft, message)
		} else if message.CommandValid {
			s.applyCommand(raft, message)
		}
	}
}

func (s *service) applyCommand(raft courseRaft, message applyMessage) {
	index := message.CommandIndex
	command, _ := message.Command.(string)
	isRequest := strings.HasPrefix(command, requestPrefix)
	// The course accepts a dummy at index 0, and entries that were on their way when CondInstallSnapshot was called.
	if index == 0 && !isRequest || index > 0 && index <= s.installed {
		return
	}
	var request Request
	if isRequest {
		request = jsonText(command).request()
	}
	s.node.send("bench", Reply{"type": "raft_apply", "index": index, "command": request})
	if index != s.state.Index+1 {
		return
	}
	s.state.Index = index
	if isRequest {
		if promised, isKnown := s.exchangeIndex(command, index); isKnown {
			checkIndex(promised, index)
		}
		s.execute(request)
	}
	if s.takesSnapshots && index%entriesPerSnapshot == 0 {
		s.node.send("bench", Reply{"type": "raft_service", "step": "snapshot", "index": index})
		raft.(interface{ Snapshot(int, []byte) }).Snapshot(index, mustEncode(s.state))
	}
}

func (s *service) execute(request Request) {
	latest, isKnown := s.state.Sessions[request.Client]
	if !isKnown || request.ID > latest.ID {
		latest = session{request.ID, s.state.Store.Execute(request)}
		s.state.Sessions[request.Client] = latest
	}
	s.mu.Lock()
	isWaiting := s.waiting[request]
	delete(s.waiting, request)
	s.mu.Unlock()
	if isWaiting && request.ID == latest.ID {
		s.node.Answer(request, latest.Reply)
	}
}

// install takes a snapshot from the apply channel. Like the course's tests, it accepts one that is older than its state.
func (s *service) install(raft courseRaft, message applyMessage) {
	if len(message.Snapshot) == 0 && message.SnapshotIndex <= 0 {
		return
	}
	if asked, ok := raft.(interface{ CondInstallSnapshot(int, int, []byte) bool }); ok && os.Getenv("ADRIFT_COND_INSTALL") != "" {
		if !asked.CondInstallSnapshot(message.SnapshotTerm, message.SnapshotIndex, message.Snapshot) {
			return
		}
		s.installed = message.SnapshotIndex
	}
	s.restore(message.Snapshot, fmt.Sprintf("With SnapshotIndex %d, the apply channel has", message.SnapshotIndex))
	if s.state.Index != message.SnapshotIndex {
		die(fmt.Sprintf("The apply channel has SnapshotIndex %d with the snapshot of entry %d.", message.SnapshotIndex, s.state.Index), nil)
	}
	s.node.send("bench", Reply{"type": "raft_service", "step": "install", "index": s.state.Index})
}

func (s *service) restore(snapshot []byte, source string) {
	s.state = serviceState{}
	if len(snapshot) == 0 {
		die(source+" an empty snapshot. Saving nil erases it, so save the latest one each time, also after a restart.", nil)
	}
	if json.Unmarshal(snapshot, &s.state) != nil || s.state.Store == nil {
		die(fmt.Sprintf("%s a snapshot of %d bytes that was never passed to Snapshot.", source, len(snapshot)), nil)
	}
}
