<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="lockchaos" tests="6" failures="0" errors="0">
  <testsuite name="hammer single, sentinel, redlock" tests="6" failures="0" errors="0" time="0.000">
    <testcase classname="hammer single, sentinel, redlock" name="single, guard none" time="0.000">
      <system-out>69 of 317 updates were lost</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single, guard fence-read" time="0.000">
      <system-out>0 of 310 updates were lost</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard none" time="0.000">
      <system-out>64 of 507 updates were lost</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard fence-read" time="0.000">
      <system-out>0 of 439 updates were lost</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard none" time="0.000">
      <system-out>77 of 583 updates were lost</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard fence-read" time="0.000">
      <system-out>0 of 549 updates were lost</system-out>
    </testcase>
  </testsuite>
</testsuites>
