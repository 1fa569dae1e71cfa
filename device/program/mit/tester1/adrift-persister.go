//go:build go1.25

// Before 2025, the persister was part of the package raft, which then gets this file.

package tester

import "sync"

// Persister holds what survives a crash. It has the methods of all years, and the fields that a Raft in its package may use.
type Persister struct {
	mu                  sync.Mutex
	raftstate, snapshot []byte
}

func MakePersister() *Persister { return &Persister{} }

func (p *Persister) Copy() *Persister {
	state, snapshot := p.AdriftContent()
	return &Persister{raftstate: state, snapshot: snapshot}
}

// Checkpoint is the name of Copy since 2026.
func (p *Persister) Checkpoint() *Persister { return p.Copy() }

// AdriftContent returns the slices themselves. No method writes to them.
func (p *Persister) AdriftContent() (state, snapshot []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.raftstate, p.snapshot
}

func (p *Persister) Save(state, snapshot []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.raftstate, p.snapshot = append([]byte{}, state...), append([]byte{}, snapshot...)
}

func (p *Persister) SaveStateAndSnapshot(state, snapshot []byte) {
	p.Save(state, snapshot)
}

func (p *Persister) SaveRaftState(state []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.raftstate = append([]byte{}, state...)
}

func (p *Persister) ReadRaftState() []byte {
	state, _ := p.AdriftContent()
	return append([]byte{}, state...)
}

func (p *Persister) ReadSnapshot() []byte {
	_, snapshot := p.AdriftContent()
	return append([]byte{}, snapshot...)
}

func (p *Persister) RaftStateSize() int {
	state, _ := p.AdriftContent()
	return len(state)
}

func (p *Persister) SnapshotSize() int {
	_, snapshot := p.AdriftContent()
	return len(snapshot)
}
