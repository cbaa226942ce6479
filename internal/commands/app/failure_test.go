package app

import "testing"

func TestFailure(t *testing.T) {
	for output, want := range map[string]string{
		"=== RUN   TestPay\n--- FAIL: TestPay (0.21s)\n    pay_test.go:31: 6 cents were spent, but the balance fell by 3\nFAIL\nFAIL\tshop\t0.3s":                                                                   "TestPay: 6 cents were spent, but the balance fell by 3",
		"--- FAIL: TestAll (0.21s)\n    --- FAIL: TestAll/two_workers (0.2s)\n        pay_test.go:31: lost\nFAIL":                                                                                                   "TestAll/two_workers: lost",
		"____ test_pay ____\n>       assert a == b\nE       AssertionError: 6 spent\n=== short test summary info ===\nFAILED test_pay.py::test_pay - AssertionError: 6 spent\n=== 1 failed in 0.12s ===":            "test_pay: 6 spent",
		"F\n======\nFAIL: test_two_tills (__main__.Unfenced)\n------\nTraceback (most recent call last):\n  File \"x.py\", line 3\nAssertionError: 9 pieces were sold\n\n------\nRan 1 test\n\nFAILED (failures=1)": "9 pieces were sold",
		"[ERROR] Failures: \n[ERROR]   PayTest.twoWorkers:25 expected: <94> but was: <97>\n[INFO]":                                                                                                                  "PayTest.twoWorkers: expected: <94> but was: <97>",
		"FAIL ./pay.test.js\n  ● two workers\n\n    expect(received).toBe(expected)\n":                                                                                                                              "two workers: expect(received).toBe(expected)",
		"There was 1 failure:\n\n1) PayTest::testTwoWorkers\nFailed asserting that 97 matches expected 94.\n":                                                                                                       "PayTest::testTwoWorkers: Failed asserting that 97 matches expected 94.",
		"paid\nFAIL: 6 cents were spent\nexit status 1":                                                          "6 cents were spent",
		"the balance is wrong\nmake: *** [test] Error 1":                                                         "the balance is wrong",
		"Application run failed\nCaused by: java.lang.IllegalMonitorStateException: not locked\n\tat Thread.run": "java.lang.IllegalMonitorStateException: not locked",
		"": "exit status 1",
		"--- FAIL: TestPay (0.21s)\n    pay_test.go:20: debit: not obtained\n    pay_test.go:31: 6 cents are missing\nFAIL": "TestPay: 6 cents are missing",
	} {
		if got := (&Result{Output: output, exit: "exit status 1"}).Failure(); got != want {
			t.Errorf("%q: %q, want %q", output, got, want)
		}
	}
}
