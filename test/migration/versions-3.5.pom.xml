<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.grove</groupId>
  <artifactId>zookeeper-3.5</artifactId>
  <version>1</version>
  <description>The last ZooKeeper series that logs no tree digests.</description>
  <dependencies>
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
      <version>3.5.10</version>
    </dependency>
  </dependencies>
</project>
