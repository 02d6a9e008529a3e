package experiment

import "github.com/benchctl/benchctl/internal/deploy/client"

// These interfaces are satisfied only through type assertions, which fail silently.
var (
	_ TurnTaker = (*client.Client)(nil)
)
