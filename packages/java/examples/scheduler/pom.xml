<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <!-- The parent only selects Java 25 and Grove's code checks. Your application does not need it. -->
  <parent>
    <groupId>grovekeeper</groupId>
    <artifactId>grove-java</artifactId>
    <version>0.6.0</version>
    <relativePath>../..</relativePath>
  </parent>
  <groupId>example</groupId>
  <artifactId>scheduler</artifactId>
  <description>A job scheduler that uses Grove's Java client.</description>

  <dependencies>
    <dependency>
      <groupId>grovekeeper</groupId>
      <artifactId>grove-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- Prints the client's warnings. In a real service, use your own logging backend. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>2.0.20</version>
      <scope>runtime</scope>
    </dependency>
  </dependencies>
</project>
