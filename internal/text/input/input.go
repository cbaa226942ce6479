// Package input reads the files of users within fixed limits, so that no file can exhaust the memory.
// docs/limits.md lists the limits.
package input

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// Limit is the largest size of one kind of file, in bytes.
type Limit int

// The kinds of files.
const (
	Secret      Limit = 64 << 10  // a token or a password
	YAML        Limit = 64 << 10  // one entry of a register
	Scenario    Limit = 512 << 10 // also a suite or a cluster file; a round of random faults has hundreds of them
	Source      Limit = 1 << 20
	Certificate Limit = 4 << 20
	Register    Limit = 4 << 20
	LockFile    Limit = 32 << 20 // of a package manager
	Times       Limit = 256 << 20
	Result      Limit = 256 << 20 // a JSON file of saved results
)

// TooLarge is the error for a file beyond this limit.
type TooLarge Limit

func (e TooLarge) Error() string {
	if e < 1<<20 {
		return fmt.Sprintf("the file is larger than %d KiB", e>>10)
	}
	return fmt.Sprintf("the file is larger than %d MiB", e>>20)
}

// ErrIrregular is the error for a folder, a pipe or a device.
var ErrIrregular = errors.New("not a regular file")

// ReadRegular is ReadFile for a regular file only. It never waits for the writer of a pipe.
func (l Limit) ReadRegular(path string) ([]byte, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil, &fs.PathError{Op: "read", Path: path, Err: ErrIrregular}
	}
	return l.ReadFile(path)
}

// ReadFile reads a file, a pipe or a device. Each error is a *fs.PathError.
func (l Limit) ReadFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := l.Read(f)
	if errors.Is(err, TooLarge(l)) {
		err = &fs.PathError{Op: "read", Path: path, Err: err}
	}
	return b, err
}

// maxPart is the largest piece in which a stream of unknown size is read.
const maxPart = 4 << 20

// Read reads r to its end. It refuses a regular file by its size, and a stream at the first byte too many.
// Unlike io.ReadAll, it copies neither a regular file nor a stream that it refuses.
func (l Limit) Read(r io.Reader) ([]byte, error) {
	size := Size(r)
	if size > int64(l) {
		return nil, TooLarge(l)
	}
	var parts [][]byte
	part, left := Make[byte](int(size)+bytes.MinRead), int(l)
	for {
		n, err := r.Read(part[len(part):min(cap(part), len(part)+left+1)])
		part, left = part[:len(part)+n], left-n
		switch {
		case left < 0:
			return nil, TooLarge(l)
		case err == io.EOF && parts == nil:
			return part, nil
		case err == io.EOF:
			whole := Make[byte](int(l) - left)
			for _, p := range append(parts, part) {
				whole = append(whole, p...)
			}
			return whole, nil
		case err != nil:
			return nil, err
		case len(part) == cap(part):
			parts, part = append(parts, part), Make[byte](min(2*len(part), maxPart))
		}
	}
}

// ReadLine reads a line, including its newline. If the line has more than most bytes, it returns those and the error tooLong.
// The result may be a part of br's buffer, so use it before the next read.
func ReadLine(br *bufio.Reader, most int, tooLong error) ([]byte, error) {
	var line []byte
	for {
		part, err := br.ReadSlice('\n')
		if err == nil && line == nil {
			return part, nil
		}
		line = append(line, part...)
		if len(line) > most {
			return line[:most], tooLong
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return line, err
		}
	}
}

// Size returns the size of a regular file, and 0 for any other reader.
func Size(r io.Reader) int64 {
	f, ok := r.(fs.File)
	if !ok {
		return 0
	}
	info, err := f.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return 0
	}
	return info.Size()
}

// RealPath returns the absolute path of a file, without symbolic links.
func RealPath(path string) (string, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(path)
}
