//go:build go1.25

// Reports the state of the Raft: its term and leadership from GetState, and the rest from its fields.
//
// Fields are read without the Raft's lock, which is unknown, while its goroutines rest. The functions that do so are hidden from the
// race detector. They use no reflection and no built-in copy, which it would see, and call no code of the Raft.

package main

import (
	"reflect"
	"unsafe"
)

type watcher struct {
	node                    *Node
	raft                    courseRaft
	top                     unsafe.Pointer // to a pointer to the Raft
	role, vote, log, commit *field         // nil if unknown
	entryTerm, entryCommand *field
	follower                scalar // the role when Make returned
	commitOffset            int    // 1 if the commit index begins at -1

	reported *watchedState
	entries  []watchedEntry
}

type watchedState struct {
	role, votedFor    string
	term, commitIndex int
}

type watchedEntry struct {
	Term    int
	Command string
}

// scalar is a number or a string. A missing value is -1.
type scalar struct {
	number int
	text   string
}

func newWatcher(node *Node, raft courseRaft, fields raftFields) *watcher {
	address := reflect.ValueOf(raft).UnsafePointer()
	w := &watcher{node: node, raft: raft, top: unsafe.Pointer(&address)}
	w.role, w.vote, w.log, w.commit = fields.of["role"], fields.of["vote"], fields.of["log"], fields.of["commit"]
	if w.log != nil {
		w.entryTerm, w.entryCommand = w.log.entryFields()
	}
	w.follower = w.role.read(w.top)
	if w.commit.read(w.top).number < 0 {
		w.commitOffset = 1
	}
	return w
}

// report sends what has changed. However wrong a guess is, the reports are well-formed.
func (w *watcher) report() {
	term, isLeader := w.raft.GetState()
	isLogChanged := w.readLog()
	now := watchedState{role: "follower", term: max(0, term)}
	now.commitIndex = max(0, min(w.commit.read(w.top).number+w.commitOffset, len(w.entries)))
	if vote := w.vote.read(w.top).number; term > 0 && vote >= 0 && vote < len(w.node.IDs) {
		now.votedFor = w.node.IDs[vote]
	}
	if isLeader {
		now.role = "leader"
	} else if w.role.read(w.top) != w.follower && (w.vote == nil || now.votedFor == w.node.ID) {
		now.role = "candidate"
	}
	if isLogChanged || w.reported == nil || now != *w.reported {
		w.node.Report(now.role, now.term, now.votedFor, w.entries, now.commitIndex)
		w.reported = &now
	}
}

// readLog updates the entries, and returns whether they have changed. A first entry without a term is a dummy.
//
//go:norace
func (w *watcher) readLog() (isChanged bool) {
	address := w.log.address(w.top)
	if address == nil {
		return false
	}
	log, size, count := *(*[]struct{})(address), w.log.kind.Elem().Size(), 0
	for at := range len(log) {
		item := unsafe.Add(unsafe.Pointer(unsafe.SliceData(log)), uintptr(at)*size)
		entry := watchedEntry{Term: max(0, w.entryTerm.read(item).number)}
		if at == 0 && entry.Term == 0 {
			continue
		}
		if command := w.entryCommand.address(item); command != nil {
			entry.Command, _ = (*(*any)(command)).(string)
		}
		if count == len(w.entries) || entry != w.entries[count] {
			w.entries, isChanged = append(w.entries[:count], watchedEntry{entry.Term, hiddenCopy(entry.Command)}), true
		}
		count++
	}
	isChanged = isChanged || count < len(w.entries)
	w.entries = w.entries[:count]
	return isChanged
}

//go:norace
func hiddenCopy(text string) string {
	copied := make([]byte, len(text))
	for at := range copied {
		copied[at] = text[at]
	}
	return string(copied)
}

// address returns nil for an unknown field, and for one behind a nil pointer.
//
//go:norace
func (f *field) address(top unsafe.Pointer) unsafe.Pointer {
	if f == nil {
		return nil
	}
	at := unsafe.Add(top, f.offsets[0])
	for _, offset := range f.offsets[1:] {
		if at = *(*unsafe.Pointer)(at); at == nil {
			return nil
		}
		at = unsafe.Add(at, offset)
	}
	return at
}

//go:norace
func (f *field) read(top unsafe.Pointer) scalar {
	at := f.address(top)
	switch {
	case at == nil:
		return scalar{number: -1}
	case f.kind.Kind() == reflect.String:
		return scalar{text: *(*string)(at)}
	case f.kind.Size() == 1:
		return scalar{number: int(*(*int8)(at))}
	case f.kind.Size() == 2:
		return scalar{number: int(*(*int16)(at))}
	case f.kind.Size() == 4:
		return scalar{number: int(*(*int32)(at))}
	default:
		return scalar{number: int(*(*int64)(at))}
	}
}
