//go:build go1.25

// Arguments and replies as JSON that people can read, with the rules of gob, which the course's calls use.
//
// Structs, pointers, slices, integers, booleans and strings follow those rules here, since a new gob decoder for each message
// would cost more than all else. Other values go through gob itself.

package main

import (
	"bytes"
	"encoding"
	"encoding/base64"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"unicode/utf8"
)

// wire is a value in a message. To receive one, Value is a pointer.
type wire struct{ Value any }

func (w wire) MarshalJSON() ([]byte, error) {
	return appendValue(nil, reflect.ValueOf(w.Value), false), nil
}

func (w wire) UnmarshalJSON(encoded []byte) error {
	decoder := json.NewDecoder(bytes.NewReader(encoded))
	decoder.UseNumber()
	var tree any
	err := decoder.Decode(&tree)
	if err == nil && w.Value != nil {
		fill(reflect.ValueOf(w.Value), tree, false)
	}
	return err
}

func appendValue(text []byte, value reflect.Value, isField bool) []byte {
	for value.Kind() == reflect.Pointer && !value.IsNil() {
		value = value.Elem()
	}
	switch kind := value.Kind(); {
	case kind == reflect.Invalid || kind == reflect.Pointer && !isField:
		panic("gob cannot send a nil pointer as arguments, or in a slice")
	case kind == reflect.Pointer || kind == reflect.Interface && value.IsNil():
		return append(text, "null"...)
	case hasOwnGob(value.Type()):
	case kind == reflect.Bool:
		return strconv.AppendBool(text, value.Bool())
	case value.CanInt():
		return strconv.AppendInt(text, value.Int(), 10)
	case value.CanUint():
		return strconv.AppendUint(text, value.Uint(), 10)
	case kind == reflect.String && utf8.ValidString(value.String()):
		return append(text, mustEncode(value.String())...)
	case kind == reflect.Interface && value.Elem().Type() == reflect.TypeFor[string]() && utf8.ValidString(value.Elem().String()):
		return appendValue(text, value.Elem(), false)
	case kind == reflect.Slice && value.Type().Elem().Kind() == reflect.Uint8:
		return append(base64.StdEncoding.AppendEncode(append(text, '"'), value.Bytes()), '"')
	case kind == reflect.Slice:
		text = append(text, '[')
		for at := range value.Len() {
			text = append(appendValue(text, value.Index(at), false), ',')
		}
		return append(bytes.TrimSuffix(text, []byte{','}), ']')
	case kind == reflect.Struct:
		return appendStruct(text, value)
	}
	return appendGob(text, value)
}

func appendStruct(text []byte, value reflect.Value) []byte {
	text = append(text, '{')
	for at := range value.NumField() {
		if field := value.Type().Field(at); field.IsExported() && field.Type.Kind() != reflect.Chan && field.Type.Kind() != reflect.Func {
			text = append(append(append(text, '"'), field.Name...), `":`...)
			text = append(appendValue(text, value.Field(at), true), ',')
		}
	}
	if value.NumField() > 0 && text[len(text)-1] == '{' {
		panic(fmt.Sprintf("gob cannot send %v, which has no exported fields. Begin their names with capitals", value.Type()))
	}
	return append(bytes.TrimSuffix(text, []byte{','}), '}')
}

func hasOwnGob(kind reflect.Type) bool {
	pointer := reflect.PointerTo(kind)
	return pointer.Implements(reflect.TypeFor[gob.GobEncoder]()) || pointer.Implements(reflect.TypeFor[encoding.BinaryMarshaler]())
}

// boxed returns a pointer to a struct whose only field has this value, so that gob treats the value as a field.
func boxed(value reflect.Value) reflect.Value {
	box := reflect.New(reflect.StructOf([]reflect.StructField{{Name: "Value", Type: value.Type()}}))
	box.Elem().Field(0).Set(value)
	return box
}

func appendGob(text []byte, value reflect.Value) []byte {
	var encoded bytes.Buffer
	if err := gob.NewEncoder(&encoded).EncodeValue(boxed(value)); err != nil {
		panic(err)
	}
	return append(text, mustEncode(map[string]any{"type": fmt.Sprintf("%T", value.Interface()), "gob": encoded.Bytes()})...)
}

// fill decodes into a value. gob does not send a field that is zero or empty, so such a field keeps what it had.
func fill(value reflect.Value, tree any, isField bool) {
	if list, isList := tree.([]any); isField && isList && len(list) == 0 {
		return
	}
	if isField && (tree == nil || tree == false || tree == json.Number("0") || tree == "" && value.Kind() != reflect.Interface) {
		return
	}
	for ; value.Kind() == reflect.Pointer; value = value.Elem() {
		if value.IsNil() {
			value.Set(reflect.New(value.Type().Elem()))
		}
	}
	switch tree := tree.(type) {
	case nil:
		value.SetZero()
	case bool:
		value.SetBool(tree)
	case json.Number:
		if value.CanUint() {
			value.SetUint(must(strconv.ParseUint(string(tree), 10, 64)))
		} else {
			value.SetInt(must(tree.Int64()))
		}
	case string:
		if value.Kind() == reflect.Slice {
			value.SetBytes(append(value.Bytes()[:0], must(base64.StdEncoding.DecodeString(tree))...))
		} else {
			value.Set(reflect.ValueOf(tree).Convert(value.Type()))
		}
	case []any:
		if value.Cap() < len(tree) {
			value.Set(reflect.MakeSlice(value.Type(), len(tree), len(tree)))
		}
		value.SetLen(len(tree))
		for at, item := range tree {
			fill(value.Index(at), item, false)
		}
	case map[string]any:
		fillFromObject(value, tree)
	}
}

func fillFromObject(value reflect.Value, object map[string]any) {
	if encoded, isGob := object["gob"].(string); isGob {
		box := boxed(value)
		if err := gob.NewDecoder(bytes.NewReader(must(base64.StdEncoding.DecodeString(encoded)))).DecodeValue(box); err != nil {
			panic(err)
		}
		value.Set(box.Elem().Field(0))
		return
	}
	for at := range value.NumField() {
		fill(value.Field(at), object[value.Type().Field(at).Name], true)
	}
}

func must[Value any](value Value, err error) Value {
	if err != nil {
		panic(err)
	}
	return value
}
