package advise

import (
	"embed"
	"fmt"
	"strings"
)

// files holds the code that the guide prints. The tests run it on real servers.
//
//go:embed code
var files embed.FS

// code returns a file without its last line end.
func code(name string) string {
	b, err := files.ReadFile("code/" + name)
	if err != nil {
		panic(err)
	}
	return strings.TrimSuffix(string(b), "\n")
}

// orRedis stands between Case.Code and Case.RedisCode.
const orRedis = "Or, if the data is in Redis:"

// plainCode returns the files of a case for a terminal, each followed by an empty line.
func (c Case) plainCode() string {
	s := c.Code + "\n\n"
	if c.RedisCode != "" {
		s += fmt.Sprintf("%s\n\n%s\n\n", orRedis, c.RedisCode)
	}
	return s
}

// markdownCode is like plainCode, with a code block for each file.
func (c Case) markdownCode() string {
	s := fmt.Sprintf("```%s\n%s\n```\n\n", c.Language, c.Code)
	if c.RedisCode != "" {
		s += fmt.Sprintf("%s\n\n```lua\n%s\n```\n\n", orRedis, c.RedisCode)
	}
	return s
}
