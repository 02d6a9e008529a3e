package revision

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/gittest"
)

func binary(t *testing.T, s Source, i int) Binary {
	t.Helper()
	b, err := s.Binary(t.Context(), i)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func read(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func write(t *testing.T, path, content string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o700)); err != nil {
		t.Fatal(err)
	}
}

func content(t *testing.T, s Source, i int) string {
	t.Helper()
	return read(t, binary(t, s, i).Path)
}

// files records the contents of directories.
type files struct {
	dirs     []string
	contents map[string]string
}

func snapshot(t *testing.T, dirs ...string) files {
	t.Helper()
	f := files{dirs, map[string]string{}}
	for _, dir := range dirs {
		if err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
			if f.contents[path] = ""; err == nil && !entry.IsDir() {
				f.contents[path] = read(t, path)
			}
			return err
		}); err != nil {
			t.Fatal(err)
		}
	}
	return f
}

func (f files) check(t *testing.T) {
	t.Helper()
	if now := snapshot(t, f.dirs...); !maps.Equal(now.contents, f.contents) {
		t.Errorf("files changed in %q", f.dirs)
	}
}

// twoCommits returns a repository whose file "version" is 0 and then 1.
func twoCommits(t *testing.T) Repository {
	repo := gittest.New(t)
	return Repository{
		Dir:      repo.Dir,
		Good:     repo.Commit("good", map[string]string{"version": "0", ".gitignore": "server\n"}),
		Bad:      repo.Commit("bad", map[string]string{"version": "1"}),
		CacheDir: t.TempDir(),
	}
}

func TestBuildsEveryCommit(t *testing.T) {
	server := func(commit int) string { return fmt.Sprintf("#!/bin/sh\necho %d\n", commit/8) }
	repo := gittest.History(t, server)
	s := open(t, Repository{Dir: repo.Dir, Good: gittest.Good, Bad: gittest.Bad, Build: gittest.Build, Binary: gittest.Binary})
	if got := s.Revisions(); len(got) != gittest.Length || got[gittest.Odd].Subject != gittest.OddSubject {
		t.Fatalf("revisions: %v", got)
	}
	hashes := map[string]bool{}
	for i, r := range s.Revisions() {
		if r.ID != repo.Commits[i] || r.Short != r.ID[:12] || !r.Date.Equal(gittest.Date(i)) {
			t.Errorf("revision %d is %v", i, r)
		}
		if i == gittest.Broken {
			_, err := s.Binary(t.Context(), i)
			if broken, ok := errors.AsType[*BuildError](err); !ok || broken.Revision != r ||
				!strings.Contains(err.Error(), "syntax error") || !strings.Contains(read(t, broken.Log), "syntax error") {
				t.Errorf("the broken commit: %v", err)
			}
			continue
		}
		b := binary(t, s, i)
		if hashes[b.SHA256] = true; read(t, b.Path) != server(i) || b.Cached || filepath.Base(b.Path) != "server" {
			t.Errorf("commit %d: got %+v", i, b)
		}
	}
	if len(hashes) != 4 {
		t.Errorf("got %d different binaries, want 4", len(hashes))
	}
}

