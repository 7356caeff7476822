<?xml version="1.0" encoding="UTF-8"?>
<!-- The profile "driver" of packages/java/pom.xml builds this project together with the client. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>grovekeeper</groupId>
    <artifactId>grove-java</artifactId>
    <version>0.6.0</version>
    <relativePath>../../../../packages/java</relativePath>
  </parent>
  <artifactId>grove-conformance-driver</artifactId>

  <dependencies>
    <dependency>
      <groupId>grovekeeper</groupId>
      <artifactId>grove-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <version>2.15.0</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>${slf4j.version}</version>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <!-- Within one build, Maven also lists the libraries that the client's jar bundles. -->
          <includeGroupIds>grovekeeper,org.slf4j,com.google.code.gson</includeGroupIds>
        </configuration>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
