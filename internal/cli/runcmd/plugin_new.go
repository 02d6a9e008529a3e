package runcmd

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/plugins/starter"
)

func pluginNewCommand(a *cmdenv.App) *cobra.Command {
	var p starter.Plugin
	var output string
	cmd := &cobra.Command{
		Use:   "new NAME",
		Short: "Create a working plugin module to start from",
		Long: `Create a plugin for the store NAME as a separate Go module. Its placeholder driver
already passes the conformance suite. See docs/guides/adding-a-store.md.`,
		Example: `  benchctl plugin new kv --module example.com/kv`,
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			p.Name = args[0]
			p.Module = cmp.Or(p.Module, "example.com/"+p.Name)
			if err := p.Check(); err != nil {
				return &cmdenv.UsageError{Err: err}
			}
			for _, found := range launch.NewSearch(a.Getenv).List() {
				if found.Name == p.Name {
					return cmdenv.Usagef("a plugin for %s already exists at %s: choose another name", p.Name, found.Path)
				}
			}
			output = cmp.Or(output, p.Name)
			var err error
			if p.Version, p.Source, err = required(p.Source); err != nil {
				return &cmdenv.UsageError{Err: err}
			}
			files, err := p.Write(output)
			if err != nil {
				return &cmdenv.UsageError{Err: err}
			}
			for _, name := range files {
				fmt.Fprintln(a.Stdout, filepath.Join(output, name))
			}
			if p.Source != "" {
				fmt.Fprintf(a.Stdout, "\ngo.mod uses the benchctl source in %s, because this build is not a published version. "+
					"README.md explains how to change that.\n", p.Source)
			}
			fmt.Fprintf(a.Stdout, "\nNext: cd %s && make test check run\n", output)
			return nil
		},
	}
	cmd.Flags().StringVar(&p.Module, "module", "", "the Go module `PATH` (default: example.com/NAME)")
	cmd.Flags().StringVar(&p.Source, "source", "",
		"depend on benchctl's source in `DIR` (default: the published version, "+
			"or else the source that was installed with this benchctl or that it was built from)")
	cmd.Flags().StringVarP(&output, "output", "o", "", "write the module to `DIR`, which must be new or empty (default: NAME)")
	return cmd
}

const unpublished = "v0.0.0" // placeholder version for a local source directory

var (
	release  = regexp.MustCompile(`^v\d+\.\d+\.\d+$`)
	ofModule = regexp.MustCompile(`(?m)^module github\.com/benchctl/benchctl$`)
)

// required returns how a new plugin's go.mod refers to benchctl: by a released version or
// by a source directory.
func required(source string) (version, directory string, err error) {
	version = cmdenv.BuildVersion()
	if source == "" && release.MatchString(version) {
		return version, "", nil
	}
	if source == "" {
		executable, err := os.Executable()
		if err != nil {
			return "", "", err
		}
		directory, err = findSource(executable)
		return unpublished, directory, err
	}
	if !isSource(source) {
		return "", "", fmt.Errorf("%s is not benchctl's source directory: name the directory that contains its go.mod", source)
	}
	directory, err = filepath.Abs(source)
	return unpublished, directory, err
}

// findSource returns the source that a package has installed with the executable, or else the
// directory in which the executable was built.
func findSource(executable string) (string, error) {
	_, file, _, _ := runtime.Caller(0)
	for _, dir := range []string{filepath.Join(executable, "../../share/benchctl/source"), filepath.Join(file, "../../../..")} {
		if isSource(dir) {
			return filepath.Abs(dir)
		}
	}
	return "", errors.New("this benchctl is not a published version, and its source is no longer where it was built: name the source directory with --source")
}

func isSource(dir string) bool {
	text, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	return err == nil && ofModule.Match(text)
}
