// Package yamlfile reads YAML files safely. Its errors name the line of the file.
package yamlfile

import (
	"encoding"
	"fmt"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
)

// Text passes the text of a scalar to u. If u returns an error, Text adds the place of the node.
func Text(n ast.Node, u encoding.TextUnmarshaler) error {
	s, ok := n.(ast.ScalarNode)
	if !ok {
		return at(n, fmt.Sprintf("expected a word, not a %s", n.Type()))
	}
	value := s.GetValue()
	switch n := n.(type) {
	case *ast.LiteralNode: // the value of n itself would include the | or >
		value = strings.TrimSuffix(n.Value.Value, "\n")
	case *ast.FloatNode: // do not accept 5.0 for 5
		value = n.Token.Value
	}
	if err := u.UnmarshalText([]byte(fmt.Sprint(value))); err != nil {
		return at(n, err.Error())
	}
	return nil
}

func at(n ast.Node, message string) error {
	return &yaml.SyntaxError{Message: message, Token: n.GetToken()}
}
