package report

// EscapeMarkdown returns a text that shows no markup, link or mention, also in a table.
func EscapeMarkdown(s string) string { return md(s) }
