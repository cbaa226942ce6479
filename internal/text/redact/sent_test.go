package redact

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// forget makes this process a new one, which knows no adapter.
func forget() {
	given.forms, given.ours, given.index = nil, nil, nil
	sighted.all, sighted.needles, sighted.public, sighted.keeper = nil, nil, nil, ""
	known.phrases, known.values = nil, nil
}

func withAdapter(t *testing.T, command ...string) {
	forget()
	t.Cleanup(forget)
	Learn(append([]string{"python3", "my_lock.py"}, command...))
}

func TestEachFormOfAValueHasItsPlaceholder(t *testing.T) {
	const odd, long = `Zü "x"/y+z`, "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0"
	t.Setenv("SERVICE_ID", "pod-7f9c")
	withAdapter(t, "--tenant", "acme", "--odd", odd, "--jwt="+long, "--dsn", "postgres://u:p%40ssw0rd@db/x", "-pHush77", "abcdef", "defghi", "abcdefxx",
		"--a", "lock", "--b", "w1", "--c", "1", "--d", "counter")
	LearnSettings(map[string]any{"auth": map[string]any{"pin": 4711.0}})
	OwnName("counter")
	for sent, want := range map[string]string{
		"pod-7f9c:acme:1f":                  "R(SERVICE_ID):R(--tenant):1f",
		"{acme}:lock":                       "{R(--tenant)}:lock",
		"xPOD-7F9Cx":                        "xR(SERVICE_ID.upper)x",
		"acmes w1 lock 1 counter":           "",
		"4711/14711":                        "R(auth-pin)/14711",
		odd:                                 "R(--odd)",
		`{"a":"Z\u00fc \"x\"/y+z"}`:         `{"a":"R(--odd.ascii)"}`,
		url.QueryEscape(odd):                "R(--odd.query)",
		hex.EncodeToString([]byte(odd)):     "R(--odd.hex)",
		"p@ssw0rd:Hush77":                   "R(--dsn.password):R(value5.value)",
		long[:20] + ":lock":                 "R(--jwt/0-20):lock",
		"abcdefghi abcdefdefghi abcdefxxyz": "R(value6)R(value7/3-) R(value6)R(value7) R(value8)yz",
	} {
		if want = strings.ReplaceAll(want, "R(", Mark+"("); want == "" {
			want = sent
		}
		got := currentForms().redact(sent)
		if got != want || currentForms().redact(got) != got {
			t.Errorf("%s: got %s, expected %s", sent, got, want)
		}
		command := []string{"python3", "my_lock.py", "--tenant", "acme", "--odd", odd, "--jwt=" + long, "--dsn", "postgres://u:p%40ssw0rd@db/x", "-pHush77", "abcdef", "defghi", "abcdefxx"}
		if back, missing := WithValues(got, command, map[string]any{"auth": map[string]any{"pin": 4711}}); back != sent || missing != nil {
			t.Errorf("%s comes back as %s, without %q", sent, back, missing)
		}
	}
	for _, before := range []string{"", "a", "ab"} {
		if got := currentForms().redact(base64.StdEncoding.EncodeToString([]byte(before + "pod-7f9c:1"))); !strings.Contains(got, "(SERVICE_ID.base64") {
			t.Errorf("after %q: got %s", before, got)
		}
	}
	if _, missing := WithValues(Mark+"(--gone.hex):{lock}", nil); len(missing) != 1 || missing[0] != "--gone" {
		t.Errorf("it lacks %q", missing)
	}
}

