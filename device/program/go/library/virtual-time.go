// Virtual time: the node acts in turns.

package main

import (
	"encoding/json"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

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
