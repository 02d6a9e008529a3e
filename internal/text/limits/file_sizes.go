package limits

// Reviews.
var (
	ReviewSize     = define("review file size", 256<<10, Bytes)
	ReviewSections = define("number of a review's sections", 500, Count)
	SectionRows    = define("number of a section's rows or items", 500, Count)
	PicturePixels  = define("number of a picture's pixels", 50_000_000, Count)
)

// Other files.
var (
	CredentialsSize = define("credentials file size", 1<<20, Bytes)
	LockFileSize    = define("lock file size", 1<<20, Bytes)
	ChartFileSize   = define("chart file size", 64<<20, Bytes)
)
