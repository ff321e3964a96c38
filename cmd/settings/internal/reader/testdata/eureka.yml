# A production server. Each value with HUSH in it must never be shown or passed on.
spring:
  profiles: {active: "${PROFILE:peer1}"}
  security: {user: {password: HUSH}}
eureka:
  instance: {leaseExpirationDurationInSeconds: 30}
  client:
    serviceUrl: {defaultZone: "http://admin:HUSH@HUSH-2/eureka/"}
  server:
    enableSelfPreservation: true
    eviction-interval-timer-in-ms: ${EVICTION:5000}
    remote-region-urls: HUSH
---
spring.config.activate.on-profile: peer1
eureka.server.enable-self-preservation: false
---
spring: {profiles: peer2}
eureka.server.renewal-percent-threshold: 0.5
eureka.server.max-threads: 9
eureka.server.enable-self-preservation: true
---
spring.config.activate.on-profile: "!dev & peer1"
eureka.server.registry-sync-retries: 2
