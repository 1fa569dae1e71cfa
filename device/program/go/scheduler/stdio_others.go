//go:build !linux

package scheduler

import (
	"io"
	"os"
)

// Direct saves time only on Linux.
func (Scheduler) Direct(file *os.File) io.ReadWriter {
	return file
}
