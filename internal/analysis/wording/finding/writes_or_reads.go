package finding

import "github.com/benchctl/benchctl/core/sample"

// AccessOf returns "writes" or "reads" for an operation that does only that, and otherwise "".
// An operation with a name of its own, such as a sequential key, is neither.
func AccessOf(operation string) string {
	op, err := sample.ParseOp(operation)
	if err != nil || op.Plural() != "" {
		return ""
	}
	return accessOf(op)
}

// SharesAccess reports whether the word that [AccessOf] returns for `operation` would also describe `other`.
func SharesAccess(operation, other string) bool {
	op, err := sample.ParseOp(other)
	return err == nil && accessOf(op) == AccessOf(operation)
}

func accessOf(op sample.Op) string {
	if op.DependsOn() == sample.OnReads {
		return Reads
	}
	if op.Effect() != sample.EffectNone && !op.Reads() {
		return Writes
	}
	return ""
}
