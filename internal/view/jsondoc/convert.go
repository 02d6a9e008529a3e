package jsondoc

import "github.com/benchctl/benchctl/internal/moreslices"

// optional converts a value, unless it is absent.
func optional[From, To any](value *From, convert func(From) To) *To {
	if value == nil {
		return nil
	}
	return new(convert(*value))
}

// mapPointee converts each element of a slice, unless that is absent.
func mapPointee[From, To any](s *[]From, convert func(From) To) []To {
	if s == nil {
		return nil
	}
	return moreslices.Map(*s, convert)
}

// mapValues converts each value of a map. A nil map stays nil.
func mapValues[From, To any](m map[string]From, convert func(From) To) map[string]To {
	if m == nil {
		return nil
	}
	converted := make(map[string]To, len(m))
	for key, value := range m {
		converted[key] = convert(value)
	}
	return converted
}
