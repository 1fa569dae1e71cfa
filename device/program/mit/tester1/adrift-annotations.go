//go:build go1.25

// Package tester stands in for the course's package tester1.
package tester

// Annotations are for the course's own timeline, so they have no effect here.

func Annotate(...any)                         {}
func AnnotatePoint(...any)                    {}
func AnnotatePointColor(...any)               {}
func AnnotateInterval(...any)                 {}
func AnnotateIntervalColor(...any)            {}
func AnnotateContinuous(...any)               {}
func AnnotateContinuousColor(...any)          {}
func AnnotateContinuousEnd(...any)            {}
func AnnotateInfo(...any)                     {}
func AnnotateInfoInterval(...any)             {}
func PostAnnotatorInfoInterval(...any)        {}
func AnnotateTest(...any)                     {}
func AnnotateCheckerBegin(...any)             {}
func AnnotateCheckerEnd(...any)               {}
func AnnotateCheckerSuccess(...any)           {}
func AnnotateCheckerFailure(...any)           {}
func AnnotateCheckerNeutral(...any)           {}
func AnnotateCheckerFailureBeforeExit(...any) {}
func AnnotateConnection(...any)               {}
func AnnotateTwoPartitions(...any)            {}
func AnnotateClearFailure(...any)             {}
func AnnotateShutdown(...any)                 {}
func AnnotateShutdownAll(...any)              {}
func AnnotateRestart(...any)                  {}
func AnnotateRestartAll(...any)               {}
func SetAnnotationFinalized(...any)           {}
func GetAnnotateTimestamp() int64             { return 0 }
func GetAnnotatorTimestamp() int64            { return 0 }
func GetAnnotationFinalized() bool            { return false }

const (
	COLOR_INFO, COLOR_NEUTRAL, COLOR_SUCCESS, COLOR_FAILURE, COLOR_FAULT, COLOR_USER = "info", "neutral", "success", "failure", "fault", "user"
	TAG_CHECKER, TAG_PARTITION, TAG_INFO                                             = "checker", "partition", "info"
)
