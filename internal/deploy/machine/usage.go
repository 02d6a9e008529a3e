package machine

// Usage is the resource usage of a process and its descendants since it started.
type Usage struct {
	CPUSeconds   float64 // user and system
	RSSBytes     int64   // current resident memory; shared pages count once
	ReadBytes    int64
	WrittenBytes *int64 // bytes written to storage according to the kernel; nil if unknown
	HandedBytes  *int64 // bytes passed to write calls on files and sockets; nil if unknown
}

// Add adds `other` to u. A value that is unknown in either operand is unknown in the sum.
func (u *Usage) Add(other Usage) {
	u.CPUSeconds += other.CPUSeconds
	u.RSSBytes += other.RSSBytes
	u.ReadBytes += other.ReadBytes
	u.WrittenBytes, u.HandedBytes = Sum(u.WrittenBytes, other.WrittenBytes), Sum(u.HandedBytes, other.HandedBytes)
}

// Sum returns the sum of two counters, or nil if either is unknown.
func Sum(a, b *int64) *int64 {
	if a == nil || b == nil {
		return nil
	}
	return new(*a + *b)
}
