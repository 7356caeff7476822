<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>grovekeeper</groupId>
    <artifactId>grove-java</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>grove-junit</artifactId>
  <description>A JUnit extension that starts a real Grove replica for a test.</description>

  <properties>
    <grove.doclint>all/protected</grove.doclint>
  </properties>

  <dependencies>
    <!-- The application chooses its version of JUnit. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <version>${junit.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- Only Spring loads the classes that use Spring. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <version>${spring-boot.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>
