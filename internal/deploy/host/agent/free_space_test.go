package agent_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/freespace"
)

func TestFreeSpace(t *testing.T) {
	h, _, _ := served(t, 1<<30)
	dir := t.TempDir()
	if free, err := freespace.On(t.Context(), h, dir); err != nil || free.Bytes <= 0 || free.Inodes <= 0 {
		t.Errorf("%+v, %v", free, err)
	}
	if free, err := freespace.On(t.Context(), h, dir+"/missing"); err == nil {
		t.Errorf("a missing directory has %+v", free)
	}
}
