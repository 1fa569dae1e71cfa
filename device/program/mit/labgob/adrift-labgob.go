//go:build go1.25

// Package labgob stands in for the course's package of this name, whose global lock would hide data races.
package labgob

import (
	"encoding/gob"
	"io"
)

type (
	LabEncoder = gob.Encoder
	LabDecoder = gob.Decoder
)

func NewEncoder(to io.Writer) *LabEncoder   { return gob.NewEncoder(to) }
func NewDecoder(from io.Reader) *LabDecoder { return gob.NewDecoder(from) }
func Register(value any)                    { gob.Register(value) }
func RegisterName(name string, value any)   { gob.RegisterName(name, value) }
