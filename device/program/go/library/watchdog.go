// The watchdog, which finds a deadlock, or a reason to change to real time. It decides by the states of goroutines, never by the source.

package main

import (
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"time"
)

var (
	turnPhases       atomic.Int64 // even during a turn, and odd between two
	finishedHandlers atomic.Int64
)

// stuckAfter is how long a lock must have stood still to count as a deadlock.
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
	nextCheck time.Time
}

// check runs at the end of each turn. The dump of all stacks is slow, so it looks at those only when a lock has stood still.
func (w *lockWatch) check(t *turnTaker) {
	const heldMax, checkEvery = 100 * time.Millisecond, time.Second
	w.isOverdue = false
	adriftScheduler.ReportWaits(time.Second, func(int, int, string, int) { w.isOverdue = true })
	isHeld := !t.heldSince.IsZero() && time.Since(t.heldSince) >= heldMax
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
	stuck := lockWaitsAmong(all, stuckAfter)
	if slices.ContainsFunc(stuck, func(wait lockWait) bool { return wait.isEndless(stuck, len(stuck)) }) {
		dieOfDeadlock(stuck)
	}
	for _, wait := range lockWaitsAmong(all, heldMax) {
		if wait.holder.isOwn() && (wait.waiter.isObserver && isHeld || w.isOverdue) {
			t.warnOnce(fmt.Sprintf("A goroutine holds up its node: it %s", wait.holder.describe()))
		}
	}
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

// isEndless follows holders that wait for further locks. A sleep and a call end by themselves.
func (wait lockWait) isEndless(stuck []lockWait, stepsLeft int) bool {
	if !wait.holder.waitsForLock() {
		return !wait.holder.isInCall && !wait.holder.isIn("sleep")
	}
	return stepsLeft == 0 || slices.ContainsFunc(stuck, func(next lockWait) bool {
		return next.waiter.id == wait.holder.id && next.isEndless(stuck, stepsLeft-1)
	})
}

func (wait lockWait) describe() []string {
	return describeAll(only([]goroutine{wait.holder, wait.waiter}, goroutine.isOwn))
}

func dieOfDeadlock(waits []lockWait) {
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
	involved := describeAll(only(slices.Concat(holders, waiters), goroutine.isOwn))
	switch {
	case len(returns) > 0:
		die("deadlock: a lock is never released. Is an Unlock missing?", slices.Concat(returns, involved))
	case slices.ContainsFunc(waits, func(wait lockWait) bool { return wait.holder.id == wait.waiter.id }):
		die("deadlock: a goroutine waits for a lock that it holds. Go's locks cannot be taken twice.", involved)
	case len(only(holders, goroutine.waitsForLock)) == len(holders):
		die("deadlock: goroutines hold locks, and wait for each other's. Always take locks in the same order.", involved)
	default:
		die("deadlock: a goroutine waits while it holds a lock that others need. Unlock before it waits.", involved)
	}
}

// watchLocks finds a deadlock in real time, where the holders of locks are unknown: a handler or the function of Watch waits for
// a lock at every check for ten seconds, in which none of those returns.
func watchLocks() {
	finished, checks := int64(0), map[int]time.Duration{}
	for range time.Tick(time.Second) {
		earlier := checks
		checks = map[int]time.Duration{}
		if now := finishedHandlers.Load(); now != finished {
			finished = now
			continue
		}
		all := allGoroutines()
		for _, each := range only(all, goroutine.waitsForLock) {
			if checks[each.id] = earlier[each.id] + time.Second; checks[each.id] == stuckAfter && (each.isHandler || each.isObserver) {
				own := only(all, goroutine.isOwn)
				involved := describeAll(slices.Concat(only(own, goroutine.waitsForLock), own))
				die("deadlock: a lock is never released. Is an Unlock missing, or does a goroutine wait while it holds the lock?", involved)
			}
		}
	}
}

// die ends the process as Go's own fatal errors do.
func die(problem string, sentences []string) {
	const sentencesMax = 5
	fmt.Fprintf(os.Stderr, "fatal error: %s\n", problem)
	var printed []string
	for _, sentence := range sentences {
		if len(printed) < sentencesMax && !slices.Contains(printed, sentence) {
			printed = append(printed, sentence)
			fmt.Fprintf(os.Stderr, "  %s\n", sentence)
		}
	}
	os.Exit(2)
}
