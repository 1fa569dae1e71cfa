// Go's dump of all stacks, and its goroutines in words.

package main

import (
	"bytes"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// A goroutine is an entry of Go's dump of all stacks.
type goroutine struct {
	id     int
	state  string
	places []place // the program's own lines, the innermost call first
	lock   place   // where it has taken a lock that it holds, if that is known

	isInCall, isInQueue, isHandler, isObserver bool
}

type place struct {
	file string
	line int
}

// programFolder is where the paths in messages begin, since packages may have files of the same name.
var programFolder = func() string {
	_, libraryFile, _, _ := runtime.Caller(0)
	return filepath.Dir(libraryFile)
}()

func (at place) String() string {
	name, err := filepath.Rel(programFolder, at.file)
	if err != nil || !filepath.IsLocal(name) {
		name = filepath.Base(at.file)
	}
	return fmt.Sprintf("%s:%d", filepath.ToSlash(name), at.line)
}

// describeAll leaves out a goroutine that does the same as an earlier one.
func describeAll(all []goroutine) (sentences []string) {
	var deeds []string
	for _, each := range all {
		if deed := each.describe(); !slices.Contains(deeds, deed) {
			deeds = append(deeds, deed)
			sentences = append(sentences, fmt.Sprintf("Goroutine %d %s", each.id, deed))
		}
	}
	return sentences
}

func (g goroutine) describe() string {
	text := fmt.Sprintf("%s at %v", g.activity(), g.places[0])
	for _, caller := range g.places[1:min(3, len(g.places))] {
		text += fmt.Sprintf(", called from %v", caller)
	}
	if g.lock.line > 0 {
		text += fmt.Sprintf(", and has held a lock since %v", g.lock)
	}
	return text + "."
}

func (g goroutine) activity() string {
	switch {
	case g.waitsForLock():
		return "waits for a lock"
	case g.isActive():
		return "runs"
	case g.isInCall:
		return "waits for the reply to its call"
	case g.isIn("sleep"):
		return "sleeps"
	case g.isIn("chan send"):
		return "waits to send on a channel"
	case g.isIn("chan receive", "select"):
		return "waits for a channel"
	default:
		return "waits"
	}
}

func (g goroutine) isIn(states ...string) bool {
	return slices.ContainsFunc(states, func(state string) bool { return strings.HasPrefix(g.state, state) })
}

func (g goroutine) isOwn() bool            { return len(g.places) > 0 }
func (g goroutine) waitsForLock() bool     { return g.isInQueue || g.waitsForLockOfGo() }
func (g goroutine) waitsForLockOfGo() bool { return g.isIn("sync.Mutex", "sync.RWMutex") }
func (g goroutine) isActive() bool {
	return g.isIn("running", "runnable", "syscall", "preempted", "copystack", "GC assist", "semacquire")
}

// waitsOutside is for a goroutine that is not active. Go marks the waits that a bubble understands as "durable".
func (g goroutine) waitsOutside() bool {
	return strings.Contains(g.state, "synctest") && !strings.Contains(g.state, "durable") && !g.waitsForLock()
}

// returnsThatKeep guesses from the source where a goroutine that has ended has left its lock behind: at the first return below it
// with no Unlock in its own block, or in a block around that.
func returnsThatKeep(lock place) []string {
	source, err := os.ReadFile(lock.file)
	if err != nil {
		// A sandbox shows the program's folder under another path.
		source, _ = os.ReadFile(filepath.Base(lock.file))
	}
	lines := strings.Split(string(source), "\n")
	returnStatement := regexp.MustCompile(`^return\b`)
	unlockedAt := math.MaxInt // the indent of the block that has unlocked
	for at := lock.line; at < len(lines) && lines[at] != "}"; at++ {
		code := strings.TrimLeft(lines[at], " \t")
		indent := len(lines[at]) - len(code)
		if indent < unlockedAt && code != "" {
			unlockedAt = math.MaxInt
		}
		if strings.Contains(code, "Unlock()") {
			unlockedAt = min(unlockedAt, indent)
		} else if unlockedAt == math.MaxInt && returnStatement.MatchString(code) {
			return []string{fmt.Sprintf("The return at %v keeps the lock of %v.", place{lock.file, at + 1}, lock)}
		}
	}
	return []string{fmt.Sprintf("The goroutine that took the lock at %v has ended.", lock)}
}

// allGoroutines returns all but the caller.
func allGoroutines() []goroutine {
	return dumpGoroutines(true)[1:]
}

// dumpGoroutines returns the caller first.
func dumpGoroutines(withOthers bool) (all []goroutine) {
	dumpHeading := regexp.MustCompile(`^goroutine (\d+) \[(.*)\]`)
	dumpFrame := regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t(.+):(\d+)`)
	// A goroutine that is cut off would seem to have ended.
	dump := make([]byte, 1<<20)
	length := runtime.Stack(dump, withOthers)
	for ; length == len(dump); length = runtime.Stack(dump, withOthers) {
		dump = make([]byte, 4*len(dump))
	}
	_, libraryFile, _, _ := runtime.Caller(0)
	// Go's own files are beside that of any of its functions.
	sprint := reflect.ValueOf(fmt.Sprint).Pointer()
	sprintFile, _ := runtime.FuncForPC(sprint).FileLine(sprint)
	goRoot := strings.TrimSuffix(sprintFile, "fmt/print.go")
	for _, entry := range bytes.Split(dump[:length], []byte("\n\n")) {
		heading := dumpHeading.FindStringSubmatch(string(entry))
		if heading == nil {
			continue
		}
		each := goroutine{state: heading[2]}
		each.id, _ = strconv.Atoi(heading[1])
		for _, frame := range dumpFrame.FindAllStringSubmatch(string(entry), -1) {
			function, file := frame[1], frame[2]
			line, _ := strconv.Atoi(frame[3])
			if file == libraryFile {
				each.isInCall = each.isInCall || strings.HasSuffix(function, ".Call")
				each.isHandler = each.isHandler || strings.HasSuffix(function, ".handle")
				each.isObserver = each.isObserver || strings.HasSuffix(function, ".observeRaft")
			} else if strings.HasPrefix(filepath.Base(file), "adrift-") {
				each.isInQueue = each.isInQueue || strings.HasSuffix(function, "/adrift_scheduler.(*queue).join")
			} else if !strings.HasPrefix(file, goRoot) || strings.HasPrefix(function, "main.") {
				each.places = append(each.places, place{file, line})
			}
			// The rest of the main goroutine is the call of Run.
			if file == libraryFile && strings.HasSuffix(function, ".Run") {
				break
			}
		}
		all = append(all, each)
	}
	return all
}

func only[T any](all []T, test func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(each T) bool { return !test(each) })
}
