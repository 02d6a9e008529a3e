package nextcommand

// DefaultWorkload is the workload of `run` without an argument.
const DefaultWorkload = "create-set-delete"
