package clitest

import (
	"errors"
	"io"
	"net/http"
	"regexp"
	"testing"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// FetchPage returns the body of a page, whatever its status.
func FetchPage(t testing.TB, address string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	testenv.Must(t, err)
	response, err := http.DefaultClient.Do(request)
	testenv.Must(t, err)
	page, err := io.ReadAll(response.Body)
	testenv.Must(t, errors.Join(err, response.Body.Close()))
	return string(page)
}

// Tags matches HTML tags.
var Tags = regexp.MustCompile(`<[^>]*>`)

// Served starts the web UI for an archive and returns its URL.
func Served(t testing.TB, file string) string {
	t.Helper()
	_, a := cli.NewRoot(cmdenv.Environment{Stdout: t.Output(), Stderr: t.Output(), Getenv: func(string) string { return "" }})
	a.ArchivePath = file
	from, err := archive.OpenReadOnly(t.Context(), file)
	testenv.Must(t, err)
	shown, err := present.StartWebUI(t.Context(), a, from, "127.0.0.1:0", false)
	testenv.Must(t, err)
	t.Cleanup(func() {
		if err := shown.Wait(); err != nil { // the test's context has ended
			t.Error(err)
		}
		if err := from.Close(); err != nil {
			t.Error(err)
		}
	})
	return shown.Address
}

// PageAt returns the body of a page, whose status must be 200.
func PageAt(t *testing.T, address string) string {
	t.Helper()
	response, err := http.Get(address)
	testenv.Must(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s, %v:\n%s", address, response.Status, err, body)
	}
	return string(body)
}
