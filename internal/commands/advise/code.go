package advise

import (
	"embed"
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/text/program"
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

// commitAdvice follows the SQL of each case.
const commitAdvice = "Commit after each call, or after the transaction that a comment names: drivers such as psycopg do not commit by themselves. " +
	"A client that is paused before its commit blocks the others. The next line ends each transaction of your user that is idle for 10 s, on new connections. " +
	"A SELECT also opens a transaction, so first make your program commit before any long work, or choose a time above its longest work: " +
	"ALTER ROLE CURRENT_USER SET idle_in_transaction_session_timeout = '10s';"

// lostCommits is a limit of all SQL.
const lostCommits = "A failover to an asynchronous replica can lose the last commits, and their protection with them."

var fenceLimits = []string{
	"The fence must check reads and writes.",
	"It gets stuck when Redis loses the token counter (docs/fencing.md#repair-a-stuck-fence).",
}

// listing returns the code of a case and its alternative, each with its limits. block formats one file.
func (c Case) listing(block func(language, code string) string) string {
	file := func(language, code string, limits []string) string {
		if language == "sql" {
			limits = append(slices.Clip(limits), lostCommits)
		}
		return block(language, code) + "\n\nLimits of this code:\n\n" + bullets(limits) + "\n"
	}
	text := file(c.Language, c.Code, c.Limits)
	if c.Language == "sql" {
		text += commitAdvice + "\n\n"
	}
	if c.RedisCode != "" {
		text += "Or, if the data is in Redis:\n\n" + file("lua", c.RedisCode, c.RedisLimits)
	}
	if c.fence != "" {
		text += "Only if a write cannot name the version that it has read, use a fence instead:\n\n" + file("sql", c.fence, fenceLimits)
	}
	return text
}

// bullets returns a list for a terminal or a page. Its commands name this program.
func bullets(items []string) (list string) {
	for _, item := range items {
		list += "* " + program.In(item) + "\n"
	}
	return list
}

func (c Case) plainCode() string {
	return c.listing(func(_, code string) string { return code })
}

func (c Case) markdownCode() string {
	return c.listing(func(language, code string) string { return fmt.Sprintf("```%s\n%s\n```", language, code) })
}
