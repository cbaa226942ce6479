title: Spring Integration
about: RedisLockRegistry of Spring Integration, over Lettuce
ecosystem: Maven
packages: [org.springframework.integration:spring-integration-redis]
version: 7.2.0
host: SpringHost.java
needs:
  - packages: [io.lettuce:lettuce-core@7.9.0.RELEASE, org.slf4j:slf4j-simple@2.0.17, org.slf4j:slf4j-api@2.0.17]
lease: 60s
forms:
  - {name: spin, about: a waiter polls}
  - {name: pub-sub, about: a waiter subscribes}
options:
  commandTimeout: duration
