package revision

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// submodule is an entry of .gitmodules, with the commit that its parent records.
type submodule struct{ name, path, commit string }

// updateSubmodules checks out the submodules of the current commit, recursively. `userDir` is the git
// directory of the user's copy of the same repository, which need not exist.
func (g git) updateSubmodules(ctx context.Context, userDir string) error {
	all, err := g.submodules(ctx)
	if err != nil {
		return err
	}
	for _, s := range all {
		if err := g.updateSubmodule(ctx, s, userDir); err != nil {
			return fmt.Errorf("submodule %s: %w", oneLine(s.name), err)
		}
	}
	return nil
}

func (g git) submodules(ctx context.Context) (all []submodule, err error) {
	if _, err := os.Lstat(filepath.Join(g.dir, ".gitmodules")); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	settings, err := g.run(ctx, "config", "--file", ".gitmodules", "--null", "--get-regexp", `^submodule\..*\.path$`)
	if exitedWith(err, 1) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	for setting := range strings.SplitSeq(strings.TrimSuffix(settings, "\x00"), "\x00") {
		key, path, _ := strings.Cut(setting, "\n")
		name := strings.TrimSuffix(strings.TrimPrefix(key, "submodule."), ".path")
		if !filepath.IsLocal(name) || !filepath.IsLocal(path) {
			return nil, fmt.Errorf("submodule %q lies outside the repository", name)
		}
		entry, err := g.run(ctx, "ls-tree", "HEAD", "--", filepath.Clean(path))
		if err != nil {
			return nil, err
		}
		if fields := strings.Fields(entry); len(fields) > 2 && fields[1] == "commit" { // or the entry is obsolete
			all = append(all, submodule{name, path, fields[2]})
		}
	}
	return all, nil
}

// updateSubmodule takes a submodule from the user's clone if that has the commit, or else from the URL
// in the user's configuration, or else from the URL in .gitmodules.
func (g git) updateSubmodule(ctx context.Context, s submodule, userDir string) error {
	key := "submodule." + s.name + ".url"
	for _, action := range []string{"init", "sync"} {
		if _, err := g.run(ctx, "submodule", "--quiet", action, "--", s.path); err != nil {
			return err
		}
	}
	recorded, err := g.run(ctx, "config", "--get", key)
	if err != nil {
		return err
	}
	configured, err := g.configuredURL(ctx, userDir, key)
	if err != nil {
		return err
	}
	url, userClone := cmp.Or(configured, recorded), s.cloneIn(userDir)
	source := url
	if _, err := (git{dir: userClone, readOnly: true}).run(ctx, "cat-file", "-e", s.commit); err == nil {
		source = userClone
	}
	if err := g.setSubmoduleURL(ctx, s, source); err != nil {
		return err
	}
	// Git does not trust a local path from .gitmodules, but any other source is the user's choice.
	updater := git{dir: g.dir, localClones: source != recorded}
	if _, err := updater.run(ctx, "submodule", "--quiet", "update", "--checkout", "--force", "--", s.path); err != nil {
		return err
	}
	if err := g.setSubmoduleURL(ctx, s, url); err != nil { // the URLs of nested submodules may be relative to it
		return err
	}
	return git{dir: filepath.Join(g.dir, s.path)}.updateSubmodules(ctx, userClone)
}

// configuredURL returns a URL from the user's configuration, or "".
func (g git) configuredURL(ctx context.Context, userDir, key string) (string, error) {
	url, err := g.run(ctx, "config", "--file", filepath.Join(userDir, "config"), "--includes", "--get", key)
	if exitedWith(err, 1) {
		return "", nil
	}
	if url != "" && !strings.Contains(url, ":") && !filepath.IsAbs(url) {
		url = filepath.Join(strings.TrimSuffix(userDir, "/.git"), url)
	}
	return url, err
}

// cloneIn returns the submodule's git directory, given that of its parent.
func (s submodule) cloneIn(gitDir string) string {
	embedded := filepath.Join(strings.TrimSuffix(gitDir, "/.git"), s.path, ".git")
	if info, err := os.Stat(embedded); err == nil && info.IsDir() {
		return embedded
	}
	return filepath.Join(gitDir, "modules", s.name)
}

// setSubmoduleURL sets the URL from which git clones a submodule, or fetches into an earlier clone.
func (g git) setSubmoduleURL(ctx context.Context, s submodule, url string) error {
	if _, err := g.run(ctx, "config", "--", "submodule."+s.name+".url", url); err != nil {
		return err
	}
	gitDir, err := g.run(ctx, "rev-parse", "--absolute-git-dir")
	if err != nil {
		return err
	}
	config := filepath.Join(gitDir, "modules", s.name, "config")
	if _, err := os.Stat(config); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	_, err = g.run(ctx, "config", "--file", config, "--", "remote.origin.url", url)
	return err
}
