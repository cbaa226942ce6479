package toolchain

import (
	"context"
	"debug/buildinfo"
	"fmt"
	"path/filepath"
	"strings"
)

var golang = Toolchain{
	Name: "Go", Kit: "go", BuildFiles: goMod, Install: installGo,
	ByHand: func(_ Project, dir string) (build, run string) {
		return fmt.Sprintf("GOWORK=off go build -C %s -mod=mod -o host", dir), dir + "/host"
	},
	runtime: []string{"go", "-C", "/", "version"}, // the go.mod of the user's folder must not choose another Go
	tools:   []tool{{"Go", "see go.dev/doc/install", []string{"go"}}},
}

func goMod(p Project) map[string][]byte {
	text := []byte("module lockhost\n\ngo 1.22\n\n")
	for _, pkg := range p.Packages {
		text = fmt.Appendf(text, "require %s v%s\n", pkg.Name, pkg.Version)
	}
	return map[string][]byte{"go.mod": text}
}

func goNotFetched(err error) error {
	if output := outputOf(err); strings.Contains(output, "requires go >=") || strings.Contains(output, "toolchain not available") {
		return withRemedy(err, "This version needs a newer Go. Put one first in PATH, or set GOTOOLCHAIN=auto.")
	}
	return notFetched(err, "GOPROXY and ~/.netrc")
}

func installGo(ctx context.Context, f Folder, p Project) ([]string, error) {
	f.env = []string{"GOWORK=off", "CGO_ENABLED=0"}
	library := p.Packages[0]
	if _, err := f.run(ctx, "go", "mod", "download", library.Name+"@v"+library.Version); err != nil {
		return nil, goNotFetched(err)
	}
	if _, err := f.run(ctx, "go", "list", "-mod=mod", "-buildvcs=false", "-deps"); err != nil { // fetches the other modules
		return nil, goNotFetched(err)
	}
	if _, err := f.run(ctx, "go", "build", "-mod=mod", "-buildvcs=false", "-trimpath", "-o", "host"); err != nil {
		return nil, misfit(err)
	}
	info, err := buildinfo.ReadFile(filepath.Join(f.Path, "host"))
	if err != nil {
		return nil, err
	}
	for _, module := range info.Deps {
		if module.Path == library.Name && module.Version != "v"+library.Version {
			return nil, otherVersion(library, module.Version)
		}
	}
	return []string{"./host"}, nil
}
