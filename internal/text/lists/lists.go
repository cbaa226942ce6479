// Package lists selects, converts and groups the items of a slice. Each function keeps their order, leaves its
// argument as it is, and returns nil for an empty list.
package lists

import "slices"

// Where returns the items that fit.
func Where[S ~[]T, T any](all S, fits func(T) bool) (some S) {
	for _, x := range all {
		if fits(x) {
			some = append(some, x)
		}
	}
	return some
}

// Find returns the first item that fits, or the zero value.
func Find[T any](all []T, fits func(T) bool) (first T) {
	if i := slices.IndexFunc(all, fits); i >= 0 {
		return all[i]
	}
	return first
}

// Map returns one value for each item.
func Map[T, V any](all []T, value func(T) V) (values []V) {
	for _, x := range all {
		values = append(values, value(x))
	}
	return values
}

// FlatMap concatenates one list for each item.
func FlatMap[T any, S ~[]V, V any](all []T, list func(T) S) (values S) {
	for _, x := range all {
		values = append(values, list(x)...)
	}
	return values
}

// Sum adds up one number for each item.
func Sum[T any, N ~int | ~int64](all []T, number func(T) N) (sum N) {
	for _, x := range all {
		sum += number(x)
	}
	return sum
}

// Group has the items with the same key.
type Group[K comparable, T any] struct {
	Key   K
	Items []T
}

// GroupBy returns a group for each key. It compares each item with each group, so it suits only a few groups.
func GroupBy[T any, K comparable](all []T, key func(T) K) (groups []Group[K, T]) {
	for _, x := range all {
		k := key(x)
		i := slices.IndexFunc(groups, func(g Group[K, T]) bool { return g.Key == k })
		if i < 0 {
			i, groups = len(groups), append(groups, Group[K, T]{Key: k})
		}
		groups[i].Items = append(groups[i].Items, x)
	}
	return groups
}

// Distinct returns the first occurrence of each item.
func Distinct[T comparable](all []T) []T {
	seen := map[T]bool{}
	return Where(all, func(x T) bool {
		isNew := !seen[x]
		seen[x] = true
		return isNew
	})
}

// NonZero leaves out each zero value, such as "" or nil.
func NonZero[T comparable](all ...T) []T {
	var zero T
	return Where(all, func(x T) bool { return x != zero })
}
