// The watchdog, which finds a deadlock, or a reason to change to real time.

package main

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

var (
	turnPhases       atomic.Int64 // even during a turn, and odd between two
	finishedHandlers atomic.Int64
)

// stuckAfter is how long a lock must have stood still to be reported. A wait of any length may still end, so that proves no deadlock.
const stuckAfter = 10 * time.Second

// watchTurns runs outside the bubble. A bubble's clock stops for ever if a goroutine waits for anything but time and other
// goroutines of the bubble, and that includes Go's own locks.
func watchTurns(link stdio, id string) {
	const busyChecksMax = 60
	changeToRealTime := func(format string, values ...any) {
		link.write(id, outgoing{"bench", map[string]any{"type": "turns", "obstacle": fmt.Sprintf(format, values...)}})
		select {}
	}
	phase, checks := int64(-1), 0
	for range time.Tick(50 * time.Millisecond) {
		if now := turnPhases.Load(); now != phase || now%2 == 1 {
			phase, checks = now, 0
			continue
		}
		checks++
		all := allGoroutines()
		own := only(all, goroutine.isOwn)
		if slices.ContainsFunc(all, goroutine.isActive) {
			if busy := only(own, goroutine.isActive); len(busy) > 0 && checks > busyChecksMax {
				// The loop is most likely in the function with which the goroutine began.
				changeToRealTime("the program loops at %v without a time.Sleep or another wait", busy[0].places[len(busy[0].places)-1])
			}
		} else if outside := only(own, goroutine.waitsOutside); len(outside) > 0 {
			changeToRealTime("the program waits at %v for a socket, or for a channel that it has made before Run", outside[0].places[0])
		} else if slices.ContainsFunc(all, goroutine.waitsForLockOfGo) {
			obstacle := "a goroutine waits while it holds a lock, in code that Adrift has not built from its source"
			if waiting := only(own, goroutine.waitsForLockOfGo); len(waiting) > 0 {
				obstacle += fmt.Sprintf(", and another needs that lock at %v", waiting[0].places[0])
			}
			changeToRealTime("%s", obstacle)
		}
	}
}

// A lockWatch finds a deadlock among the scheduler's locks, whose holders are known.
type lockWatch struct {
	isOverdue bool // whether a goroutine waits for a holder that has stood still for a second
	isStuck   bool // whether the last line for the bench has reported a lock
	nextCheck time.Time
}

// check runs at the end of each turn. The dump of all stacks is slow, so it looks at those only when a lock has stood still.
func (w *lockWatch) check(t *turnTaker) {
	const heldMax, checkEvery = 100 * time.Millisecond, time.Second
	w.isOverdue = false
	adriftScheduler.ReportWaits(time.Second, func(int, int, string, int) { w.isOverdue = true })
	isHeld := !t.heldSince.IsZero() && time.Since(t.heldSince) >= heldMax
	if !w.isOverdue {
		w.reportStuck(t, nil)
	}
	if t.isDelaying || !w.isOverdue && !isHeld || time.Now().Before(w.nextCheck) {
		return
	}
	w.nextCheck = time.Now().Add(checkEvery)
	all := allGoroutines()
	for _, wait := range lockWaitsAmong(all, 0) {
		if wait.waiter.isObserver && wait.holder.isInCall {
			die("a goroutine holds a lock during a call, so all that need the lock must wait for the network. Unlock before the call.", wait.describe())
		}
	}
	overdue := lockWaitsAmong(all, time.Second)
	endless := only(overdue, func(wait lockWait) bool { return wait.isEndless(overdue, len(overdue)) })
	if len(endless) > 0 && !adriftScheduler.MayUnlockForOthers() {
		dieOfDeadlock(endless)
	}
	// A sleep and a call end by themselves.
	w.reportStuck(t, only(lockWaitsAmong(all, stuckAfter), func(wait lockWait) bool {
		return !wait.holder.isInCall && !wait.holder.isIn("sleep")
	}))
	for _, wait := range lockWaitsAmong(all, heldMax) {
		if wait.holder.isOwn() && (wait.waiter.isObserver && isHeld || w.isOverdue) {
			t.warnOnce(fmt.Sprintf("A goroutine holds up its node: it %s", wait.holder.describe()))
		}
	}
}

func (w *lockWatch) reportStuck(t *turnTaker, waits []lockWait) {
	if isStuck := len(waits) > 0; isStuck != w.isStuck {
		w.isStuck = isStuck
		t.send("bench", stuckLine(describeWaits(waits)))
	}
}

// stuckLine reports a lock that stands still or, without sentences, that it no longer does.
func stuckLine(sentences []string) map[string]any {
	return map[string]any{"type": "stuck", "waits": strings.Join(firstOf(sentences), " ")}
}

