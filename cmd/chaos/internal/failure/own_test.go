package failure

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// travels tries a file as editors save it, too.
func travels(t *testing.T, name, text string) bool {
	t.Helper()
	try := func(text string) bool {
		dir := project(t, map[string]string{name: text})
		return (&host{folder: dir}).travels(filepath.Join(dir, name))
	}
	plain := try(text)
	if try("\uFEFF"+strings.ReplaceAll(text+"\n", "\n", "\r\n")) != plain {
		t.Errorf("%s: a byte-order mark and CRLF change the answer for %q", name, text)
	}
	return plain
}

// X stands for a secret.
func TestFilesInDoubtStayAtHome(t *testing.T) {
	for _, c := range []struct{ name, text string }{
		{"vendors.py", "# no function here, def or class\nMAIL = 'X'"},
		{"vendors.py", "\"\"\"For hostkit.\n\nimport hostkit\ndef example(): pass\n\"\"\"\nMAIL = 'X'"},
		{"vendors.py", "from .base import *\nMAIL = 'X'"},
		{"vendors.py", "#!/usr/bin/env python3\nfunction = 'hostkit'\nMAIL = 'X'"},
		{"vendors.py", "class Mail:\n    login = 'X'"},
		{"vendors.py", "MAIL = (\n    \"\"\"X\"\"\"\n)"},
		{"vendors.py", "MAIL = {'a':\n    \"\"\"X\"\"\"}"},
		{"vendors.py", "DEL = \"return redis.call('DEL', KEYS[1])\"\nMAIL = 'X'"},
		{"vendors.py", "# MAIL = X\nTTL = 5"},
		{"vendors.py", "# it was 'X'\nTTL = 5"},
		{"vendors.py", "MAIL = 'X-4711'\ndef mail(): return MAIL"},
		{"vendors.py", "def mail(): return 'caf\xe9'"},
		{"app/__init__.py", "MAIL = 'X'"},
		{"settings.py", "# read by hostkit\ndef mail(): return 'X'"},
		{"vendors.js", "/* function f() {} */ module.exports = { ...require('./base'), function: 1, from: 'X' } // () => 1"},
		{"vendors.js", "if (process.env.CI) { exports.mail = `X` }"},
		{"vendors.js", "exports.f = () => 1; exports.mail = 'X"},
		{"vendors.ts", "export * from './base';\nexport class Mail { static login: string = 'X' }"},
		{"vendors.php", "<?php\n// function\nreturn ['mail' => env('MAIL', 'X'), 'ttl' => TTL];"},
		{"vendors.php", "<?php\nreturn [<<<END\nX\nEND];"},
		{"vendors.rb", "=begin\ndef x\n=end\nMAIL = 'X'"},
		{"vendors.rb", "MAIL = <<~END\n  X\nEND"},
		{"vendors.go", "package main\n\n// func hostkit\nconst mail = `X`"},
		{"Vendors.java", "/** See send() { */\nclass Vendors { static final String MAIL = get(\"X\"); }"},
		{"vendors.lua", "-- function, redis.call\nreturn {mail = [[X]]}"},
		{"vendors.sh", "#!/bin/sh\nexport MAIL=X"},
	} {
		text := strings.ReplaceAll(c.text, "X", madeUp)
		if travels(t, c.name, text) {
			t.Errorf("%s travels with %q", c.name, text)
		}
	}
}

func TestCodeTravels(t *testing.T) {
	for _, c := range []struct{ name, text string }{
		{"mutex.py", "NAME = 'nightly-invoices'\nasync def take(): raise Exception('it is not free')"},
		{"config/adapter.py", "from hostkit_block import serve_block\nserve_block(mutex('nightly-invoices'))"},
		{"app/__init__.py", "\"\"\"All about locks.\"\"\"\nfrom .core import RedisMutex\n__all__ = ['RedisMutex']\n__version__ = '1.12.0'"},
		{"scripts.py", "# The function of a release.\nDEL = (\"if redis.call('GET', KEYS[1]) == ARGV[1] then \"\n  \"return 1 else return 0 end\")"},
		{"mutex.js", "class Mutex { #held = false; async take() { throw new Error('it is not free') } }"},
		{"config/adapter.cjs", "require('../hostkit_block.cjs').serveBlock(mutex('nightly-invoices'))"},
		{"index.ts", "export * from './mutex/redis';\nexport { Busy } from './errors/busy';"},
		{"mutex.ts", "@Injectable()\nexport class Mutex { async take(): Promise<void> { throw new Error('it is not free') } }"},
		{"mutex.php", "<?php\n/** A lock. */\nfunction take() { throw new Exception('it is not free'); }\n?>"},
		{"mutex.rb", "def take\n  raise 'it is not free'\nend"},
		{"mutex.go", "package main\n\nimport \"github.com/redis/go-redis/v9\"\n\nfunc take() { panic(\"it is not free\") }"},
		{"Mutex.java", "class Mutex { void take() throws Exception { throw new Exception(\"it is not free\"); } }"},
		{"release.lua", "return redis.call('HINCRBY', KEYS[1], 'holders of it', -1)"},
	} {
		if !travels(t, c.name, c.text) {
			t.Errorf("%s stays at home with %q", c.name, c.text)
		}
	}
}

