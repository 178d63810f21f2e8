package runtime;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import runtime.CallException.Code;

/** The one answer of a call. {@link #run} passes it on from the call, outside of the client's lock. */
final class CallFuture<T> extends CompletableFuture<T> implements Runnable {
  private final CallClientCore core;
  private final CallProgress call;
  private final Class<T> type;
  private volatile boolean isCancelling;

  CallFuture(CallClientCore core, CallProgress call, Class<T> type) {
    this.core = core;
    this.call = call;
    this.type = type;
  }

  @Override
  public void run() {
    if (call.error == null) {
      super.complete(type.cast(call.answer));
    } else if (isCancelling && call.error instanceof CallException own && own.code() == Code.ERR_ABORTED) {
      // The cause tells whether the request had left.
      super.completeExceptionally(new CancellationException(own.getMessage()).initCause(own));
    } else {
      super.completeExceptionally(call.error);
    }
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    isCancelling = true;
    core.abort(call, "it was cancelled");
    run();
    return isCancelled();
  }

  /** The call would keep its place after {@code completeOnTimeout}. */
  @Override
  public boolean complete(T value) {
    return super.complete(value) && abortUnawaited();
  }

  /** The call would keep its place after {@code orTimeout}. */
  @Override
  public boolean completeExceptionally(Throwable failure) {
    return super.completeExceptionally(failure) && abortUnawaited();
  }

  private boolean abortUnawaited() {
    core.abort(call, "the program has completed its future");
    return true;
  }

  /** Waits for the answer. An interrupt cancels the call, and stays set. */
  T await() {
    try {
      return get();
    } catch (InterruptedException _) {
      core.abort(call, "its thread was interrupted");
      Thread.currentThread().interrupt();
      if (call.error == null) {
        return type.cast(call.answer);
      }
      throw call.thrown();
    } catch (ExecutionException _) {
      throw call.thrown();
    } finally {
      if (call.upload != null) {
        call.upload.awaitEnd();
      }
    }
  }
}
