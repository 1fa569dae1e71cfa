// The link to the bench.

package main

import (
	"bufio"
	"encoding/json"
	"io"
	"os"
	"sync"
)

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
