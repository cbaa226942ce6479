package node

import "fmt"

// expr returns a random Lua expression of the kind that lock scripts use. It avoids values that
// gopher-lua prints differently: fractions, and integers of 15 digits or more.
func (g *generator) expr(depth int) string {
	if depth == 0 {
		return g.literal()
	}
	e := func() string { return g.expr(depth - 1) }
	switch g.IntN(10) {
	case 0, 1, 2:
		return g.redisCall()
	case 3:
		return g.table(e())
	case 4:
		return g.pick("tonumber("+quote(g.pick("10", "-7", "abc", ""))+")", "type("+e()+")", "#KEYS", "unpack({"+e()+", 2, 3})", "not "+e(), "(next({}))")
	case 5:
		return g.text()
	case 6:
		return g.caught()
	case 7:
		return g.json()
	case 8:
		return g.arithmetic()
	}
	return fmt.Sprintf("(%s %s %s)", e(), g.pick("and", "or", "==", "~="), e())
}

func (g *generator) literal() string {
	if g.IntN(3) == 0 {
		return quote(g.value())
	}
	return g.pick("1", "-1", "2.5", "-2.9", "true", "false", "nil", "{}", "t", "KEYS", "ARGV", "KEYS[1]", "ARGV[1]", "#KEYS", "#ARGV", "1700000000000")
}

// table returns a Lua table that Redis converts to a special reply.
func (g *generator) table(e string) string {
	return g.pick(
		"{ok="+e+"}", "{err="+e+"}", "{1, nil, "+e+"}", "{"+e+", false, true}", "{[1]="+e+", [2]=3, x=5}", "{{{"+e+"}}}",
		"redis.status_reply("+quote(g.value())+")", "redis.error_reply("+quote(g.value())+")",
		"redis.error_reply("+quote("MYERR "+g.value())+")", `{err="My error\r\nx"}`, `{ok="a\nb"}`)
}

func (g *generator) text() string {
	n := g.pick("1", "255", "100000", "1700000000000")
	s := quote(g.pick("hello", "a,b,c", "", "w1:7"))
	return g.pick("("+n+` .. "|" .. `+n+")", "tostring("+g.pick(n, s, "nil", "true")+")", `string.format("%s-%d", `+s+", "+n+")",
		"string.upper("+s+")", "string.len("+s+")", "string.sub("+s+", 2, -2)", "{string.find("+s+`, ":", 1, true)}`,
		"{string.match("+s+`, "(%w+):(%d+)")}`, "{string.gsub("+s+`, "[^,]+", "x")}`, "table.concat({"+n+", "+s+`}, ",")`)
}

// caught returns an expression that handles errors.
func (g *generator) caught() string {
	return g.pick(
		"(pcall(function() local x = nil; return x.y end))", "(pcall(function() undefined = 1 end))", "(pcall(function() return undefined end))",
		"(function() "+g.pick("x = 1", "error('a')", "return nothing", "assert(false)")+" end)()",
		"type(redis.pcall("+quote(g.pick("INCR", "GET", "NOSUCH"))+", "+quote(g.key())+"))")
}

// json returns objects with at most one key, because the order of keys is not defined.
func (g *generator) json() string {
	if g.IntN(2) == 0 {
		return "cjson.encode(" + g.pick("1", "2.5", "1e15", "0.1", "true", "nil", "cjson.null", "{}", "{1,2,3}", "{1,nil,3}", "{a=1}",
			"{[5]=1}", "{[20]=1}", "{[true]=1}", "{x={y={1}}}", quote(g.value()), "1/0", "tostring", "KEYS", "ARGV") + ")"
	}
	text := quote(g.pick("[1,2,3]", `{"a":1}`, "1", "null", "[null,1]", "[]", "{}", `"x\u00e9\n\/"`, "[1,]", "", "nul", "1 2", `{"a":[1,{"b":null}]}`, `{"a"}`))
	return g.pick("cjson.decode("+text+")", "cjson.encode(cjson.decode("+text+"))", "(pcall(cjson.decode, "+text+"))")
}

func (g *generator) arithmetic() string {
	n := func() string { return g.pick("1", "2", "-3", "2.5", `"10"`, "0", "7") }
	return g.pick("math.floor(-2.5)", "math.max(1, 3, 2)", "math.min(4, "+n()+" + 0)", "("+n()+g.pick("+", "-", "*")+n()+")", "(7 % "+g.pick("2", "5")+")",
		"("+g.pick("1 < 2", "'a' < 'b'", "1 == '1'")+")")
}
