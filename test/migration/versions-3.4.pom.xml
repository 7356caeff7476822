<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.grove</groupId>
  <artifactId>zookeeper-oldest</artifactId>
  <version>1</version>
  <description>The oldest ZooKeeper series whose files Grove converts.</description>
  <dependencies>
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
      <version>3.4.14</version>
    </dependency>
  </dependencies>
</project>
