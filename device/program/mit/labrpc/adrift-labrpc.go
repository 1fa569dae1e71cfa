//go:build go1.25

// Package labrpc stands in for the course's package of this name.
package labrpc

import "os"

// The delays of the course's network in ms, from which a Raft may derive its timeouts.
const (
	SHORTDELAY = 27
	LONGDELAY  = 7000
	MAXDELAY   = 7100
)

// Stdout is for the node's messages.
var Stdout = os.Stdout

// Go initializes this package before the user's, which may print or create a logger before main.
func init() {
	os.Stdout = os.Stderr
}

// ClientEnd is the connection to one peer.
type ClientEnd struct {
	call func(method string, args, reply any) bool
}

// Connect returns an end whose calls go to this function.
func Connect(call func(method string, args, reply any) bool) *ClientEnd {
	return &ClientEnd{call}
}

// Call runs a method of the peer, such as "Raft.RequestVote". It returns false if no reply has arrived.
func (end *ClientEnd) Call(method string, args, reply any) bool {
	return end.call(method, args, reply)
}
