// The link to the bench.

package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"strconv"
	"sync"
)

// stdio is the link to the bench: one message on each line.
type stdio struct {
	input  *bufio.Reader
	output io.Writer
}

var fromBench, wakeBody = []byte(`{"src":"bench",`), []byte(`"body":{"type":"wake"},`)

// receive ends the process when its input ends.
func (link stdio) receive() ([]byte, incoming) {
	line, err := link.input.ReadBytes('\n')
	if err != nil {
		os.Exit(0)
	}
	var message incoming
	// Most lines are wakes, and the race detector makes JSON slow.
	if _, rest, isWake := bytes.Cut(line, wakeBody); isWake && bytes.HasPrefix(line, fromBench) {
		at, delayMsMax, pollMs := numberAfter(rest, `"at":`), numberAfter(rest, `"delay_max":`), numberAfter(rest, `"poll":`)
		return line, incoming{Src: "bench", At: at, DelayMsMax: delayMsMax, PollMs: pollMs}
	}
	// A client's request may use the name of one of these fields for another type.
	if err := json.Unmarshal(line, &message); err != nil && !errors.As(err, new(*json.UnmarshalTypeError)) {
		panic(err)
	}
	return line, message
}

// numberAfter returns 0 if the name is missing.
func numberAfter(fields []byte, name string) (number int64) {
	_, rest, _ := bytes.Cut(fields, []byte(name))
	for ; len(rest) > 0 && '0' <= rest[0] && rest[0] <= '9'; rest = rest[1:] {
		number = 10*number + int64(rest[0]-'0')
	}
	return number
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
	return map[string]any{"type": "init_ok", "in_reply_to": init.Body.MsgID, "library": libraryName}
}
