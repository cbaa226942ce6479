package history

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"

	"lockchaos/internal/text/input"
)

// Packed is the file name extension of a packed history.
const Packed = ".gz"

// Pack compresses the file of a history with gzip, and appends Packed to its name. zcat shows its
// text.
func Pack(path string) (err error) {
	from, err := os.Open(path)
	if err != nil {
		return err
	}
	defer from.Close()
	half := path + Packed + ".tmp" // an interrupt must not leave half a history
	to, err := os.OpenFile(half, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	z, _ := gzip.NewWriterLevel(to, gzip.BestSpeed) // the level is valid
	_, err = io.Copy(z, from)
	if err = errors.Join(err, z.Close(), to.Close()); err == nil {
		err = os.Rename(half, path+Packed)
	}
	if err != nil {
		return errors.Join(err, os.Remove(half))
	}
	return os.Remove(path)
}

// OpenText returns the text of the history in a file, packed or not.
func OpenText(path string) (io.ReadCloser, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	br := bufio.NewReaderSize(f, 64<<10)
	text := io.Reader(br)
	if start, _ := br.Peek(2); bytes.Equal(start, []byte{0x1f, 0x8b}) { // the first bytes of every gzip file
		if text, err = gzip.NewReader(br); err != nil {
			return nil, errors.Join(&LineError{path, 1, "", err}, f.Close())
		}
	}
	return struct {
		io.Reader
		io.Closer
	}{input.Decoded(text), f}, nil
}
