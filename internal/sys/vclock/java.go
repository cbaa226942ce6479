package vclock

import (
	"slices"
	"strings"
)

// Each JVM reads javaVariable, also one that a script or a build tool starts.
const javaVariable = "JAVA_TOOL_OPTIONS"

// javaOptions keep HotSpot from the time stamp counter, because each read stops a thread. By default, HotSpot reads
// it on Intel's processors.
const javaOptions = "-XX:+UnlockExperimentalVMOptions -XX:-UseFastUnorderedTimeStamps"

// withJavaOptions returns an environment that has javaOptions after the user's own.
func withJavaOptions(env []string) []string {
	options := javaOptions
	for _, entry := range env {
		if own, ok := strings.CutPrefix(entry, javaVariable+"="); ok {
			options = own + " " + javaOptions
		}
	}
	return append(slices.Clip(env), javaVariable+"="+options) // package exec takes the last value of a name
}
