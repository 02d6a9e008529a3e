package runcmd

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// lockedDocument is the JSON form of a locked plugin.
type lockedDocument struct {
	Plugin string `json:"plugin"`
	SHA256 string `json:"sha256"`
	Path   string `json:"path"`
}

func pluginLockCommand(a *cmdenv.App) *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "lock [NAME…]",
		Short: "Record plugin checksums in " + launch.LockFile + ", for run --locked",
		Long: `Record the SHA-256 checksums of the named plugins, or of all plugins found, in
` + launch.LockFile + ` in the current directory. ` + "`benchctl run --locked`" + ` then
rejects any other binary. The file's entries for other plugins are kept.`,
		Args: cobra.ArbitraryArgs,
		RunE: func(_ *cobra.Command, names []string) error {
			lock, err := launch.ReadLock(launch.LockFile)
			if errors.Is(err, launch.ErrNoLock) {
				lock, err = launch.Lock{}, nil
			}
			if err != nil {
				return err
			}
			search := launch.NewSearch(a.Getenv)
			if len(names) == 0 {
				names = search.Names()
			}
			locked := []lockedDocument{}
			t := tables.Table{Columns: []tables.Column{{Name: "plugin"}, {Name: "sha256"}, {Name: "path"}}}
			files, err := filesToLock(search, names)
			if err != nil {
				return err
			}
			for _, file := range files {
				name := file.Name
				path := file.Path
				if lock[name], err = launch.Sum(path); err != nil {
					return err
				}
				locked = append(locked, lockedDocument{name, lock[name], path})
				t.Rows = append(t.Rows, []string{name, lock[name], path})
			}
			if err := cmdenv.Create(launch.LockFile, func(w io.Writer) error { _, err := w.Write(lock.Bytes()); return err }); err != nil {
				return err
			}
			if asJSON {
				return jsondoc.Write(a.JSON, locked)
			}
			fmt.Fprintln(a.Stderr, "wrote", launch.LockFile)
			return t.Write(a.Stdout)
		},
	}
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

// filesToLock returns the plugin of each store, followed by its builds for other platforms.
func filesToLock(search launch.Search, stores []string) ([]launch.Found, error) {
	var files []launch.Found
	for _, store := range stores {
		path, err := search.Find(store)
		if err != nil {
			return nil, err
		}
		files = append(files, launch.Found{Name: store, Path: path})
		builds := search.Builds(store)
		for _, target := range slices.Sorted(maps.Keys(builds)) {
			files = append(files, launch.Found{Name: prereq.PlatformFileName(store, target), Path: builds[target]})
		}
	}
	return files, nil
}
