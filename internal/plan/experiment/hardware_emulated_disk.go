package experiment

// DelaysSyncs reports whether the syncs of the run's nodes pass through a supervisor.
func (r Run) DelaysSyncs() bool { return r.Disk != "" || r.Fsync != "" }
