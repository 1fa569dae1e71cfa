//go:build go1.25

// A bubble's clock stands still while a goroutine waits for one of Go's locks, so its holder could not be delayed. These locks let
// goroutines wait in a queue first. The one whose turn it is then takes Go's lock, which is free, for the race detector to see.

package scheduler

import (
	"runtime"
	"strings"
	"sync"
	"time"
)

// Mutex replaces sync.Mutex.
type Mutex struct {
	queue queue
	inner sync.Mutex
}

func (m *Mutex) Lock()         { m.queue.join(caller(), exclusive, true); m.inner.Lock() }
func (m *Mutex) TryLock() bool { return m.queue.try(exclusive, m.inner.TryLock) }
func (m *Mutex) Unlock()       { m.inner.Unlock(); m.queue.release() }

// RWMutex replaces sync.RWMutex. As there, a writer that waits keeps new readers out.
type RWMutex struct {
	queue queue
	inner sync.RWMutex
}

func (m *RWMutex) Lock()                { m.queue.join(caller(), exclusive, true); m.inner.Lock() }
func (m *RWMutex) TryLock() bool        { return m.queue.try(exclusive, m.inner.TryLock) }
func (m *RWMutex) Unlock()              { m.inner.Unlock(); m.queue.release() }
func (m *RWMutex) RLock()               { m.queue.join(caller(), shared, true); m.inner.RLock() }
func (m *RWMutex) TryRLock() bool       { return m.queue.try(shared, m.inner.TryRLock) }
func (m *RWMutex) RUnlock()             { m.inner.RUnlock(); m.queue.release() }
func (m *RWMutex) RLocker() sync.Locker { return (*readLocker)(m) }

type readLocker RWMutex

func (r *readLocker) Lock()   { (*RWMutex)(r).RLock() }
func (r *readLocker) Unlock() { (*RWMutex)(r).RUnlock() }

// Bind returns a lock for the calling goroutine alone, which saves the cost of identifying it at each Lock.
func (Scheduler) Bind(lock sync.Locker) sync.Locker {
	switch m := lock.(type) {
	case *Mutex:
		return &boundLock{caller(), &m.queue, &m.inner}
	case *RWMutex:
		return &boundLock{caller(), &m.queue, &m.inner}
	}
	return lock
}

type boundLock struct {
	goroutine int
	queue     *queue
	inner     sync.Locker
}

func (b *boundLock) Lock()   { b.queue.join(b.goroutine, exclusive, true); b.inner.Lock() }
func (b *boundLock) Unlock() { b.inner.Unlock(); b.queue.release() }

// UnlocksForOthers is set while the program initializes, by each file with an Unlock that may be for another goroutine's Lock.
var UnlocksForOthers bool

// MayUnlockForOthers reports whether a lock may be released although its holder never runs again.
//
//go:norace
func (Scheduler) MayUnlockForOthers() bool { return UnlocksForOthers }

type mode bool

const exclusive, shared mode = false, true

// A queue has the claims on a lock in the order of their arrival: first those that hold it, and then those that wait.
type queue struct {
	first *claim
}

type claim struct {
	goroutine int
	callers   [4]uintptr
	mode      mode
	isGranted bool
	since     time.Time // of a holder: when it got the lock, or last passed a Pause while others waited
	next      *claim
	// While it waits:
	isResumed  bool
	resumed    sync.Cond
	queue      *queue
	nextWaiter *claim
}

// waiters has all claims that wait, of any lock.
var waiters *claim

// join returns whether the caller may take the lock. Goroutines outside the bubble use only Go's lock.
//
//go:norace
func (q *queue) join(id int, wanted mode, mayWait bool) bool {
	if id == outside {
		return true
	}
	own := &claim{goroutine: id, mode: wanted, queue: q}
	own.resumed.L = &guard
	runtime.Callers(3, own.callers[:])
	enter()
	defer leave()
	last := &q.first
	for *last != nil {
		last = &(*last).next
	}
	*last = own
	if q.grant(); own.isGranted {
		return true
	}
	if !mayWait {
		*last = nil
		return false
	}
	own.nextWaiter, waiters = waiters, own
	for !own.isResumed {
		own.resumed.Wait()
	}
	link := &waiters
	for *link != own {
		link = &(*link).nextWaiter
	}
	*link = own.nextWaiter
	return true
}

func (q *queue) try(wanted mode, tryInner func() bool) bool {
	if !q.join(caller(), wanted, false) {
		return false
	}
	isTaken := tryInner()
	if !isTaken {
		q.release()
	}
	return isTaken
}

// grant gives the lock to the first claim, and to all readers that follow a reader.
//
//go:norace
func (q *queue) grant() {
	for each := q.first; each != nil && (each == q.first || each.mode == shared && q.first.mode == shared); each = each.next {
		if !each.isGranted {
			each.isGranted, each.since = true, time.Now()
		}
	}
}

// resumeGranted lets one goroutine continue that has got its lock. It returns false if there is none.
//
//go:norace
func resumeGranted() bool {
	for each := waiters; each != nil; each = each.nextWaiter {
		if each.isGranted && !each.isResumed {
			each.isResumed = true
			each.resumed.Signal()
			return true
		}
	}
	return false
}

// release removes the caller's claim. Go lets one goroutine unlock for another, and that removes the first.
//
//go:norace
func (q *queue) release() {
	if !isVirtual {
		return
	}
	enter()
	defer leave()
	if q.first == nil || q.first.next == nil {
		q.first = nil
		return
	}
	id := caller()
	if id == outside {
		return
	}
	removed := &q.first
	for link := removed; *link != nil && (*link).isGranted; link = &(*link).next {
		if (*link).goroutine == id {
			removed = link
		}
	}
	*removed = (*removed).next
	q.grant()
	// Delays make queues common. ResumeOne then wakes their goroutines one at a time, so that the run repeats.
	for delays == nil && resumeGranted() {
	}
}

// noteProgress records that the caller still runs, if it holds a lock for which others wait.
//
//go:norace
func noteProgress() {
	if waiters == nil {
		return
	}
	id := caller()
	for waiter := waiters; waiter != nil; waiter = waiter.nextWaiter {
		for each := waiter.queue.first; each != nil && each.isGranted; each = each.next {
			if each.goroutine == id {
				each.since = time.Now()
			}
		}
	}
}

// ReportWaits calls report for each goroutine that waits for a lock, with each holder that has stood still for this long.
//
//go:norace
func (Scheduler) ReportWaits(durationMin time.Duration, report func(waiter, holder int, file string, line int)) {
	for waiter := waiters; waiter != nil; waiter = waiter.nextWaiter {
		for each := waiter.queue.first; each != nil && each.isGranted; each = each.next {
			if time.Since(each.since) >= durationMin {
				place := ownFrame(each.callers)
				report(waiter.goroutine, each.goroutine, place.File, place.Line)
			}
		}
	}
}

// ownFrame skips the calls of Lock by a sync.Cond or an RLocker.
func ownFrame(callers [4]uintptr) runtime.Frame {
	frames := runtime.CallersFrames(callers[:])
	for {
		frame, hasMore := frames.Next()
		if !hasMore || !strings.HasPrefix(frame.Function, "sync.") && !strings.Contains(frame.File, "adrift_scheduler") {
			return frame
		}
	}
}
