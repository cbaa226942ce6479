package excerpt

// Cut shortens a text to at most this number of characters, with an ellipsis as the last one.
func Cut(text string, most int) string {
	if letters := []rune(text); len(letters) > most {
		return string(letters[:most-1]) + "…"
	}
	return text
}
