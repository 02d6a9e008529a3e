package limits

// Other files.
var (
	CredentialsSize = define("credentials file size", 1<<20, Bytes)
	LockFileSize    = define("lock file size", 1<<20, Bytes)
	ChartFileSize   = define("chart file size", 64<<20, Bytes)
)
