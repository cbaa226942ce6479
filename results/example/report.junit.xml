<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="lockchaos" tests="6" failures="0" errors="0">
  <testsuite name="hammer single, sentinel, redlock" tests="6" failures="0" errors="0" time="0.000">
    <testcase classname="hammer single, sentinel, redlock" name="single, guard none" time="0.000">
      <system-out>84 of 293 updates were lost</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single, guard fence-read" time="0.000">
      <system-out>0 of 227 updates were lost</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard none" time="0.000">
      <system-out>50 of 405 updates were lost</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard fence-read" time="0.000">
      <system-out>0 of 318 updates were lost</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard none" time="0.000">
      <system-out>33 of 355 updates were lost</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard fence-read" time="0.000">
      <system-out>0 of 352 updates were lost</system-out>
    </testcase>
  </testsuite>
</testsuites>
