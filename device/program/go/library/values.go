// How values of the program are encoded.

package main

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"hash/maphash"
	"reflect"
	"strconv"
	"sync"
)

// gobsByPath has the values in interfaces whose types JSON would lose. A path is like ".Entries.3.Command".
type gobsByPath map[string][]byte

// encode returns the JSON of a value of the program, and warns of what this leaves out.
func (n *Node) encode(value any) (json.RawMessage, gobsByPath) {
	if encoded := encodePlain(value); encoded != nil {
		return encoded, nil
	}
	encoded := mustEncode(value)
	if !n.inspect(reflect.TypeOf(value)) {
		return encoded, nil
	}
	var gobs gobsByPath
	visitInterfaces(reflect.ValueOf(value), "", false, func(path string, slot reflect.Value) {
		switch inner := slot.Interface(); inner.(type) {
		case nil, bool, float64, string, []any, map[string]any:
		default:
			var buffer bytes.Buffer
			if err := gob.NewEncoder(&buffer).Encode(&inner); err != nil {
				n.warnOnce(fmt.Sprintf("A %T in an interface arrives without its type. Register it with gob.Register (%v).", inner, err))
				return
			}
			if gobs == nil {
				gobs = gobsByPath{}
			}
			gobs[path] = buffer.Bytes()
		}
	})
	return encoded, gobs
}

// decodeWithGobs is the inverse of encode.
func decodeWithGobs(encoded []byte, gobs gobsByPath, pointer any) {
	if gobs == nil {
		if !decodePlain(encoded, pointer) {
			mustDecode(encoded, pointer)
		}
		return
	}
	// JSON skips an interface that has methods, and reports that as a wrong type.
	if err := json.Unmarshal(encoded, pointer); err != nil && !errors.As(err, new(*json.UnmarshalTypeError)) {
		panic(err)
	}
	visitInterfaces(reflect.ValueOf(pointer), "", true, func(path string, slot reflect.Value) {
		if gobs[path] == nil {
			return
		}
		var inner any
		if err := gob.NewDecoder(bytes.NewReader(gobs[path])).Decode(&inner); err != nil {
			panic(err)
		}
		slot.Set(reflect.ValueOf(inner))
	})
}

// visitInterfaces calls visit with each interface that JSON sends of a value, but not with those within them.
func visitInterfaces(value reflect.Value, path string, mayChange bool, visit func(path string, slot reflect.Value)) {
	switch value.Kind() {
	case reflect.Interface:
		visit(path, value)
	case reflect.Pointer:
		visitInterfaces(value.Elem(), path, mayChange, visit)
	case reflect.Struct:
		for _, field := range sentFieldsOf(value.Type()) {
			visitInterfaces(value.Field(field.Index[0]), path+"."+field.Name, mayChange, visit)
		}
	case reflect.Slice, reflect.Array:
		if value.Type().Elem().Kind() == reflect.Uint8 {
			return
		}
		for at := range value.Len() {
			visitInterfaces(value.Index(at), path+"."+strconv.Itoa(at), mayChange, visit)
		}
	case reflect.Map:
		for _, key := range value.MapKeys() {
			// An element of a map cannot be changed in place.
			element := reflect.New(value.Type().Elem()).Elem()
			element.Set(value.MapIndex(key))
			visitInterfaces(element, fmt.Sprintf("%s.%q", path, fmt.Sprint(key)), mayChange, visit)
			if mayChange {
				value.SetMapIndex(key, element)
			}
		}
	}
}

// digestOf hashes what JSON sends of a value. It calls no code of the program, and so skips a struct that encodes itself.
func digestOf(value reflect.Value) (digest uint64) {
	const prime = 1099511628211
	switch kind := value.Kind(); {
	case kind == reflect.Pointer || kind == reflect.Interface:
		return digestOf(value.Elem())
	case kind == reflect.Struct:
		for _, field := range sentFieldsOf(value.Type()) {
			digest = digest*prime + digestOf(value.Field(field.Index[0]))
		}
	case kind == reflect.Slice && value.Type().Elem().Kind() == reflect.Uint8:
		return maphash.Bytes(digestSeed, value.Bytes())
	case kind == reflect.Slice || kind == reflect.Array:
		for at := range value.Len() {
			digest = digest*prime + digestOf(value.Index(at))
		}
	case kind == reflect.Map:
		for key, element := range value.Seq2() {
			digest += digestOf(key)*prime + digestOf(element)
		}
	case kind == reflect.String:
		return maphash.String(digestSeed, value.String())
	case value.CanInt() || value.CanUint():
		return uint64(wholeNumber(value))
	}
	return digest
}

var (
	digestSeed = maphash.MakeSeed()
	sentFields sync.Map // the result of sentFieldsOf for each type
)

func sentFieldsOf(kind reflect.Type) (fields []reflect.StructField) {
	if known, isKnown := sentFields.Load(kind); isKnown {
		return known.([]reflect.StructField)
	}
	for at := 0; at < kind.NumField() && !encodesItself(kind); at++ {
		field := kind.Field(at)
		if (field.IsExported() || field.Anonymous && field.Type.Kind() == reflect.Struct) && field.Tag.Get("json") != "-" {
			fields = append(fields, field)
		}
	}
	sentFields.Store(kind, fields)
	return fields
}

func encodesItself(kind reflect.Type) bool {
	return reflect.PointerTo(kind).Implements(reflect.TypeFor[json.Marshaler]())
}

// checkedTypes has the result of inspect for each type.
var checkedTypes sync.Map

// inspect warns of the fields that JSON leaves out, and returns whether a type contains an interface.
func (n *Node) inspect(kind reflect.Type) (hasInterface bool) {
	if kind == nil {
		return false
	}
	// A type that contains itself counts as one with an interface, which only costs time.
	if known, isChecked := checkedTypes.LoadOrStore(kind, true); isChecked {
		return known.(bool)
	}
	switch kind.Kind() {
	case reflect.Interface:
		hasInterface = true
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		hasInterface = n.inspect(kind.Elem())
	case reflect.Struct:
		for at := 0; at < kind.NumField() && !encodesItself(kind); at++ {
			if field := kind.Field(at); field.IsExported() || field.Anonymous {
				hasInterface = n.inspect(field.Type) || hasInterface
			} else {
				n.warnOnce(fmt.Sprintf("The field %s of %v is neither sent nor saved, because it begins with a small letter.", field.Name, kind))
			}
		}
	}
	checkedTypes.Store(kind, hasInterface)
	return hasInterface
}

func mustEncode(value any) []byte {
	encoded, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return encoded
}

func mustDecode(encoded []byte, value any) {
	if err := json.Unmarshal(encoded, value); err != nil {
		panic(err)
	}
}
