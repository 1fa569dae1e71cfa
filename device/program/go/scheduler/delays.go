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
	"strconv"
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
	delays     *delay // until their end is reported; ordered by goroutine, since Go starts those in any order but numbers them in turn
	delayCount int
)

// A delay holds up one goroutine.
type delay struct {
	id, goroutine int
	place, before string
	end           time.Time
	endsAtChange  bool // whether it ends early when the node changes its role or term
	isOver        bool
	isReported    bool
	resumed       sync.Cond
	next          *delay
}

// A site has the history of the places with one hash.
type site struct {
	turn    uint64    // the last turn in which a goroutine has passed it
	passed  time.Time // the time of that turn
	chances uint64    // those of that turn
}

var sites [1024]site

// chancesAt returns the chances of a delay at a place, in 16ths. In each process, half of the places have none, so that they run
// ahead of the others, and a few are slow. At the rest, the chances grow while no goroutine passes. Otherwise timers and heartbeats
// would get nearly all delays.
//
//go:norace
func chancesAt(ofPlace uint64) uint64 {
	const chancesMax = 8
	switch kind := ofPlace % 8; {
	case kind < 4:
		return 0
	case kind == 4:
		return chancesMax
	}
	own := &sites[ofPlace/8%uint64(len(sites))]
	if own.turn != turn {
		now := time.Now()
		own.chances = uint64(min(chancesMax, 1+now.Sub(own.passed)/(100*time.Millisecond)))
		own.turn, own.passed = turn, now
	}
	return own.chances
}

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
	if draw%16 >= chancesAt(ofPlace) {
		return
	}
	goroutine := caller()
	if goroutine == outside {
		return
	}
	delayCount++
	own := &delay{id: delayCount, goroutine: goroutine, place: place, before: before}
	// Most bugs need a goroutine to continue just after its node was deposed, or as late as possible.
	ms := delayMsMax
	switch mix(draw, 1) % 4 {
	case 0:
		own.endsAtChange = true
	case 1:
		ms = 1 + mix(draw, 2)%delayMsMax
	case 2:
		ms = 1 + mix(draw, 2)%(1+delayMsMax/10)
	}
	own.end, own.resumed.L = time.Now().Add(time.Duration(ms)*time.Millisecond), &guard
	link := &delays
	for *link != nil && (*link).goroutine < goroutine {
		link = &(*link).next
	}
	own.next, *link = *link, own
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

// NoteChange ends the delays that wait for a change of the role or the term.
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

// ResumeOne lets the first goroutine continue that has got its lock, or whose delay is over. It returns false if there is none.
//
//go:norace
func (Scheduler) ResumeOne() bool {
	enter()
	defer leave()
	if resumeGranted() {
		return true
	}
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

// outside stands for a goroutine that was started before Run, and for each in real time.
const outside = 0

// caller reads the goroutine's id from the first line of its stack, such as "goroutine 7 [running, synctest bubble 1]:".
//
//go:norace
func caller() int {
	if !isVirtual {
		return outside
	}
	heading := make([]byte, 64)
	heading, _, _ = bytes.Cut(heading[:runtime.Stack(heading, false)], []byte("\n"))
	number, state, _ := bytes.Cut(heading[len("goroutine "):], []byte(" "))
	if !bytes.Contains(state, []byte("synctest")) {
		return outside
	}
	id, _ := strconv.Atoi(string(number))
	return id
}
