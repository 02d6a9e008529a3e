package outputfile

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func sumOf(path, text string) string {
	sum, _ := Checksum(path, func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return err
	})
	return sum
}

// write writes a file as benchctl does, and returns its path.
func write(t *testing.T, path, text string) string {
	t.Helper()
	claim, err := Prepare(path, sumOf(path, text))
	testenv.Must(t, err)
	path = claim.Path
	testenv.Must(t, Record(path, sumOf(path, text)))
	testenv.Must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func TestOwnFilesAreReplacedAndRemoved(t *testing.T) {
	dir := t.TempDir()
	other := write(t, filepath.Join(dir, "other\n.png"), "other")
	path := filepath.Join(dir, "stores.png")
	for i := range 3 * maxVersions {
		testenv.Must(t, Record(path, sumOf(path, "an interrupted write")))
		if got := write(t, path, fmt.Sprint(i)); got != path {
			t.Fatalf("version %d went to %s", i, got)
		}
	}
	m, err := readManifest(dir)
	testenv.Must(t, err)
	if len(m["stores.png"]) > maxVersions || !Owns(other) {
		t.Errorf("the manifest is %v", m)
	}
	testenv.Must(t, removeAlternatives(path, 0))
	if exists(path) {
		t.Error("the file was not removed")
	}
}

func TestADatabaseIsNotRecognizedAsAReport(t *testing.T) {
	const report = "The first command writes this page from the archive"
	path := filepath.Join(t.TempDir(), "index.html")
	for content, want := range map[string]bool{report: true, "SQLite format 3\x00" + report: false} {
		testenv.Must(t, os.WriteFile(path, []byte(content), 0o600))
		if Owns(path) != want {
			t.Errorf("benchctl owns %q: %v, want %v", content, !want, want)
		}
	}
}

func TestUsersFilesAreKept(t *testing.T) {
	for name, create := range map[string]func(t *testing.T, path string) error{
		"file":             func(_ *testing.T, path string) error { return os.WriteFile(path, []byte("mine"), 0o600) },
		"overwritten file": func(t *testing.T, path string) error { return os.WriteFile(write(t, path, "a"), []byte("ab"), 0o600) },
		"directory":        func(_ *testing.T, path string) error { return os.Mkdir(path, 0o700) },
		"dangling link":    func(_ *testing.T, path string) error { return os.Symlink("nowhere", path) },
		"link to own":      func(t *testing.T, path string) error { return os.Symlink(write(t, path+".png", "first"), path) },
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			path := filepath.Join(dir, "stores.png")
			testenv.Must(t, create(t, path))
			want := filepath.Join(dir, "stores.benchctl.png")
			for _, text := range []string{"first", "second"} {
				if got := write(t, path, text); got != want {
					t.Errorf("wrote %s, want %s", got, want)
				}
			}
			testenv.Must(t, removeAlternatives(path, 0))
			if !exists(path) || exists(want) {
				t.Errorf("the user's file exists: %t; benchctl's exists: %t", exists(path), exists(want))
			}
		})
	}
}

func TestEveryEditedVersionIsKept(t *testing.T) {
	const page = "<p>The first command regenerates this page from the archive"
	dir := t.TempDir()
	path := write(t, filepath.Join(dir, "index.html"), page)
	for night, edit := range []string{"a", "b", "a"} {
		testenv.Must(t, os.WriteFile(path, []byte(page+edit), 0o600))
		if got := write(t, path, fmt.Sprint(page, night)); got != path {
			t.Fatalf("night %d went to %s", night, got)
		}
	}
	write(t, path, page+"after an unedited night")
	testenv.Must(t, os.WriteFile(path, []byte(page+"c"), 0o600))
	testenv.Must(t, removeAlternatives(path, 0))
	want := map[string]string{".bak": "a", ".2.bak": "b", ".3.bak": "c"}
	for suffix, edit := range want {
		if text, err := os.ReadFile(path + suffix); string(text) != page+edit {
			t.Errorf("the copy %s has %q, %v", suffix, text, err)
		}
	}
	if files, _ := filepath.Glob(path + "*"); len(files) != len(want) {
		t.Errorf("the files are %q", files)
	}
}

