package usererr_test

import (
	"errors"
	"fmt"
	"io/fs"
	"testing"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

func TestErrorfKeepsKindAndCause(t *testing.T) {
	kind, other := errors.New("data directory"), errors.New("other")
	err := fmt.Errorf("run 7: %w", usererr.Errorf(kind, "look at %s: %w: name another", "/x", fs.ErrNotExist))
	if got, want := err.Error(), "run 7: look at /x: file does not exist: name another"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if !errors.Is(err, kind) || !errors.Is(err, fs.ErrNotExist) || errors.Is(err, other) {
		t.Error("the kind or the cause is lost")
	}
}
