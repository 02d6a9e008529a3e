package revision

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/tempdir"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// A Repository says which commits to bisect and how to build them.
type Repository struct {
	Dir       string // a git repository, which is never changed
	Good, Bad string // revision names
	Build     string // a shell command; it runs in the root of a clean checkout, with benchctl's environment
	Binary    string // the file that Build produces, relative to the root; it must run without the rest of the checkout

	// CacheDir gets the subdirectory "bisect", with the work trees, binaries and build logs. The default
	// is "benchctl" in the user's cache directory. Binaries are cached by commit, Build and Binary, but
	// not by environment or compiler. They are removed after 30 days without use, and beyond 5 GiB.
	CacheDir string
}

// commits is a Source that builds the commits of a repository.
type commits struct {
	build, binary string
	origin        *origin
	revisions     []Revision
	notes         []string
	cache         *cache
	tree          *workTree // nil until the first build
}

// OpenRepository returns a Source of the first-parent commits from the good to the bad revision.
// It builds nothing yet.
func OpenRepository(ctx context.Context, r Repository) (Source, error) {
	c := &commits{build: r.Build, binary: filepath.Clean(r.Binary)}
	if strings.TrimSpace(c.build) == "" {
		return nil, usererr.Usagef("the build command is empty")
	}
	if !filepath.IsLocal(c.binary) || c.binary == "." {
		return nil, usererr.Usagef("the binary %q must be a path inside the repository, relative to its root", r.Binary)
	}
	var err error
	if c.origin, err = openOrigin(ctx, r.Dir); err != nil {
		return nil, err
	}
	if c.revisions, c.notes, err = c.origin.history(ctx, r.Good, r.Bad); err != nil {
		return nil, err
	}
	if c.origin.subdirectory {
		c.notes = append(c.notes, oneLine(r.Dir)+" is a subdirectory of a repository; builds run in the repository's root.")
	}
	if c.cache, err = openCache(r.CacheDir); err != nil {
		return nil, fmt.Errorf("open the build cache: %w", err)
	}
	return c, nil
}

func (c *commits) Revisions() []Revision { return c.revisions }
func (c *commits) Notes() []string       { return c.notes }

func (c *commits) Close() error {
	c.cache.close()
	tree := c.tree
	c.tree = nil
	if tree == nil {
		return nil
	}
	return tree.remove()
}

func (c *commits) Binary(ctx context.Context, i int) (Binary, error) {
	r := c.revisions[i]
	key := cacheKey(r, c.build, c.binary)
	b, ok, err := c.cache.get(key, filepath.Base(c.binary))
	if err != nil {
		return Binary{}, fmt.Errorf("read the build cache: %w", err)
	}
	if ok {
		b.Cached = true
		return b, nil
	}
	start := time.Now()
	b, err = c.buildIntoCache(ctx, r, key)
	if ctx.Err() != nil { // the commit is not to blame
		return Binary{}, fmt.Errorf("build %s: %w", r.Short, ctx.Err())
	}
	if _, ok := errors.AsType[*BuildError](err); ok {
		return Binary{}, err
	} else if err != nil {
		return Binary{}, fmt.Errorf("build %s: %w", r.Short, err)
	}
	b.Took = time.Since(start)
	return b, nil
}

func (c *commits) buildIntoCache(ctx context.Context, r Revision, key string) (b Binary, err error) {
	if c.tree == nil {
		if c.tree, err = newWorkTree(ctx, c.cache.path("trees"), c.origin); err != nil {
			return Binary{}, fmt.Errorf("create a work tree: %w", err)
		}
	}
	if err := c.tree.checkOut(ctx, r.ID); err != nil {
		return Binary{}, err
	}
	staging, err := tempdir.MakeWithoutNote(c.cache.dir, "build")
	if err != nil {
		return Binary{}, err
	}
	defer func() { _ = staging.Remove() }() // the next bisection sweeps what remains
	log, err := os.Create(filepath.Join(staging.Path, "log"))
	if err != nil {
		return Binary{}, err
	}
	defer log.Close()

	failure, err := c.buildCheckout(ctx, log)
	if err != nil {
		return Binary{}, err
	}
	logPath := c.cache.path("logs", key+".log")
	if err := os.Rename(log.Name(), logPath); err != nil {
		return Binary{}, err
	}
	if failure != nil {
		return Binary{}, &BuildError{Revision: r, Log: logPath, Err: failure}
	}
	return c.cache.put(key, filepath.Join(c.tree.dir, c.binary), staging.Path)
}

// buildCheckout builds the commit that is checked out. `failure` says why the commit does not
// build, and `err` why the build could not be attempted.
func (c *commits) buildCheckout(ctx context.Context, log *os.File) (failure, err error) {
	secrets := secret.OfScript(c.build, os.Environ())
	if failure := secrets.Error(c.tree.updateSubmodules(ctx, c.origin.gitDir)); failure != nil {
		_, err := fmt.Fprintln(log, failure)
		return failure, err
	}
	// A committed symbolic link can lead out of the work tree, to the output of an earlier build.
	path := filepath.Join(c.tree.dir, c.binary)
	var stale fs.FileInfo
	if info, err := os.Stat(path); err == nil && !c.tree.contains(path) {
		stale = info
	}

	output, err := createUnlinked(filepath.Dir(log.Name()))
	if err != nil {
		return nil, err
	}
	defer output.Close()
	err = runBuild(ctx, c.tree.dir, c.build, output, c.tree.lock)
	if err := copyMasked(log, output, secrets); err != nil {
		return nil, err
	}
	if _, ok := errors.AsType[*exec.ExitError](err); ok {
		if line := lastLogLine(log); line != "" {
			return fmt.Errorf("%w: %s", err, line), nil
		}
		return err, nil
	} else if err != nil {
		return nil, err
	}
	info, err := os.Stat(path)
	if err != nil || stale != nil && info.ModTime().Equal(stale.ModTime()) {
		return fmt.Errorf("the build command succeeded but did not produce %s", c.binary), nil
	}
	return checkExecutable(path), nil
}
