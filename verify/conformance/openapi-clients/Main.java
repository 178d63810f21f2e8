import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import okhttp3.Call;
import okhttp3.Response;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.ApiResponse;
import org.openapitools.client.api.CommandsApi;
import org.openapitools.client.api.QueriesApi;
import org.openapitools.client.api.WatchesApi;
import org.openapitools.client.api.WorkApi;
import org.openapitools.client.model.ColorInput;
import org.openapitools.client.model.Echo;
import org.openapitools.client.model.ExtraInput;
import org.openapitools.client.model.ExtraLabelInput;
import org.openapitools.client.model.FinishWeighRequest;
import org.openapitools.client.model.Float32;
import org.openapitools.client.model.Float64;
import org.openapitools.client.model.Missing;
import org.openapitools.client.model.ModeAnyOf;
import org.openapitools.client.model.ModeInput;
import org.openapitools.client.model.OtherExtra;
import org.openapitools.client.model.OtherShape;
import org.openapitools.client.model.Refuse;
import org.openapitools.client.model.RefuseReason;
import org.openapitools.client.model.RefuseRefusal;
import org.openapitools.client.model.Sample;
import org.openapitools.client.model.SampleInput;
import org.openapitools.client.model.ShapeCircleInput;
import org.openapitools.client.model.ShapeInput;
import org.openapitools.client.model.ShapeSquareInput;
import org.openapitools.client.model.UnlistedExtra;
import org.openapitools.client.model.Weigh;
import org.openapitools.client.model.Weighed;

/** Calls the probe through the client of openapi-generator. probe.ts says what it must print. */
public class Main {
  static final long SAFE = (1L << 53) - 1;
  static final long U32 = (1L << 32) - 1;
  static final ApiClient CLIENT = new ApiClient();
  static final CommandsApi COMMANDS = new CommandsApi(CLIENT);
  static final WatchesApi WATCHES = new WatchesApi(CLIENT);
  static final WorkApi WORK = new WorkApi(CLIENT);

  public static void main(String[] args) throws Exception {
    CLIENT.setBasePath(args[0]).setBearerToken("secret");
    echo(least());
    echo(most());
    echo(least().single(new Float32("-Infinity")).precise(new Float64("NaN")));
    watch(WATCHES.watchFindCall("18446744073709551615", List.of("[]"), List.of(), null, null));
    String circle = new ShapeCircleInput().size(1L).toJson();
    watch(WATCHES.watchFindCall("0", List.of("a,b", "c &d"), List.of(SAFE), circle, null));
    outlastSilence();
    work();
    for (String wish : List.of("Missing", "Gone", "Locked")) {
      refuse(wish);
    }
    newest();
  }

  static SampleInput least() {
    return new SampleInput().flag(false).tiny(-128).small(0).signed(Integer.MIN_VALUE).unsigned(0L)
        .exact(-SAFE).count(0L).wide("-9223372036854775808").huge("0")
        .single(new Float32(Float.MIN_VALUE)).precise(new Float64(Double.MIN_VALUE))
        .celsius(-2147483.648).text("").data("").id("00000000-0000-0000-0000-000000000000").color(ColorInput.RED)
        .mode(new ModeInput("Fast")).shape(new ShapeInput(new ShapeCircleInput().size(0L)))
        .extra(new ExtraInput(new ExtraLabelInput().text(""))).level(null);
  }

  static SampleInput most() {
    return new SampleInput().flag(true).tiny(127).small(65535).signed(Integer.MAX_VALUE).unsigned(U32)
        .exact(SAFE).count(SAFE).wide("9223372036854775807").huge("18446744073709551615")
        .single(new Float32(Float.MAX_VALUE))
        .precise(new Float64(Double.MAX_VALUE)).celsius(2147483.647).text("\0\"\\<é\udbff\udfff").data("00ff")
        .id("ffffffff-ffff-ffff-ffff-ffffffffffff").color(ColorInput.GREEN)
        .mode(new ModeInput(new ModeAnyOf().unknown(255)))
        .shape(new ShapeInput(new ShapeSquareInput().size(U32)))
        .extra(new ExtraInput(new UnlistedExtra().unknown(255).bytes("ff")))
        .counts(List.of(SAFE, 0L)).labels(Map.of("é", U32, "", 0L)).note("note").level(254).limit(U32);
  }

  static void echo(SampleInput sample) throws ApiException {
    // The answer has types of its own, so both are compared as the client writes them.
    String back = COMMANDS.submitEcho(new Echo().sample(sample), null).getSample().toJson();
    if (!JsonParser.parseString(back).equals(JsonParser.parseString(sample.toJson()))) {
      throw new AssertionError(back);
    }
  }

  static void watch(Call call) throws IOException {
    System.out.println("watch: " + firstLine(call, "data: "));
  }

  static String firstLine(Call call, String beginning) throws IOException {
    try (Response events = call.execute()) {
      for (;;) {
        String line = events.body().source().readUtf8LineStrict();
        if (line.startsWith(beginning)) {
          return line.substring(beginning.length());
        }
      }
    }
  }

  /**
   * Only this client has a time limit by default. A poll without work ends before it, and a silent watch sends a
   * comment.
   */
  static void outlastSilence() throws Exception {
    FutureTask<Weigh> poll = new FutureTask<>(() -> WORK.takeWeigh(null, null));
    new Thread(poll).start();
    firstLine(WATCHES.watchNewestCall(null), ":");
    if (poll.get() != null) {
      throw new AssertionError("there is no work yet");
    }
  }

  static void work() throws ApiException {
    COMMANDS.submitOrder(null, null);
    ApiResponse<Weigh> job = WORK.takeWeighWithHttpInfo(null, null);
    System.out.println("work: " + job.getData().getCount());
    Long id = Long.valueOf(job.getHeaders().get("work-id").get(0));
    Long attempt = Long.valueOf(job.getHeaders().get("work-attempt").get(0));
    WORK.finishWeigh(id, attempt, new FinishWeighRequest(new Weighed().grams(SAFE)));
  }

  static void refuse(String wish) throws IOException {
    try {
      COMMANDS.submitRefuse(new Refuse().wish(wish), null);
    } catch (ApiException error) {
      RefuseReason reason = RefuseRefusal.fromJson(error.getResponseBody()).getRefusal();
      String text = reason.getActualInstance() instanceof Missing missing
          ? "Missing " + missing.getCount()
          : "other " + reason.getOtherRefuseReason().getType();
      System.out.println("refusal: " + error.getCode() + " " + text);
    }
  }

  static void newest() throws ApiException {
    Sample sample = new QueriesApi(CLIENT).queryNewest(null).getLatest().getSample();
    String shape =
        sample.getShape().getActualInstance() instanceof OtherShape other ? "other " + other.getType() : "Circle";
    String extra =
        sample.getExtra().getActualInstance() instanceof OtherExtra other ? "other " + other.getType() : "Label";
    System.out.println("newest: " + String.join(" ", sample.getColor(), sample.getMode().getString(), shape, extra));
  }
}
