//go:build go1.25

// Checks that the Raft has the course's interface. The node calls it by reflection, so the compiler cannot.

package main

import (
	"fmt"
	"reflect"

	"course/labrpc"
)

// refusedStatus is the exit status for a Raft that cannot be tested.
const refusedStatus = 64

func checkInterface(makeType, raftType reflect.Type) error {
	if !isCourseMake(makeType, raftType) {
		return mismatch("Make", makeType, "Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft")
	}
	if !raftType.Implements(reflect.TypeFor[courseRaft]()) {
		return mismatch("GetState", methodType(raftType, "GetState"), "GetState() (term int, isLeader bool)")
	}
	if start := methodType(raftType, "Start"); !isCourseStart(start) {
		return mismatch("Start", start, "Start(command any) (index, term int, isLeader bool)")
	}
	return nil
}

func isCourseMake(kind, raftType reflect.Type) bool {
	return requiredParameters(kind) == 4 && kind.NumOut() >= 1 && raftType.AssignableTo(kind.Out(0)) &&
		reflect.TypeFor[[]*labrpc.ClientEnd]().AssignableTo(kind.In(0)) &&
		kind.In(1) == reflect.TypeFor[int]() &&
		kind.In(2).Kind() == reflect.Pointer && kind.In(2).Implements(reflect.TypeFor[persister]()) &&
		kind.In(3).Kind() == reflect.Chan && kind.In(3).Elem().Kind() == reflect.Struct
}

func isCourseStart(kind reflect.Type) bool {
	return kind != nil && requiredParameters(kind) == 1 && reflect.TypeFor[string]().AssignableTo(kind.In(0)) &&
		kind.NumOut() == 3 && reflect.Zero(kind.Out(0)).CanInt() && kind.Out(2).Kind() == reflect.Bool
}

func requiredParameters(kind reflect.Type) int {
	if kind.IsVariadic() {
		return kind.NumIn() - 1
	}
	return kind.NumIn()
}

// methodType is without the receiver, and nil for a missing method.
func methodType(receiver reflect.Type, name string) reflect.Type {
	if method := reflect.Zero(receiver).MethodByName(name); method.IsValid() {
		return method.Type()
	}
	return nil
}

func mismatch(name string, found reflect.Type, expected string) error {
	problem := fmt.Sprintf("The Raft has no method %s.", name)
	if found != nil {
		problem = fmt.Sprintf("The Raft's %s has other parameters or results than the course's: it is a %v.", name, found)
	}
	return fmt.Errorf("%s\nAdrift calls it as the course's tests do: %s. Give it that form, or connect the Raft with adrift-rpc.go.", problem, expected)
}
