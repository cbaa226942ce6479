package postgres

func releaseShared(string) error { return nil } // Find refuses to start servers here
