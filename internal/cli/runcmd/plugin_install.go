package runcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

func pluginInstallCommand(a *cmdenv.App) *cobra.Command {
	var asJSON bool
	sum := ""
	cmd := &cobra.Command{
		Use:   "install FILE | PACKAGE@VERSION",
		Short: "Install a plugin from a file or a Go package",
		Long: `Install a plugin from a file, or build it from a Go package with your Go toolchain.
benchctl starts the binary once and installs it only if it works as a plugin. It
goes into benchctl/plugins under $XDG_DATA_HOME (default ~/.local/share), where
benchctl looks for plugins.`,
		Example: `  benchctl plugin install ./benchctl-plugin-mystore --sha256 9f86d081884c7d65…
  benchctl plugin install example.com/mystore/cmd/benchctl-plugin-mystore@v1.2.0`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			installed, err := install(cmd.Context(), a, args[0], strings.ToLower(sum))
			if err != nil {
				return err
			}
			if asJSON {
				return jsondoc.Write(a.JSON, installed)
			}
			fmt.Fprintf(a.Stdout, "installed %s %s as %s\nsha256 %s\n", installed.Plugin, installed.Version, installed.Path, installed.SHA256)
			if used, err := launch.NewSearch(a.Getenv).Find(installed.Plugin); err == nil && used != installed.Path {
				tables.WriteNotes(a.Stdout, "!", []string{fmt.Sprintf("%s comes first in the search path and is used instead", used)})
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&sum, "sha256", "", "reject the binary unless its SHA-256 checksum is `SUM`")
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

// install checks that a binary works as a plugin and then moves it into the user's plugin
// directory.
func install(ctx context.Context, a *cmdenv.App, what, sum string) (PluginDocument, error) {
	var none PluginDocument
	directory := launch.Installed(a.Getenv)
	if directory == "" {
		return none, cmdenv.Usagef("there is no directory to install into: set HOME, or XDG_DATA_HOME, to an absolute path")
	}
	if err := cmdenv.MakeOutputDir(directory); err != nil {
		return none, err
	}
	staging, err := os.MkdirTemp(directory, ".installing-*")
	if err != nil {
		return none, err
	}
	defer os.RemoveAll(staging)
	binary, err := stage(ctx, a, what, staging)
	if err != nil {
		return none, err
	}
	name := strings.TrimPrefix(filepath.Base(binary), protocol.BinaryPrefix)
	staged := listed(ctx, a, launch.Found{Name: name, Path: binary}, nil)
	switch {
	case !staged.Usable:
		return none, fmt.Errorf("%s was not installed, because it is %s", what, strings.ReplaceAll(staged.Summary, binary, what))
	case sum != "" && staged.SHA256 != sum:
		return none, fmt.Errorf("%s was not installed: its checksum is %s, which does not match --sha256", what, staged.SHA256)
	}
	staged.Path = filepath.Join(directory, filepath.Base(binary))
	return staged, os.Rename(binary, staged.Path)
}

// stage puts a plugin binary in a directory, by copying a file or building a Go package,
// and returns the binary's path.
func stage(ctx context.Context, a *cmdenv.App, what, directory string) (string, error) {
	info, err := os.Stat(what)
	if err == nil && info.Mode().IsRegular() {
		if !strings.HasPrefix(filepath.Base(what), protocol.BinaryPrefix) {
			return "", cmdenv.Usagef("%s is not a plugin: its name must begin with %s", what, protocol.BinaryPrefix)
		}
		binary := filepath.Join(directory, filepath.Base(what))
		return binary, copyProgram(what, binary)
	}
	if !strings.Contains(what, "@") {
		return "", cmdenv.Usagef("%s is neither a file nor a Go package with its version, such as example.com/mystore/cmd/%smystore@latest",
			what, protocol.BinaryPrefix)
	}
	build := exec.CommandContext(ctx, "go", "install", what)
	build.Env = append(os.Environ(), "GOBIN="+directory)
	build.Stdout, build.Stderr = a.Stderr, a.Stderr
	if err := build.Run(); errors.Is(err, exec.ErrNotFound) {
		return "", errors.New("cannot build the plugin: go is not on PATH: install Go, or name a file")
	} else if err != nil {
		return "", fmt.Errorf("go install %s: %w: see its output above", what, err)
	}
	built, err := filepath.Glob(filepath.Join(directory, protocol.BinaryPrefix+"*"))
	if err != nil || len(built) != 1 {
		return "", cmdenv.Usagef("%s is not a plugin: its package must be named %sNAME", what, protocol.BinaryPrefix)
	}
	return built[0], nil
}

func copyProgram(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o755)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
