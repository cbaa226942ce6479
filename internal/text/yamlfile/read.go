package yamlfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"reflect"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"

	"lockchaos/internal/text/input"
)

// Read reads a regular file of at most the maximum size. The error for any other file is an *Error.
func Read(path string) ([]byte, error) {
	source, err := input.Scenario.ReadRegular(path)
	if errors.Is(err, input.TooLarge(input.Scenario)) {
		return nil, tooLarge(path)
	}
	if errors.Is(err, input.ErrIrregular) {
		return nil, &Error{File: path, Message: input.ErrIrregular.Error()}
	}
	return source, err
}

// Content returns the text of a file as input.Text does. Its error is an *Error.
func Content(source []byte, file string) ([]byte, error) {
	text, err := input.Text(source, file)
	if e, ok := errors.AsType[*input.EncodingError](err); ok {
		return nil, &Error{File: file, Line: e.Line, Message: e.Err.Error()}
	}
	return text, err
}

func tooLarge(file string) error {
	return &Error{File: file, Message: input.TooLarge(input.Scenario).Error()}
}

// checkLimits refuses files that the YAML library cannot handle. into may be nil.
func checkLimits(source []byte, file string, into reflect.Type) error {
	if len(source) > int(input.Scenario) {
		return tooLarge(file)
	}
	tokens := lexer.Tokenize(string(source))
	if err := cmp.Or(checkNesting(tokens, file), checkKeys(tokens, source, file)); err != nil {
		return err
	}
	return inspect(tokens, file, into)
}

// Parse decodes a file safely into a pointer, and validates the result. If prepare is not nil, it
// can change the source before the decoding.
func Parse(source []byte, file string, into any, prepare func([]byte) ([]byte, error), validate func() error) error {
	t := reflect.TypeOf(into).Elem()
	return recoverPanic(file, func() (err error) {
		if err = checkLimits(source, file, t); err != nil {
			return err
		}
		defer func(original []byte) { err = blameInvisible(err, original, file) }(source)
		if prepare != nil {
			if source, err = prepare(source); err != nil {
				return err
			}
		}
		if err = decode(source, into); err != nil {
			return locateAll(err, source, file, t)
		}
		return validate()
	})
}

// ReadFile reads a YAML file into a pointer. check then validates the result. It returns the path
// of a wrong value, such as "nodes[2].name", and a message. An empty message means that there is no
// error. Errors about the content are *Error.
func ReadFile(path string, into any, check func() (at, message string)) error {
	source, err := Read(path)
	if err != nil {
		return err
	}
	if source, err = Content(source, path); err != nil {
		return err
	}
	return Parse(source, path, into, nil, func() error {
		if at, message := check(); message != "" {
			return At(source, path, at+": "+message, at)
		}
		return nil
	})
}

// HasKey reports whether a file is a mapping with this key at the top.
func HasKey(source []byte, file, key string) bool {
	found := false
	err := recoverPanic(file, func() error {
		source, err := Content(source, file)
		if err != nil {
			return err
		}
		if err := checkLimits(source, file, nil); err != nil {
			return err
		}
		f, err := parser.ParseBytes(source, 0)
		if err != nil || len(f.Docs) == 0 {
			return err
		}
		if top, ok := f.Docs[0].Body.(ast.MapNode); ok {
			for i := top.MapRange(); i.Next(); {
				found = found || i.Key().String() == key
			}
		}
		return nil
	})
	return found && err == nil
}

// recoverPanic calls f, and turns a panic into an error of the file. The YAML library panics on some
// broken files.
func recoverPanic(file string, f func() error) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = &Error{File: file, Message: escape(fmt.Sprintf("not valid YAML: %v", r))}
		}
	}()
	return f()
}

// maxParts is the maximum number of keys at the top of a file that are read one by one.
const maxParts = 50

// locateAll returns the first error of each key at the top of a file. The decoder stops at the
// first error in the file, so locateAll decodes each key again without the other keys.
func locateAll(err error, source []byte, file string, t reflect.Type) error {
	var all []error
	for _, part := range parts(source) {
		if err := decode(part, reflect.New(t).Interface()); err != nil {
			all = append(all, locate(err, part, file, t))
		}
	}
	if len(all) < 2 {
		return locate(err, source, file, t)
	}
	return errors.Join(all...)
}

// parts returns a copy of a file for each key at the top, with empty lines in place of the other
// keys. It returns nil if the keys cannot be read one by one.
func parts(source []byte) [][]byte {
	f, err := parser.ParseBytes(source, 0)
	if err != nil || len(f.Docs) != 1 || bytes.ContainsRune(source, '*') { // an alias needs its anchor
		return nil
	}
	top, ok := f.Docs[0].Body.(*ast.MappingNode)
	if !ok || top.IsFlowStyle || len(top.Values) > maxParts {
		return nil
	}
	lines := bytes.SplitAfter(source, []byte("\n"))
	var all [][]byte
	for i, v := range top.Values {
		from, to := v.Key.GetToken().Position.Line-1, len(lines)
		if i+1 < len(top.Values) {
			to = top.Values[i+1].Key.GetToken().Position.Line - 1
		}
		all = append(all, append(bytes.Repeat([]byte("\n"), from), bytes.Join(lines[from:to], nil)...))
	}
	return all
}

func decode(source []byte, v any) error {
	d := yaml.NewDecoder(bytes.NewReader(source), yaml.Strict())
	err := d.Decode(v)
	if errors.Is(err, io.EOF) {
		return errors.New("the file is empty")
	}
	if err != nil {
		return err
	}
	var more any
	if err := d.Decode(&more); !errors.Is(err, io.EOF) {
		return errors.New("the file has more than one document (---), expected one")
	}
	return nil
}
