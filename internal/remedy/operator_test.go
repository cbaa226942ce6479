package remedy

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// operator does what the words of a step say, and knows nothing else about it.
type operator struct {
	*group
	t         *testing.T
	newMaster string
	noted     map[*server]string
	// inClient has the steps that change the client. stopped is set after a check has failed.
	inClient []string
	stopped  bool
}

func follow(t *testing.T, g *group, remedies ...Remedy) *operator {
	t.Helper()
	o := &operator{group: g, t: t, noted: map[*server]string{}}
	for _, r := range remedies {
		o.follow(r)
	}
	return o
}

func (o *operator) follow(r Remedy) {
	for i := 0; i < len(r.Steps) && !o.stopped; i++ {
		o.take(strings.NewReplacer("MASTER_NAME", "locks", "NEW_HOST NEW_PORT", o.newMaster).Replace(r.Steps[i].Words))
	}
}

func quotedIn(words string) (all []string) {
	for _, found := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(words, -1) {
		all = append(all, found[1])
	}
	return all
}

func (o *operator) take(words string) {
	quoted := quotedIn(words)
	begins := func(starts ...string) bool {
		return slices.ContainsFunc(starts, func(start string) bool { return strings.HasPrefix(words, start) })
	}
	place, order, _ := strings.Cut(words, ", ")
	places := map[string][]*server{
		"On each server": o.servers, "On the master": o.servers[:1], "On the old master": o.servers[:1],
		"On each Sentinel": o.sentinels, "On one Sentinel": o.sentinels[:min(1, len(o.sentinels))],
	}
	switch {
	case places[place] != nil:
		for _, s := range places[place] {
			o.on(s, order, quoted)
		}
	case begins("Then write into the config file of each server, in place of any other value"):
		for _, s := range o.servers {
			s.write(append(slices.DeleteFunc(s.lines(), func(line string) bool { return setsOneOf(line, quoted) }), quoted...))
		}
	case begins("From now on, start each server with"):
		for _, s := range o.servers {
			s.command = strings.Replace(quoted[0], "START_COMMAND", s.command, 1)
		}
	case begins("In your client", "If the reply is below", "Do the same after each renewal"):
		o.inClient = append(o.inClient, words)
	case begins("Make sure that no lock has a TTL above", "Make sure that no application uses", "Let your health checks", "A Sentinel saves this"): // nothing to do here
	default:
		o.t.Fatalf("the operator does not understand: %s", words)
	}
}

func setsOneOf(line string, settings []string) bool {
	name, _, _ := strings.Cut(line, " ")
	return slices.ContainsFunc(settings, func(s string) bool { return strings.HasPrefix(s, name+" ") })
}

func (o *operator) on(s *server, order string, quoted []string) {
	shows := func() bool {
		reply := s.send(quoted[0])
		return !slices.ContainsFunc(quoted[1:], func(field string) bool { return !strings.Contains(reply, field+"\r\n") })
	}
	isReplaced := func(question string) bool {
		o.newMaster = s.send(question)
		return !strings.HasSuffix(o.newMaster, " "+o.servers[0].port)
	}
	switch says := func(part string) bool { return strings.Contains(order, part) }; {
	case says("note"):
		reply := strings.Fields(s.send(quoted[1]))
		o.noted[s] = reply[slices.Index(reply, quoted[0])+1]
	case says("send"):
		s.send(strings.Replace(quoted[0], "OLD_VALUE", o.noted[s], 1))
	case says("is below three quarters of"):
		o.stopped = o.stopped || s.number(quoted[2], quoted[0]) >= s.number(quoted[2], quoted[1])*3/4
	case says("check that"):
		o.stopped = o.stopped || !shows()
	case says("shows the same new master"):
		until(o.t, order, func() bool { return isReplaced(quoted[0]) })
	case says("wait until"):
		until(o.t, order, shows)
	case says("has reached it on each running replica"):
		sent := s.number(quoted[1], quoted[0])
		for _, r := range o.servers[1:] {
			until(o.t, order, func() bool { return r.number(quoted[1], quoted[2]) >= sent })
		}
	default:
		o.t.Fatalf("the operator does not understand: %s", order)
	}
}
