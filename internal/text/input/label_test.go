package input_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/text/input"
)

func TestLabel(t *testing.T) {
	if key, value, err := input.Label(" cafe\u0301 ", "\u00a0cafe\u0301\ntwo "); key != "café" || value != "café\ntwo" || err != nil {
		t.Errorf("got %q, %q, %v", key, value, err)
	}
	for label, want := range map[[2]string]string{
		{"k", "caf\xe9"}: `label "k": value "caf\xe9" is not valid UTF-8`,
		{"caf\xe9", "v"}: `label key "caf\xe9" is not valid UTF-8`,
		{" ", "v"}:       "label key is empty",
	} {
		if _, _, err := input.Label(label[0], label[1]); err == nil || err.Error() != want {
			t.Errorf("%q: got %v, want %s", label, err, want)
		}
	}
}
