import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.election.LeaderKey;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Makes one call of jetcd for each line "NUMBER METHOD ENDPOINT DEADLINE_MS NAME LEASE KEY REVISION".
 * The answer is "NUMBER ok REVISION" or "NUMBER failed REASON".
 */
public final class Impatient {
  private static final Map<String, Client> clients = new HashMap<>();

  public static void main(String[] args) {
    var lines = new Scanner(System.in);
    while (lines.hasNextLine()) {
      String[] words = lines.nextLine().split(" ");
      call(words).whenComplete((revision, error) -> {
        String outcome = error == null ? "ok " + revision : "failed " + error;
        System.out.println(words[0] + " " + outcome.replace('\n', ' '));
      });
    }
    System.exit(0);
  }

  private static CompletableFuture<Long> call(String[] words) {
    Client client = clients.computeIfAbsent(
        words[2] + " " + words[3], unused -> connect(words[2], Long.parseLong(words[3])));
    ByteSequence name = ByteSequence.from(words[4], StandardCharsets.UTF_8);
    ByteSequence key = ByteSequence.from(words[6], StandardCharsets.UTF_8);
    long lease = Long.parseLong(words[5]);
    switch (words[1]) {
      case "lock":
        return client.getLockClient().lock(name, lease).thenApply(answer -> 0L);
      case "unlock":
        return client.getLockClient().unlock(key).thenApply(answer -> 0L);
      case "campaign":
        return client.getElectionClient().campaign(name, lease, name)
            .thenApply(answer -> answer.getLeader().getRevision());
      case "resign":
        var leader = new LeaderKey(name, key, Long.parseLong(words[7]), lease);
        return client.getElectionClient().resign(leader).thenApply(answer -> 0L);
      case "revoke":
        return client.getLeaseClient().revoke(lease).thenApply(answer -> 0L);
      default:
        throw new IllegalArgumentException(words[1]);
    }
  }

  /** jetcd's calls take no deadline, so an interceptor sets one. */
  private static Client connect(String endpoint, long deadlineMs) {
    var deadline = new ClientInterceptor() {
      @Override
      public <Request, Response> ClientCall<Request, Response> interceptCall(
          MethodDescriptor<Request, Response> method, CallOptions options, Channel next) {
        return next.newCall(method, options.withDeadlineAfter(deadlineMs, TimeUnit.MILLISECONDS));
      }
    };
    return Client.builder().endpoints("http://" + endpoint).retryMaxAttempts(0)
        .interceptor(deadline).build();
  }
}
