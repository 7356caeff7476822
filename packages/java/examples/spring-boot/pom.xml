<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <!-- The parent only selects versions and Grove's code checks. Your application can use spring-boot-starter-parent. -->
  <parent>
    <groupId>grovekeeper</groupId>
    <artifactId>grove-java</artifactId>
    <version>0.6.0</version>
    <relativePath>../..</relativePath>
  </parent>
  <groupId>example</groupId>
  <artifactId>reports</artifactId>
  <description>A Spring Boot application with a leader-only job, live configuration and a queue worker.</description>

  <dependencies>
    <dependency>
      <groupId>grovekeeper</groupId>
      <artifactId>grove-spring-boot-starter</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>

  <build>
    <finalName>reports</finalName>
    <plugins>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <version>${spring-boot.version}</version>
        <executions>
          <execution>
            <goals>
              <goal>repackage</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
