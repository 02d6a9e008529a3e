package executor

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

func TestInspectionOnlyWeakensDurability(t *testing.T) {
	weakestFirst := []driver.Guarantees{
		{Durability: driver.DurableMemory},
		{Durability: driver.DurableInterval, Window: time.Minute},
		{Durability: driver.DurableInterval, Window: time.Second},
		{Durability: driver.DurableFsync},
	}
	for i, declared := range weakestFirst {
		if isLessDurable(driver.Guarantees{Durability: driver.NotKnown}, declared) {
			t.Errorf("an unknown durability replaces %v", declared)
		}
		for j, found := range weakestFirst {
			if got := isLessDurable(found, declared); got != (j < i) {
				t.Errorf("isLessDurable(%v, %v) = %v", found, declared, got)
			}
		}
	}
}
