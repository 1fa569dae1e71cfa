// The requests of clients, and a key-value store for them.

package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
)

// The codes of errors. After each of these, the client knows that its request had no effect.
const (
	NotSupported           = 10
	TemporarilyUnavailable = 11
	KeyDoesNotExist        = 20
	PreconditionFailed     = 22
)

const unknownOutcome = 13

// Request is a client's request. It can be compared with ==, and be part of arguments and of the saved state. The zero value is none.
type Request struct {
	Client string // such as "c4"
	ID     int64  // the same in all copies of a request, and higher in the client's next one
	Type   string // "read", "write" or "cas"
	Key    int
	Value  int // what a write stores
	From   int // what a cas expects
	To     int // what a cas stores
	text   string
}

// Reply holds the fields of an answer to a client, such as Reply{"value": 7}. An empty one means "done", and nil means no answer.
type Reply map[string]any

// Refuse returns an error as a reply.
func Refuse(code int, text string) Reply {
	return Reply{"type": "error", "code": code, "text": text}
}

// Serve runs handler in a new goroutine for each request of a client. It may block until it knows the reply.
func (n *Node) Serve(handler func(Request) Reply) {
	n.serve = handler
}

// Answer sends a reply for which the request's handler has not waited.
func (n *Node) Answer(request Request, reply Reply) {
	if reply == nil {
		return
	}
	body := Reply{"type": request.Type + "_ok", "in_reply_to": request.ID}
	for field, value := range reply {
		body[field] = value
	}
	n.send(request.Client, json.RawMessage(mustEncode(body)))
}

// ServeStore puts a key-value store on a Raft whose commands are strings. submit proposes a command, and returns false only if
// it was not appended. Call apply with each committed command, in order, and from the first one after a restart.
func (n *Node) ServeStore(submit func(command string) bool) (apply func(command string)) {
	var mu sync.Mutex
	store, waiting := Store{}, map[Request]bool{}
	n.Serve(func(request Request) Reply {
		mu.Lock()
		waiting[request] = true
		mu.Unlock()
		if !submit(request.text) {
			return Refuse(TemporarilyUnavailable, n.ID+" is not the leader")
		}
		return nil
	})
	return func(command string) {
		// A leader may append entries of its own.
		if !strings.HasPrefix(command, requestPrefix) {
			return
		}
		request := jsonText(command).request()
		mu.Lock()
		defer mu.Unlock()
		if reply := store.Execute(request); waiting[request] {
			delete(waiting, request)
			n.Answer(request, reply)
		}
	}
}

// Store is the state machine that the workload lin-kv expects.
type Store map[int]int

// Execute carries out a request, and returns its reply.
func (store Store) Execute(request Request) Reply {
	value, exists := store[request.Key]
	switch {
	case request.Type == "write":
		store[request.Key] = request.Value
	case !exists:
		return Refuse(KeyDoesNotExist, fmt.Sprintf("%d has no value", request.Key))
	case request.Type == "read":
		return Reply{"value": value}
	case value != request.From:
		return Refuse(PreconditionFailed, fmt.Sprintf("%d is not %d", request.Key, request.From))
	default:
		store[request.Key] = request.To
	}
	return Reply{}
}

// requestPrefix begins the JSON of each request.
const requestPrefix = `{"src":`

// Decode fills a struct with the fields of the request's body, for workloads other than lin-kv.
func (request Request) Decode(body any) {
	var message struct{ Body json.RawMessage }
	mustDecode([]byte(request.text), &message)
	mustDecode(message.Body, body)
}

// MarshalJSON returns the request as the client has sent it.
func (request Request) MarshalJSON() ([]byte, error) {
	return []byte(cmp.Or(request.text, "null")), nil
}

// GobEncode and GobDecode let a request be a command in a log that gob encodes.
func (request Request) GobEncode() ([]byte, error)      { return request.MarshalJSON() }
func (request *Request) GobDecode(encoded []byte) error { return request.UnmarshalJSON(encoded) }

// UnmarshalJSON reads a client's message.
func (request *Request) UnmarshalJSON(encoded []byte) error {
	*request = jsonText(encoded).request()
	return nil
}

// request leaves a field 0 if it has another type, as in other workloads. It returns the zero value for null.
func (message jsonText) request() (request Request) {
	var body jsonText
	for name, value := range message.fields() {
		switch string(name) {
		case "src":
			request.Client = value.text()
		case "body":
			body = value
		}
	}
	if body == nil {
		return Request{}
	}
	for name, value := range body.fields() {
		switch string(name) {
		case "msg_id":
			request.ID = value.number()
		case "type":
			request.Type = value.text()
		case "key":
			request.Key = int(value.number())
		case "value":
			request.Value = int(value.number())
		case "from":
			request.From = int(value.number())
		case "to":
			request.To = int(value.number())
		}
	}
	request.text = string(appendJSONText([]byte(requestPrefix), request.Client)) + `,"body":` + string(body) + "}"
	return request
}
