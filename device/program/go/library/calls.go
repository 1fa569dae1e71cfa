// Calls between nodes.

package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"time"
)

// ErrNoReply is the error of a call that has timed out. The peer may have handled it, or may still do so.
var ErrNoReply = errors.New("no reply")

type callKey struct {
	peer string
	id   int64
}

type pendingCall struct {
	body   rpcBody
	key    callKey // zero until the call leaves
	reply  *mailbox
	timer  *time.Timer
	isOver bool
}

// Handle runs handler in a new goroutine for each call of method. It is a func(args A, reply *R), where A may be a pointer too.
// It may return an error, which Call then returns.
func (n *Node) Handle(method string, handler any) {
	kind := reflect.TypeOf(handler)
	isValid := kind != nil && kind.Kind() == reflect.Func && kind.NumIn() == 2 && kind.In(1).Kind() == reflect.Pointer
	if !isValid || kind.NumOut() > 1 || kind.NumOut() == 1 && kind.Out(0) != reflect.TypeFor[error]() {
		panic(fmt.Sprintf("the handler of %s is a %v, but must be a func(args A, reply *R), and may return an error", method, kind))
	}
	n.handlers[method] = reflect.ValueOf(handler)
}

// Call runs a handler of a peer, waits for it, and fills reply, which is a pointer. Both are sent as JSON, so only exported fields
// arrive. A value in an interface keeps its type if gob knows that, as after gob.Register. Calls can be lost, late or repeated.
//
// Call may read args until it returns, so pass a copy of a slice that may change. Never hold the lock of Watch during a call.
func (n *Node) Call(peer, method string, args, reply any) error {
	if reflect.ValueOf(reply).Kind() != reflect.Pointer {
		panic(fmt.Sprintf("the reply of %s is a %T, but must be a pointer: write &reply", method, reply))
	}
	body := rpcBody{kind: method}
	body.args, body.gobs = n.encode(args)
	checkArguments := watchArguments(method, args)
	call := &pendingCall{body: body, reply: n.newMailbox()}
	n.mu.Lock()
	call.timer = time.AfterFunc(n.CallTimeout, func() { n.finishCall(call, nil) })
	n.mu.Unlock()
	n.send(peer, call)

	line := call.reply.take()
	checkArguments()
	if len(line) == 0 {
		return ErrNoReply
	}
	answer := jsonText(line).message().body
	if answer.kind == "error" {
		return errors.New(answer.text)
	}
	decodeWithGobs(answer.reply, answer.gobs, reply)
	return nil
}

// watchArguments returns a function that reads the arguments of a call again, as a slow transport might. The race detector names both
// lines if it still remembers a change. The comparison finds it in any case.
func watchArguments(method string, args any) (check func()) {
	before := digestOf(reflect.ValueOf(args))
	return func() {
		if digestOf(reflect.ValueOf(args)) != before {
			problem := fmt.Sprintf("data race: the arguments of %s have changed during the call. Pass a copy of each slice, such as a part of the log.", method)
			die(problem, describeAll(only(dumpGoroutines(false), goroutine.isOwn)))
		}
	}
}

// leaving orders messages and numbers the calls among them, so that the order of their goroutines does not change the run.
func (n *Node) leaving(messages []outgoing) []outgoing {
	argsOf := func(message outgoing) []byte {
		if call, isCall := message.body.(*pendingCall); isCall {
			return call.body.args
		}
		return nil
	}
	slices.SortStableFunc(messages, func(one, other outgoing) int {
		return cmp.Or(cmp.Compare(one.dest, other.dest), bytes.Compare(argsOf(one), argsOf(other)))
	})
	n.mu.Lock()
	defer n.mu.Unlock()
	for at, message := range messages {
		if call, isCall := message.body.(*pendingCall); isCall {
			n.counts[message.dest]++
			call.key = callKey{message.dest, n.firstID + n.counts[message.dest]}
			if !call.isOver {
				n.calls[call.key] = call
			}
			body := call.body
			body.id = call.key.id
			messages[at].body = body.encoded()
		}
	}
	return messages
}

// receiveReply drops a reply that is repeated or too late.
func (n *Node) receiveReply(message incoming, line []byte) {
	n.mu.Lock()
	call := n.calls[callKey{message.src, message.body.inReplyTo}]
	n.mu.Unlock()
	if call != nil {
		n.finishCall(call, line)
	}
}

// finishCall ends a call with the line of its reply, or with nil after its timeout. Whichever comes second is dropped.
func (n *Node) finishCall(call *pendingCall, line []byte) {
	n.mu.Lock()
	wasOver := call.isOver
	call.isOver = true
	delete(n.calls, call.key)
	n.mu.Unlock()
	if !wasOver {
		call.timer.Stop()
		call.reply.put(line)
	}
}

// handle answers a peer's call or a client's request.
func (n *Node) handle(line []byte) {
	defer finishedHandlers.Add(1)
	message := jsonText(line).message()
	method := message.body.kind
	answer := rpcBody{kind: "error", inReplyTo: message.body.id}
	handler, isKnown := n.handlers[method]
	switch isCall := slices.Contains(n.IDs, message.src); {
	case !isCall && n.serve != nil:
		request := jsonText(line).request()
		n.Answer(request, n.serve(request))
		return
	case !isCall || !isKnown:
		answer.code, answer.text = NotSupported, fmt.Sprintf("%s has no handler for %q.", n.ID, method)
		fmt.Fprintln(os.Stderr, answer.text)
	default:
		args, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
		decodeWithGobs(message.body.args, message.body.gobs, args.Interface())
		results := handler.Call([]reflect.Value{args.Elem(), reply})
		if len(results) == 1 && !results[0].IsNil() {
			answer.code, answer.text = unknownOutcome, fmt.Sprint(results[0])
		} else {
			answer.kind = method + "_ok"
			answer.reply, answer.gobs = n.encode(reply.Interface())
		}
		if !n.isVirtual && n.hasBench {
			// At once, because another call could soon raise the term, and so hide a vote.
			n.observeRaft()
		}
	}
	n.send(message.src, answer.encoded())
}
