// Command pack writes the Go module to a directory in the layout of a module proxy, for GOPROXY=file://DIRECTORY.
//
// Usage: go -C packages/go/tools run ./pack [-version VERSION] DIRECTORY
package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"
)

const modulePath = "grovekeeper.example/grove"

func main() {
	log.SetFlags(0)
	version := flag.String("version", "", "module version (default: the version in package.json)")
	if flag.Parse(); flag.NArg() != 1 || !filepath.IsAbs(flag.Arg(0)) {
		log.Fatal("usage: go -C packages/go/tools run ./pack [-version VERSION] ABSOLUTE_DIRECTORY")
	}
	if err := pack(*version, flag.Arg(0)); err != nil {
		log.Fatal(err)
	}
}

func pack(version, proxy string) error {
	if version == "" {
		var manifest struct{ Version string }
		text, err := os.ReadFile("../../../package.json")
		if err != nil {
			return err
		}
		if err := json.Unmarshal(text, &manifest); err != nil {
			return err
		}
		version = "v" + manifest.Version
	}
	var archive bytes.Buffer
	if err := zip.CreateFromDir(&archive, module.Version{Path: modulePath, Version: version}, ".."); err != nil {
		return err
	}
	goMod, err := os.ReadFile("../go.mod")
	if err != nil {
		return err
	}
	directory := filepath.Join(proxy, modulePath, "@v")
	if err := os.MkdirAll(directory, 0o755); err != nil {
		return err
	}
	for name, content := range map[string][]byte{
		"list":            []byte(version + "\n"),
		version + ".info": fmt.Appendf(nil, `{"Version":%q}`, version),
		version + ".mod":  goMod,
		version + ".zip":  archive.Bytes(),
	} {
		if err := os.WriteFile(filepath.Join(directory, name), content, 0o644); err != nil {
			return err
		}
	}
	fmt.Printf("%s@%s\n", modulePath, version)
	return nil
}
