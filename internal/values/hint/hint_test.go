package hint_test

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/values/hint"
)

func TestOf(t *testing.T) {
	cause := fs.ErrNotExist
	dir, over := hint.With(hint.OtherDataDir, cause), hint.WithValue(hint.ChooseOver, "reads", cause)
	dirHint, overHint := hint.Hint{Remedy: hint.OtherDataDir}, hint.Hint{Remedy: hint.ChooseOver, Value: "reads"}
	for name, c := range map[string]struct {
		err  error
		want []hint.Hint
	}{
		"none":               {cause, nil},
		"wrapped":            {fmt.Errorf("run 7: %w", dir), []hint.Hint{dirHint}},
		"joined":             {errors.Join(over, dir, over), []hint.Hint{overHint, dirHint}},
		"nested":             {hint.With(hint.OtherDataDir, over), []hint.Hint{dirHint, overHint}},
		"hidden":             {hint.Without(dir), nil},
		"hidden in one part": {errors.Join(hint.Without(dir), over), []hint.Hint{overHint}},
	} {
		if got := hint.Of(c.err); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
		if !errors.Is(c.err, cause) {
			t.Errorf("%s: the cause is lost", name)
		}
	}
	if got := hint.Without(dir).Error(); got != cause.Error() {
		t.Errorf("the message changed to %q", got)
	}
}
