//go:build go1.25

// Package scheduler is linked into a program that Adrift builds from its source. In virtual time it delays goroutines, as a busy
// machine does, and has locks whose waits do not stop the clock.
//
// The race detector must not see this package, or its lock would order all goroutines and so hide their races. All state is
// therefore used between enter and leave, by functions with go:norace. It has no maps, and no slices that grow, since the runtime
// reports accesses to those itself.
package scheduler

import (
	"bytes"
	"runtime"
	"sync"
	"time"
)

// Scheduler has the methods that the library calls, from its main goroutine and while all others wait.
type Scheduler struct{}

var (
	guard      sync.Mutex
	isVirtual  bool
	seed       uint64
	turn       uint64
	delayMsMax uint64 // 0 while no delay may begin
	delays     *delay // in the order of their beginning, until their end is reported
	delayCount int
)

// A delay holds up one goroutine.
type delay struct {
	id            int
	place, before string
	end           time.Time
	endsAtChange  bool // whether it ends early when the node changes its role or term
	isOver        bool
	isReported    bool
	resumed       sync.Cond
	next          *delay
}

// With only some places delayed in a run, the others run ahead of them. Each place draws its chance from this list, in 16ths.
var chances = [...]uint64{0, 0, 0, 0, 1, 1, 4, 8}

// Each delay draws its upper bound from this list, in 100ths of the longest.
var scales = [...]uint64{2, 10, 30, 100}

// Pause may delay the calling goroutine. The rewriter inserts its calls, such as Pause("raft.go:12", "lock").
//
// The draw depends only on the place and the turn, so a run repeats in whatever order Go runs the goroutines of a turn.
//
//go:norace
func Pause(place, before string) {
	if !isVirtual {
		return
	}
	enter()
	defer leave()
	noteProgress()
	if delayMsMax == 0 {
		return
	}
	ofPlace := seed
	for at := range len(place) {
		ofPlace = mix(ofPlace, uint64(place[at]))
	}
	draw := mix(ofPlace, turn)
	if draw%16 >= chances[ofPlace%uint64(len(chances))] {
		return
	}
	if _, isInBubble := identify(); !isInBubble {
		return
	}
	ms := 1 + mix(draw, 1)%(1+delayMsMax*scales[mix(draw, 2)%uint64(len(scales))]/100)
	delayCount++
	own := &delay{id: delayCount, place: place, before: before, endsAtChange: mix(draw, 3)%2 == 0}
	own.end, own.resumed.L = time.Now().Add(time.Duration(ms)*time.Millisecond), &guard
	last := &delays
	for *last != nil {
		last = &(*last).next
	}
	*last = own
	for !own.isOver {
		own.resumed.Wait()
	}
}

// Begin changes to virtual time. Until then, locks are Go's own, and nothing is delayed.
//
//go:norace
func (Scheduler) Begin(ofNode uint64) {
	isVirtual, seed = true, ofNode
}

// AllowDelays sets the longest delay that may begin from now on.
//
//go:norace
func (Scheduler) AllowDelays(inTurn, msMax int64) {
	turn, delayMsMax = uint64(inTurn), uint64(msMax)
}

// NoteChange ends some delays early. Most bugs of a gap need the goroutine to continue just after its node was deposed.
//
//go:norace
func (Scheduler) NoteChange() {
	for each := delays; each != nil; each = each.next {
		// Only a delay of an earlier turn has seen the change happen.
		if each.endsAtChange && each.isReported {
			each.end = time.Now()
		}
	}
}

// ResumeOne lets the first goroutine continue whose delay is over. It returns false if there is none.
//
//go:norace
func (Scheduler) ResumeOne() bool {
	enter()
	defer leave()
	for each := delays; each != nil; each = each.next {
		if !each.isOver && !time.Now().Before(each.end) {
			each.isOver = true
			each.resumed.Signal()
			return true
		}
	}
	return false
}

// ReportDelays calls report for each delay that has begun or ended since the last call. It returns whether any delay goes on.
//
//go:norace
func (Scheduler) ReportDelays(report func(id int, place, before string, isOver bool)) bool {
	for link := &delays; *link != nil; {
		each := *link
		if !each.isReported {
			each.isReported = true
			report(each.id, each.place, each.before, false)
		}
		if each.isOver {
			report(each.id, each.place, each.before, true)
			*link = each.next
		} else {
			link = &each.next
		}
	}
	return delays != nil
}

func enter() {
	raceDisable()
	guard.Lock()
}

func leave() {
	guard.Unlock()
	raceEnable()
}

// mix is the step of SplitMix64.
func mix(state, value uint64) uint64 {
	x := state + (value+1)*0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// identify reads the first line of the caller's stack, such as "goroutine 7 [running, synctest bubble 1]:". A goroutine is outside
// the bubble if it was started before Run.
func identify() (id string, isInBubble bool) {
	heading := make([]byte, 64)
	heading, _, _ = bytes.Cut(heading[:runtime.Stack(heading, false)], []byte("\n"))
	number, state, _ := bytes.Cut(heading[len("goroutine "):], []byte(" "))
	return string(number), bytes.Contains(state, []byte("synctest"))
}
