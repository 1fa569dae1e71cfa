// Raft's reports.

package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"sync"
)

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
