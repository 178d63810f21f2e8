import bench.Echo.Account;
import bench.Echo.Page;
import bench.Echo.Range;
import bench.EchoesGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * grpc-java, set up for speed: one channel and its stubs for all calls, the asynchronous stub for parallel calls and
 * for streams, and Netty's native transport. No handler or callback blocks, so both sides use the direct executor,
 * which saves a change of thread for each message. Retries are off, because they buffer each request.
 */
final class WithGrpc {
  private WithGrpc() {}

  static void main(String[] args) throws IOException {
    if (args[0].equals("server")) {
      Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
          .directExecutor().addService(new Handlers()).build().start();
      Turns.reportTimes(String.valueOf(server.getPort()));
      server.shutdownNow();
      return;
    }
    ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", Integer.parseInt(args[1]))
        .usePlaintext().directExecutor().disableRetry().build();
    var blocking = EchoesGrpc.newBlockingStub(channel);
    var async = EchoesGrpc.newStub(channel);
    Turns.run(count -> new Caller(blocking, async,
        Page.newBuilder().addAllAccounts(IntStream.rangeClosed(1, count).mapToObj(WithGrpc::accountOf).toList())));
    channel.shutdownNow();
  }

  private static Account accountOf(int number) {
    return Account.newBuilder()
        .setNumber(number).setName(Turns.NAME).setBalance(Turns.balanceOf(number)).setIsOpen(true).build();
  }

  private static void check(Account account, int expected) {
    Turns.check(account.getNumber(), account.getName(), account.getBalance(), account.getIsOpen(), expected);
  }

  private static final class Handlers extends EchoesGrpc.EchoesImplBase {
    @Override
    public void echo(Page request, StreamObserver<Page> answer) {
      answer.onNext(request);
      answer.onCompleted();
    }

    /** Sends only while the client reads, as hawser's handler does. */
    @Override
    public void list(Range request, StreamObserver<Account> observer) {
      var answers = (ServerCallStreamObserver<Account>) observer;
      int[] sent = {0};
      answers.setOnReadyHandler(() -> {
        while (sent[0] < request.getCount() && answers.isReady()) {
          answers.onNext(accountOf(request.getFirst() + sent[0]++));
          if (sent[0] == request.getCount()) {
            answers.onCompleted();
          }
        }
      });
    }
  }

  /** Only the first account changes, so that making the request costs next to nothing. */
  private record Caller(EchoesGrpc.EchoesBlockingStub blocking, EchoesGrpc.EchoesStub async, Page.Builder page)
      implements Turns.Caller {
    @Override
    public void echo(int number) {
      checkAll(blocking.echo(page.setAccounts(0, accountOf(number)).build()), number);
    }

    @Override
    public void echoAsync(int number, BiConsumer<Object, Throwable> done) {
      Page request = page.setAccounts(0, accountOf(number)).build();
      async.echo(request, new Observer<>(answer -> checkAll(answer, number), done));
    }

    @Override
    public void list(int first, int count) {
      int[] taken = {0};
      CompletableFuture<Throwable> over = new CompletableFuture<>();
      async.list(Range.newBuilder().setFirst(first).setCount(count).build(),
          new Observer<>(account -> check(account, first + taken[0]++), (_, failure) -> over.complete(failure)));
      if (over.join() != null) {
        throw new IllegalStateException(over.join());
      }
      Turns.checkCount(taken[0], count);
    }

    private void checkAll(Page answer, int first) {
      Turns.checkCount(answer.getAccountsCount(), page.getAccountsCount());
      for (int index = 0; index < answer.getAccountsCount(); index++) {
        check(answer.getAccounts(index), index == 0 ? first : index + 1);
      }
    }
  }

  private record Observer<T>(Consumer<T> take, BiConsumer<Object, Throwable> done) implements StreamObserver<T> {
    @Override
    public void onNext(T answer) {
      take.accept(answer);
    }

    @Override
    public void onError(Throwable failure) {
      done.accept(null, failure);
    }

    @Override
    public void onCompleted() {
      done.accept(null, null);
    }
  }
}
