package search

import (
	"cmp"
	"encoding/json"

	"lockchaos/internal/commands/explore/bug"
)

// UnmarshalJSON implements json.Unmarshaler. Releases up to 02f24b42 saved no advice, so their bugs get the usual one.
func (c *Case) UnmarshalJSON(text []byte) error {
	type plain Case
	saved := struct {
		*plain
		ToDo *bug.Advice `json:"to_do"`
	}{plain: (*plain)(c)}
	if err := json.Unmarshal(text, &saved); err != nil {
		return err
	}
	c.ToDo = *cmp.Or(saved.ToDo, new(c.Identity().UsualAdvice()))
	return nil
}
