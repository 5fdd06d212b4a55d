<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="picklock" tests="5" failures="2" errors="1">
  <testsuite name="dead-record redis/getset-repaired" tests="1" failures="0" errors="0" skipped="0" file="scenarios/library/dead-record.yaml">
    <properties>
      <property name="scenario" value="dead-record"></property>
      <property name="implementation" value="redis/getset-repaired"></property>
      <property name="transport" value="direct"></property>
      <property name="verdict" value="as expected"></property>
      <property name="seeds" value="1-50"></property>
      <property name="hash" value="0000000000000001"></property>
    </properties>
    <testcase name="redis/getset-repaired" classname="dead-record">
      <system-out><![CDATA[50 of 50 seeds, hash 0000000000000001
]]></system-out>
    </testcase>
  </testsuite>
  <testsuite name="mine redis/mine" tests="1" failures="1" errors="0" skipped="0" file="locks/mine.yaml">
    <properties>
      <property name="scenario" value="mine"></property>
      <property name="implementation" value="redis/mine"></property>
      <property name="transport" value="wire"></property>
      <property name="verdict" value="differs"></property>
      <property name="seeds" value="1-30"></property>
      <property name="hash" value="0000000000000002"></property>
      <property name="seed" value="5"></property>
      <property name="fault" value="crash c1 on c1 after SETNX"></property>
      <property name="replay" value="picklock hunt locks/mine.yaml --impl redis/mine --seeds 5 --property mutual-exclusion"></property>
      <property name="folder" value="mine/redis-mine/seed-5"></property>
    </properties>
    <testcase name="redis/mine" classname="mine">
      <failure type="mutual-exclusion" message="mutual-exclusion is violated in seed 5 (10 of 30 seeds), which the scenario does not expect"><![CDATA[
mutual-exclusion is violated in seed 5 (10 of 30 seeds), which the scenario does not expect
  fault: crash c1 on c1 after SETNX
  picklock hunt locks/mine.yaml --impl redis/mine --seeds 5 --property mutual-exclusion

no answer was found about order in 2 of 30 seeds
]]></failure>
      <system-out><![CDATA[30 of 30 seeds, hash 0000000000000002
R1 (loser-enters): 10 seeds, the first is 5
mutual-exclusion is violated in 10 seeds, the first is 5
]]></system-out>
    </testcase>
  </testsuite>
  <testsuite name="mine redis/setnx-px" tests="1" failures="1" errors="0" skipped="0" file="locks/mine.yaml">
    <properties>
      <property name="scenario" value="mine"></property>
      <property name="implementation" value="redis/setnx-px"></property>
      <property name="transport" value="direct"></property>
      <property name="verdict" value="unknown"></property>
      <property name="seeds" value="1-30"></property>
      <property name="hash" value="0000000000000003"></property>
    </properties>
    <testcase name="redis/setnx-px" classname="mine">
      <failure type="interrupted" message="interrupted after 20 of 30 seeds"><![CDATA[
interrupted after 20 of 30 seeds
]]></failure>
      <system-out><![CDATA[20 of 30 seeds, hash 0000000000000003
]]></system-out>
    </testcase>
  </testsuite>
  <testsuite name="mine zk/fair" tests="1" failures="0" errors="1" skipped="0" file="locks/mine.yaml">
    <properties>
      <property name="scenario" value="mine"></property>
      <property name="implementation" value="zk/fair"></property>
      <property name="transport" value="direct"></property>
      <property name="verdict" value="not deterministic"></property>
      <property name="seeds" value="1-30"></property>
      <property name="hash" value="0000000000000004"></property>
      <property name="seed" value="7"></property>
      <property name="replay" value="picklock run locks/mine.yaml --seeds 7 --twice"></property>
    </properties>
    <testcase name="zk/fair" classname="mine">
      <error type="not-deterministic" message="seed 7 ran differently when it was run again"><![CDATA[
seed 7 ran differently when it was run again
  picklock run locks/mine.yaml --seeds 7 --twice
]]></error>
      <system-out><![CDATA[10 of 30 seeds, hash 0000000000000004
]]></system-out>
    </testcase>
  </testsuite>
  <testsuite name="mine zk/polling" tests="1" failures="0" errors="0" skipped="1" file="locks/mine.yaml">
    <properties>
      <property name="scenario" value="mine"></property>
      <property name="implementation" value="zk/polling"></property>
      <property name="transport" value="direct"></property>
      <property name="verdict" value="nothing ran"></property>
      <property name="seeds" value="1-30"></property>
      <property name="hash" value="0000000000000000"></property>
    </properties>
    <testcase name="zk/polling" classname="mine">
      <skipped type="left-out" message="skipped: the limit of failed rows was reached"></skipped>
      <system-out><![CDATA[0 of 30 seeds, hash 0000000000000000
]]></system-out>
    </testcase>
  </testsuite>
</testsuites>
