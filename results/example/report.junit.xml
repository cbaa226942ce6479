<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="lockchaos" tests="73" failures="0" errors="0">
  <testsuite name="hammer single, sentinel, redlock" tests="73" failures="0" errors="0" skipped="6" time="0.000">
    <testcase classname="hammer single, sentinel, redlock" name="single, guard none" time="0.000">
      <system-out>8 of 375 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single, guard fence-read" time="0.000">
      <system-out>0 of 296 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard none" time="0.000">
      <system-out>60 of 750 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard fence-read" time="0.000">
      <system-out>0 of 571 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard none" time="0.000">
      <system-out>7 of 388 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard fence-read" time="0.000">
      <system-out>0 of 339 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single, guard version" time="0.000">
      <system-out>0 of 365 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard version" time="0.000">
      <system-out>0 of 686 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard version" time="0.000">
      <system-out>0 of 381 writes were wrong</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single, guard fence-read: keeps working" time="0.000">
      <skipped type="known" message="it was stuck after a dead server">repeat: ./chaos replay results/example/single.hammer/fence-read/t1</skipped>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single, guard version: keeps working" time="0.000">
      <system-out>it was never stuck</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work during pause" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work after pause" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work during late-write" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work after late-write" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work during holder-crash" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work after holder-crash" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work during restart" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work after restart" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work during clock-jump" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work after clock-jump" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work during crash" time="0.000">
      <skipped type="known" message="down in 4 of 4 tries">repeat: ./chaos replay results/example/single.hammer/none/t1</skipped>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work after crash" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work during server-pause" time="0.000">
      <skipped type="known" message="down in 6 of 6 tries">repeat: ./chaos replay results/example/single.hammer/none/t1</skipped>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work after server-pause" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work during partition" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="single: work after partition" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard fence-read: keeps working" time="0.000">
      <skipped type="known" message="it was stuck after a restart without data">repeat: ./chaos replay results/example/sentinel.hammer/fence-read/t1</skipped>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel, guard version: keeps working" time="0.000">
      <system-out>it was never stuck</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work during pause" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work after pause" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work during late-write" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work after late-write" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work during holder-crash" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work after holder-crash" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work during restart" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work after restart" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work during minority-restart" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work after minority-restart" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work during clock-jump" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work after clock-jump" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work during minority-clock" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work after minority-clock" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work during crash" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work after crash" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work during lagging-crash" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work after lagging-crash" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work during server-pause" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work after server-pause" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work during partition" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="sentinel: work after partition" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard fence-read: keeps working" time="0.000">
      <system-out>it was never stuck</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock, guard version: keeps working" time="0.000">
      <system-out>it was never stuck</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work during pause" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work after pause" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work during late-write" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work after late-write" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work during holder-crash" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work after holder-crash" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work during restart" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work after restart" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work during minority-restart" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work after minority-restart" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work during clock-jump" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work after clock-jump" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work during minority-clock" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work after minority-clock" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work during crash" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work after crash" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work during server-pause" time="0.000">
      <skipped type="known" message="down in 6 of 6 tries">repeat: ./chaos replay results/example/redlock.hammer/none/t1</skipped>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work after server-pause" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work during partition" time="0.000">
      <skipped type="known" message="down in 6 of 6 tries">repeat: ./chaos replay results/example/redlock.hammer/none/t1</skipped>
    </testcase>
    <testcase classname="hammer single, sentinel, redlock" name="redlock: work after partition" time="0.000">
      <system-out>the work went on, or resumed</system-out>
    </testcase>
  </testsuite>
</testsuites>
