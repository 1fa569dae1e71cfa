// Sends values through gob and through adrift-wire.go, into a fresh and into a used variable, and prints each difference.
package main

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"time"
)

type Kind uint8

type Inner struct {
	Term    int
	Command any
	hidden  int
}

type Unregistered struct{ Term int }

type Sample struct {
	Inner
	Big      uint64
	Ok       bool
	Name     string `json:"-"`
	Kind     Kind
	Data     []byte
	Entries  []Inner
	Pointers []*Inner
	Nested   [][]int
	Count    *int
	Next     *Inner
	Table    map[Unregistered]int
	Pair     [2]int
	Share    float64
	At       time.Time
	Done     chan bool
}

func full() *Sample {
	count := 4
	return &Sample{Inner{-1, "x", 2}, math.MaxUint64, true, "é\"<", 3, []byte{0, 255}, []Inner{{1, 2, 3}, {4, Inner{Term: 5}, 6}},
		[]*Inner{{Term: 7}}, [][]int{{1, 2}, {3}}, &count, &Inner{Term: 8}, map[Unregistered]int{{1}: 2}, [2]int{1, 2}, 0.5, time.Unix(9, 0).UTC(), nil}
}

func mustEncode(value any) []byte { return must(json.Marshal(value)) }

func throughGob(value any, into *Sample) {
	var stream bytes.Buffer
	must(0, gob.NewEncoder(&stream).Encode(value))
	must(0, gob.NewDecoder(&stream).Decode(into))
}

func throughWire(value any, into *Sample) {
	must(0, json.Unmarshal(mustEncode(wire{value}), &wire{into}))
}

// arrival returns nil if the value is refused.
func arrival(send func(any, *Sample), value any, into *Sample) (arrived *Sample) {
	defer func() { _ = recover() }()
	send(value, into)
	return into
}

func main() {
	gob.Register(Inner{})
	values := []any{
		full(), *full(), Sample{}, (*Sample)(nil),
		Sample{Data: []byte{}, Entries: []Inner{}, Table: map[Unregistered]int{}, Count: new(int), Next: &Inner{}, Done: make(chan bool)},
		Sample{Entries: []Inner{{}}, Pointers: []*Inner{{}}, Nested: [][]int{{0}, {}, nil}, Data: []byte{1}},
		Sample{Name: "\xff", Inner: Inner{Command: "\xfe"}}, Sample{Inner: Inner{Command: ""}}, Sample{Inner: Inner{Command: 0}},
		Sample{Pointers: []*Inner{nil}}, Sample{Inner: Inner{Command: Unregistered{}}}, struct{ hidden int }{},
	}
	for at, value := range values {
		for _, target := range []func() *Sample{full, func() *Sample { return &Sample{} }} {
			if due, got := arrival(throughGob, value, target()), arrival(throughWire, value, target()); !reflect.DeepEqual(due, got) {
				fmt.Printf("value %d: gob has %+v, but wire %+v\n", at, due, got)
			}
		}
	}
	fmt.Printf("%s\n", mustEncode(wire{[]Inner{{0, "x", 1}}}))
}
