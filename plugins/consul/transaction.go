package consul

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// step is one operation of a transaction.
type step struct {
	Verb    string
	Key     string
	Value   []byte `json:",omitempty"`
	Flags   uint64 `json:",omitempty"`
	Index   uint64
	Session string `json:",omitempty"`
}

// nameOf returns Consul's name for a key, which has no leading slash.
func nameOf(key []byte) string { return string(key[1:]) }

// present returns a step that fails if the key does not exist. Consul can check that only
// by reading the key.
func present(key []byte) step { return step{Verb: "get", Key: nameOf(key)} }

func set(key, value []byte) step {
	return step{Verb: "set", Key: nameOf(key), Value: value, Flags: nonce()}
}

// commit executes a transaction as one operation.
func (s *session) commit(ctx context.Context, steps ...step) (version uint64, err error) {
	err = s.do(ctx, func(ctx context.Context) error {
		version, err = s.transact(ctx, steps...)
		return err
	})
	return version, err
}

// transact executes a transaction and returns the new version of the keys it wrote.
func (s *session) transact(ctx context.Context, steps ...step) (uint64, error) {
	type operation struct{ KV step }
	operations := make([]operation, len(steps))
	for i, step := range steps {
		operations[i].KV = step
	}
	request, err := json.Marshal(operations)
	if err != nil {
		return 0, err
	}
	r, err := s.connection.send(ctx, http.MethodPut, "/v1/txn", request)
	if err != nil {
		return 0, err
	}
	var result struct {
		Results []struct{ KV struct{ ModifyIndex uint64 } }
		Errors  []struct{ What string }
	}
	if err := json.Unmarshal(r.body, &result); err != nil {
		return 0, err
	}
	if len(result.Errors) > 0 {
		return 0, transactionError(result.Errors[0].What)
	}
	if len(result.Results) == 0 { // the last step was a deletion
		return 0, nil
	}
	return result.Results[len(result.Results)-1].KV.ModifyIndex, nil
}

// transactionError converts the message of a failed transaction to a driver error.
func transactionError(what string) error {
	switch {
	case strings.HasSuffix(what, "doesn't exist"):
		return driver.ErrNotFound
	case strings.HasSuffix(what, "exists"):
		return driver.ErrExists
	case strings.HasSuffix(what, "index is stale"):
		return driver.ErrConflict
	case strings.HasPrefix(what, "invalid session"): // the Consul session has expired
		return driver.Classed(driver.Unavailable, errors.New(what))
	}
	return errors.New(what)
}
