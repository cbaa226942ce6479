package redact

import (
	"cmp"
	"strings"
	"testing"

	"github.com/google/shlex"

	"lockchaos/internal/text/program"
)

// Each % marks a value.
var commands = map[string]string{
	"python3 my_lock.py --token s3 --pin=s3 -ps3 -p s3 s3 --fair":   "python3 my_lock.py --token % --pin=% % -p % % --fair",
	"env A=s3 PYTHONPATH=src venv/bin/python -u -m app.lock s3":     "env A=% PYTHONPATH=src venv/bin/python -u -m app.lock %",
	"env -i A=s3 B=s3 ./host.sh s3":                                 "env -i % % ./host.sh %",
	"java -Xmx64m -Dpassword=s3 -XX:+UseSerialGC -cp a:b/* Main s3": "java -Xmx64m -Dpassword=% -XX:+UseSerialGC -cp a:b/* Main %",
	"java -javaagent:a.jar=key=s3 -XX:OnError=s3 -jar a.jar -Da=s3": "java % % -jar a.jar %",
	"node --no-warnings -r ./x.js --title s3 a.cjs s3.js":           "node --no-warnings -r ./x.js --title % a.cjs %",
	"sh -c 'A=s3 python3 a.py' s3":                                  "sh -c % %",
	"python3 -c 'serve(s3)' s3":                                     "python3 -c % %",
	"python3 -cs3":                                                  "python3 %",
	"java -javaagent:a.jar -cp b Main -p s3":                        "java % -cp b Main -p %",
	"python3 -c s3 -X s3":                                           "python3 -c % -X %",
	"host --language go s3":                                         "host --language % %",
	"node -e s3":                                                    "node -e %",
	"php -d key=s3 a.php":                                           "php -d % a.php",
	"lockhost/host -token s3 -key=s3 s3== -- --s3":                  "lockhost/host % % % % -- %",
	"uv run a.py redis://u:s3@h/a.py":                               "uv run a.py %",
	"nice -n 5 python3 a.py --key '-----BEGIN s3'":                  "nice -n % python3 a.py --key %",
	"docker run -e A=s3 https://u:s3@h/a.js":                        "docker % -e % %",
	"go run ./lockhost s3":                                          "go run ./lockhost %",
	"chaos host redis-py@8.2.1 with":                                "chaos host redis-py@8.2.1 with",
}

func TestCommand(t *testing.T) {
	for text, want := range commands {
		command, _ := shlex.Split(text)
		public := Command(command)
		if got := strings.ReplaceAll(strings.Join(public, " "), Mark, "%"); got != want {
			t.Errorf("%s: got %s, expected %s", text, got, want)
		}
		if again := Command(public); strings.Join(again, " ") != strings.Join(public, " ") {
			t.Errorf("%q changes again, into %q", public, again)
		}
	}
}

func TestTextFindsEachFormOfACall(t *testing.T) {
	for text := range commands {
		for _, call := range []string{
			"--lock " + program.Quote(text), "--lock=" + program.Quote("nodes=3 "+text), program.Quote("--locks=single," + text),
			"--locks " + program.Quote(`"`+text+` a,s3",single`), "--lock " + strings.TrimSuffix(program.Quote(text), "'"),
		} {
			if got := Text("repeat: chaos hammer " + call); strings.Contains(got, "s3") && !strings.HasPrefix(text, "chaos") {
				t.Errorf("%s: got %s", call, got)
			}
		}
	}
	for text, want := range map[string]string{
		"chaos explore --lock lockhost/host --option a=s3":       "chaos explore --lock lockhost/host --option 'a=REDACTED'",
		"chaos hammer --locks './h s3:nodes=3,single' --seed 1":  "chaos hammer --locks './h REDACTED:nodes=3,single' --seed 1",
		"chaos explore --lock redlock --option tries=1":          "",
		"chaos hammer --locks 'redisson@4.8.0:kind=fair,single'": "",
		"chaos run --lock 'python3 my_lock.py --fair'":           "",
	} {
		if got := Text(text); got != want && (want != "" || got != text) {
			t.Errorf("%s: got %s", text, got)
		}
	}
}

func TestAMessageKeepsOnlyTheWordsOfErrors(t *testing.T) {
	for message, want := range map[string]string{
		"ConnectionError('Error 111 connecting to 127.0.0.1:4711. Connection refused.')": "",
		"READONLY You can't write against a read only replica.":                          "",
		"dial tcp 127.0.0.1:4711: i/o timeout after 5000ms":                              "",
		"ERR Function not found":                                 "",
		"ValueError(\"invalid literal for int(): 'swordfish'\")": `ValueError("invalid R for R(): 'R'")`,
		`failed: pa\\the\\Newt4 é4711 4711 Zq7`:                  `failed: R\\R\\R R R R`,
		"no ⟧login⟦ to redis://bob:p<a&1@db.internal":            "no R to redis://R:R<R&R@R.internal",
	} {
		marked := Message(message)
		if got := Text(marked); got != cmp.Or(strings.ReplaceAll(want, "R", Mark), message) {
			t.Errorf("%s: a page has %s", message, got)
		}
		if Unmarked(marked) != Unmarked(message) {
			t.Errorf("%s: the terminal has %s", message, Unmarked(marked))
		}
	}
}

func TestACutMessageHasNoPartOfASecret(t *testing.T) {
	marked := []rune(Message("error 7777777 at end"))
	for i := range marked {
		if got := Text(string(marked[:i])+"…") + Text("…"+string(marked[i:])); strings.Contains(got, "7") {
			t.Errorf("cut at %d: %s", i, got)
		}
	}
}
