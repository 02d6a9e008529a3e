//go:build !short

package buildinfo

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const (
	modulePath = "github.com/benchctl/benchctl"
	packageDir = "internal/cli/buildinfo"

	// program stands in for benchctl, which takes too long to link once per case.
	program = `package main

import "` + modulePath + "/" + packageDir + `"

func main() { print(buildinfo.Read().DescribeCommit()) }
`
)

// run returns the trimmed output of a command, isolated from the user's git
// configuration, GOFLAGS and the network.
func run(t *testing.T, dir string, args ...string) string {
	t.Helper()
	cmd := exec.Command("env", args...) // so that args can begin with NAME=VALUE
	cmd.Dir = dir
	for _, variable := range cmd.Environ() {
		if !strings.HasPrefix(variable, "GIT_") { // a hook sets GIT_DIR to the real repository
			cmd.Env = append(cmd.Env, variable)
		}
	}
	cmd.Env = append(cmd.Env, "GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_NOSYSTEM=1",
		"GOFLAGS=-buildvcs=auto", "GOPROXY=off", "GONOPROXY=none", "GOSUMDB=off", "GOWORK=off")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out))
}

func write(t *testing.T, path, content string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), 0o700); err != nil {
		t.Fatal(err)
	}
}

// commitAll makes dir a git repository with one commit and returns its short hash.
func commitAll(t *testing.T, dir string) string {
	t.Helper()
	run(t, dir, "git", "init", "-q")
	run(t, dir, "git", "add", ".")
	run(t, dir, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-qm", "Test")
	return run(t, dir, "git", "rev-parse", "--short=12", "HEAD")
}

// checkout returns a repository with this package, .ci/ldflags and program.
func checkout(t *testing.T) (dir, commit string) {
	t.Helper()
	dir = t.TempDir()
	root := testenv.Path(".")
	for _, name := range []string{"go.sum", ".ci/ldflags", packageDir + "/.gitattributes", packageDir + "/archive.go", packageDir + "/buildinfo.go"} {
		content, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			t.Fatal(err)
		}
		// If this source tree is itself an archive, undo the substitution.
		write(t, filepath.Join(dir, name), strings.ReplaceAll(string(content), archivedCommit, "$Format:%H$"))
	}
	requires := run(t, root, "go", "list", "-m", "-f", "{{.Path}} {{.Version}}", "golang.org/x/mod")
	goVersion := run(t, root, "go", "list", "-m", "-f", "{{.GoVersion}}")
	write(t, filepath.Join(dir, "go.mod"), "module "+modulePath+"\n\ngo "+goVersion+"\n\nrequire "+requires+"\n")
	write(t, filepath.Join(dir, "cmd/benchctl/main.go"), program)
	return dir, commitAll(t, dir)
}

// goBuild builds and runs the program in dir.
func goBuild(t *testing.T, dir string, flags ...string) string {
	t.Helper()
	bin := t.TempDir()
	run(t, dir, append(append([]string{"go", "build", "-o", bin}, flags...), "./cmd/benchctl")...)
	return run(t, bin, "./benchctl")
}

// makeBuild links as `make build` does, with Go's own stamping turned off.
func makeBuild(t *testing.T, dir string) string {
	t.Helper()
	return goBuild(t, dir, "-buildvcs=false", "-ldflags", run(t, dir, ".ci/ldflags"))
}

// goInstall publishes dir as a module version in a proxy directory, then installs and
// runs the program. Its dependency comes from the local module cache.
func goInstall(t *testing.T, dir, version string) string {
	t.Helper()
	proxy, bin := t.TempDir(), t.TempDir()
	var zipped strings.Builder
	if err := zip.CreateFromDir(&zipped, module.Version{Path: modulePath, Version: version}, dir); err != nil {
		t.Fatal(err)
	}
	versions := filepath.Join(proxy, modulePath, "@v")
	write(t, filepath.Join(versions, "list"), version+"\n")
	write(t, filepath.Join(versions, version+".info"), `{"Version":"`+version+`"}`)
	write(t, filepath.Join(versions, version+".mod"), run(t, dir, "cat", "go.mod")+"\n")
	write(t, filepath.Join(versions, version+".zip"), zipped.String())
	cache := filepath.Join(run(t, dir, "go", "env", "GOMODCACHE"), "cache", "download")
	run(t, bin, "GOPROXY=file://"+proxy+",file://"+cache, "GOMODCACHE="+t.TempDir(), "GOBIN="+bin,
		"go", "install", "-modcacherw", modulePath+"/...@"+version)
	return run(t, bin, "./benchctl")
}

func TestCommitInEveryKindOfBuild(t *testing.T) {
	testenv.NeedProgram(t, testenv.Git, "git")
	clean, commit := checkout(t)

	dirty := t.TempDir()
	run(t, clean, "git", "clone", "-q", ".", dirty)
	write(t, filepath.Join(dirty, "cmd/benchctl/new.go"), "package main\n")

	worktree := filepath.Join(t.TempDir(), "worktree")
	run(t, clean, "git", "worktree", "add", "-q", "--detach", worktree)

	// The archive is unpacked inside another repository, whose commit must be ignored.
	outer := t.TempDir()
	run(t, clean, "git", "archive", "--prefix=benchctl/", "-o", filepath.Join(outer, "source.tar"), "HEAD")
	run(t, outer, "tar", "-xf", "source.tar")
	commitAll(t, outer)
	archive := filepath.Join(outer, "benchctl")

	modified := commit + " (with uncommitted changes)"
	for _, c := range []struct {
		name  string
		build func(*testing.T) string
		want  string
	}{
		{"go build", func(t *testing.T) string { return goBuild(t, clean) }, commit},
		{"go build with changes", func(t *testing.T) string { return goBuild(t, dirty) }, modified},
		{"go build in an archive", func(t *testing.T) string { return goBuild(t, archive) }, commit},
		{"go build -buildvcs=false", func(t *testing.T) string { return goBuild(t, clean, "-buildvcs=false") },
			"unknown (built without version control information; use `make build` in a git checkout)"},
		{"make", func(t *testing.T) string { return makeBuild(t, clean) }, commit},
		{"make with changes", func(t *testing.T) string { return makeBuild(t, dirty) }, modified},
		{"make in a worktree", func(t *testing.T) string { return makeBuild(t, worktree) }, commit},
		{"make in an archive", func(t *testing.T) string { return makeBuild(t, archive) }, commit},
		{"go install of a pseudo-version", func(t *testing.T) string { return goInstall(t, clean, "v0.0.0-20260101000000-"+commit) }, commit},
		{"go install of a tag", func(t *testing.T) string { return goInstall(t, clean, "v1.2.3") },
			"unknown (the build recorded only the version v1.2.3)"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			if got := c.build(t); got != c.want {
				t.Errorf("commit %q, want %q", got, c.want)
			}
		})
	}
}