func TestAUsersFileIsNotUsedAsTheManifest(t *testing.T) {
	dir := t.TempDir()
	testenv.Must(t, os.WriteFile(filepath.Join(dir, Manifest), []byte("mine"), 0o600))
	err := Record(filepath.Join(dir, "stores.png"), sumOf("stores.png", ""))
	if err == nil {
		t.Error("the user's file was changed")
	}
}

func TestUnlistedFiles(t *testing.T) {
	svg := func(program, options string) string {
		return `<svg><provenance xmlns="https://github.com/benchctl/benchctl/chart">{"program":"` + program +
			`","kind":"threads","runs":["a"],"options":{` + options + `}}</provenance></svg>`
	}
	const gate = "## Passed\n\nDetails: `benchctl compare experiment:1`\n"
	for _, c := range []struct {
		name, file, text string
		own              bool
	}{
		{"earlier chart", "threads.svg", svg("benchctl 1", ""), true},
		{"earlier slide", "slides/threads.svg", svg("benchctl 1", `"preset":"slide"`), true},
		{"not a slide", "slides/threads.svg", svg("benchctl 1", ""), false},
		{"chart with a title", "threads.svg", svg("benchctl 1", `"title":"Mine"`), false},
		{"chart that is no longer listed", "threads.svg", svg("benchctl 1, commit a", ""), true},
		{"another program's plot", "threads.svg", `<!-- Generated by SVGo and Plotinum VG --><svg><text style="font-family:Liberation Sans">`, false},
		{"drawing", "threads.svg", "<svg/>", false},
		{"earlier page", "index.html", "<p>The first command regenerates this page from the archive", true},
		{"notes", "report.md", "Run `benchctl report`.\n", false},
		{"earlier gate", "gate.md", gate, true},
		{"extended gate", "gate.md", "Nightly\n" + gate + "My notes\n", true},
		{"profile", "etcd.load.cpu.pb.gz", "\x1f\x8b\x08", true},
		{"not a profile", "etcd.load.cpu.pb.gz", "mine", false},
		{"man page", "benchctl.1", ".nh\n.TH \"BENCHCTL\" \"1\" \"Jan 2026\" \"benchctl 1\"", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), c.file)
			testenv.Must(t, os.MkdirAll(filepath.Dir(path), 0o700))
			testenv.Must(t, os.WriteFile(path, []byte(c.text), 0o600))
			if got := Owns(path); got != c.own {
				t.Errorf("own: %t, want %t", got, c.own)
			}
		})
	}
}

func TestFilesStayOwnWithWindowsLineEndings(t *testing.T) {
	dir := t.TempDir()
	outdated := write(t, filepath.Join(dir, "features.svg"), "a\nb\n")
	edited := write(t, filepath.Join(dir, "method.svg"), "a\nb\n")
	testenv.Must(t, MarkReport(outdated, false))
	testenv.Must(t, MarkReport(edited, false))
	testenv.Must(t, os.WriteFile(edited, []byte("a\nc\n"), 0o600))
	for _, path := range []string{outdated, edited, filepath.Join(dir, Manifest)} {
		text, err := os.ReadFile(path)
		testenv.Must(t, err)
		testenv.Must(t, os.WriteFile(path, bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n")), 0o600))
	}
	kept, err := RemoveOutdated([]string{dir}, nil)
	testenv.Must(t, err)
	if exists(outdated) || !slices.Equal(kept, []string{edited}) {
		t.Errorf("the outdated file exists: %t; kept %q", exists(outdated), kept)
	}
}

func TestAnAuthorsSlidesAreKnownWhileTheyExist(t *testing.T) {
	dir := t.TempDir()
	path := write(t, filepath.Join(dir, "slides.pdf"), "deck")
	for _, authored := range []bool{false, true, false, true} {
		testenv.Must(t, MarkReport(path, authored))
		if got := HasAuthoredFiles(dir); got != authored {
			t.Errorf("got %t, want %t", got, authored)
		}
	}
	testenv.Must(t, os.Remove(path))
	if HasAuthoredFiles(dir) {
		t.Error("a removed file counts")
	}
}

func TestATextWithCarriageReturnsIsReplacedLikeAnyOther(t *testing.T) {
	path := filepath.Join(t.TempDir(), "index.html")
	write(t, path, "a\r\n")
	claim, err := Prepare(path, sumOf(path, "b\r\n"))
	testenv.Must(t, err)
	if want := (Claim{Path: path}); claim != want {
		t.Errorf("got %+v, want %+v", claim, want)
	}
}
