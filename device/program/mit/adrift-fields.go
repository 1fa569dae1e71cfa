//go:build go1.25

// Finds the fields of a Raft that its interface does not show: by their names, or by arguments such as vote=votedFor.

package main

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// A field is a value within a struct.
type field struct {
	path    string       // such as "log.entries"
	kind    reflect.Type // after all pointers
	offsets []uintptr    // each but the last leads to a pointer
}

// raftFields has the fields that were found, by their purpose.
type raftFields struct {
	of           map[string]*field
	areConfirmed bool
	isComplete   bool // whether all that were found are in use
}

var purposes = []struct {
	name, content string
	pattern       *regexp.Regexp
	fits          func(field) bool
}{
	{"role", "a number or a string", regexp.MustCompile(`(?i)(role|state|status|identity)$`), field.isScalar},
	{"vote", "a number", regexp.MustCompile(`(?i)(^|\.)voted?_?(for|to)?(id)?$`), field.isNumber},
	{"log", "a slice of entries with a term and a command", regexp.MustCompile(``), field.isLog},
	{"commit", "a number", regexp.MustCompile(`(?i)(^|\.)(last)?commit(t?ed)?_?(index|idx|id)?$`), field.isNumber},
}

// findFields guesses the fields if there are no arguments. Otherwise those must name all four.
func findFields(raftType reflect.Type, arguments []string) (raftFields, error) {
	all := fieldsIn(raftType)
	found := raftFields{of: map[string]*field{}, areConfirmed: len(arguments) > 0, isComplete: true}
	for _, purpose := range purposes {
		fitting := slices.DeleteFunc(slices.Clone(all), func(each field) bool { return !purpose.fits(each) })
		at := slices.IndexFunc(fitting, func(each field) bool {
			if found.areConfirmed {
				return slices.Contains(arguments, purpose.name+"="+each.path)
			}
			return purpose.pattern.MatchString(each.path)
		})
		if at >= 0 {
			found.of[purpose.name] = &fitting[at]
		} else if found.areConfirmed {
			var paths []string
			for _, each := range fitting {
				paths = append(paths, each.path)
			}
			return found, fmt.Errorf("%s=FIELD must name a field of Raft that is %s. Those are: %s.", purpose.name, purpose.content, orNone(paths))
		}
	}
	if len(arguments) > len(purposes) {
		return found, fmt.Errorf("Only %s may follow the folder of a Raft.", found.words())
	}
	return found, nil
}

func orNone(paths []string) string {
	if len(paths) == 0 {
		return "none"
	}
	return strings.Join(paths, ", ")
}

// withoutLog returns at most the role and the vote, as guesses.
func (fields raftFields) withoutLog(keepsRest bool) raftFields {
	if !keepsRest {
		return raftFields{}
	}
	return raftFields{of: map[string]*field{"role": fields.of["role"], "vote": fields.of["vote"]}}
}

// describe returns the sentences below the verdict.
func (fields raftFields) describe() string {
	const basis = "The verdict rests on the course's interface"
	switch {
	case fields.areConfirmed:
		return fmt.Sprintf("%s, and on the fields that you have confirmed: %s.", basis, fields.words())
	case !fields.isComplete:
		return basis + " alone. With snapshots and in real time, Adrift does not read the log."
	}
	return fmt.Sprintf("%s alone. For the picture, Adrift has guessed these fields: %s. To have votes and logs checked too, "+
		"correct these four words if needed, and write them after the folder.", basis, fields.words())
}

func (fields raftFields) words() string {
	var words []string
	for _, purpose := range purposes {
		if found := fields.of[purpose.name]; found != nil {
			words = append(words, purpose.name+"="+found.path)
		} else {
			words = append(words, purpose.name+"=?")
		}
	}
	return strings.Join(words, " ")
}

// fieldsIn lists the fields of a struct, and then those of the structs in it, three levels deep.
func fieldsIn(kind reflect.Type) []field {
	all := []field{field{kind: kind, offsets: []uintptr{0}}.resolved()}
	for at := 0; at < len(all); at++ {
		outer := all[at]
		if outer.kind.Kind() != reflect.Struct || strings.Count(outer.path, ".") == 2 || at > 0 && !isOwn(outer.kind, all[0].kind) {
			continue
		}
		for place := range outer.kind.NumField() {
			all = append(all, outer.inner(outer.kind.Field(place)))
		}
	}
	return all[1:]
}

// isOwn excludes other packages' structs, and references back to the top.
func isOwn(kind, top reflect.Type) bool {
	return kind != top && (kind.PkgPath() == top.PkgPath() || kind.Name() == "")
}

func (f field) inner(inner reflect.StructField) field {
	offsets := slices.Clone(f.offsets)
	offsets[len(offsets)-1] += inner.Offset
	return field{strings.TrimPrefix(f.path+"."+inner.Name, "."), inner.Type, offsets}.resolved()
}

// resolved follows a pointer, and looks into an atomic number.
func (f field) resolved() field {
	if f.kind.Kind() == reflect.Pointer {
		f.kind, f.offsets = f.kind.Elem(), append(f.offsets, 0)
	}
	if f.kind.PkgPath() == "sync/atomic" && f.kind.Kind() == reflect.Struct {
		if value, ok := f.kind.FieldByName("v"); ok {
			f.kind = value.Type
			f.offsets[len(f.offsets)-1] += value.Offset
		}
	}
	return f
}

func (f field) isNumber() bool {
	return f.kind.Kind() >= reflect.Int && f.kind.Kind() <= reflect.Uint64
}
func (f field) isScalar() bool { return f.isNumber() || f.kind.Kind() == reflect.String }

func (f field) isLog() bool {
	term, command := f.entryFields()
	return term != nil && command != nil
}

// entryFields returns the fields of a log's entries. The term has that name, or is the only number.
func (f field) entryFields() (term, command *field) {
	if f.kind.Kind() != reflect.Slice {
		return nil, nil
	}
	var numbers []*field
	for _, each := range fieldsIn(f.kind.Elem()) {
		if command == nil && each.kind.Kind() == reflect.Interface && each.kind.NumMethod() == 0 {
			command = &each
		} else if each.isNumber() {
			numbers = append(numbers, &each)
		}
	}
	for _, each := range numbers {
		if name := strings.ToLower(each.path); len(numbers) == 1 || strings.Contains(name, "term") && !strings.Contains(name, "snapshot") {
			return each, command
		}
	}
	return nil, nil
}
