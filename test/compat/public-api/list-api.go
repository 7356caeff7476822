// Prints every exported name of the Go module in the working directory, with its type: declarations, fields and methods.
// The generated package grovev1 is omitted, because the protocol baseline covers it.
package main

import (
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"log"
	"os"
	"os/exec"
	"slices"
	"strings"
)

var packages = []string{"grovekeeper.example/grove", "grovekeeper.example/grove/grovetest"}

func main() {
	list := exec.Command("go", append([]string{"list", "-export", "-f", "{{.Export}}"}, packages...)...)
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		log.Fatal(err)
	}
	files := strings.Split(string(out), "\n")
	compiled := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(files[slices.Index(packages, path)])
	})
	var lines []string
	for _, path := range packages {
		pkg, err := compiled.Import(path)
		if err != nil {
			log.Fatal(err)
		}
		for _, name := range pkg.Scope().Names() {
			if object := pkg.Scope().Lookup(name); object.Exported() {
				lines = append(lines, describe(pkg.Name()+"."+name, object)...)
			}
		}
	}
	slices.Sort(lines)
	fmt.Println(strings.Join(slices.Compact(lines), "\n"))
}

func describe(name string, object types.Object) []string {
	if _, isType := object.(*types.TypeName); !isType {
		return []string{name + " " + typeText(object.Type())}
	}
	lines := append([]string{name + " type"}, fields(name, object.Type())...)
	for _, receiver := range []types.Type{object.Type(), types.NewPointer(object.Type())} {
		for method := range types.NewMethodSet(receiver).Methods() {
			if method.Obj().Exported() {
				lines = append(lines, name+"."+method.Obj().Name()+" "+typeText(method.Type()))
			}
		}
	}
	return lines
}

// fields lists the exported fields of a struct, including promoted fields.
func fields(name string, of types.Type) (lines []string) {
	structure, isStruct := of.Underlying().(*types.Struct)
	if !isStruct {
		return nil
	}
	for field := range structure.Fields() {
		if field.Exported() {
			lines = append(lines, name+"."+field.Name()+" "+typeText(field.Type()))
		}
		if field.Embedded() {
			lines = append(lines, fields(name, field.Type())...)
		}
	}
	return lines
}

// typeText formats a type without the names of parameters and results, which callers do not depend on.
func typeText(of types.Type) string {
	if signature, isFunction := of.(*types.Signature); isFunction {
		of = types.NewSignatureType(nil, nil, nil, unnamed(signature.Params()), unnamed(signature.Results()), signature.Variadic())
	}
	return types.TypeString(of, (*types.Package).Name)
}

func unnamed(tuple *types.Tuple) *types.Tuple {
	var variables []*types.Var
	for variable := range tuple.Variables() {
		variables = append(variables, types.NewParam(token.NoPos, nil, "", variable.Type()))
	}
	return types.NewTuple(variables...)
}
