//go:build !js

// Playground writes the playground of chaos serve as a folder that needs no server: a page, and the
// simulation for WebAssembly.
//
//	go run ./cmd/playground [DIR]
package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"lockchaos/internal/cli/serve"
	"lockchaos/internal/cli/serve/play"
	"lockchaos/internal/cluster/sim/vtime"
)

func main() {
	dir := "playground"
	if len(os.Args) > 1 {
		dir = os.Args[1]
	}
	if strings.HasPrefix(dir, "-") {
		fmt.Fprintln(os.Stderr, "usage: playground [DIR]")
		os.Exit(64)
	}
	vtime.Main(func(bubble func(func())) int {
		if err := write(dir, player(bubble)); err != nil {
			fmt.Fprintln(os.Stderr, "playground:", err)
			return 1
		}
		fmt.Printf("open %s, or copy the folder to any web server\n", filepath.Join(dir, "index.html"))
		return 0
	})
}

func write(dir string, p play.Player) error {
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return fmt.Errorf("go env: %w", err)
	}
	goScript, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(root)), "lib", "wasm", "wasm_exec.js"))
	if err != nil {
		return err
	}
	first, err := p.Result(context.Background(), nil)
	if err != nil {
		return err
	}
	page, err := serve.Static(first, goScript)
	if err != nil {
		return err
	}
	program, err := compile()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for name, b := range map[string][]byte{
		"index.html": page,
		// The name does not end with .gz, because some web servers let browsers decompress such
		// files.
		"simulation.bin": program,
		// Only a page that was opened from a disk loads this file.
		"simulation.bin.js": []byte(`simulation = "` + base64.StdEncoding.EncodeToString(program) + `";`),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// compile returns this package for WebAssembly, compressed.
func compile() ([]byte, error) {
	file, err := os.CreateTemp("", "playground")
	if err != nil {
		return nil, err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	// Without inlining (-l), the program is a fifth smaller and as fast.
	cmd := exec.Command("go", "build", "-trimpath", "-ldflags=-s -w", "-gcflags=all=-l", "-o", file.Name(), "lockchaos/cmd/playground")
	cmd.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
	cmd.Stderr = os.Stderr
	if err := cmd.Run(); err != nil {
		return nil, fmt.Errorf("go build: %w", err)
	}
	wasm, err := os.ReadFile(file.Name())
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	w, err := gzip.NewWriterLevel(&b, gzip.BestCompression)
	if err != nil {
		return nil, err
	}
	if _, err := w.Write(wasm); err != nil {
		return nil, err
	}
	err = w.Close()
	return b.Bytes(), err
}