func TestOurTextsLoseOnlyWhatTheyQuote(t *testing.T) {
	const commit = "11c2542eee3bfd6bc7b9b7eac2209078707696a8"
	t.Setenv("CI_COMMIT", commit)
	withAdapter(t, "--mode", "single", "--id", `Tenant"42é-abcdefghijklmnop`, "--day", "2027-01-08", "--whole", "acmecorp")
	Sent("single:4f2a", `Tenant"42é-abcdefghijklmnop`, "2027-01-08:"+commit, "acmecorp")
	for was, want := range map[string]string{
		`both used the owner value "single:4f2a"`:                   `both used the owner value "R(--mode):4f2a"`,
		`both used the owner value "acmecorp"`:                      `both used the owner value "R(--whole)"`,
		`single: crash, in single/baseline with single:hardened`:    "",
		"2027-01-08T22:06:26Z":                                      "",
		fmt.Sprintf("it sent %+q", `Tenant"42é-abcdefghijklmnop`):   `it sent "R(--id)"`,
		fmt.Sprintf("it sent %.20q", `Tenant"42é-abcdefghijklmnop`): `it sent "R(--id)"`,
		"<td>SET lock Tenant&#34;42é-abcdefghijklmnop NX</td>":      "<td>SET lock R(--id) NX</td>",
		"SET lock Tenan…lmnop NX":                                   "SET lock R(--id)…R(--id) NX",
	} {
		if want = strings.ReplaceAll(want, "R(", Mark+"("); want == "" {
			want = was
		}
		if got := Value(was); got != want {
			t.Errorf("%s: got %s", was, got)
		}
	}
	ours := `{"commit":"` + commit + `","bugs":[{"key":"single","lock":"single"}]}`
	if got, err := File("a.json", []byte(ours)); string(got) != ours {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestAHistoryLosesTheValuesOfItsLock(t *testing.T) {
	withAdapter(t, "--tenant", "acme", "--a", "set", "--b", "SET", "--c", "counter", "--d", "record")
	events := []string{
		`{"system":"external","workload":"counter"}`,
		`{"can":{"key":"%:{lock}"},"kind":"announce"}`,
		`{"change":{"how":"set"},"kind":"record","lock":"counter","owner":"%:1"}`,
		`{"code":"other-key","kind":"note","text":"%:counter:token"}`,
		`{"code":"command","kind":"note","script":"return '%'","text":"EVAL{SET} %:counter %:1 → %:2"}`,
	}
	text := strings.Join(events, "\n") + "\n"
	got, err := File("a.jsonl", []byte(strings.ReplaceAll(text, "%", "acme")))
	if want := strings.ReplaceAll(text, "%", Mark+"(--tenant)"); string(got) != want {
		t.Errorf("got %s, %v", got, err)
	}
}

// Two adapters may have one flag, so their values have one placeholder.
func TestDifferentOwnersStayDifferent(t *testing.T) {
	withAdapter(t, "--id", "alpha")
	Learn([]string{"python3", "my_lock.py", "--id", "beta"})
	got, err := File("a.jsonl", []byte(`{"system":"external"}`+"\n"+`{"owner":"alpha"}`+"\n"+`{"owner":"beta"}`+"\n"+`{"owner":"alpha"}`+"\n"))
	var owners []string
	for line := range strings.Lines(string(got)) {
		var e struct{ Owner string }
		_ = json.Unmarshal([]byte(line), &e)
		owners = append(owners, e.Owner)
	}
	if err != nil || owners[1] == owners[2] || owners[1] != owners[3] || strings.Contains(string(got), "beta") {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestALaterCallKnowsTheValuesOfAnotherEnvironment(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("SERVICE_ID", "pod-7f9c")
	t.Setenv("UNUSED", "Hush-4711")
	withAdapter(t)
	KeepIn(dir)
	Sent("pod-7f9c:1")
	t.Setenv("SERVICE_ID", "")
	forget()
	saved, err := os.ReadFile(filepath.Join(dir, SentFile))
	if err != nil || strings.Contains(string(saved), "Hush") {
		t.Fatalf("it has saved %s, %v", saved, err)
	}
	Recall(append([]byte("damaged\n"), saved...))
	if got := Value("owner pod-7f9c:1") + currentForms().redact("pod-7f9c:2"); strings.Count(got, Mark+"(SERVICE_ID)") != 2 {
		t.Errorf("got %s", got)
	}
	if _, err := File(SentFile, saved); err == nil {
		t.Error("the file can be shared")
	}
}
