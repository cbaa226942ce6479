package history

// LimitSize lowers the size limit of a history until undo is called.
func LimitSize(bytes int64) (undo func()) {
	maxSize = bytes
	return func() { maxSize = MaxSize }
}
