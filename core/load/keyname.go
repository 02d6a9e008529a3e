package load

// AppendKey appends the name of the key with the given number in the key space that the
// thread uses outside of warm-up.
func (g *Generator) AppendKey(to []byte, number int64) []byte {
	return g.steady.appendName(to, number)
}
