//go:build go1.25

package scheduler

import (
	"io"
	"os"
	"syscall"
	"unsafe"
)

// Direct returns a file whose system calls bypass Go's scheduler. Between two turns no goroutine has anything to do, and waking
// Go's monitor thread for each turn would cost nearly a tenth of all CPU time.
func (Scheduler) Direct(file *os.File) io.ReadWriter {
	return directFile{file, file.Fd()}
}

type directFile struct {
	file       *os.File
	descriptor uintptr
}

func (f directFile) Read(buffer []byte) (int, error) {
	if length := f.call(syscall.SYS_READ, buffer); length > 0 {
		return length, nil
	}
	return f.file.Read(buffer)
}

func (f directFile) Write(data []byte) (int, error) {
	length := f.call(syscall.SYS_WRITE, data)
	if length == len(data) {
		return length, nil
	}
	rest, err := f.file.Write(data[length:])
	return length + rest, err
}

// call returns 0 after an error, which the ordinary call then meets too, or overcomes.
func (f directFile) call(number uintptr, buffer []byte) int {
	length, _, err := syscall.RawSyscall(number, f.descriptor, uintptr(unsafe.Pointer(unsafe.SliceData(buffer))), uintptr(len(buffer)))
	if err != 0 {
		return 0
	}
	return int(length)
}
