package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// Only some processors make HotSpot read the time stamp counter by default. So the test also asks who has set the flag.
// The agent that asks comes from the user's own JAVA_TOOL_OPTIONS, which must survive.
func TestJavaAvoidsTheTimeStampCounter(t *testing.T) {
	testtier.In(t, testtier.Languages)
	t.Parallel()
	build := t.TempDir()
	write(t, filepath.Join(build, "manifest"), "Premain-Class: FlagAgent\n")
	compile := exec.Command("sh", "-ec", `javac -d "$0" testdata/FlagAgent.java ../../examples/hosts/Hostkit*.java ../../examples/hosts/MyLock.java
		jar cfm "$0/agent.jar" "$0/manifest" -C "$0" FlagAgent.class`, build)
	if out, err := compile.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for name, lock := range map[string]string{
		"of the catalogue": "shedlock",
		"behind a script":  `sh -c "java -XX:TieredStopAtLevel=1 -cp ` + build + ` MyLock; exit"`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u, file := newUser(t), filepath.Join(t.TempDir(), "answers")
			u.env = append(u.env, "JAVA_TOOL_OPTIONS=-javaagent:"+filepath.Join(build, "agent.jar")+"="+file)
			u.chaos("explore", "--lock", lock, "--for", "1ns").expect(t, results.ExitInconclusive, "moved the clock forward")
			answers, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for answer := range strings.Lines(string(answers)) {
				if answer != "false from ENVIRON_VAR\n" {
					t.Errorf("UseFastUnorderedTimeStamps is %s", answer)
				}
			}
		})
	}
}
