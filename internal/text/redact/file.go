package redact

import (
	"archive/zip"
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"reflect"
	"strings"

	"github.com/goccy/go-yaml"

	"lockchaos/internal/text/input"
)

// ErrFormat is the error for a file in which we cannot tell values from other text, such as the log of an adapter.
var ErrFormat = errors.New("its format cannot be redacted")

// maxUnpacked limits a packed file, and all files of a zip together.
const maxUnpacked input.Limit = 1 << 30

// File redacts a file of a result or of a report. The end of its name tells its format. Data without values keeps its
// bytes, because a simulated replay compares them.
func File(name string, data []byte) ([]byte, error) {
	return FileWith(name, data, func(text []byte) []byte { return text })
}

// FileWith is like File. It first passes the text of the file, or of each file that is packed in it, through edit.
func FileWith(name string, data []byte, edit func(text []byte) []byte) ([]byte, error) {
	switch ending := path.Ext(name); ending {
	case ".json":
		return ofJSON(edit(data))
	case ".jsonl":
		return ofHistory(edit(data))
	case ".yaml":
		return ofYAML(edit(data))
	case ".html", ".md", ".svg", ".xml":
		return []byte(finished(string(edit(data)))), nil
	case ".gz":
		return ofGzip(strings.TrimSuffix(name, ending), data, edit)
	case ".zip":
		return ofZip(data, edit)
	}
	return nil, ErrFormat
}

func ofJSON(data []byte) ([]byte, error) { return changeJSON(data, Value[any]) }

func changeJSON(data []byte, change func(any) any) ([]byte, error) {
	var was any
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	if err := d.Decode(&was); err != nil {
		return nil, err
	}
	now := change(was)
	rest := data[d.InputOffset():]
	if reflect.DeepEqual(was, now) && len(bytes.TrimSpace(rest)) == 0 {
		return data, nil
	}
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	if _, second, isIndented := bytes.Cut(bytes.TrimSpace(data), []byte("\n")); isIndented {
		e.SetIndent("", string(second[:len(second)-len(bytes.TrimLeft(second, " \t"))]))
	}
	err := e.Encode(now)
	return b.Bytes(), err
}

// ofYAML drops the comments, which may quote anything.
func ofYAML(data []byte) ([]byte, error) {
	var was any
	if err := yaml.Unmarshal(data, &was); err != nil {
		return nil, err
	}
	now := Value(was)
	if reflect.DeepEqual(was, now) && !bytes.Contains(data, []byte("#")) {
		return data, nil
	}
	return yaml.Marshal(now)
}

func ofGzip(name string, data []byte, edit func([]byte) []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	was, err := maxUnpacked.Read(r)
	if err != nil {
		return nil, err
	}
	now, err := FileWith(name, was, edit)
	if err != nil {
		return nil, err
	} else if bytes.Equal(was, now) {
		return data, nil
	}
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed) // the level is valid
	_, err = w.Write(now)
	err = cmp.Or(err, w.Close())
	return b.Bytes(), err
}

// ofZip redacts a failure file. It refuses one with any file that File refuses, such as the code of an adapter.
func ofZip(data []byte, edit func([]byte) []byte) ([]byte, error) {
	r, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	z, room := zip.NewWriter(&b), maxUnpacked
	for _, f := range r.File {
		if room -= input.Limit(min(f.UncompressedSize64, uint64(maxUnpacked))); room <= 0 {
			return nil, input.TooLarge(maxUnpacked)
		}
		if err := copyEntry(z, f, edit); err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name, err)
		}
	}
	err = z.Close()
	return b.Bytes(), err
}

func copyEntry(to *zip.Writer, f *zip.File, edit func([]byte) []byte) error {
	if ending := path.Ext(f.Name); ending == ".zip" || ending == ".gz" { // it could contain itself
		return ErrFormat
	}
	r, err := f.Open()
	if err != nil {
		return err
	}
	defer r.Close()
	data, err := io.ReadAll(r) // package zip stops at the size in the header
	if err == nil {
		data, err = FileWith(f.Name, data, edit)
	}
	if err != nil {
		return err
	}
	header := &zip.FileHeader{Name: f.Name, Method: zip.Deflate, Modified: f.Modified}
	header.SetMode(f.Mode())
	w, err := to.CreateHeader(header)
	if err == nil {
		_, err = w.Write(data)
	}
	return err
}
