<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>grovekeeper</groupId>
    <artifactId>grove-java</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>grove-client</artifactId>
  <description>The Java client of Grove: znodes, watches, locks, leader election and service discovery over gRPC.</description>

  <properties>
    <grpc.version>1.86.0</grpc.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!-- The directory that contains grove/v1/*.proto. -->
    <grove.proto>${project.basedir}/../../../proto</grove.proto>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <version>${protobuf.version}</version>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
      <version>${grpc.version}</version>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
      <version>${grpc.version}</version>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty-shaded</artifactId>
      <version>${grpc.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <version>${slf4j.version}</version>
    </dependency>
    <dependency>
      <groupId>grovekeeper</groupId>
      <artifactId>grove-junit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>${junit.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <version>${slf4j.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <version>5.1.14</version>
        <configuration>
          <protoc>${protobuf.version}</protoc>
          <sourceDirectories>
            <sourceDirectory>${grove.proto}</sourceDirectory>
          </sourceDirectories>
          <includes>
            <include>grove/v1/coordination.proto</include>
            <include>grove/v1/recipe.proto</include>
          </includes>
          <plugins>
            <plugin kind="binary-maven">
              <groupId>io.grpc</groupId>
              <artifactId>protoc-gen-grpc-java</artifactId>
              <version>${grpc.version}</version>
            </plugin>
          </plugins>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <properties>
            <!-- The tests mostly wait. More of them would starve each other while their replicas start. -->
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.mode.default = concurrent
              junit.jupiter.execution.parallel.config.strategy = fixed
              junit.jupiter.execution.parallel.config.fixed.parallelism = 3
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would shade the result of the first. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <!-- Bundles everything except SLF4J. After changing a dependency, update THIRD-PARTY-NOTICES in src/main/resources. -->
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <artifactSet>
            <excludes>
              <exclude>org.slf4j:*</exclude>
            </excludes>
          </artifactSet>
          <filters>
            <filter>
              <artifact>*:*</artifact>
              <includes>
                <include>grovekeeper/**</include>
                <include>grove/v1/*.class</include>
                <include>io/grpc/**</include>
                <include>io/perfmark/**</include>
                <include>com/google/common/**</include>
                <include>com/google/gson/**</include>
                <include>com/google/protobuf/**</include>
                <include>com/google/rpc/*</include>
                <include>com/google/thirdparty/**</include>
                <include>META-INF/services/io.grpc.*</include>
                <include>META-INF/maven/grovekeeper/**</include>
                <include>META-INF/LICENSE</include>
                <include>META-INF/THIRD-PARTY-NOTICES</include>
              </includes>
              <!-- The client uses the JDK's sockets and TLS. Without these classes, Netty does not try to load native code. -->
              <excludes>
                <exclude>**/netty/channel/epoll/**</exclude>
                <exclude>**/netty/internal/tcnative/**</exclude>
                <!-- These unused codecs contain code under further licenses. -->
                <exclude>**/netty/handler/codec/compression/**</exclude>
                <exclude>**/netty/handler/codec/http/websocketx/**</exclude>
                <exclude>**/netty/handler/codec/spdy/**</exclude>
              </excludes>
            </filter>
            <filter>
              <artifact>com.google.guava:*</artifact>
              <excludes>
                <exclude>META-INF/**</exclude>
              </excludes>
            </filter>
          </filters>
          <relocations>
            <relocation>
              <pattern>io.grpc</pattern>
              <shadedPattern>grovekeeper.shaded.io.grpc</shadedPattern>
            </relocation>
            <relocation>
              <pattern>io.perfmark</pattern>
              <shadedPattern>grovekeeper.shaded.io.perfmark</shadedPattern>
            </relocation>
            <relocation>
              <pattern>com.google</pattern>
              <shadedPattern>grovekeeper.shaded.com.google</shadedPattern>
            </relocation>
            <!-- An ordinary pattern would also rename the gRPC services. -->
            <relocation>
              <rawString>true</rawString>
              <pattern>^grove/v1/</pattern>
              <shadedPattern>grovekeeper/shaded/grove/v1/</shadedPattern>
            </relocation>
          </relocations>
          <transformers>
            <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
            <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
          </transformers>
        </configuration>
      </plugin>
      <!-- The descriptor names relocated classes, so it is added after the shading. -->
      <plugin>
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
        <version>1.3.0.Final</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>add-module-info</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <overwriteExistingFiles>true</overwriteExistingFiles>
          <module>
            <moduleInfoSource>
              module grovekeeper {
                exports grovekeeper;
                requires java.logging;
                requires java.naming;
                requires jdk.unsupported;
                requires org.slf4j;
                uses grovekeeper.shaded.io.grpc.LoadBalancerProvider;
                uses grovekeeper.shaded.io.grpc.NameResolverProvider;
                provides grovekeeper.shaded.io.grpc.LoadBalancerProvider
                  with grovekeeper.shaded.io.grpc.internal.PickFirstLoadBalancerProvider;
                provides grovekeeper.shaded.io.grpc.NameResolverProvider
                  with grovekeeper.shaded.io.grpc.internal.DnsNameResolverProvider;
              }
            </moduleInfoSource>
          </module>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>lint</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <!-- Error Prone would spend most of its time on the stubs, so they are compiled first, without it. -->
              <execution>
                <id>stubs</id>
                <phase>process-resources</phase>
                <goals>
                  <goal>compile</goal>
                </goals>
                <configuration combine.self="override">
                  <includes>
                    <include>grove/v1/**</include>
                  </includes>
                </configuration>
              </execution>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compileSourceRoots>
                    <root>${project.build.sourceDirectory}</root>
                  </compileSourceRoots>
                  <useIncrementalCompilation>false</useIncrementalCompilation>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
