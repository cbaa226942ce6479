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

// commitAdvice follows the SQL of each case.
const commitAdvice = "Commit after each call, or after the transaction that a comment names: drivers such as psycopg do not commit by themselves. " +
	"A client that is paused before its commit blocks the others. The next line ends each transaction of your user that is idle for 10 s, on new connections. " +
	"A SELECT also opens a transaction, so first make your program commit before any long work, or choose a time above its longest work: " +
	"ALTER ROLE CURRENT_USER SET idle_in_transaction_session_timeout = '10s';"

// listing returns the code of a case and its alternative. block formats one file.
func (c Case) listing(block func(language, code string) string) string {
	parts := []string{block(c.Language, c.Code)}
	if c.Language == "sql" {
		parts = append(parts, commitAdvice)
	}
	if c.RedisCode != "" {
		parts = append(parts, "Or, if the data is in Redis:", block("lua", c.RedisCode))
	}
	if c.fence != "" {
		parts = append(parts, "Only if a write cannot name the version that it has read, use a fence instead. It must check reads and writes, "+
			"and it gets stuck when Redis loses the token counter (docs/fencing.md#repair-a-stuck-fence):", block("sql", c.fence))
	}
	return strings.Join(parts, "\n\n") + "\n\n"
}

func (c Case) plainCode() string {
	return c.listing(func(_, code string) string { return code })
}

func (c Case) markdownCode() string {
	return c.listing(func(language, code string) string { return fmt.Sprintf("```%s\n%s\n```", language, code) })
}
