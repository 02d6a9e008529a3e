package load

// AppendKey appends the name of the key with the given number. It uses the thread's
// regular key space, not the key space for warm-up.
func (g *Generator) AppendKey(to []byte, number int64) []byte {
	return g.steady.appendName(to, number)
}
