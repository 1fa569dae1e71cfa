// The JSON of plain values. It equals that of encoding/json, which the race detector makes several times slower.

package main

import (
	"cmp"
	"reflect"
	"strconv"
	"sync"
)

// encodePlain returns nil unless a value is plain, or points to a plain one.
func encodePlain(value any) []byte {
	const usualLength = 128
	if inner := reflect.Indirect(reflect.ValueOf(value)); inner.IsValid() {
		if appendValue := jsonAppenderOf(inner.Type()); appendValue != nil {
			return appendValue(make([]byte, 0, usualLength), inner)
		}
	}
	return nil
}

// decodePlain returns false if encoding/json must fill the value instead.
func decodePlain(encoded []byte, pointer any) bool {
	value := reflect.Indirect(reflect.ValueOf(pointer))
	return value.CanSet() && jsonAppenderOf(value.Type()) != nil && readPlain(encoded, value)
}

// A jsonAppender adds the JSON of a value to a buffer.
type jsonAppender func(encoded []byte, value reflect.Value) []byte

// jsonAppenders has the result of jsonAppenderOf for each type.
var jsonAppenders sync.Map

// jsonAppenderOf returns nil unless a type is plain: an int, a bool, a string, a Request, or a slice or a struct of plain types.
// It has no exported methods, and no fields that are hidden, embedded or tagged.
func jsonAppenderOf(kind reflect.Type) jsonAppender {
	// A type that contains itself is not plain.
	if known, isKnown := jsonAppenders.LoadOrStore(kind, jsonAppender(nil)); isKnown {
		return known.(jsonAppender)
	}
	created := newJSONAppender(kind)
	jsonAppenders.Store(kind, created)
	return created
}

func newJSONAppender(kind reflect.Type) jsonAppender {
	switch zero := reflect.Zero(kind); {
	case kind == reflect.TypeFor[Request]():
		return func(encoded []byte, value reflect.Value) []byte {
			request, _ := reflect.TypeAssert[Request](value)
			return append(encoded, cmp.Or(request.text, "null")...)
		}
	case reflect.PointerTo(kind).NumMethod() > 0:
		return nil
	case zero.CanInt():
		return func(encoded []byte, value reflect.Value) []byte { return strconv.AppendInt(encoded, value.Int(), 10) }
	case kind.Kind() == reflect.Bool:
		return func(encoded []byte, value reflect.Value) []byte { return strconv.AppendBool(encoded, value.Bool()) }
	case kind.Kind() == reflect.String:
		return func(encoded []byte, value reflect.Value) []byte { return appendJSONText(encoded, value.String()) }
	case kind.Kind() == reflect.Slice:
		return jsonSliceAppender(jsonAppenderOf(kind.Elem()))
	case kind.Kind() == reflect.Struct:
		return jsonStructAppender(kind)
	}
	return nil
}

func jsonSliceAppender(appendElement jsonAppender) jsonAppender {
	if appendElement == nil {
		return nil
	}
	return func(encoded []byte, value reflect.Value) []byte {
		if value.IsNil() {
			return append(encoded, "null"...)
		}
		encoded = append(encoded, '[')
		for at := range value.Len() {
			if at > 0 {
				encoded = append(encoded, ',')
			}
			encoded = appendElement(encoded, value.Index(at))
		}
		return append(encoded, ']')
	}
}

func jsonStructAppender(kind reflect.Type) jsonAppender {
	names, fields := make([]string, kind.NumField()), make([]jsonAppender, kind.NumField())
	for at := range fields {
		field := kind.Field(at)
		names[at], fields[at] = `"`+field.Name+`":`, jsonAppenderOf(field.Type)
		if fields[at] == nil || !field.IsExported() || field.Anonymous || field.Tag != "" {
			return nil
		}
	}
	return func(encoded []byte, value reflect.Value) []byte {
		encoded = append(encoded, '{')
		for at, appendField := range fields {
			if at > 0 {
				encoded = append(encoded, ',')
			}
			encoded = appendField(append(encoded, names[at]...), value.Field(at))
		}
		return append(encoded, '}')
	}
}

// readPlain fills a value of a plain type. It gives up at anything that a jsonAppender would not write.
func readPlain(encoded jsonText, value reflect.Value) bool {
	switch kind := value.Kind(); {
	case !value.IsValid() || len(encoded) == 0:
		return false
	case value.Type() == reflect.TypeFor[Request]():
		value.Set(reflect.ValueOf(encoded.request()))
	case value.CanInt():
		number, err := strconv.ParseInt(string(encoded), 10, value.Type().Bits())
		if err != nil {
			return false
		}
		value.SetInt(number)
	case kind == reflect.Bool && (encoded[0] == 't' || encoded[0] == 'f'):
		value.SetBool(encoded[0] == 't')
	case kind == reflect.String && encoded[0] == '"':
		value.SetString(encoded.text())
	case kind == reflect.Slice && encoded[0] == 'n':
		value.SetZero()
	case kind == reflect.Slice && encoded[0] == '[' && value.IsNil():
		elements := encoded.elements()
		value.Set(reflect.MakeSlice(value.Type(), len(elements), len(elements)))
		for at, element := range elements {
			if !readPlain(element, value.Index(at)) {
				return false
			}
		}
	case kind == reflect.Struct && encoded[0] == '{':
		for name, part := range encoded.fields() {
			if !readPlain(part, value.FieldByName(string(name))) {
				return false
			}
		}
	default:
		return false
	}
	return true
}
