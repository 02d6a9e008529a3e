package engine_test

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
)

// unopenable shows in its error that it was asked to open an endpoint.
type unopenable struct{ driver.Driver }

func (unopenable) Open(context.Context, driver.Setup) (driver.Store, error) {
	return nil, errors.New("opened")
}

func TestARefusingEndpointIsNotAwaited(t *testing.T) {
	listen := func() net.Listener {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	up, down := listen(), listen()
	defer up.Close()
	down.Close()
	refusing := "http://" + down.Addr().String()
	for other, want := range map[string]string{
		up.Addr().String(): "connection refused",
		refusing + "/":     "opened", // the store may not use TCP
	} {
		failed := engine.FailedEndpoints(t.Context(), unopenable{}, driver.Setup{External: true, Endpoints: []string{refusing, other}})
		if len(failed) != 2 || !strings.Contains(failed[0], want) || !strings.Contains(failed[1], "opened") {
			t.Errorf("beside %s: %q, want %q", other, failed, want)
		}
	}
}
