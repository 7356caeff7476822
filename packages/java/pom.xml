<?xml version="1.0" encoding="UTF-8"?>
<!-- Builds all modules, and is their parent. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>grovekeeper</groupId>
  <artifactId>grove-java</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <modules>
    <module>junit</module>
    <module>client</module>
    <module>spring-boot-starter</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <junit.version>6.1.3</junit.version>
    <slf4j.version>2.0.20</slf4j.version>
    <spring-boot.version>4.2.1</spring-boot.version>
    <grove.doclint>all,-missing</grove.doclint>
    <grove.target>target</grove.target>
  </properties>

  <build>
    <directory>${grove.target}</directory>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${project.basedir}/..</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>LICENSE</include>
        </includes>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
        </plugin>
        <!-- Maven's default versions of these two plugins write the current time into a jar. -->
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <includes>
                <include>**/src/**/*.java</include>
              </includes>
              <palantirJavaFormat>
                <version>2.103.0</version>
              </palantirJavaFormat>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <id>driver</id>
      <modules>
        <module>../../test/clients/conformance/java</module>
      </modules>
    </profile>
    <profile>
      <id>example</id>
      <modules>
        <module>examples/scheduler</module>
        <module>examples/spring-boot</module>
      </modules>
    </profile>
    <!-- Warnings are errors only in this profile, so that a warning added by a newer JDK cannot break a build. -->
    <profile>
      <id>lint</id>
      <properties>
        <grove.target>target/lint</grove.target>
      </properties>
      <build>
        <plugins>
          <!-- Error Prone needs the JVM options in .mvn/jvm.config. -->
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs>
                <!-- Dependencies refer to annotations that they do not include. -->
                <arg>-Xlint:all,-processing,-classfile</arg>
                <arg>-Xdoclint:${grove.doclint}</arg>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <!-- Callbacks and timers return futures that have no result. -->
                <arg>-Xplugin:ErrorProne -Xep:FutureReturnValueIgnored:OFF</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>2.54.0</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
