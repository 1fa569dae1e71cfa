// The JSON around the program's values. encoding/json would read each message several times, and the race detector makes that slow.

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"iter"
	"strconv"
	"strings"
)

// jsonText is valid JSON.
type jsonText []byte

type incoming struct {
	src        string
	atMs       int64
	delayMsMax int64 // how long a goroutine may be delayed in this turn
	pollMs     int64 // how late the next turn may be
	body       rpcBody
}

// rpcBody is the body of a call, of its reply, or of an error.
type rpcBody struct {
	kind          string
	id, inReplyTo int64
	args, reply   []byte // JSON
	gobs          gobsByPath
	code          int64
	text          string
}

// message leaves a field empty if a client's request uses its name for another type.
func (line jsonText) message() (message incoming) {
	for name, value := range line.fields() {
		switch string(name) {
		case "src":
			message.src = value.text()
		case "at":
			message.atMs = value.number()
		case "delay_max":
			message.delayMsMax = value.number()
		case "poll":
			message.pollMs = value.number()
		case "body":
			message.body = value.body()
		}
	}
	return message
}

func (object jsonText) body() (body rpcBody) {
	for name, value := range object.fields() {
		switch string(name) {
		case "type":
			body.kind = value.text()
		case "msg_id":
			body.id = value.number()
		case "in_reply_to":
			body.inReplyTo = value.number()
		case "args":
			body.args = value
		case "reply":
			body.reply = value
		case "gobs":
			var gobs gobsByPath
			_ = json.Unmarshal(value, &gobs)
			body.gobs = gobs
		case "text":
			body.text = value.text()
		}
	}
	return body
}

// encoded returns the JSON of a body.
func (body rpcBody) encoded() json.RawMessage {
	const usualExtra = 100
	object := make([]byte, 0, len(body.args)+len(body.reply)+usualExtra)
	object = appendJSONText(append(object, `{"type":`...), body.kind)
	if body.id != 0 {
		object = strconv.AppendInt(append(object, `,"msg_id":`...), body.id, 10)
	}
	if body.inReplyTo != 0 {
		object = strconv.AppendInt(append(object, `,"in_reply_to":`...), body.inReplyTo, 10)
	}
	if body.args != nil {
		object = append(append(object, `,"args":`...), body.args...)
	}
	if body.reply != nil {
		object = append(append(object, `,"reply":`...), body.reply...)
	}
	if body.gobs != nil {
		object = append(append(object, `,"gobs":`...), mustEncode(body.gobs)...)
	}
	if body.code != 0 {
		object = fmt.Appendf(object, `,"code":%d,"text":%s`, body.code, mustEncode(body.text))
	}
	return append(object, '}')
}

// fields yields the name of each field of an object, and the JSON of its value.
func (object jsonText) fields() iter.Seq2[jsonText, jsonText] {
	return func(yield func(name, value jsonText) bool) {
		for at := bytes.IndexByte(object, '{'); at >= 0 && at < len(object) && object[at] != '}'; {
			colon := object.endOfValue(at + 1)
			if colon == len(object) || object[colon] != ':' {
				return
			}
			end := object.endOfValue(colon + 1)
			if !yield(object[at+1:colon].trimmed('"'), object[colon+1:end].trimmed(' ')) {
				return
			}
			at = end
		}
	}
}

// elements returns the JSON of each element of an array.
func (array jsonText) elements() (elements []jsonText) {
	for at := 1; at < len(array)-1; {
		end := array.endOfValue(at)
		elements, at = append(elements, array[at:end].trimmed(' ')), end+1
	}
	return elements
}

// endOfValue returns the position of the colon, comma or bracket that follows the value at a position.
//
//go:norace
func (encoded jsonText) endOfValue(at int) int {
	for depth, isInText := 0, false; at < len(encoded); at++ {
		switch sign := encoded[at]; {
		case sign == '\\':
			at++
		case sign == '"':
			isInText = !isInText
		case isInText:
		case sign == '{' || sign == '[':
			depth++
		case depth == 0 && (sign == ':' || sign == ',' || sign == '}' || sign == ']'):
			return at
		case sign == '}' || sign == ']':
			depth--
		}
	}
	return len(encoded)
}

// trimmed removes white space and one other sign from both ends.
//
//go:norace
func (text jsonText) trimmed(other byte) jsonText {
	for len(text) > 0 && (text[0] <= ' ' || text[0] == other) {
		text = text[1:]
	}
	for len(text) > 0 && (text[len(text)-1] <= ' ' || text[len(text)-1] == other) {
		text = text[:len(text)-1]
	}
	return text
}

// number returns 0 for all but a whole number.
func (value jsonText) number() int64 {
	if number, err := strconv.ParseInt(string(value), 10, 64); err == nil {
		return number
	}
	return 0
}

// text returns "" for all but a string.
func (value jsonText) text() string {
	if len(value) >= 2 && value[0] == '"' && bytes.IndexByte(value, '\\') < 0 {
		return string(value[1 : len(value)-1])
	}
	var text string
	_ = json.Unmarshal(value, &text)
	return text
}

func appendJSONText(encoded []byte, text string) []byte {
	if strings.ContainsFunc(text, func(sign rune) bool { return sign < ' ' || sign > '~' || sign == '"' || sign == '\\' }) {
		return append(encoded, mustEncode(text)...)
	}
	return append(append(append(encoded, '"'), text...), '"')
}
