package revision

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/gittest"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// stamp is a build whose binary holds the commit's description and its file "version".
const stamp = `{ git describe --always --abbrev=0; git rev-parse HEAD; cat version; } > server && chmod +x server`

// open opens a Source that is closed when the test ends. Empty fields of r get defaults.
func open(t *testing.T, r Repository) Source {
	t.Helper()
	if r.Build == "" {
		r.Build = stamp
	}
	if r.Binary == "" {
		r.Binary = "server"
	}
	if r.CacheDir == "" {
		r.CacheDir = t.TempDir()
	}
	s, err := OpenRepository(t.Context(), r)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

func ids(s Source) (ids []string) {
	for _, r := range s.Revisions() {
		ids = append(ids, r.ID)
	}
	return ids
}

// branches creates this history, and returns each commit's hash by its name. Every commit has an
// annotated tag of its name.
//
//	  s1 - s2       r1
//	 /       \     /
//	a - b --- m - c - d
func branches(t *testing.T, initOptions ...string) (*gittest.Repo, map[string]string) {
	repo, id := gittest.New(t, initOptions...), map[string]string{}
	commit := func(names ...string) {
		for _, name := range names {
			id[name] = repo.Commit(name, map[string]string{"version": name})
			repo.Git("tag", "-a", "-m", name, name)
		}
	}
	commit("a", "b")
	repo.Git("checkout", "-b", "side", "a")
	commit("s1", "s2")
	repo.Git("checkout", "main")
	repo.Git("merge", "--no-commit", "--strategy=ours", "side")
	commit("m", "c", "d")
	repo.Git("checkout", "-b", "release", "c")
	commit("r1")
	repo.Git("checkout", "main")
	return repo, id
}

func TestHistory(t *testing.T) {
	repo, id := branches(t)
	repo.Git("update-ref", "refs/tags/--all", id["b"])
	for name, c := range map[string]struct {
		good, bad, want string
		notes           int
	}{
		"first parents":           {"a", "d", "a b m c d", 0},
		"neighbours":              {"HEAD~1", "main", "c d", 0},
		"merge base":              {"r1", "d", "c d", 1},
		"merge base, reversed":    {"d", "release", "c r1", 1},
		"good is a second parent": {"s1", "d", "a b m c d", 1},
		"name with a dash":        {"--all", id["c"][:10], "b m c", 0},
		"search in messages":      {":/^b", "m", "b m", 0},
	} {
		t.Run(name, func(t *testing.T) {
			s := open(t, Repository{Dir: repo.Dir, Good: c.good, Bad: c.bad})
			var want []string
			for name := range strings.FieldsSeq(c.want) {
				want = append(want, id[name])
			}
			if !slices.Equal(ids(s), want) || len(s.Notes()) != c.notes {
				t.Errorf("got %v with the notes %q, want %s with %d", s.Revisions(), s.Notes(), c.want, c.notes)
			}
		})
	}
}

func TestUsageErrors(t *testing.T) {
	repo, _ := branches(t)
	repo.Git("checkout", "--orphan", "unrelated")
	repo.Commit("unrelated", nil)
	repo.Git("checkout", "main")
	shallow := filepath.Join(t.TempDir(), "shallow")
	repo.Git("clone", "--depth=1", "--no-single-branch", "file://"+repo.Dir, shallow)
	plain := t.TempDir()
	t.Setenv("GIT_CEILING_DIRECTORIES", filepath.Dir(plain))

	for name, c := range map[string]struct {
		change func(*Repository)
		names  string // a word of the message
	}{
		"swapped":           {func(r *Repository) { r.Good, r.Bad = "d", "a" }, "ancestor"},
		"equal":             {func(r *Repository) { r.Good = "main" }, "same"},
		"unknown":           {func(r *Repository) { r.Bad = "v9" }, `"v9"`},
		"unknown hash":      {func(r *Repository) { r.Bad = strings.Repeat("1", 40) }, "1111"},
		"empty":             {func(r *Repository) { r.Good = "" }, "good"},
		"option":            {func(r *Repository) { r.Good = "--help" }, "--help"},
		"range":             {func(r *Repository) { r.Good = "a..b" }, "a..b"},
		"two lines":         {func(r *Repository) { r.Good = "a\nb" }, "good"},
		"file":              {func(r *Repository) { r.Good = "a:version" }, "a:version"},
		"no upstream":       {func(r *Repository) { r.Bad = "@{upstream}" }, "@{upstream}"},
		"unrelated":         {func(r *Repository) { r.Good = "unrelated" }, "unrelated"},
		"beyond the depth":  {func(r *Repository) { r.Dir = shallow }, "--unshallow"},
		"gap in the depth":  {func(r *Repository) { r.Dir, r.Good = shallow, "origin/side" }, "--unshallow"},
		"no repository":     {func(r *Repository) { r.Dir = plain }, plain},
		"no directory":      {func(r *Repository) { r.Dir = filepath.Join(plain, "missing") }, "missing"},
		"no build":          {func(r *Repository) { r.Build = " " }, "build"},
		"no binary":         {func(r *Repository) { r.Binary = "" }, "binary"},
		"absolute binary":   {func(r *Repository) { r.Binary = filepath.Join(r.Dir, "server") }, "relative"},
		"binary in parents": {func(r *Repository) { r.Binary = "../server" }, "relative"},
	} {
		t.Run(name, func(t *testing.T) {
			r := Repository{Dir: repo.Dir, Good: "a", Bad: "d", Build: stamp, Binary: "server", CacheDir: t.TempDir()}
			c.change(&r)
			if _, err := OpenRepository(t.Context(), r); !errors.Is(err, usererr.ErrUsage) || !strings.Contains(err.Error(), c.names) {
				t.Errorf("got %v, want a usage error with %s", err, c.names)
			}
		})
	}
}

func TestKindsOfRepository(t *testing.T) {
	repo, id := branches(t)
	repo.Git("config", "uploadpack.allowFilter", "true")
	for name, args := range map[string][]string{
		"bare":    {"clone", "--bare", repo.Dir},
		"shared":  {"clone", "--shared", repo.Dir},
		"shallow": {"clone", "--depth=2", "file://" + repo.Dir},
		"partial": {"clone", "--filter=blob:none", "file://" + repo.Dir},
		"linked":  {"worktree", "add", "--detach"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "it's a: repo")
			repo.Git(append(args, dir)...)
			before := snapshot(t, dir, repo.Dir)
			s := open(t, Repository{Dir: dir, Good: "HEAD~", Bad: "HEAD"})
			if got, want := content(t, s, 0), "c\n"+id["c"]+"\nc"; got != want {
				t.Errorf("built %q, want %q", got, want)
			}
			before.check(t)
		})
	}
	t.Run("subdirectory", func(t *testing.T) {
		dir := filepath.Join(repo.Dir, "sub")
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		s := open(t, Repository{Dir: dir, Good: "c", Bad: "d"})
		if got := content(t, s, 1); !strings.Contains(got, id["d"]) || len(s.Notes()) != 1 {
			t.Errorf("built %q, with the notes %q", got, s.Notes())
		}
	})
	t.Run("SHA-256", func(t *testing.T) {
		repo, id := branches(t, "--object-format=sha256")
		if got := content(t, open(t, Repository{Dir: repo.Dir, Good: "c", Bad: "d"}), 0); !strings.Contains(got, id["c"]) {
			t.Errorf("built %q", got)
		}
	})
}

func TestSubjectsHaveNoControlCharacters(t *testing.T) {
	repo := gittest.New(t)
	repo.Commit("first\nline\n\nbody", nil)
	repo.Commit("a\x1b[2Jb\tc\rd\u202ee 日本", nil)
	revisions := open(t, Repository{Dir: repo.Dir, Good: "HEAD~", Bad: "HEAD"}).Revisions()
	for i, want := range []string{"first line", "a [2Jb c d e 日本"} {
		if got := revisions[i].Subject; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
