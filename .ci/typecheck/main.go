// Typecheck checks the types of packages for another platform:
//
//	go run ./.ci/typecheck GOOS GOARCH PACKAGE...
//
// Unlike `go vet`, it compiles nothing, so it takes seconds and needs no C compiler for that
// platform. It does not check tests, the uses of C, or the function bodies of other modules.
package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// listed is a package in the output of `go list`.
type listed struct {
	ImportPath, Dir   string
	GoFiles, CgoFiles []string
	ImportMap         map[string]string
	Module            struct{ Main bool }
}

var checked = map[string]*types.Package{"unsafe": types.Unsafe}

func main() {
	log.SetFlags(0)
	if len(os.Args) < 4 {
		log.Fatal("usage: typecheck GOOS GOARCH PACKAGE...")
	}
	list := exec.Command("go", append([]string{"list", "-deps", "-json=ImportPath,Dir,GoFiles,CgoFiles,ImportMap,Module"}, os.Args[3:]...)...)
	list.Env = append(os.Environ(), "GOOS="+os.Args[1], "GOARCH="+os.Args[2], "CGO_ENABLED=1")
	list.Stderr = os.Stderr
	output, err := list.Output()
	for packages := json.NewDecoder(bytes.NewReader(output)); err == nil && packages.More(); {
		var l listed
		err = packages.Decode(&l)
		if err == nil && checked[l.ImportPath] == nil { // dependencies come first
			err = l.check(types.SizesFor("gc", os.Args[2]))
		}
	}
	if err != nil {
		log.Fatalf("%s/%s: %v", os.Args[1], os.Args[2], err)
	}
}

var positions = token.NewFileSet()

func (l listed) check(sizes types.Sizes) error {
	var files []*ast.File
	for _, name := range slices.Concat(l.GoFiles, l.CgoFiles) {
		file, err := parser.ParseFile(positions, filepath.Join(l.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		files = append(files, file)
	}
	var failures []error
	config := types.Config{Importer: l, Sizes: sizes, FakeImportC: true, IgnoreFuncBodies: !l.Module.Main}
	config.Error = func(err error) {
		if !strings.Contains(err.Error(), "invalid type") { // that of a value from C, or of one whose error is reported
			failures = append(failures, err)
		}
	}
	checked[l.ImportPath], _ = config.Check(l.ImportPath, positions, files, nil) // Error gets every failure
	if !l.Module.Main {
		return nil
	}
	return errors.Join(failures...)
}

// Import implements [types.Importer].
func (l listed) Import(path string) (*types.Package, error) {
	imported := checked[cmp.Or(l.ImportMap[path], path)]
	if imported == nil {
		return nil, fmt.Errorf("package %s is not listed", path)
	}
	return imported, nil
}
