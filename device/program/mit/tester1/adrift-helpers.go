//go:build go1.25

// What else a Raft can use of the package. The rest of the course's creates servers and clients, which only its tests do.

package tester

import (
	"fmt"
	"math/rand"
)

// Tgid numbers a group of servers.
type Tgid int

const GRP0 = 0

// The course's tests set these for its services.
var (
	MaxRaftState        int
	UseRaftStateMachine bool
)

func ServerName(group Tgid, server int) string { return fmt.Sprintf("server-%d-%d", group, server) }

func Randstring(length int) string {
	letters := make([]byte, length)
	for at := range letters {
		letters[at] = 'a' + byte(rand.Intn(26))
	}
	return string(letters)
}
