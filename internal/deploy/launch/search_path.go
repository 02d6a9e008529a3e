// Package launch finds, verifies, starts and stops plugins, connects to them and routes
// their logs. It leaves no process behind, whether benchctl or the plugin dies first.
package launch

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Found is a plugin binary found by a Search.
type Found struct {
	Name   string // store name
	Path   string
	Hidden bool // shadowed by an earlier plugin with the same name
	Plain  bool // not executable, and so not usable
}

// Search is the list of directories to search for plugins.
type Search struct {
	dirs []string
}

// Installed returns the directory for user-installed plugins, under the XDG data
// directory. It returns "" if there is no home directory.
func Installed(getenv func(string) string) string {
	data := getenv("XDG_DATA_HOME")
	if home := getenv("HOME"); data == "" && home != "" {
		data = filepath.Join(home, ".local", "share")
	}
	if !filepath.IsAbs(data) {
		return ""
	}
	return filepath.Join(data, "benchctl", "plugins")
}

// NewSearch returns the default search path: $BENCHCTL_PLUGIN_PATH, the Installed
// directory, the directory of benchctl's own binary, and then $PATH.
func NewSearch(getenv func(string) string) Search {
	dirs := append(filepath.SplitList(getenv("BENCHCTL_PLUGIN_PATH")), Installed(getenv))
	if self, err := os.Executable(); err == nil {
		if resolved, err := filepath.EvalSymlinks(self); err == nil {
			self = resolved
		}
		dirs = append(dirs, filepath.Dir(self))
	}
	dirs = append(dirs, filepath.SplitList(getenv("PATH"))...)
	var search Search
	seen := map[string]bool{}
	for _, directory := range dirs {
		if directory == "" { // like os/exec, do not search the working directory implicitly
			continue
		}
		directory, err := filepath.Abs(directory) // exec would look up a bare name on PATH
		if err != nil {
			continue
		}
		resolved, err := filepath.EvalSymlinks(directory)
		if err != nil || seen[resolved] {
			continue
		}
		seen[resolved] = true
		search.dirs = append(search.dirs, directory)
	}
	return search
}

// List returns all plugins found, including non-executable ones, sorted by name and then
// by search order. It omits the builds for other platforms: see [Search.FindFor].
func (s Search) List() []Found {
	return slices.DeleteFunc(s.files(), func(found Found) bool {
		_, target := prereq.SplitPlatform(found.Name)
		return target != ""
	})
}

// files returns all files that are named like plugins.
func (s Search) files() []Found {
	var all []Found
	seen := map[string]bool{}
	for _, directory := range s.dirs {
		entries, err := os.ReadDir(directory)
		if err != nil {
			continue // PATH may list unreadable directories
		}
		for _, entry := range entries {
			name, ok := strings.CutPrefix(entry.Name(), protocol.BinaryPrefix)
			if !ok || name == "" {
				continue
			}
			path := filepath.Join(directory, entry.Name())
			info, err := os.Stat(path)
			if err != nil || !info.Mode().IsRegular() {
				continue
			}
			found := Found{Name: name, Path: path, Hidden: seen[name], Plain: info.Mode()&0o111 == 0}
			if found.Plain && strings.Contains(name, ".") { // such as a checksum or README file
				continue
			}
			all = append(all, found)
			seen[name] = seen[name] || !found.Plain
		}
	}
	slices.SortStableFunc(all, func(a, b Found) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// Names returns the names of the stores that have a usable plugin.
func (s Search) Names() []string {
	var names []string
	for _, found := range s.List() {
		if !found.Hidden && !found.Plain {
			names = append(names, found.Name)
		}
	}
	return names
}

// Find returns the path of the plugin for a store.
func (s Search) Find(store string) (string, error) {
	plain := ""
	for _, found := range s.List() {
		switch {
		case found.Name == store && !found.Plain:
			return found.Path, nil
		case found.Name == store && plain == "":
			plain = found.Path
		}
	}
	if plain != "" {
		return "", notExecutable(plain)
	}
	if err := prereq.Proc(); err != nil { // benchctl's own directory is then unknown
		return "", err
	}
	names := s.Names()
	there := "no plugins are installed"
	if len(names) > 0 {
		there = "available plugins: " + strings.Join(names, ", ")
	}
	return "", client.Failf(nil, "no plugin for store %q%s: %s; put %s%s in benchctl's directory, on PATH or on $BENCHCTL_PLUGIN_PATH",
		store, usererr.DidYouMean(store, names), there, protocol.BinaryPrefix, store)
}

func notExecutable(path string) error {
	return client.Failf(nil, "plugin %s is not executable: run `chmod +x %s`", path, path)
}
