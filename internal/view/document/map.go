package document

// Map returns a changed copy of each element. A nil slice stays nil.
func Map[S ~[]E, E any](all S, change func(E) E) S {
	changed := all[:0:0]
	for _, one := range all {
		changed = append(changed, change(one))
	}
	return changed
}
