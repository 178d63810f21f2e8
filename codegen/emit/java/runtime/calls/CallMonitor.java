package runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The lock and the one alarm of a connection's state. The state changes in steps, which hold the lock and never
 * block. A step must not run the program's code, so it leaves that to {@link #later}.
 */
final class CallMonitor {
  static final long NEVER = Long.MAX_VALUE;

  private static final long ORIGIN = System.nanoTime();

  /** An alarm checks all calls, so deadlines that are this close share one. */
  private static final long ALARM_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final ScheduledExecutorService timer;
  private final Runnable deadline;
  private List<Runnable> effects;
  private Future<?> alarm;
  private long alarmAt = NEVER;
  private boolean isStopped;

  /** {@code deadline} is the step of the alarm. It calls {@link #wakeAt} for all that is still to come. */
  CallMonitor(ScheduledExecutorService timer, Runnable deadline) {
    this.timer = timer;
    this.deadline = deadline;
  }

  /** Its thread is not virtual, because handlers that compute can occupy all carriers. */
  static ScheduledExecutorService newTimer() {
    var timer = new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name("calls-timer").daemon().factory());
    timer.setRemoveOnCancelPolicy(true);
    return timer;
  }

  static long now() {
    return System.nanoTime() - ORIGIN;
  }

  /** Runs a step, and then its effects. */
  void run(Runnable step) {
    locked(step).forEach(Runnable::run);
  }

  /** For threads that must go on, such as a writer: the effects get a thread of their own. */
  void runDetached(Runnable step) {
    List<Runnable> due = locked(step);
    if (!due.isEmpty()) {
      Thread.startVirtualThread(() -> due.forEach(Runnable::run));
    }
  }

  <T> T get(Supplier<T> step) {
    T result;
    List<Runnable> due;
    synchronized (this) {
      result = step.get();
      due = takeEffects();
    }
    due.forEach(Runnable::run);
    return result;
  }

  /** Runs an effect after the present step, without the lock. */
  void later(Runnable effect) {
    if (effects == null) {
      effects = new ArrayList<>();
    }
    effects.add(effect);
  }

  /** The alarm never moves back, so calls that end in time do not touch the timer. */
  void wakeAt(long time) {
    if (time >= alarmAt || isStopped) {
      return;
    }
    if (alarm != null) {
      alarm.cancel(false);
    }
    long now = now();
    long delay = Math.max(time - now, ALARM_GAP_NANOS);
    // A step that reports many deadlines in falling order must not schedule one task for each.
    alarmAt = delay == ALARM_GAP_NANOS ? now : time;
    alarm = timer.schedule(() -> runDetached(this::ring), delay, TimeUnit.NANOSECONDS);
  }

  void stopAlarm() {
    isStopped = true;
    if (alarm != null) {
      alarm.cancel(false);
    }
  }

  private void ring() {
    alarmAt = NEVER;
    if (!isStopped) {
      deadline.run();
    }
  }

  private synchronized List<Runnable> locked(Runnable step) {
    step.run();
    return takeEffects();
  }

  private List<Runnable> takeEffects() {
    List<Runnable> due = effects == null ? List.of() : effects;
    effects = null;
    return due;
  }
}
