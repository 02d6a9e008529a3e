package consul

import (
	"context"
	"fmt"
	"net/http"
)

// CheckAccess checks for write permission with a write whose condition is never true.
func (s *store) CheckAccess(ctx context.Context) error {
	r, err := s.once(ctx, http.MethodPut, s.probePath()+"?cas=1")
	if r.status == http.StatusForbidden {
		return fmt.Errorf("the token of consul.credentials may not write below %s: it needs key_prefix %q { policy = \"write\" }",
			s.setup.Root(), s.setup.Root()[1:]+"/")
	}
	if err == nil && r.status != http.StatusOK {
		return r
	}
	return err
}
