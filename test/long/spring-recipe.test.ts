// Runs the manual's recipe for Spring Boot, which Maven downloads.
import assert from "node:assert/strict";
import { test } from "node:test";
import { needs, startSite } from "./recipe-site.ts";

const group = "<groupId>org.springframework.boot</groupId>";
const pom = `<project>
  <modelVersion>4.0.0</modelVersion>
  <parent>${group}<artifactId>spring-boot-starter-parent</artifactId><version>3.5.6</version></parent>
  <artifactId>app</artifactId>
  <dependencies>
    <dependency>${group}<artifactId>spring-boot-starter-web</artifactId></dependency>
    <dependency>${group}<artifactId>spring-boot-starter-actuator</artifactId></dependency>
    <dependency>
      <groupId>org.springframework.cloud</groupId><artifactId>spring-cloud-context</artifactId><version>4.3.0</version>
    </dependency>
  </dependencies>
  <build>
    <finalName>app</finalName>
    <plugins><plugin>${group}<artifactId>spring-boot-maven-plugin</artifactId></plugin></plugins>
  </build>
</project>`;

const application = `package app;
import java.util.List;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.*;
import org.springframework.web.bind.annotation.*;

@SpringBootApplication
@RestController
@EnableConfigurationProperties({App.Db.class, App.Fixed.class})
public class App {
  @ConfigurationProperties("db")
  public static class Db {
    String host;
    public String getHost() { return host; }
    public void setHost(String host) { this.host = host; }
    public void setPool(int pool) {}
  }

  @ConfigurationProperties("fixed")
  record Fixed(int maxSize, String pin, String version, String country, List<String> zones, List<Integer> ports) {}

  @Autowired Db db;

  @GetMapping("/health")
  String health() { return db.getHost(); }

  public static void main(String[] args) {
    System.out.println(SpringApplication.run(App.class, args).getBean(Fixed.class));
  }
}`;

const common = `fixed: {max-size: 10, pin: "007", version: "1.10", country: "no", zones: [a, "no"]}`;

test(
  "Spring Boot binds the stored values, refreshes them, and goes back",
  needs("mvn"),
  async (t) => {
    await using site = await startSite(t);
    const { space } = site;
    space.write("pom.xml", pom);
    space.write("src/main/java/app/App.java", application);
    space.write(
      "src/main/resources/application.properties",
      `db.host=packaged\nserver.address=127.0.0.1\nserver.port=${site.port}`,
    );
    space.write("common.yaml", common);
    space.write("prod.properties", "fixed.ports[0]=1\nfixed.ports[1]=2");
    await space.run(`MAVEN_OPTS="-XX:TieredStopAtLevel=1 $MAVEN_OPTS" mvn -B -ntp package
    cp target/app.jar .
    quorate import common.yaml --not-secret fixed/pin --prefix shop/shared/ --user root:pw
    quorate import prod.properties --prefix shop/prod/ --user root:pw`);
    const job = site.start(site.recipe("java -jar"));
    await job.prints(/^Fixed/m);
    assert.equal(
      /^Fixed.*/m.exec(job.output())?.[0],
      "Fixed[maxSize=10, pin=007, version=1.10, country=no, zones=[a, no], ports=[1, 2]]",
    );
    await site.survivesBadValue(job);
  },
);
