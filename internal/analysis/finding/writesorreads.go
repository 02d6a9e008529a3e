package finding

import (
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// AccessOf returns "writes" or "reads" for an operation that does only that, and otherwise "".
func AccessOf(operation string) string {
	op, err := sample.ParseOp(operation)
	switch {
	case err != nil || op.Recipe() || op == sample.OpWatch || op == sample.OpExpire:
		return ""
	case op.DependsOn() == sample.OnReads:
		return Reads
	}
	return phrase.If(op.Writes() && !op.Reads(), Writes)
}
