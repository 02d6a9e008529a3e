package answer

// Scope says which of the selected results an answer shows, and in which order. The zero value shows all workloads.
type Scope struct {
	Hidden   []string // the workloads that only [Answer.Omitted] names
	Whole    []string // the workloads whose conclusion omits runs that the user asked for
	Listed   bool     // the user has listed the experiments
	Violated []int64  // the selected experiments in which a run violated a guarantee
}

// Carrier lets an exported type hold a scope, without an exported field.
type Carrier struct{ scope *Scope }

func (c *Carrier) carrier() *Carrier { return c }

// Carrying is a pointer to a struct that embeds a [Carrier].
type Carrying interface{ carrier() *Carrier }

// SetScope stores a scope.
func SetScope(c Carrying, s Scope) { c.carrier().scope = &s }

// ScopeOf returns the stored scope, or the zero value.
func ScopeOf(c Carrying) Scope {
	if c.carrier().scope == nil {
		return Scope{}
	}
	return *c.carrier().scope
}
