<?xml version="1.0" encoding="UTF-8"?>
<Configuration status="WARN">
  <Appenders>
    <Console name="err" target="SYSTEM_ERR"><PatternLayout pattern="[%d] %p %m (%c)%n"/></Console>
    <Kafka name="kafka" topic="@TOPIC@" syncSend="true" ignoreExceptions="false">
      <PatternLayout pattern="%m"/>
      <Property name="bootstrap.servers">@SERVERS@</Property>
      <Property name="client.id">@TOPIC@</Property>
      <Property name="acks">all</Property>
      <Property name="enable.idempotence">true</Property>
    </Kafka>
  </Appenders>
  <Loggers>
    <Logger name="application" level="INFO" additivity="false"><AppenderRef ref="kafka"/></Logger>
    <Root level="WARN"><AppenderRef ref="err"/></Root>
  </Loggers>
</Configuration>
