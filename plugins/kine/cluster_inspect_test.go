package kine

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

const runDirectory = "/benchctl/7-0123abcd/"

func TestInspection(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	for _, backend := range []string{"sqlite", backendPostgres} {
		t.Run(backend, func(t *testing.T) {
			t.Parallel()
			if backend == backendPostgres {
				needPostgres(t)
			}
			setup := drivertest.Deploy(t, Driver(), driver.Setup{Timeout: time.Minute, Options: map[string]string{optionBackend: backend, optionSync: "false"}}).Setup
			setup.External = true
			opened, err := Driver().Open(t.Context(), setup)
			check(t, err)
			defer opened.Close()
			s, err := opened.(*store).open(t.Context(), 0)
			check(t, err)
			defer s.Close()
			testOtherData(t, s)
			testWriteCost(t, s)
		})
	}
}

func check(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func testOtherData(t *testing.T, s *session) {
	ctx := t.Context()
	expect := func(want bool, with string) {
		t.Helper()
		if got, err := s.store.HoldsOtherData(ctx); got != want || err != nil {
			t.Errorf("with %s: %v, %v", with, got, err)
		}
	}
	expect(false, "kine's own keys")
	_, err := s.CompactHistory(ctx, []byte(runDirectory))
	check(t, err, s.Create(ctx, []byte(runDirectory+"a"), nil), s.Create(ctx, []byte(runDirectory+"b"), nil))
	expect(false, "the keys of a run")
	for _, key := range []string{"!", "/benchctl/config", "/registry/health/x", "/registry/pods/a", "compact_rev_key_apiserver", "zone", endOfKeys + "x"} {
		check(t, s.Create(ctx, []byte(key), nil))
		expect(true, fmt.Sprintf("the key %q", key))
		check(t, s.Delete(ctx, []byte(key)))
	}
	expect(false, "deleted keys")
}

func testWriteCost(t *testing.T, s *session) {
	ctx, cost, random := t.Context(), s.store.WriteCost(), rand.NewChaCha8([32]byte{})
	for _, c := range []struct{ size, writes int }{{16, 300}, {1100, 100}, {2100, 100}, {100_000, 10}} {
		before, err := s.store.Space(ctx)
		check(t, err)
		value := make([]byte, c.size)
		for i := range c.writes {
			random.Read(value) // PostgreSQL compresses values
			check(t, s.Create(ctx, fmt.Appendf(nil, "%s%07d/%04d", runDirectory, c.size, i), value))
		}
		reports := 0
		check(t, s.store.Clean(driver.WithProgress(ctx, func() { reports++ }), []byte(runDirectory)))
		after, err := s.store.Space(ctx)
		check(t, err)
		each, allowed := (after.Used-before.Used)/int64(c.writes), int64(cost.Copies*float64(len(runDirectory)+12+c.size))+cost.Overhead
		t.Logf("values of %d bytes: %d bytes each, %d allowed", c.size, each, allowed)
		if !after.Unlimited || each <= 0 || each > allowed || reports < c.writes {
			t.Errorf("space %+v, %d progress reports", after, reports)
		}
	}
}

// byPrefix is a server that finds no keys in a range that is not a prefix.
type byPrefix struct{ pb.KVClient }

func (byPrefix) Range(context.Context, *pb.RangeRequest, ...grpc.CallOption) (*pb.RangeResponse, error) {
	return &pb.RangeResponse{}, nil
}

func TestBlindScanIsAnError(t *testing.T) {
	if other, err := holdsOtherKeys(t.Context(), byPrefix{}, driver.Setup{}); err == nil {
		t.Errorf("other data: %v", other)
	}
}

func TestEtcdIsNotUnlimited(t *testing.T) {
	if space := spaceOf(&pb.StatusResponse{Header: &pb.ResponseHeader{ClusterId: 1}, DbSize: 5}); space.Unlimited || space.Unknown == "" {
		t.Errorf("%+v", space)
	}
}

func TestOutOfSpaceErrors(t *testing.T) {
	for text, want := range map[string]bool{
		"database or disk is full": true,
		`ERROR: could not extend file "base/5/16385": No space left on device (SQLSTATE 53100)`: true,
		"Error 1114 (HY000): The table 'kine' is full":                                          true,
		"database is locked": false,
	} {
		if err := classify(status.Error(codes.Unavailable, text)); errors.Is(err, driver.ErrNoSpace) != want {
			t.Errorf("%s: %v", text, err)
		}
	}
}
