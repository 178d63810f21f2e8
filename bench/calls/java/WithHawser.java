import echo.Account;
import echo.CallContext;
import echo.CallSink;
import echo.Done;
import echo.Echo;
import echo.Echoed;
import echo.ListAnswer;
import echo.List_;
import echo.Listed;
import echo.RequestClient;
import echo.RequestHandlers;
import echo.RequestServer;
import echo.ResponseMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** hawser's typed calls, with their default options. */
final class WithHawser {
  private WithHawser() {}

  static void main(String[] args) throws IOException {
    if (args[0].equals("server")) {
      try (var server = RequestServer.serve("tcp://127.0.0.1:0", new Handlers())) {
        Turns.reportTimes(server.address().replaceAll(".*:", ""));
      }
      return;
    }
    try (var client = RequestClient.connect("tcp://127.0.0.1:" + args[1])) {
      Turns.run(count -> new Caller(
          client, new ArrayList<>(IntStream.rangeClosed(1, count).mapToObj(WithHawser::accountOf).toList())));
    }
  }

  private static Account accountOf(int number) {
    return new Account(number, Turns.NAME, Turns.balanceOf(number), true);
  }

  private static void check(Account account, int expected) {
    Turns.check(account.number(), account.name(), account.balance(), account.isOpen(), expected);
  }

  private static final class Handlers implements RequestHandlers {
    @Override
    public Echoed echo(Echo request, CallContext<ResponseMessage> context) {
      return Echoed.of(request.accounts());
    }

    @Override
    public void list(List_ request, CallSink<ListAnswer> answers, CallContext<ResponseMessage> context)
        throws InterruptedException {
      for (int index = 0; index < request.count(); index++) {
        answers.send(Listed.of(accountOf((int) request.first() + index)));
      }
      answers.send(Done.of());
    }
  }

  /** Only the first account changes, so that making the request costs next to nothing. */
  private record Caller(RequestClient client, List<Account> accounts) implements Turns.Caller {
    @Override
    public void echo(int number) {
      accounts.set(0, accountOf(number));
      checkAll(client.echo(accounts), number);
    }

    @Override
    public void echoAsync(int number, BiConsumer<Object, Throwable> done) {
      accounts.set(0, accountOf(number));
      client.echoAsync(accounts).thenAccept(answer -> checkAll(answer, number)).whenComplete(done);
    }

    @Override
    public void list(int first, int count) {
      int taken = 0;
      try (var answers = client.list(first, count)) {
        for (ListAnswer answer : answers) {
          if (answer instanceof Listed listed) {
            check(listed.account(), first + taken++);
          }
        }
      }
      Turns.checkCount(taken, count);
    }

    private void checkAll(Echoed answer, int first) {
      Turns.checkCount(answer.accounts().size(), accounts.size());
      for (int index = 0; index < accounts.size(); index++) {
        check(answer.accounts().get(index), index == 0 ? first : index + 1);
      }
    }
  }
}
