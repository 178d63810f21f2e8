package runtime;

/** Converts between the raw number on the wire and the physical value that programs see. */
public final class WireScale {
  private final double times;
  private final double plus;
  private final double over;
  private final double least;
  private final double most;

  WireScale(double times, double plus, double over, double least, double most) {
    this.times = times;
    this.plus = plus;
    this.over = over;
    this.least = least;
    this.most = most;
  }

  /** Returns the value that a decoder gives for a raw number. It does not check that the type has this number. */
  public double fromRaw(long raw) {
    return physical(raw);
  }

  /**
   * Returns the raw number that an encoder writes: the nearest one, and in a tie the one further from 0.
   *
   * @throws WireException for NaN, infinities and values that are out of range
   */
  public long toRaw(double value) {
    if (!fits(value)) {
      throw refusal("value", 0, value);
    }
    return (long) nearest(value);
  }

  boolean fits(double value) {
    double raw = nearest(value);
    return raw >= least && raw <= most;
  }

  double nearest(double value) {
    double below = Math.floor((value * over - plus) / times);
    // The quotient would miss halves such as 1.005, whose double is a little less.
    double half = physical(below + 0.5);
    boolean roundsUp = value == half ? below >= 0 : (value > half) == (times > 0);
    return roundsUp ? below + 1 : below;
  }

  WireException refusal(String path, int at, double value) {
    if (!Double.isFinite(value)) {
      return WireErrors.invalidValue(path, at, Double.toString(value), "a finite number");
    }
    double limit = physical(nearest(value) < least ? least : most);
    String reason = (value < limit ? "the smallest is " : "the largest is ") + limit;
    return WireErrors.outOfRange(path, at, Double.toString(value), reason);
  }

  private double physical(double raw) {
    return (raw * times + plus) / over;
  }
}
