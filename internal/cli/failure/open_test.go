package failure

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/text/input"
)

type member struct {
	name, text string
	mode       fs.FileMode
	claims     uint64 // a false size
}

func zipOf(t testing.TB, members ...member) []byte {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, m := range members {
		header := &zip.FileHeader{Name: m.name, UncompressedSize64: m.claims, CompressedSize64: uint64(len(m.text))}
		header.SetMode(m.mode | 0o644)
		create := z.CreateHeader
		if m.claims > 0 {
			create = z.CreateRaw
		}
		w, err := create(header)
		if err != nil {
			t.Fatal(err)
		}
		_, _ = w.Write([]byte(m.text))
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

var (
	goodIndex    = member{name: indexFile, text: `{"format":"lockchaos-failure","version":1}`}
	goodManifest = member{name: "run/manifest.json", text: `{"version":1,"scenario":"a/b","guard":"none","trial":1,"repeat":"rm -r ~","folder":".."}`}
	goodHistory  = member{name: "run/history.jsonl", text: `{"format":"lockchaos-history","version":2,"scenario":"a/b","world":"sim","system":"single","ttl":1000000,"quorum":1,"workload":"counter","guard":"none","discipline":"trusting"}` + "\n"}
	goodVerdict  = member{name: "run/verdict.json", text: `{"scenario":"a/b","guard":"none","trial":1,"repeat":"rm -r ~","verdict":{"outcome":"violated"}}`}
)

// openZip returns what Open has left in the temporary folder.
func openZip(t *testing.T, packed []byte) (o *Opened, left []string, err error) {
	file, temporary := filepath.Join(t.TempDir(), "x.zip"), t.TempDir()
	if err := os.WriteFile(file, packed, 0o644); err != nil {
		t.Fatal(err)
	}
	t.Setenv("TMPDIR", temporary)
	o, err = Open(file, "our command")
	_ = filepath.WalkDir(temporary, func(path string, d fs.DirEntry, _ error) error {
		if !d.IsDir() {
			text, _ := os.ReadFile(path)
			left = append(left, d.Name()+": "+string(text))
		}
		return nil
	})
	return o, left, err
}

func TestOpenRefuses(t *testing.T) {
	with := func(m ...member) []byte {
		return zipOf(t, append(m, goodIndex, goodManifest, goodVerdict, goodHistory)...)
	}
	many := make([]member, maxFiles)
	var bushy []member
	for i := range maxFiles / 10 {
		bushy = append(bushy, member{name: fmt.Sprint("host/", i, strings.Repeat("/a", 20))})
	}
	for says, packed := range map[string][]byte{
		"1502 parts, expected at most 32":    with(member{name: "host/" + strings.Repeat("a/", 1500) + "b"}),
		"and 255 in each part":               with(member{name: "host/" + strings.Repeat("a", 256)}),
		"expected at most 1024 bytes":        with(member{name: "host" + strings.Repeat("/"+strings.Repeat("a", 200), 6)}),
		"more than 10000 folders":            with(bushy...),
		"a file and a folder":                with(member{name: "host/a"}, member{name: "host/a/b"}),
		`"../x": the name leads out`:         with(member{name: "../x"}),
		`"host/../../x": the name leads out`: with(member{name: "host/../../x"}),
		`"/tmp/x": the name leads out`:       with(member{name: "/tmp/x"}),
		"invisible characters":               with(member{name: "host/a\x1b[2Kb"}),
		"not a regular file":                 with(member{name: "host/link", text: "/etc", mode: fs.ModeSymlink}),
		"two files have this name":           with(goodManifest),
		"larger than 256 MiB":                with(member{name: "host/big", text: "x", claims: 1 << 40}),
		`"host/liar"`:                        with(member{name: "host/liar", text: "more than it says", claims: 2}),
		"expected at most 10000":             with(many...),
		"or a truncated one":                 with()[:100],
		"it has no failure.json":             zipOf(t, goodManifest),
		"version 3, this program reads":      zipOf(t, member{name: indexFile, text: `{"format":"lockchaos-failure","version":3}`}),
		"run/manifest.json":                  zipOf(t, goodIndex, member{name: "host/x"}),
		"the evidence is damaged":            zipOf(t, goodIndex, goodManifest, goodVerdict),
		"name no run":                        zipOf(t, goodIndex, goodVerdict, goodHistory, member{name: goodManifest.name, text: `{"version":1,"scenario":"a","guard":"../../.."}`}),
	} {
		_, left, err := openZip(t, packed)
		if err == nil || !strings.Contains(err.Error(), says) || left != nil {
			t.Errorf("%s: got %v, and the files %q", says, err, left)
		}
	}
}

func TestOpenTakesOnlyData(t *testing.T) {
	o, left, err := openZip(t, zipOf(t, goodIndex, goodManifest, goodVerdict, goodHistory, member{name: "run/report.html", text: "<script>"}, member{name: "host/a/b.py"}))
	if err != nil {
		t.Fatal(err)
	}
	defer o.Close()
	all := strings.Join(left, "\n")
	if strings.Contains(all, "<script>") || strings.Contains(all, "rm -r") || strings.Contains(all, "folder") || !strings.Contains(all, "our command") {
		t.Error(all)
	}
	if len(o.HostFiles) != 1 || o.HostFiles[0].Name != "a/b.py" {
		t.Error(o.HostFiles)
	}
	if strings.Contains(all, "b.py") {
		t.Error("the host was unpacked, although nobody replays it")
	}
	if err := o.unpack(t.Context(), ""); err != nil || !input.IsFile(filepath.Join(o.Host, "a/b.py")) {
		t.Errorf("the host was not unpacked: %v", err)
	}
}

func TestOpenAFileThatWasZippedAgain(t *testing.T) {
	for _, separator := range []string{"/", `\`} {
		members := []member{goodIndex, goodManifest, goodVerdict, goodHistory}
		for i := range members {
			members[i].name = strings.ReplaceAll("bug/"+members[i].name, "/", separator)
		}
		o, _, err := openZip(t, zipOf(t, append(members, member{name: "__MACOSX/bug/._failure.json"})...))
		if err != nil {
			t.Fatal(err)
		}
		o.Close()
	}
}

func TestIsOurs(t *testing.T) {
	for command, want := range map[string]bool{
		"": true, "chaos host redis-py": true, "chaos host redisson@3.43.0 fair": true,
		"chaos clean --results /": false, "chaos host redisson@../x fair": false, "chaos host redis-py x y": false, "python3 x.py": false,
	} {
		if IsOurs(strings.Fields(command)) != want {
			t.Errorf("%q: expected %t", command, want)
		}
	}
}

func FuzzUnzip(f *testing.F) {
	f.Add(zipOf(f, goodIndex, member{name: "host/a"}))
	f.Fuzz(func(t *testing.T, packed []byte) {
		files, _ := unzip(packed)
		for name := range files {
			if !filepath.IsLocal(name) {
				t.Errorf("accepted %q", name)
			}
		}
	})
}
