import shelf.CallContext;
import shelf.CallSink;
import shelf.ClientHandlers;
import shelf.Close;
import shelf.Closed;
import shelf.Dump;
import shelf.DumpAnswer;
import shelf.Dumped;
import shelf.Find;
import shelf.Found;
import shelf.Get;
import shelf.GetAnswer;
import shelf.ListAnswer;
import shelf.List_;
import shelf.Listed;
import shelf.Load;
import shelf.Loaded;
import shelf.Located;
import shelf.Note;
import shelf.Peek;
import shelf.Peeked;
import shelf.Prove;
import shelf.Proven;
import shelf.ServerMessage;
import shelf.Sum;
import shelf.Take;
import shelf.Total;

/** A server of shelf.yaml, which has every kind of id. It takes Note, and has no handler for Put. */
final class ShelfHandlers implements ClientHandlers {
  @Override
  public GetAnswer get(Get request, CallContext<ServerMessage> context) {
    return Found.of(request.key());
  }

  @Override
  public Found take(Take request, CallContext<ServerMessage> context) {
    return Found.of(request.key());
  }

  @Override
  public Peeked peek(Peek request, CallContext<ServerMessage> context) {
    return new Peeked(request.key());
  }

  @Override
  public Loaded load(Load request, CallContext<ServerMessage> context) {
    return Loaded.of(request.data());
  }

  @Override
  public Located find(Find request, CallContext<ServerMessage> context) {
    return Located.of();
  }

  @Override
  public Closed close_(Close request, CallContext<ServerMessage> context) {
    return Closed.of();
  }

  @Override
  public Total sum(Sum request, CallContext<ServerMessage> context) {
    return new Total(3);
  }

  @Override
  public Proven prove(Prove request, CallContext<ServerMessage> context) {
    return Proven.of();
  }

  @Override
  public void list(List_ request, CallSink<ListAnswer> answers, CallContext<ServerMessage> context)
      throws InterruptedException {
    answers.send(Listed.of(request.key()));
  }

  @Override
  public void dump(Dump request, CallSink<DumpAnswer> answers, CallContext<ServerMessage> context)
      throws InterruptedException {
    answers.send(Dumped.of(request.key()));
  }

  @Override
  public void onNote(Note message, CallContext<ServerMessage> context) {}
}