func TestUsersRepositoryIsUntouched(t *testing.T) {
	r := twoCommits(t)
	write(t, filepath.Join(r.Dir, "version"), "uncommitted")
	home := t.TempDir()
	write(t, filepath.Join(home, "hooks", "post-checkout"), "#!/bin/sh\ntouch \"$0.ran\"\n")
	write(t, filepath.Join(home, "config"), "[core]\nhooksPath = "+filepath.Join(home, "hooks"))
	t.Setenv("GIT_CONFIG_GLOBAL", filepath.Join(home, "config"))
	// Git sets these variables when it calls benchctl from a hook or an alias.
	t.Setenv("GIT_DIR", filepath.Join(r.Dir, ".git"))
	t.Setenv("GIT_WORK_TREE", r.Dir)
	t.Setenv("GIT_INDEX_FILE", filepath.Join(r.Dir, ".git", "index"))
	before := snapshot(t, r.Dir, home)

	r.Build = stamp + " && git tag -f built && git config user.name build && git add -f server"
	s := open(t, r)
	for i, id := range ids(s) {
		if got, want := content(t, s, i), fmt.Sprintf("%s\n%[1]s\n%d", id, i); got != want {
			t.Errorf("built %q, want %q", got, want)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	before.check(t)
}

func TestBuildWithoutBinaryFails(t *testing.T) {
	for name, second := range map[string]string{
		"nothing":        "true",
		"directory":      "mkdir server",
		"not executable": "cp version server",
		"empty":          "touch server; chmod +x server",
		"failure":        stamp + "; false",
		"signal":         "kill -9 $$",
		"no command":     "./missing",
	} {
		t.Run(name, func(t *testing.T) {
			r := twoCommits(t)
			// The first build leaves an ignored binary and a read-only directory behind.
			r.Build = "if grep -q 0 version; then " + stamp + "; mkdir -p out/mod; chmod 500 out; else " + second + "; fi"
			s := open(t, r)
			binary(t, s, 0)
			if b, err := s.Binary(t.Context(), 1); !isBuildError(err) {
				t.Errorf("got %+v, %v", b, err)
			}
		})
	}
}

func isBuildError(err error) bool {
	_, ok := errors.AsType[*BuildError](err)
	return ok
}

func TestLinkToStaleBinaryFails(t *testing.T) {
	repo := gittest.New(t)
	if err := os.Symlink(t.TempDir(), filepath.Join(repo.Dir, "out")); err != nil {
		t.Fatal(err)
	}
	good := repo.Commit("good", map[string]string{"build.sh": "cp build.sh out/server; chmod +x out/server"})
	bad := repo.Commit("bad", map[string]string{"build.sh": "true"})
	s := open(t, Repository{Dir: repo.Dir, Good: good, Bad: bad, Build: "sh build.sh", Binary: "out/server"})
	binary(t, s, 0)
	if b, err := s.Binary(t.Context(), 1); !isBuildError(err) {
		t.Errorf("got %+v, %v", b, err)
	}
}

func TestSubmodules(t *testing.T) {
	library, repo := gittest.New(t), gittest.New(t)
	config := filepath.Join(t.TempDir(), "config")
	write(t, config, "[protocol \"file\"]\nallow = always\n")
	t.Setenv("GIT_CONFIG_GLOBAL", config)
	url := "../" + filepath.Base(library.Dir)
	for _, version := range []string{"0", "1"} {
		id := library.Commit(version, map[string]string{"version": version})
		repo.Git("update-index", "--add", "--cacheinfo", "160000,"+id+",lib")
		write(t, filepath.Join(repo.Dir, ".gitmodules"), "[submodule \"lib\"]\npath = lib\nurl = "+url+"\n")
		repo.Git("add", ".gitmodules")
		repo.Git("commit", "-m", version)
	}
	s := open(t, Repository{Dir: repo.Dir, Good: "HEAD~", Bad: "HEAD", Build: "cp lib/version server; chmod +x server"})
	if got := content(t, s, 1) + content(t, s, 0); got != "10" {
		t.Errorf("built the versions %q", got)
	}
}

func TestSubmodulesComeFromTheUsersCopy(t *testing.T) {
	for _, source := range []string{"configured URL", "relative URL", "clone"} {
		t.Run(source, func(t *testing.T) {
			inner, library, repo := gittest.New(t), gittest.New(t), gittest.New(t)
			gone := filepath.Join(t.TempDir(), "gone")
			link := func(dir string, git func(...string) string, id string) string {
				git("update-index", "--add", "--cacheinfo", "160000,"+id+",lib")
				write(t, filepath.Join(dir, ".gitmodules"), "[submodule \"a.b\"]\npath = lib\nurl = "+gone+"\n")
				git("add", ".gitmodules")
				git("commit", "-m", id)
				return strings.TrimSpace(git("rev-parse", "HEAD"))
			}
			for _, version := range []string{"0", "1"} {
				id := inner.Commit(version, map[string]string{"version": version})
				if source == "clone" {
					id = link(library.Dir, library.Git, id)
				}
				link(repo.Dir, repo.Git, id)
			}
			file := "lib/version"
			switch source {
			case "configured URL":
				repo.Git("config", "submodule.a.b.url", inner.Dir)
			case "relative URL":
				repo.Git("config", "submodule.a.b.url", "../"+filepath.Base(inner.Dir))
			default:
				repo.Git("clone", "--bare", library.Dir, ".git/modules/a.b")
				repo.Git("clone", "--bare", inner.Dir, ".git/modules/a.b/modules/a.b")
				file = "lib/lib/version"
			}
			s := open(t, Repository{Dir: repo.Dir, Good: "HEAD~", Bad: "HEAD", Build: "cp " + file + " server; chmod +x server"})
			if got := content(t, s, 0) + content(t, s, 1); got != "01" {
				t.Errorf("built the versions %q", got)
			}
		})
	}
}

func TestBuildLogHasNoSecrets(t *testing.T) {
	t.Setenv("DEPLOY_PASSWORD", "inherited-4711")
	r := twoCommits(t)
	r.Build = `export NPM_TOKEN=PW; echo "failed for $NPM_TOKEN and $DEPLOY_PASSWORD in PWD"; exit 1`
	_, err := open(t, r).Binary(t.Context(), 0)
	failed, ok := errors.AsType[*BuildError](err)
	const want = "failed for (secret) and (secret) in PWD"
	if !ok || !strings.Contains(err.Error(), want) {
		t.Fatal(err)
	}
	if got := read(t, failed.Log); got != want+"\n" {
		t.Errorf("the log is %q", got)
	}
}

func TestCache(t *testing.T) {
	r := twoCommits(t)
	r.Build = "pwd > server; chmod +x server; cp server other"
	s := open(t, r)
	first := binary(t, s, 0)
	tree := strings.TrimSpace(read(t, first.Path))
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(tree); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the work tree remains: %v", err)
	}
	otherBuild, otherBinary := r, r
	otherBuild.Build += ";"
	otherBinary.Binary = "other"
	for _, c := range []struct {
		name    string
		r       Repository
		commit  int
		corrupt bool
		cached  bool
	}{
		{"same", r, 0, false, true},
		{"other commit", r, 1, false, false},
		{"other command", otherBuild, 0, false, false},
		{"other binary", otherBinary, 0, false, false},
		{"corrupt", r, 0, true, false},
		{"repaired", r, 0, false, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.corrupt {
				write(t, first.Path, "corrupt")
			}
			// Equal hashes show that every build ran at the same path.
			if b := binary(t, open(t, c.r), c.commit); b.Cached != c.cached || b.SHA256 != first.SHA256 {
				t.Errorf("got %+v after %+v", b, first)
			}
		})
	}
}

