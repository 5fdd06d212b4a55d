<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="picklock" tests="5" failures="2" errors="1">
  <testsuite name="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me &lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me" tests="1" failures="0" errors="0" skipped="0" file="../../&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me">
    <properties>
      <property name="scenario" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="implementation" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="transport" value="direct"></property>
      <property name="verdict" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="seeds" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="hash" value="0000000000000001"></property>
    </properties>
    <testcase name="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me" classname="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me">
      <system-out><![CDATA[50 of 50 seeds, hash 0000000000000001
]]></system-out>
    </testcase>
  </testsuite>
  <testsuite name="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me &lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me" tests="1" failures="1" errors="0" skipped="0" file="../../&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me">
    <properties>
      <property name="scenario" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="implementation" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="transport" value="wire"></property>
      <property name="verdict" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="seeds" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="hash" value="0000000000000002"></property>
      <property name="seed" value="5"></property>
      <property name="fault" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="replay" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="folder" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
    </properties>
    <testcase name="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me" classname="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me">
      <failure type="mutual-exclusion" message="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"><![CDATA[
</failure>]]]]><![CDATA[><script>alert(1)</script>"'&%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me
  fault: </failure>]]]]><![CDATA[><script>alert(1)</script>"'&%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me
  </failure>]]]]><![CDATA[><script>alert(1)</script>"'&%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me

</failure>]]]]><![CDATA[><script>alert(1)</script>"'&%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me
  fault: </failure>]]]]><![CDATA[><script>alert(1)</script>"'&%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me
  </failure>]]]]><![CDATA[><script>alert(1)</script>"'&%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me
]]></failure>
      <system-out><![CDATA[30 of 30 seeds, hash 0000000000000002
R1 (loser-enters): 10 seeds, the first is 5
mutual-exclusion is violated in 10 seeds, the first is 5
]]></system-out>
    </testcase>
  </testsuite>
  <testsuite name="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me &lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me" tests="1" failures="1" errors="0" skipped="0" file="../../&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me">
    <properties>
      <property name="scenario" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="implementation" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="transport" value="direct"></property>
      <property name="verdict" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="seeds" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="hash" value="0000000000000003"></property>
      <property name="fault" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="replay" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="folder" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
    </properties>
    <testcase name="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me" classname="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me">
      <failure type="interrupted" message="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"><![CDATA[
</failure>]]]]><![CDATA[><script>alert(1)</script>"'&%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me
  fault: </failure>]]]]><![CDATA[><script>alert(1)</script>"'&%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me
  </failure>]]]]><![CDATA[><script>alert(1)</script>"'&%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me
]]></failure>
      <system-out><![CDATA[20 of 30 seeds, hash 0000000000000003
]]></system-out>
    </testcase>
  </testsuite>
  <testsuite name="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me &lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me" tests="1" failures="0" errors="1" skipped="0" file="../../&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me">
    <properties>
      <property name="scenario" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="implementation" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="transport" value="direct"></property>
      <property name="verdict" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="seeds" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="hash" value="0000000000000004"></property>
      <property name="seed" value="7"></property>
      <property name="fault" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="replay" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="folder" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
    </properties>
    <testcase name="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me" classname="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me">
      <error type="not-deterministic" message="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"><![CDATA[
</failure>]]]]><![CDATA[><script>alert(1)</script>"'&%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me
  fault: </failure>]]]]><![CDATA[><script>alert(1)</script>"'&%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me
  </failure>]]]]><![CDATA[><script>alert(1)</script>"'&%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me
]]></error>
      <system-out><![CDATA[10 of 30 seeds, hash 0000000000000004
]]></system-out>
    </testcase>
  </testsuite>
  <testsuite name="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me &lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me" tests="1" failures="0" errors="0" skipped="1" file="../../&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me">
    <properties>
      <property name="scenario" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="implementation" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="transport" value="direct"></property>
      <property name="verdict" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="seeds" value="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me"></property>
      <property name="hash" value="0000000000000000"></property>
    </properties>
    <testcase name="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me" classname="&lt;/failure&gt;]]&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#34;&#39;&amp;%0A::error::x\n::error::y\x0d|`${x}`\x1b[31m../../etc\u202e\x00\xff```@me">
      <skipped type="left-out" message="skipped: the limit of failed rows was reached"></skipped>
      <system-out><![CDATA[0 of 30 seeds, hash 0000000000000000
]]></system-out>
    </testcase>
  </testsuite>
</testsuites>