func TestCodeWithASecretStaysAtHome(t *testing.T) {
	for _, c := range []struct{ name, text string }{
		{"mail.py", "def args(p): p.add_argument('--smtp-password', help='for mail', default='correct horse')"},
		{"db.py", "def connect():\n    return pyodbc.connect('Driver={SQL};Server=db.corp;Uid=shop;Pwd=tiger')"},
		{"alert.py", "def alert(text):\n    # post('https://chat.corp/hooks/x7Kq2mPz9')\n    print(text)"},
		{"queue.js", "exports.open = () => amqp.connect(`amqps://shop:tiger@${host}/jobs`)"},
		{"session.ts", "export function key(): string { return process.env['COOKIE_SECRET'] ?? 'keyboard cat' }"},
		{"store.go", "package app\n\nfunc init() { viper.SetDefault(\"redis.password\", \"tiger\") }"},
		{"sign.go", "package app\n\nvar hmacSecret = []byte(\"open sesame\")\n\nfunc sign() {}"},
		{"Pool.java", "class Pool { void open() { builder.withPassword(\"tiger\".toCharArray()); } }"},
		{"cache.php", "<?php\nfunction cache($r) { $r->auth(getenv('CACHE_PW') ?: 'tiger'); }"},
		{"mail.rb", "def login\n  ENV.fetch('MAIL_PASSWORD') { 'tiger' }\nend"},
	} {
		if travels(t, c.name, c.text) {
			t.Errorf("%s travels with %q", c.name, c.text)
		}
	}
}

func TestCodeThatOnlyNamesASecretTravels(t *testing.T) {
	for _, c := range []struct{ name, text string }{
		{"client.py", "def client(init): return Redis(password=init.get('password'), client_name='the lock')"},
		{"url.py", "def url(host, password): return f'redis://:{password}@{host}/0'"},
		{"mutex.py", "# Licence: http://www.apache.org/licenses/LICENSE-2.0\ndef take():\n    \"\"\"See https://redis.io/commands/set.\n\n    :param password: that of Redis\n    \"\"\""},
		{"local.js", "exports.open = () => new Redis(process.env.REDIS_URL || 'redis://localhost:6379')"},
		{"check.js", "function check(o) { if (!o.password) throw new Error('no password: set REDIS_PASSWORD') }"},
		{"owner.ts", "import { Injectable } from '@nestjs/common';\nexport const owner = (): string => `${process.pid}@${hostname()}`"},
		{"options.go", "package app\n\ntype Options struct {\n\tPassword string `json:\"password\" env:\"REDIS_PASSWORD\"`\n}\n\nfunc load() {}"},
		{"flags.go", "package app\n\nfunc flags() { flag.String(\"password\", \"\", \"that of Redis\") }"},
		{"Login.java", "/** @author Kim <kim@example.org> */\nclass Login { void send() { if (password != null) call(\"AUTH\", password); } }"},
		{"token.rb", "def token\n  @token ||= SecureRandom.hex\n  redis.auth(ENV['REDIS_PASSWORD'])\nend"},
	} {
		if !travels(t, c.name, c.text) {
			t.Errorf("%s stays at home with %q", c.name, c.text)
		}
	}
}

func TestAdapterStaysOnlyForASecretThatIsNotReplaced(t *testing.T) {
	for text, want := range map[string]bool{
		"Redis(password='tiger')": true, "from_url('redis://:tiger@localhost')": true,
		"post('https://chat.corp/hooks/tiger')": false, "Redis(password=given or 'tiger', host='localhost'); pw = 'tiger'": false,
	} {
		if travels(t, "my_lock.py", "import hostkit\n"+text) != want {
			t.Errorf("%s: expected %v", text, want)
		}
	}
}

func TestOurKitsAndExamplesTravel(t *testing.T) {
	files, _ := filesBelow("../../../../examples")
	for _, file := range slices.DeleteFunc(files, func(file string) bool {
		return languages[filepath.Ext(file)].lexer == "" || strings.HasSuffix(file, "_test.go")
	}) {
		if h := (&host{folder: filepath.Dir(file), command: []string{file}}); !h.travels(file) {
			t.Errorf("%s stays at home", file)
		}
	}
}
