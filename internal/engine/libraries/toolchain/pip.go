package toolchain

import (
	"context"
	"fmt"
	"regexp"
	"strings"
)

var pip = Toolchain{
	Name: "pip", Kit: "python", BuildFiles: requirements, Install: installPip,
	ByHand: func(p Project, dir string) (build, run string) {
		return fmt.Sprintf("python3 -m venv %s/venv && %[1]s/venv/bin/pip install -q -r %[1]s/requirements.txt", dir), dir + "/venv/bin/python " + dir + "/" + p.Main
	},
	runtime: []string{"python3", "-c", "import sys; print(sys.executable, sys.version_info)"},
	tools:   []tool{{"Python", "apt-get install python3", []string{"python3", "--version"}}},
}

func requirements(p Project) map[string][]byte {
	var text []byte
	for _, pkg := range p.Packages {
		text = fmt.Appendf(text, "%s==%s\n", pkg.Name, pkg.Version)
	}
	return map[string][]byte{"requirements.txt": text}
}

// findPython prints the interpreter for the packages. It starts faster than a shim, such as that of pyenv.
// An environment without pip, as uv makes it, gives way to the interpreter behind it.
const findPython = `import importlib.util, os, sys
print(sys.executable if importlib.util.find_spec("pip") else os.path.realpath(sys.executable))`

const otherPython = "Put such a python3 first in PATH, for example by activating a virtual environment."

func installPip(ctx context.Context, f Folder, p Project) ([]string, error) {
	python, err := Folder{}.run(ctx, "python3", "-c", findPython)
	if err != nil {
		return nil, err
	}
	if _, err := f.run(ctx, python, "-m", "pip", "--version"); err != nil {
		return nil, withRemedy(err, "It needs pip: run python3 -m ensurepip, or uv pip install pip, or on Debian apt-get install python3-pip.")
	}
	if err := fetchPip(ctx, f, p, python); err != nil {
		return nil, err
	}
	command := []string{python, "-E", "-S", p.Main} // the flags hide all other packages of this machine
	err = f.tryHost(ctx, command, p)
	switch output := outputOf(err); {
	case err == nil:
		return command, nil
	case strings.Contains(output, "No module named 'distutils'"):
		return nil, withRemedy(err, "This version needs Python 3.11 or earlier. %s", otherPython)
	case strings.Contains(output, "SyntaxError"), strings.Contains(output, "ImportError"), strings.Contains(output, "ModuleNotFoundError"):
		return nil, withRemedy(err, "It needs a Python that this version of the library supports, and at least 3.7. %s", otherPython)
	}
	return nil, misfit(err)
}

func fetchPip(ctx context.Context, f Folder, p Project, python string) error {
	f.env = []string{"PIP_USER=0", "PIP_REQUIRE_VIRTUALENV=0"} // both settings forbid --target
	install := []string{python, "-m", "pip", "install", "--no-input", "--disable-pip-version-check", "--target", ".", "-r", "requirements.txt"}
	_, err := f.run(ctx, append(install, "--only-binary", ":all:")...)
	if strings.Contains(outputOf(err), "No matching distribution") {
		_, err = f.run(ctx, append(install, "--prefer-binary")...)
		if err == nil {
			fmt.Fprintln(f.Log, "this version has no wheel, so pip has run its build script")
		}
	}
	output := outputOf(err)
	for _, pkg := range p.Packages {
		// pip lists the versions that it has passed over, or names the demand of the one that it has taken.
		demand := regexp.MustCompile(`[ ;]` + regexp.QuoteMeta(pkg.Version) + ` Requires-Python ([^;\n]+)|requires a different Python: \S+ not in '([^']+)'`)
		if m := demand.FindStringSubmatch(output); m != nil {
			return fmt.Errorf("%s %s needs Python %s. %s", pkg.Name, pkg.Version, m[1]+m[2], otherPython)
		}
	}
	return notFetched(err, "pip.conf or PIP_INDEX_URL")
}
