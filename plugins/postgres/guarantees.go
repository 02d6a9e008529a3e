package postgres

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
)

func (postgres) Guarantees(_ context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{Durability: driver.NotKnown, HeldBy: driver.NotKnown}
	err := declareClient(&g, setup)
	return g, err
}
