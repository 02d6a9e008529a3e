// Package clusterversion derives the version of a cluster from those of its members.
package clusterversion

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/semver"
)

// stragglerWait is how long the other endpoints have once one has reported its version.
const stragglerWait = 2 * time.Second

// Ask asks all endpoints concurrently, and joins their versions. An empty version is unknown. A cluster
// works while some members are down, so Ask fails only if every endpoint does.
func Ask(ctx context.Context, endpoints int, ask func(ctx context.Context, endpoint int) (string, error)) (string, error) {
	type answer struct {
		version string
		err     error
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers := make(chan answer, endpoints)
	for i := range endpoints {
		go func() {
			version, err := ask(ctx, i)
			answers <- answer{version, err}
		}()
	}
	var versions []string
	var failure error
	var late <-chan time.Time
	for range endpoints {
		select {
		case <-late:
			return Join(versions), nil
		case a := <-answers:
			if a.err != nil {
				failure = cmp.Or(failure, a.err)
				continue
			}
			versions = append(versions, a.version)
			late = time.After(stragglerWait)
		}
	}
	if len(versions) == 0 {
		return "", failure
	}
	return Join(versions), nil
}

// Join returns the distinct versions in ascending order, such as "etcd 3.5.9+3.6.1". Each has a product
// and a release, or is empty if it is unknown.
func Join(versions []string) string {
	var parts []string
	previous := ""
	for _, version := range slices.Compact(slices.SortedFunc(slices.Values(versions), compare)) {
		product, release := split(version)
		switch {
		case version == "":
		case product == previous:
			parts = append(parts, release)
		default:
			parts = append(parts, version)
		}
		previous = product
	}
	return strings.Join(parts, "+")
}

func compare(a, b string) int {
	productA, releaseA := split(a)
	productB, releaseB := split(b)
	return cmp.Or(cmp.Compare(productA, productB), semver.Compare("v"+releaseA, "v"+releaseB), cmp.Compare(a, b))
}

func split(version string) (product, release string) {
	last := strings.LastIndexByte(version, ' ') + 1
	return version[:last], version[last:]
}
