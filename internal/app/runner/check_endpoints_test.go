package runner

import (
	"net"
	"testing"
)

// psql's URL with several hosts is split at its commas, so the last host has the path but no scheme.
func TestEachPartOfAURLIsDialled(t *testing.T) {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	at := server.Addr().String()
	parts := []string{"postgres://bench@" + at, at, at + "/app?sslmode=require"}
	up := dialEndpoints(t.Context(), nil, parts)
	server.Close()
	down := dialEndpoints(t.Context(), nil, parts)
	for i, part := range parts {
		if up[i] != nil || down[i] == nil {
			t.Errorf("%s: %v while the server is up, and %v afterwards", part, up[i], down[i])
		}
	}
}
