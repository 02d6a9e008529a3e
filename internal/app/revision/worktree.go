package revision

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// workTree is a private repository that borrows the objects of the user's repository, like a shared
// clone. Unlike `git worktree add`, it leaves no trace there.
//
// Work trees are numbered, and a bisection takes the lowest number that no process has locked. The
// path is therefore the same from one bisection to the next, which compilers' caches depend on.
type workTree struct {
	git
	lock *os.File
}

// newWorkTree creates an empty work tree in `parent`.
func newWorkTree(ctx context.Context, parent string, from *origin) (*workTree, error) {
	for n := 0; ; n++ {
		dir := filepath.Join(parent, strconv.Itoa(n))
		lock, err := lockFile(dir+".lock", os.O_CREATE|os.O_RDWR, unix.LOCK_EX|unix.LOCK_NB)
		if errors.Is(err, unix.EWOULDBLOCK) {
			continue
		} else if err != nil {
			return nil, err
		}
		w := &workTree{dir: dir, lock: lock}
		if err := w.create(ctx, from); err != nil {
			return nil, errors.Join(err, w.remove())
		}
		return w, nil
	}
}

// sweepWorkTrees removes the work trees of killed bisections. Failures are left for the next sweep.
func sweepWorkTrees(parent string) {
	entries, _ := os.ReadDir(parent)
	for _, entry := range entries {
		if !entry.IsDir() {
			continue
		}
		dir := filepath.Join(parent, entry.Name())
		if lock, err := lockFile(dir+".lock", os.O_RDWR, unix.LOCK_EX|unix.LOCK_NB); err == nil {
			_ = (&workTree{dir: dir, lock: lock}).remove()
		}
	}
}

func (w *workTree) create(ctx context.Context, from *origin) error {
	if err := removeAll(w.dir); err != nil {
		return err
	}
	if err := os.Mkdir(w.dir, 0o700); err != nil {
		return err
	}
	if _, err := w.run(ctx, "init", "--quiet", "--template=", "--object-format="+from.objectFormat); err != nil {
		return err
	}
	gitDir := filepath.Join(w.dir, ".git")
	if err := os.WriteFile(filepath.Join(gitDir, "objects", "info", "alternates"), []byte(filepath.Join(from.gitDir, "objects")+"\n"), 0o600); err != nil {
		return err
	}
	if from.shallow {
		boundary, err := os.ReadFile(filepath.Join(from.gitDir, "shallow"))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(gitDir, "shallow"), boundary, 0o600); err != nil {
			return err
		}
	}
	// Builds call `git describe`, which needs the tags.
	tags, err := from.run(ctx, "for-each-ref", "--format=create %(refname) %(objectname)", "refs/tags")
	if err != nil {
		return err
	}
	if tags != "" {
		if _, err := w.runWithInput(ctx, tags+"\n", "update-ref", "--stdin"); err != nil {
			return err
		}
	}
	return w.copyRemotes(ctx, from)
}

// copyRemotes lets git resolve relative submodule URLs, and fetch the files that a partial clone lacks.
func (w *workTree) copyRemotes(ctx context.Context, from *origin) error {
	settings, err := from.run(ctx, "config", "--local", "--null", "--get-regexp", `^remote\..*\.(url|promisor|partialclonefilter)$`)
	if exitedWith(err, 1) { // no remotes
		settings = "remote.origin.url\n" + strings.TrimSuffix(from.gitDir, "/.git")
	} else if err != nil {
		return err
	}
	for setting := range strings.SplitSeq(strings.TrimSuffix(settings, "\x00"), "\x00") {
		key, value, _ := strings.Cut(setting, "\n")
		if _, err := w.run(ctx, "config", "--add", "--", key, value); err != nil {
			return err
		}
	}
	return nil
}

// checkOut replaces every file with those of a commit, so nothing of an earlier build survives.
func (w *workTree) checkOut(ctx context.Context, commit string) error {
	entries, err := os.ReadDir(w.dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		name := entry.Name()
		if name == ".git" {
			name = ".git/index"
		}
		if err := removeAll(filepath.Join(w.dir, name)); err != nil {
			return err
		}
	}
	_, err = w.run(ctx, "checkout", "--quiet", "--force", "--detach", "--no-recurse-submodules", commit, "--")
	return err
}

// contains reports whether an existing path is inside the work tree after resolving symbolic links.
func (w *workTree) contains(path string) bool {
	root, rootErr := filepath.EvalSymlinks(w.dir)
	path, err := filepath.EvalSymlinks(path)
	return rootErr == nil && err == nil && strings.HasPrefix(path, root+string(filepath.Separator))
}

func (w *workTree) remove() error {
	// Closing the file would not unlock it while a killed build process is still exiting.
	if err := errors.Join(removeAll(w.dir), unix.Flock(int(w.lock.Fd()), unix.LOCK_UN), w.lock.Close()); err != nil {
		return fmt.Errorf("remove the work tree: %w", err)
	}
	return nil
}

// removeAll is like os.RemoveAll, but also removes read-only directories, such as a Go module cache.
func removeAll(path string) error {
	if os.RemoveAll(path) == nil {
		return nil
	}
	_ = filepath.WalkDir(path, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			_ = os.Chmod(path, 0o700) // RemoveAll reports what is still in the way
		}
		return nil
	})
	return os.RemoveAll(path)
}
