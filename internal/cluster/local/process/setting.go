package process

// SettingError means that the user must correct a setting of the machine, such as an environment
// variable.
type SettingError struct{ Err error }

func (e *SettingError) Error() string { return e.Err.Error() }
func (e *SettingError) Unwrap() error { return e.Err }