// A lockWait is a goroutine that waits for a lock, and one that holds it. If that has ended, it has only its lock.
type lockWait struct {
	waiter, holder goroutine
}

func lockWaitsAmong(all []goroutine, stillFor time.Duration) (waits []lockWait) {
	find := func(id int) goroutine {
		if at := slices.IndexFunc(all, func(each goroutine) bool { return each.id == id }); at >= 0 {
			return all[at]
		}
		return goroutine{}
	}
	adriftScheduler.ReportWaits(stillFor, func(waiter, holder int, file string, line int) {
		wait := lockWait{find(waiter), find(holder)}
		wait.holder.lock = place{file, line}
		waits = append(waits, wait)
	})
	return waits
}

// isEndless reports whether the holder never runs again: it has ended, waits for nothing, or is in a cycle of locks.
func (wait lockWait) isEndless(stuck []lockWait, stepsLeft int) bool {
	if !wait.holder.waitsForLock() {
		return wait.holder.id == 0 || wait.holder.isIn("select (no cases)", "chan send (nil chan)", "chan receive (nil chan)")
	}
	return stepsLeft == 0 || slices.ContainsFunc(stuck, func(next lockWait) bool {
		return next.waiter.id == wait.holder.id && next.isEndless(stuck, stepsLeft-1)
	})
}

func (wait lockWait) describe() []string {
	return describeAll(only([]goroutine{wait.holder, wait.waiter}, goroutine.isOwn))
}

// describeWaits begins with the likeliest cause.
func describeWaits(waits []lockWait) []string {
	var holders, waiters []goroutine
	var returns []string
	for _, wait := range waits {
		waiters = append(waiters, wait.waiter)
		if wait.holder.id != 0 {
			holders = append(holders, wait.holder)
		} else {
			returns = append(returns, returnsThatKeep(wait.holder.lock)...)
		}
	}
	return slices.Concat(returns, describeAll(only(slices.Concat(holders, waiters), goroutine.isOwn)))
}

func dieOfDeadlock(waits []lockWait) {
	some := func(test func(lockWait) bool) bool { return slices.ContainsFunc(waits, test) }
	problem := "goroutines hold locks, and wait for each other's. Always take locks in the same order."
	switch {
	case some(func(wait lockWait) bool { return wait.holder.id == 0 }):
		problem = "a lock is never released. Is an Unlock missing?"
	case some(func(wait lockWait) bool { return wait.holder.id == wait.waiter.id }):
		problem = "a goroutine waits for a lock that it holds. Go's locks cannot be taken twice."
	case some(func(wait lockWait) bool { return !wait.holder.waitsForLock() }):
		problem = "a goroutine waits for ever while it holds a lock that others need. Is a channel nil?"
	}
	die("deadlock: "+problem, describeWaits(waits))
}

// watchLocks is for real time, where the holders of locks are unknown. It reports a handler or the function of Watch that waits for
// a lock at every check for ten seconds, in which none of those returns.
func watchLocks(link stdio, id string) {
	finished, checks, isStuck := int64(0), map[int]time.Duration{}, false
	for range time.Tick(time.Second) {
		earlier := checks
		checks = map[int]time.Duration{}
		var sentences []string
		if now := finishedHandlers.Load(); now != finished {
			finished = now
		} else {
			all := allGoroutines()
			for _, each := range only(all, goroutine.waitsForLock) {
				if checks[each.id] = earlier[each.id] + time.Second; checks[each.id] >= stuckAfter && (each.isHandler || each.isObserver) {
					own := only(all, goroutine.isOwn)
					sentences = append(describeAll(slices.Concat(only(own, goroutine.waitsForLock), own)), "Its holder is unknown in real time.")
					break
				}
			}
		}
		if isStuck != (len(sentences) > 0) {
			isStuck = !isStuck
			// Not through the outbox, which may wait for this lock.
			link.write(id, outgoing{"bench", stuckLine(sentences)})
		}
	}
}

// die ends the process as Go's own fatal errors do.
func die(problem string, sentences []string) {
	fmt.Fprintf(os.Stderr, "fatal error: %s\n", problem)
	for _, sentence := range firstOf(sentences) {
		fmt.Fprintf(os.Stderr, "  %s\n", sentence)
	}
	os.Exit(2)
}

// firstOf returns the first few different sentences.
func firstOf(sentences []string) (first []string) {
	const sentencesMax = 5
	for _, sentence := range sentences {
		if len(first) < sentencesMax && !slices.Contains(first, sentence) {
			first = append(first, sentence)
		}
	}
	return first
}
