// Compares how the library reads and writes messages with encoding/json. It panics at the first difference.

package main

import (
	"encoding/json"
	"fmt"
	"reflect"
)

var texts = []string{"", "plain", `a "quoted" word`, `\`, `\"`, "line\nbreak", `},{"type":"x"]`, "größer 😀 \u2028", "<&>", " a: b, "}

func main() {
	count := 0
	for _, text := range texts {
		values := []any{nil, true, -7, 1.5, text, []any{}, []any{text, []int{1}}, map[string]any{}, map[string]any{text: text, "type": "inner"}}
		for _, value := range values {
			for _, indent := range []string{"", "\t"} {
				compareCall(text, mustEncode(value), indent)
				compareRequest(text, value, indent)
				count++
			}
		}
	}
	expectEqual(jsonText("null").request(), Request{})
	fmt.Println(count, "messages")
}

func compareCall(text string, args json.RawMessage, indent string) {
	sent := rpcBody{kind: text, id: 1 << 60, inReplyTo: 3, args: args, reply: args, gobs: gobsByPath{text: {1}}, code: 13, text: text}
	fields := map[string]any{"type": text, "msg_id": 1 << 60, "in_reply_to": 3, "args": args, "reply": args, "gobs": sent.gobs, "code": 13, "text": text}
	expectEqual(decoded(sent.encoded()), decoded(mustEncode(fields)))

	got := lineOf(map[string]any{"src": text, "body": fields, "at": 12, "poll": 30}, indent).message()
	expectEqual([]any{decoded(got.body.args), decoded(got.body.reply)}, []any{decoded(args), decoded(args)})
	got.body.args, got.body.reply, got.body.code = args, args, sent.code
	expectEqual(got, incoming{src: text, atMs: 12, pollMs: 30, body: sent})
}

func compareRequest(text string, value any, indent string) {
	line := lineOf(map[string]any{"src": text, "body": map[string]any{"type": "cas", "key": 4, "value": value, "to": -1}}, indent)
	got := line.request()
	expectEqual(decoded(mustEncode(got)), decoded(line))
	number, _ := value.(int)
	expectEqual(got, Request{Client: text, Type: "cas", Key: 4, Value: number, To: -1, text: got.text})
}

func lineOf(message any, indent string) jsonText {
	if indent == "" {
		return mustEncode(message)
	}
	line, _ := json.MarshalIndent(message, "", indent)
	return line
}

func decoded(encoded []byte) (value any) {
	mustDecode(encoded, &value)
	return value
}

func expectEqual(got, wanted any) {
	if !reflect.DeepEqual(got, wanted) {
		panic(fmt.Sprintf("%#v differs from %#v", got, wanted))
	}
}
