package remote

import (
	"strings"
	"testing"
)

func TestParseTarget(t *testing.T) {
	t.Setenv(PasswordVariable, "")
	for text, want := range map[string]struct{ shown, password, err string }{
		"cache.example":                                        {shown: "redis://cache.example:6379"},
		" REDISS://cache.example:6380/\n":                      {shown: "rediss://cache.example:6380"},
		"valkey://[::1]/3":                                     {shown: "redis://[::1]:6379/3"},
		"redis://hush@cache.example":                           {err: "write :PASSWORD@HOST"},
		"rediss://cache.example/1?db=2&skip_verify=true":       {shown: "rediss://cache.example:6379/2"},
		"redis://cache.example?skip_verify=true":               {err: "need --tls"},
		"rediss://app:hush%2F%40@cache.example":                {shown: "rediss://app:@cache.example:6379", password: "hush/@"},
		"rediss://:hush/@#?100%=@cache.example":                {shown: "rediss://cache.example:6379", password: "hush/@#?100%="},
		"redis://app:@cache.example":                           {err: "needs a password"},
		"https://:hush@cache.example":                          {err: "expected redis://"},
		"redis://:hush@cache.example:70000":                    {err: "expected redis://"},
		"redis://:hush@cache.example/one":                      {err: "expected redis://"},
		"redis://:hush@":                                       {err: "expected redis://"},
		"redis://cache.example?password=hush":                  {err: "remove them"},
		"cache.example:6380,password=hush,ssl=1":               {err: "expected redis://"},
		"redis+sentinel://:hush@a.example/main":                {err: "hammer --locks sentinel"},
		"redis-cluster://a.example":                            {err: "hammer --locks cluster"},
		"a.example:1,b.example:2,c.example:3":                  {err: "hammer --locks redlock"},
		"redis://:hush@a.example:1/0, redis://:hush@b.example": {err: "hammer --locks redlock"},
		"redis://:hush@a,b@cache.example":                      {shown: "redis://cache.example:6379", password: "hush@a,b"},
	} {
		got, err := ParseTarget(text, Plain{})
		if err != nil {
			if want.err == "" || !strings.Contains(err.Error(), want.err) || strings.Contains(err.Error(), "hush") {
				t.Errorf("%q: %v, expected %+v", text, err, want)
			}
		} else if got.String() != want.shown || got.password != want.password {
			t.Errorf("%q: %s with %q, expected %+v", text, got, got.password, want)
		}
	}
}

func TestAWordBeforeTheHostIsTheUser(t *testing.T) {
	t.Setenv(PasswordVariable, "hush")
	got, err := ParseTarget("redis://app@cache.example", Plain{})
	if err != nil || got.User != "app" || got.PasswordEnv != PasswordVariable {
		t.Errorf("%#v: %v", got, err)
	}
}

func FuzzThePasswordOfATargetStaysHidden(f *testing.F) {
	for _, around := range []string{"", "@", "/", "://", "%", ":", "?x=", " "} {
		f.Add(around, around)
	}
	f.Fuzz(func(t *testing.T, before, after string) {
		const secret = "hush-8d1f"
		if strings.Contains(before+after, "hush") {
			t.Skip("the input itself contains the test password, so its output would look like a leak")
		}
		got, err := ParseTarget("rediss://app:"+before+secret+after+"@cache.example", Plain{})
		if err != nil || got.String() != "rediss://app:@cache.example:6379" {
			t.Errorf("%s: %v", got, err)
		}
	})
}
