package zookeeper

import (
	"encoding/binary"
	"hash/adler32"
	"os"
	"path/filepath"
	"strconv"
)

// journal reads the transaction log of one member, while the member writes it.
type journal struct {
	dir    string
	name   int64    // number in the name of the current file: its first transaction
	file   *os.File // nil before the first transaction
	offset int64
	last   int64 // the last transaction
}

// transaction is a change that a member has written to its log.
type transaction struct {
	number  int64 // the same at all members, and rising
	session int64
	kind    int32
	path    string // "" if the transaction is not about a node
	data    string // of a new node
}

// Kinds of transactions, as in the class ZooDefs.OpCode.
const (
	kindCreate       = 1
	kindDelete       = 2
	kindCreate2      = 15
	kindCloseSession = -11
)

const (
	fileHeader  = 16 // bytes
	entryHeader = 12 // the checksum and the length of an entry
	entryEnd    = 'B'
)

// read calls handle for each new transaction, in order.
func (j *journal) read(handle func(transaction)) error {
	for {
		next, err := j.newer() // the member no longer writes to the current file if there is a newer one
		if err != nil {
			return err
		}
		for j.file != nil {
			e := j.entry()
			if e == nil {
				break
			}
			if t := parse(e); t.number > j.last {
				j.last = t.number
				handle(t)
			}
		}
		if next == 0 {
			return nil
		}
		j.close()
		if j.file, err = os.Open(filepath.Join(j.dir, prefix+strconv.FormatInt(next, 16))); err != nil {
			return err
		}
		j.name, j.offset = next, fileHeader
	}
}

const prefix = "log."

// newer returns the number of the next file, or 0.
func (j *journal) newer() (int64, error) {
	files, err := filepath.Glob(filepath.Join(j.dir, prefix+"*"))
	var next int64
	for _, f := range files {
		if n, err := strconv.ParseInt(filepath.Ext(f)[1:], 16, 64); err == nil && n > j.name && (next == 0 || n < next) {
			next = n
		}
	}
	return next, err
}

// entry returns the next entry, or nil if the member has not written it completely yet.
func (j *journal) entry() []byte {
	var header [entryHeader]byte
	if _, err := j.file.ReadAt(header[:], j.offset); err != nil {
		return nil
	}
	n := int64(binary.BigEndian.Uint32(header[8:]))
	if n == 0 || n > 1<<24 { // the rest of the file is zeros
		return nil
	}
	e := make([]byte, n+1)
	if _, err := j.file.ReadAt(e, j.offset+entryHeader); err != nil || e[n] != entryEnd || uint64(adler32.Checksum(e[:n])) != binary.BigEndian.Uint64(header[:]) {
		return nil
	}
	j.offset += entryHeader + n + 1
	return e[:n]
}

func (j *journal) close() {
	if j.file != nil {
		_ = j.file.Close()
	}
}

// parse parses an entry: the session (8 bytes), the client's number for the request (4), the
// transaction's number (8), the time (8) and the kind (4). If the transaction creates a znode, its
// path and data follow. If the transaction deletes a znode, only the path follows. Each text comes
// after its length (4).
func parse(e []byte) transaction {
	const head = 32
	if len(e) < head {
		return transaction{}
	}
	t := transaction{
		session: int64(binary.BigEndian.Uint64(e)), number: int64(binary.BigEndian.Uint64(e[12:])), kind: int32(binary.BigEndian.Uint32(e[28:])),
	}
	switch t.kind {
	case kindCreate, kindCreate2:
		path, rest := text(e[head:])
		t.path = path
		t.data, _ = text(rest)
	case kindDelete:
		t.path, _ = text(e[head:])
	}
	return t
}

// text reads a string after its length, which is -1 for no string. It also returns the bytes after
// it.
func text(b []byte) (string, []byte) {
	if len(b) < 4 {
		return "", nil
	}
	n, b := int(int32(binary.BigEndian.Uint32(b))), b[4:]
	n = max(0, min(n, len(b)))
	return string(b[:n]), b[n:]
}
