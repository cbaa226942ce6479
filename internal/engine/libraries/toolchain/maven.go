package toolchain

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

var maven = Toolchain{
	Name: "Maven", Kit: "java", BuildFiles: pom, Install: installMaven,
	ByHand: func(p Project, dir string) (build, run string) {
		return fmt.Sprintf("mvn -B -q -f %s %s && javac -d %[1]s/classes -cp '%[1]s/lib/*' %[1]s/*.java", dir, strings.Join(copyJars, " ")),
			fmt.Sprintf("java %s -cp %s/classes:%[2]s/lib/* %s", strings.Join(smallJVM[:2], " "), dir, mainClass(p))
	},
	runtime: []string{"java", "--version"},
	tools: []tool{
		{"Java", getJDK, []string{"java", "--version"}},
		{"a JDK", getJDK, []string{"javac", "--release", javaRelease, "--version"}},
		{"Maven", "apt-get install maven", []string{"mvn"}},
	},
}

const (
	// javaRelease is the oldest Java that our hosts run on. They are compiled for it, because javac may be newer than java.
	javaRelease = "17"
	getJDK      = "version " + javaRelease + " or later, first in PATH; apt-get install default-jdk-headless"
)

var (
	copyJars = []string{"org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies", "-DoutputDirectory=lib"}
	// smallJVM makes a JVM start fast, and keeps its own messages from standard output.
	smallJVM = []string{"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:CompileThresholdScaling=4", "-XX:-UsePerfData", "-Xms16m", "-Xmx256m", "-Xshare:auto", "-Xlog:disable"}
	// calmJVM makes the timers of the JVM itself rare, because each costs processor time on the virtual clock.
	calmJVM = []string{
		"-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UnlockDiagnosticVMOptions", "-XX:GuaranteedSafepointInterval=60000", "-XX:AsyncDeflationInterval=60000",
		"-XX:ServiceThreadCleanupInterval=60000", "-XX:-UseDynamicNumberOfCompilerThreads",
	}
)

func mainClass(p Project) string { return strings.TrimSuffix(p.Main, ".java") }

func pom(p Project) map[string][]byte {
	type artifact struct {
		Group   string `xml:"groupId"`
		Name    string `xml:"artifactId"`
		Version string `xml:"version"`
	}
	project := struct {
		XMLName xml.Name `xml:"http://maven.apache.org/POM/4.0.0 project"`
		Model   string   `xml:"modelVersion"`
		artifact
		Dependencies []artifact `xml:"dependencies>dependency"`
	}{Model: "4.0.0", artifact: artifact{"lockchaos", "lockhost", "1"}}
	for _, pkg := range p.Packages {
		group, name, _ := strings.Cut(pkg.Name, ":")
		project.Dependencies = append(project.Dependencies, artifact{group, name, pkg.Version})
	}
	text, _ := xml.MarshalIndent(project, "", "  ") // strings always have an XML form
	return map[string][]byte{"pom.xml": append(text, '\n')}
}

func installMaven(ctx context.Context, f Folder, p Project) ([]string, error) {
	if _, err := f.run(ctx, append([]string{"mvn", "-B", "-q", "-U"}, copyJars...)...); err != nil { // -U forgets earlier failures
		return nil, notFetched(err, "~/.m2/settings.xml")
	}
	jars, _ := fs.Glob(os.DirFS(f.Path), "lib/*.jar") // the pattern is well formed
	path := strings.Join(append([]string{"host.jar"}, jars...), ":")
	sources, _ := fs.Glob(os.DirFS(f.Path), "*.java")
	if _, err := f.run(ctx, append([]string{"javac", "--release", javaRelease, "-nowarn", "-proc:none", "-d", "classes", "-cp", path}, sources...)...); err != nil {
		if strings.Contains(outputOf(err), "class file has wrong version") {
			return nil, withRemedy(err, "This version needs a newer JDK. Put one first in PATH.")
		}
		return nil, misfit(err)
	}
	if err := writeJar(filepath.Join(f.Path, "host.jar"), filepath.Join(f.Path, "classes")); err != nil {
		return nil, err
	}
	java := func(flags ...string) []string {
		return slices.Concat([]string{"java"}, smallJVM, calmJVM, flags, []string{"-cp", path, mainClass(p)})
	}
	if err := f.tryHost(ctx, java(), p); err != nil {
		return nil, withRemedy(err, "The adapter does not start with this Java. Put the bin folder of a newer JDK first in PATH.")
	}
	// An archive of the loaded classes halves the time of each start. Without it, the JVM starts as usual.
	rehearse(ctx, f, append(java("-XX:ArchiveClassesAtExit=classes.jsa"), p.Form))
	return java("-XX:SharedArchiveFile=classes.jsa"), context.Cause(ctx)
}

// writeJar packs a folder, because the JVM archives only classes from jars.
func writeJar(path, classes string) error {
	var jar bytes.Buffer
	w := zip.NewWriter(&jar)
	err := errors.Join(w.AddFS(os.DirFS(classes)), w.Close())
	return errors.Join(err, os.WriteFile(path, jar.Bytes(), 0o644))
}
