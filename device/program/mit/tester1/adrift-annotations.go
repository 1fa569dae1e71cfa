//go:build go1.25

// Package tester stands in for the course's package tester1.
package tester

// Annotations are for the course's own timeline, so they have no effect here.

func Annotate(...any)                {}
func AnnotatePointColor(...any)      {}
func AnnotateInterval(...any)        {}
func AnnotateIntervalColor(...any)   {}
func AnnotateContinuous(...any)      {}
func AnnotateContinuousColor(...any) {}
func AnnotateContinuousEnd(...any)   {}
func AnnotateInfo(...any)            {}
func AnnotateInfoInterval(...any)    {}
func GetAnnotateTimestamp() int64    { return 0 }
