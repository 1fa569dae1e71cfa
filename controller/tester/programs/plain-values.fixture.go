// Compares the library's JSON of plain values with that of encoding/json.

package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math"
	"reflect"
	"time"
)

type term int8

type entry struct {
	Term    term
	Command Request
}

type state struct {
	Name   string
	Index  int64
	IsDone bool
	Log    []entry
	Rows   [][]string
	Empty  struct{}
}

type tree struct{ Children []tree }

func main() {
	request := jsonText(`{"src":"c1","body":{"type":"write","key":1,"value":"],\"}","msg_id":2}}`).request()
	plain := []any{
		state{},
		&state{Log: []entry{}, Rows: [][]string{nil, {}, {"", "a,b", "]"}}},
		state{Name: "\"\\\n\x00\x7f é \u2028 \xff", Index: math.MinInt64, IsDone: true, Log: []entry{{-128, request}, {}}},
		request, 7, "text", []bool{true, false},
	}
	for _, value := range plain {
		if own, wanted := encodePlain(value), mustEncode(value); string(own) != string(wanted) {
			log.Fatalf("wrote %s instead of %s", own, wanted)
		}
		decoded := reflect.New(reflect.Indirect(reflect.ValueOf(value)).Type()).Interface()
		if !decodePlain(mustEncode(value), decoded) {
			log.Fatalf("gave up at %s", mustEncode(value))
		}
		compareDecoding(string(mustEncode(value)), func() any { return reflect.New(reflect.TypeOf(decoded).Elem()).Interface() })
	}

	others := []any{
		nil, (*state)(nil), 1.5, []byte("a"), []any{1}, map[string]int{}, json.Number("1"), time.Time{}, tree{},
		struct{ entry }{}, struct{ hidden int }{}, struct{ Next *entry }{},
		struct {
			Name string `json:"name"`
		}{},
	}
	for _, value := range others {
		if own := encodePlain(value); own != nil {
			log.Fatalf("took a %T for plain, and wrote %s", value, own)
		}
	}

	texts := []string{
		`{}`, `null`, `[]`, `{"name":"a"}`, `{"N\u0061me":"a"}`, `{"Other":1,"Index":2}`, ` { "Index" : 1 , "Rows" : [ [ ] , [ "a" ] ] } `,
		`{"Rows":[["a"],[ ]]}`, `{"Name":null,"Index":null,"IsDone":null,"Log":null,"Empty":null}`, `{"Index":1.5}`, `{"Index":"1"}`,
		`{"Name":1}`, `{"IsDone":0}`, `{"Log":{}}`, `{"Log":[{"Term":128}]}`, `{"Log":[{"Command":null},null]}`,
	}
	for _, text := range texts {
		compareDecoding(text, func() any { return new(state) })
		compareDecoding(text, func() any { return &state{Name: "old", Index: 9, IsDone: true, Log: []entry{{1, request}}} })
	}
	fmt.Println(len(plain)+len(others)+len(texts), "values")
}

// compareDecoding fills one new value as the library does, and another with encoding/json alone.
func compareDecoding(text string, create func() any) {
	own, wanted := create(), create()
	isRead := decodePlain([]byte(text), own) || json.Unmarshal([]byte(text), own) == nil
	isValid := json.Unmarshal([]byte(text), wanted) == nil
	if isRead != isValid || !reflect.DeepEqual(own, wanted) {
		log.Fatalf("read %s as %+v instead of %+v", text, own, wanted)
	}
}
