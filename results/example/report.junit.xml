<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="lockchaos" tests="6" failures="0" errors="0">
  <testsuite name="hammer single, sentinel, redlock" tests="6" failures="0" errors="0" time="0.000">
    <testcase classname="hammer single, sentinel, redlock" name="single, guard none" time="0.000">
      <system-out>8 of 453 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single, guard fence-read" time="0.000">
      <system-out>0 of 275 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard none" time="0.000">
      <system-out>42 of 527 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard fence-read" time="0.000">
      <system-out>0 of 343 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard none" time="0.000">
      <system-out>6 of 396 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard fence-read" time="0.000">
      <system-out>0 of 359 writes were wrong</system-out>
    </testcase>
  </testsuite>
</testsuites>
