<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="lockchaos" tests="6" failures="0" errors="0">
  <testsuite name="hammer single, sentinel, redlock" tests="6" failures="0" errors="0" time="0.000">
    <testcase classname="hammer single, sentinel, redlock" name="single, guard none" time="0.000">
      <system-out>8 of 465 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single, guard fence-read" time="0.000">
      <system-out>0 of 280 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard none" time="0.000">
      <system-out>35 of 531 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard fence-read" time="0.000">
      <system-out>0 of 342 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard none" time="0.000">
      <system-out>5 of 396 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard fence-read" time="0.000">
      <system-out>0 of 366 writes were wrong</system-out>
    </testcase>
  </testsuite>
</testsuites>
