package load

// AppendKey appends the name of the key with a number, among the keys that the thread works
// on outside of warm-up.
func (g *Generator) AppendKey(to []byte, number int64) []byte {
	return g.steady.appendName(to, number)
}
