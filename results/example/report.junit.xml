<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="lockchaos" tests="6" failures="0" errors="0">
  <testsuite name="hammer single, sentinel, redlock" tests="6" failures="0" errors="0" time="0.000">
    <testcase classname="hammer single, sentinel, redlock" name="single, guard none" time="0.000">
      <system-out>8 of 908 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single, guard fence-read" time="0.000">
      <system-out>0 of 533 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard none" time="0.000">
      <system-out>26 of 1019 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard fence-read" time="0.000">
      <system-out>0 of 481 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard none" time="0.000">
      <system-out>6 of 591 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard fence-read" time="0.000">
      <system-out>0 of 586 writes were wrong</system-out>
    </testcase>
  </testsuite>
</testsuites>
