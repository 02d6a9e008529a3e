package usererr_test

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

func TestOf(t *testing.T) {
	cause := fs.ErrNotExist
	dir, over := usererr.With(usererr.OtherDataDir, cause), usererr.WithValue(usererr.ChooseOver, "reads", cause)
	dirHint, overHint := usererr.Hint{Remedy: usererr.OtherDataDir}, usererr.Hint{Remedy: usererr.ChooseOver, Value: "reads"}
	for name, c := range map[string]struct {
		err  error
		want []usererr.Hint
	}{
		"none":               {cause, nil},
		"wrapped":            {fmt.Errorf("run 7: %w", dir), []usererr.Hint{dirHint}},
		"joined":             {errors.Join(over, dir, over), []usererr.Hint{overHint, dirHint}},
		"nested":             {usererr.With(usererr.OtherDataDir, over), []usererr.Hint{dirHint, overHint}},
		"hidden":             {usererr.Without(dir), nil},
		"hidden in one part": {errors.Join(usererr.Without(dir), over), []usererr.Hint{overHint}},
	} {
		if got := usererr.HintOf(c.err); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
		if !errors.Is(c.err, cause) {
			t.Errorf("%s: the cause is lost", name)
		}
	}
	if got := usererr.Without(dir).Error(); got != cause.Error() {
		t.Errorf("the message changed to %q", got)
	}
}
