package cgroup

import (
	"debug/elf"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// The kernel charges a cached page to the cgroup that reads it first, so a node pays for its program only if
// nothing else reads that file. Each node therefore runs a copy, of which no page is cached when it starts.
//
// Programs such as java and postgres find their other files relative to their own path. A copy thus keeps its
// whole path below the node's root, and symbolic links stand for everything around it.

// largestOwnLibraries is the size above which a directory of libraries is taken for the system's.
const largestOwnLibraries = 512 << 20

// CopyPrograms copies the programs that some commands name by their first word or by an absolute path, and the
// libraries that they load relative to themselves. It returns the paths of the copies below `root`, by word.
func CopyPrograms(root string, commands ...[]string) (map[string]string, error) {
	copies := map[string]string{}
	sources := map[string]string{} // by the path below root
	for _, command := range commands {
		for i, word := range command {
			source := findProgram(word, i == 0)
			libraries, isProgram := librariesOf(source)
			if !isProgram {
				continue
			}
			// A program such as Debian's redis-server behaves according to the name of the link to it.
			path := filepath.Join(filepath.Dir(realPath(source)), filepath.Base(source))
			copies[word] = filepath.Join(root, path)
			sources[path] = source
			for _, library := range libraries {
				sources[library] = library
			}
		}
	}
	if len(sources) == 0 {
		return nil, nil
	}
	for path, source := range sources {
		err := copyUncached(source, filepath.Join(root, path))
		if err != nil {
			return nil, err
		}
	}
	return copies, linkRest(root, "/")
}

// findProgram returns the absolute path that a word of a command stands for, or "".
func findProgram(word string, first bool) string {
	if first && !strings.Contains(word, "/") {
		word, _ = exec.LookPath(word) // the node's start reports a missing program
	}
	if !filepath.IsAbs(word) {
		return ""
	}
	return word
}

// realPath follows the symbolic links of a path. A link in /proc may lead to a file that has no path any more.
func realPath(path string) string {
	resolved, err := filepath.EvalSymlinks(path)
	if err != nil {
		return path
	}
	return resolved
}

// librariesOf returns the files in the directories that a program's search path names relative to the program.
// A script is no program.
func librariesOf(path string) (files []string, isProgram bool) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Mode()&0o111 == 0 {
		return nil, false
	}
	program, err := elf.Open(path)
	if err != nil {
		return nil, false
	}
	defer program.Close()
	runPath, _ := program.DynString(elf.DT_RUNPATH) // a static program has neither
	oldRunPath, _ := program.DynString(elf.DT_RPATH)
	for dir := range strings.SplitSeq(strings.Join(slices.Concat(runPath, oldRunPath), ":"), ":") {
		relative, isOwn := strings.CutPrefix(strings.Replace(dir, "${ORIGIN}", "$ORIGIN", 1), "$ORIGIN")
		if isOwn {
			files = append(files, ownFiles(realPath(filepath.Join(filepath.Dir(realPath(path)), relative)))...)
		}
	}
	return files, true
}

// ownFiles returns the regular files below a directory, or nil if they exceed largestOwnLibraries.
func ownFiles(dir string) (files []string) {
	var size int64
	_ = filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error { // an unreadable directory gets a link
		if err == nil && info.Mode().IsRegular() {
			files = append(files, path)
			size += info.Size()
		}
		if size > largestOwnLibraries {
			files = nil
			return filepath.SkipAll
		}
		return nil
	})
	return files
}

func copyUncached(source, path string) error {
	from, err := os.Open(source)
	if err != nil {
		return err
	}
	defer from.Close()
	err = os.MkdirAll(filepath.Dir(path), 0o700)
	if err != nil {
		return err
	}
	to, err := os.Create(path)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, from)
	// The node may run as another user, and the kernel evicts only clean pages.
	return errors.Join(err, to.Chmod(0o755), to.Sync(), evict(to), to.Close())
}

// linkRest completes the directories below `root`, from `dir` down, with links to the entries that they lack.
func linkRest(root, dir string) error {
	own, err := os.ReadDir(filepath.Join(root, dir))
	if err != nil {
		return err
	}
	for _, entry := range own {
		if entry.IsDir() {
			err = errors.Join(err, linkRest(root, filepath.Join(dir, entry.Name())))
		}
	}
	originals, _ := os.ReadDir(dir) // a directory may be passable but not readable
	for _, entry := range originals {
		path := filepath.Join(dir, entry.Name())
		failed := os.Symlink(path, filepath.Join(root, path))
		if !errors.Is(failed, fs.ErrExist) {
			err = errors.Join(err, failed)
		}
	}
	return errors.Join(err, os.Chmod(filepath.Join(root, dir), 0o755)) //nolint:gosec // the cluster's directory restricts access
}
