// Real time.

package main

import (
	"slices"
	"time"
)

func (n *Node) runInRealTime(link stdio, first incoming, start func(*Node)) {
	if n.hasBench {
		go watchLocks(stdio{output: link.output}, n.ID)
	}
	n.hasOutput = make(chan struct{}, 1)
	start(n)
	link.write(n.ID, outgoing{first.src, initAnswer(first)})
	go n.keepWriting(link)
	for {
		if line, message := link.receive(); message.body.inReplyTo != 0 {
			n.receiveReply(message, line)
		} else {
			go n.handle(line)
		}
	}
}

// keepWriting sends each message after the saved state and the reports on which it may depend.
func (n *Node) keepWriting(link stdio) {
	ticks := time.Tick(wakeEvery)
	for {
		messages := n.leaving(n.takeOutbox())
		if n.hasBench {
			n.observeRaft()
			reports, saved := n.takeState()
			messages = append(reports, messages...)
			if saved != nil {
				messages = slices.Insert(messages, 0, outgoing{"bench", map[string]any{"type": "save", "state": saved}})
			}
		}
		if len(messages) > 0 {
			link.write(n.ID, messages...)
		}
		select {
		case <-n.hasOutput:
		case <-ticks:
		}
	}
}