func TestPrune(t *testing.T) {
	dir := t.TempDir()
	c, err := openCache(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer c.close()
	write(t, filepath.Join(dir, "server"), "ten bytes.")
	now := time.Now()
	ages := map[string]time.Duration{"a": time.Hour, "b": 2 * time.Hour, "c": 3 * time.Hour, "in-use": 2 * maxAge, "old": 2 * maxAge}
	for key, age := range ages {
		if _, err := c.put(key, filepath.Join(dir, "server"), t.TempDir()); err != nil {
			t.Fatal(err)
		}
		write(t, c.path("logs", key), "")
		for _, path := range []string{c.path("logs", key), c.path("binaries", key, "sha256")} {
			if err := os.Chtimes(path, time.Time{}, now.Add(-age)); err != nil {
				t.Fatal(err)
			}
		}
	}
	for key, lock := range c.inUse {
		if key != "in-use" {
			lock.Close()
		}
	}
	names := func(dir string) (names string) {
		entries, _ := os.ReadDir(c.path(dir))
		for _, entry := range entries {
			names += entry.Name() + " "
		}
		return names
	}
	for _, step := range []struct {
		limit int64
		want  string
	}{{1000, "a b c in-use "}, {25, "a b in-use "}, {0, "in-use "}} {
		if c.prune(now, step.limit); names("binaries") != step.want || names("logs") != "a b c " {
			t.Errorf("limit %d: binaries %q and logs %q remain", step.limit, names("binaries"), names("logs"))
		}
	}
}

func TestConcurrentBisections(t *testing.T) {
	r := twoCommits(t)
	var wg sync.WaitGroup
	for n := range 4 {
		s := open(t, r)
		wg.Go(func() {
			for _, i := range []int{n % 2, 1 - n%2} {
				b, err := s.Binary(t.Context(), i)
				got, readErr := os.ReadFile(b.Path)
				if want := fmt.Sprintf("%s\n%[1]s\n%d", ids(s)[i], i); string(got) != want {
					t.Errorf("commit %d: built %q, want %q: %v", i, got, want, errors.Join(err, readErr))
				}
			}
		})
	}
	wg.Wait()
}

// A background is a process that a build starts, and that holds a pipe open until it is killed.
type background struct{ pipe string }

func newBackground(t *testing.T) background {
	b := background{filepath.Join(t.TempDir(), "pipe")}
	if err := syscall.Mkfifo(b.pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	return b
}

func (b background) start() string {
	return "exec 5> '" + b.pipe + "'; sleep 3600 & echo started >&5; "
}

// await calls `started` once the process runs, and returns once it has been killed.
func (b background) await(t *testing.T, started func()) {
	pipe, err := os.Open(b.pipe)
	if err != nil {
		t.Error(err)
		return
	}
	defer pipe.Close()
	if _, err := bufio.NewReader(pipe).ReadString('\n'); err != nil {
		t.Error(err)
	}
	started()
	if _, err := io.Copy(io.Discard, pipe); err != nil {
		t.Error(err)
	}
}

func TestProcessesEndWithTheBuild(t *testing.T) {
	r, process := twoCommits(t), newBackground(t)
	r.Build = process.start() + stamp
	var wg sync.WaitGroup
	wg.Go(func() { process.await(t, func() {}) })
	binary(t, open(t, r), 0)
	wg.Wait()
}

func TestCancelledBuild(t *testing.T) {
	r, process := twoCommits(t), newBackground(t)
	r.Build = process.start() + "wait"
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() { process.await(t, cancel) })
	if _, err := open(t, r).Binary(ctx, 0); !errors.Is(err, context.Canceled) || isBuildError(err) {
		t.Errorf("got %v", err)
	}
	wg.Wait()
}

func TestBuildEndsIfBenchctlIsKilled(t *testing.T) {
	if dir := os.Getenv("REVISION_TEST_DIR"); dir != "" {
		binary(t, open(t, Repository{Dir: dir, Good: "HEAD~", Bad: "HEAD", Build: os.Getenv("REVISION_TEST_BUILD"), CacheDir: os.Getenv("REVISION_TEST_CACHE")}), 0)
		return
	}
	r, process := twoCommits(t), newBackground(t)
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), "REVISION_TEST_DIR="+r.Dir, "REVISION_TEST_CACHE="+r.CacheDir, "REVISION_TEST_BUILD="+process.start()+"wait")
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	process.await(t, func() { child.Process.Kill() })
	child.Wait()
	if got := content(t, open(t, r), 1); !strings.Contains(got, r.Bad) {
		t.Errorf("the next bisection built %q", got)
	}
}
