package distribution

import "fmt"

// file reads nothing in a browser, which keeps the readers out of the playground's download.
func file(string) (Law, error) {
	return Law{}, fmt.Errorf("a browser has no files; expected %s", Forms)
}
