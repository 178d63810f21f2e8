package runtime;

import java.util.concurrent.CountDownLatch;

/** Lets threads wait for a change outside of the lock under which they have looked. Both methods need that lock. */
final class CallSignal {
  private CountDownLatch latch;

  /** Returns a latch that the next {@link #fire} opens. */
  CountDownLatch next() {
    if (latch == null) {
      latch = new CountDownLatch(1);
    }
    return latch;
  }

  void fire() {
    if (latch != null) {
      latch.countDown();
      latch = null;
    }
  }
}
