// Package gittest creates git repositories for tests.
package gittest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// A Repo is a repository in a temporary directory.
type Repo struct {
	Dir     string
	Commits []string // the hashes that Commit has returned, in order

	t testing.TB
}

// New creates an empty repository on the branch main. It declares that the test needs git.
func New(t testing.TB, initOptions ...string) *Repo {
	t.Helper()
	testenv.NeedProgram(t, testenv.Git, "git")
	r := &Repo{Dir: t.TempDir(), t: t}
	r.Git(append([]string{"init", "--quiet", "--initial-branch=main"}, initOptions...)...)
	return r
}

// Date returns the committer date of the commit with this index.
func Date(commit int) time.Time { return time.Date(2024, 8, 1, commit, 0, 0, 0, time.UTC) }

// Git runs git in the repository, without the user's configuration, and returns its trimmed output.
func (r *Repo) Git(args ...string) string {
	r.t.Helper()
	cmd := exec.Command("git", append([]string{"-c", "gc.auto=0", "-c", "maintenance.auto=false"}, args...)...)
	cmd.Dir = r.Dir
	cmd.Env = append(slices.DeleteFunc(cmd.Environ(), func(v string) bool { return strings.HasPrefix(v, "GIT_") }),
		"GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_NOSYSTEM=1",
		"GIT_AUTHOR_NAME=Test", "GIT_AUTHOR_EMAIL=test@example.com", "GIT_AUTHOR_DATE=2021-01-01T00:00:00Z",
		"GIT_COMMITTER_NAME=Test", "GIT_COMMITTER_EMAIL=test@example.com", "GIT_COMMITTER_DATE="+Date(len(r.Commits)).Format(time.RFC3339))
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		r.t.Fatalf("git %q: %v: %s", args, err, &stderr)
	}
	return strings.TrimSpace(string(out))
}

// Commit writes files into the root directory, commits all changes and returns the commit's hash.
func (r *Repo) Commit(subject string, files map[string]string) string {
	r.t.Helper()
	for name, content := range files {
		testenv.Must(r.t, os.WriteFile(filepath.Join(r.Dir, name), []byte(content), 0o644))
	}
	r.Git("add", "--all")
	r.Git("commit", "--quiet", "--allow-empty", "--message", subject)
	id := r.Git("rev-parse", "HEAD")
	r.Commits = append(r.Commits, id)
	return id
}

// The properties of the repository that [History] creates. Commits are counted from 0.
const (
	Length     = 32
	Good       = "v1.0.0" // an annotated tag of the first commit
	Bad        = "v1.1.0" // an annotated tag of the last commit
	Build      = "sh build.sh"
	Binary     = "bin/server"
	Broken     = 15 // the commit that does not build
	Odd        = 20 // the commit with OddSubject
	OddSubject = "fix `touch subject-ran` $(touch subject-ran); \"it's\" | *bold* [link](x) <b> #1 @all \\ %s"
)

// History creates a repository of Length commits. The Binary of commit i is the script server(i),
// so commits with the same script give identical binaries.
func History(t testing.TB, server func(commit int) string) *Repo {
	t.Helper()
	r := New(t)
	for i := range Length {
		subject, build := fmt.Sprintf("change %d", i), "mkdir -p bin && cp server.sh bin/server && chmod +x bin/server\n"
		switch i {
		case Broken:
			build = "echo 'server.c:1: syntax error' >&2; exit 2\n"
		case Odd:
			subject = OddSubject
		}
		r.Commit(subject, map[string]string{"build.sh": build, "server.sh": server(i), "CHANGES": subject + "\n"})
	}
	r.Git("tag", "--annotate", "--message", Good, Good, r.Commits[0])
	r.Git("tag", "--annotate", "--message", Bad, Bad)
	return r
}
