package limits

// MaxName is the maximum of [NameLength], for constant expressions.
const MaxName = 256

// Limits on text. Names and notes are measured in characters.
var (
	NameLength  = define("name length", MaxName, Count)
	ValueLength = define("value length", 64<<10, Bytes)
	NoteLength  = define("note length", 500, Count)
)
