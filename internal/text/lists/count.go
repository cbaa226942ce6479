package lists

// Count returns the number of items that fit.
func Count[T any](all []T, fits func(T) bool) int { return len(Where(all, fits)) }
