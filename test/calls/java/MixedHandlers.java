import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import mixed.CallContext;
import mixed.CallSink;
import mixed.Changed;
import mixed.Chunk;
import mixed.Copied;
import mixed.Copy;
import mixed.Erase;
import mixed.Get;
import mixed.GetAnswer;
import mixed.Missing;
import mixed.Piece;
import mixed.Progress;
import mixed.Put;
import mixed.RequestHandlers;
import mixed.ResponseMessage;
import mixed.Size;
import mixed.SizeAnswer;
import mixed.Sized;
import mixed.State;
import mixed.Touch;
import mixed.Watch;
import mixed.Welcome;

/** A server of mixed.yaml. A name that is a number gives the size, or the number of pieces. */
class MixedHandlers implements RequestHandlers {
  /** Gets "started" and "interrupted" from the handlers that wait for ever. */
  final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  final List<String> touched = new CopyOnWriteArrayList<>();

  @Override
  public SizeAnswer size(Size request, CallContext<ResponseMessage> context) throws Exception {
    switch (request.name()) {
      case "none" -> {
        return Missing.of();
      }
      case "fail" -> throw new IllegalStateException("as asked");
      case "hang" -> hang();
      case "push" -> context.peer().send(new Welcome(0));
      default -> {
        Thread.sleep(request.note().map(Integer::parseInt).orElse(0));
        return Sized.of(Long.parseLong(request.name()));
      }
    }
    return Sized.of(0);
  }

  @Override
  public Sized put(Put request, Iterable<Chunk> more, CallContext<ResponseMessage> context) {
    long sum = 0;
    for (Chunk chunk : more) {
      sum += chunk.data().length;
    }
    return Sized.of(sum);
  }

  @Override
  public void get(Get request, CallSink<GetAnswer> answers, CallContext<ResponseMessage> context)
      throws InterruptedException {
    int count = Integer.parseInt(request.name());
    for (int number = 1; number <= count; number++) {
      answers.send(Piece.of((count + " " + number).getBytes(), number == count));
    }
  }

  @Override
  public void copy(Copy request, Iterable<Chunk> more, CallSink<Copied> answers, CallContext<ResponseMessage> context)
      throws InterruptedException {
    for (Chunk chunk : more) {
      answers.send(Copied.of(chunk.data(), new Progress(chunk.done() ? State.FINISHED : State.RUNNING)));
    }
  }

  @Override
  public void watch(Watch request, CallSink<Changed> answers, CallContext<ResponseMessage> context)
      throws InterruptedException {
    answers.send(Changed.of(request.name()));
    hang();
  }

  @Override
  public Sized erase(Erase request, CallContext<ResponseMessage> context) {
    return Sized.of(context.peer().certificates().size());
  }

  @Override
  public void onTouch(Touch message, CallContext<ResponseMessage> context) {
    touched.add(message.name());
  }

  private void hang() throws InterruptedException {
    events.add("started");
    try {
      Thread.sleep(Long.MAX_VALUE);
    } finally {
      events.add("interrupted");
    }
  }
}
