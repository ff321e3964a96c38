<configuration>
  <appender name="file" class="ch.qos.logback.core.FileAppender">
    <file>${nacos.home}/nacos.log</file>
    <encoder><pattern>%d %p %c{1} %m%n</pattern></encoder>
  </appender>
  <root level="WARN"><appender-ref ref="file"/></root>
</configuration>
